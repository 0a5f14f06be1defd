package import DomainCore

/// A sum of money for each currency. Sums that are zero are not kept, and sums stop at the limits of `Int64`.
package struct CurrencySums: Record, Hashable {
    /// The sums, sorted by currency.
    package private(set) var all: [Money] = []
    package var unknownFields = UnknownFields()

    package init() {}

    package subscript(currency: Currency) -> Int64 { all.first { $0.currency == currency }?.amount ?? 0 }

    package mutating func add(_ amount: Int64, _ currency: Currency) {
        let sum = max(-Int64.max, Int64(clamping: Int128(self[currency]) + Int128(amount)))
        all.removeAll { $0.currency == currency }
        guard sum != 0 else { return }
        all.insert(Money(sum, currency), at: all.firstIndex { currency < $0.currency } ?? all.endIndex)
    }

    mutating func add(_ other: CurrencySums) {
        for money in other.all { add(money.amount, money.currency) }
    }

    private struct Sum: Record {
        let money: Money
        var unknownFields = UnknownFields()

        init(_ money: Money) { self.money = money }

        init(from reader: inout RecordReader) throws(RecordError) { money = try reader.money(1) }

        func write(to writer: inout RecordWriter) { writer.money(1, money) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        all = try reader.records(1, as: Sum.self).map(\.money)
    }

    package func write(to writer: inout RecordWriter) { writer.records(1, all.map { Sum($0) }) }
}
