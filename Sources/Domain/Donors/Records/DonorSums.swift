package import DomainCore

/// One sum for each currency.
package struct DonorSums: Hashable, Sendable {
    /// The sums, ordered by currency. A sum of zero is omitted.
    package private(set) var all: [Money] = []

    package init() {}

    package mutating func add(_ money: Money) {
        let earlier = all.first { $0.currency == money.currency }?.amount ?? 0
        let sum = Int64(clamping: Int128(earlier) + Int128(money.amount))
        all.removeAll { $0.currency == money.currency }
        guard sum != 0 else { return }
        all.insert(Money(sum, money.currency), at: all.firstIndex { $0.currency > money.currency } ?? all.count)
    }
}

extension RecordReader {
    mutating func sums(_ field: Int) throws(RecordError) -> DonorSums {
        try records(field, as: Sum.self).reduce(into: DonorSums()) { $0.add($1.money) }
    }
}

extension RecordWriter {
    mutating func sums(_ field: Int, _ sums: DonorSums) { records(field, sums.all.map { Sum($0) }) }
}

private struct Sum: Record {
    let money: Money
    var unknownFields = UnknownFields()

    init(_ money: Money) { self.money = money }

    init(from reader: inout RecordReader) throws(RecordError) { money = try reader.money(1) }

    func write(to writer: inout RecordWriter) { writer.money(1, money) }
}
