import DomainCore

/// The count and the sum of some lines, grouped by each property that a trial balance distinguishes.
struct BookTotals: Record, Hashable {
    struct Key: Hashable, Sendable {
        let kind: BookLine.Kind
        let asset: BookAccount
        /// Debits and credits are added up separately.
        let isNegative: Bool
        let currency: Currency
        let event: EventID?
        var isTicketRefund = false

        /// Whether the lines take back a gift, a sale or a deposit. A deposit is negative for its asset, `undeposited`.
        var isReversal: Bool {
            switch kind {
            case .gift, .tickets: isNegative
            case .deposit: !isNegative
            default: false
            }
        }

        /// The key's category in ``DailySums``. The value is persisted, and has four bits for the asset and five for
        /// the kind.
        var category: UInt16 {
            UInt16((isTicketRefund ? 1 << 10 : 0) | kind.rawValue << 5 | asset.rawValue << 1 | (isNegative ? 1 : 0))
        }
    }

    struct Sum: Hashable, Sendable {
        var count: Int64 = 0
        /// The sum in minor units. Only balances have a limit, so the sum of all income may exceed 64 bits.
        var amount: Int128 = 0
    }

    /// The sums that are not empty.
    private(set) var sums: [Key: Sum] = [:]
    var unknownFields = UnknownFields()

    init() {}

    var count: Int64 { sums.values.reduce(0) { $0 + $1.count } }
    var amount: Int128 { sums.values.reduce(0) { $0 + $1.amount } }

    mutating func add(_ sum: Sum, at key: Key) {
        let old = sums[key] ?? Sum()
        let new = Sum(count: old.count + sum.count, amount: old.amount + sum.amount)
        sums[key] = new == Sum() ? nil : new
    }

    mutating func add(_ line: BookLine) { add(Sum(count: 1, amount: Int128(line.money.amount)), at: Key(line)) }

    static func += (totals: inout Self, other: Self) {
        for (key, sum) in other.sums { totals.add(sum, at: key) }
    }

    static func - (totals: Self, other: Self) -> Self {
        var rest = totals
        for (key, sum) in other.sums { rest.add(Sum(count: -sum.count, amount: -sum.amount), at: key) }
        return rest
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        for row in try reader.records(1, as: Row.self) { sums[row.key] = row.sum }
    }

    func write(to writer: inout RecordWriter) {
        func order(_ key: Key) -> (UInt64, Currency, UInt16) { (key.event?.rawValue ?? 0, key.currency, key.category) }
        writer.records(1, sums.sorted { order($0.key) < order($1.key) }.map { Row($0.key, $0.value) })
    }

    private struct Row: Record {
        let key: Key
        let sum: Sum
        var unknownFields = UnknownFields()

        init(_ key: Key, _ sum: Sum) {
            self.key = key
            self.sum = sum
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            let category = try reader.number(1)
            let low = try reader.money(2)
            key = try Key(category: category, low.currency, event: try reader.id(ifPresent: 3))
            let count = try reader.signed(4)
            sum = Sum(count: count, amount: Int128(try reader.signed(ifPresent: 5) ?? 0) << 64 &+ Int128(low.amount))
        }

        func write(to writer: inout RecordWriter) {
            let low = Int64(truncatingIfNeeded: sum.amount)
            let high = Int64((sum.amount - Int128(low)) >> 64)
            writer.number(1, UInt64(key.category))
            writer.money(2, Money(low, key.currency))
            writer.id(3, key.event)
            writer.signed(4, sum.count)
            writer.signed(5, high == 0 ? nil : high)
        }
    }
}

extension BookTotals.Key {
    init(_ line: BookLine) {
        kind = line.kind
        asset = line.asset
        isNegative = line.money.amount < 0
        currency = line.money.currency
        event = line.event
        isTicketRefund = line.isTicketRefund
    }

    init(category: UInt64, _ currency: Currency, event: EventID?) throws(RecordError) {
        guard category < 1 << 11, let kind = BookLine.Kind(rawValue: category >> 5 & 31),
            let asset = BookAccount(rawValue: category >> 1 & 15)
        else { throw RecordError("a sum has the unknown category \(category)") }
        self.init(kind: kind, asset: asset, isNegative: category & 1 == 1, currency: currency, event: event)
        isTicketRefund = category >> 10 == 1
    }
}
