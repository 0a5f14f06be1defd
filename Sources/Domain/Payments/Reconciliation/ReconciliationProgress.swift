package import DomainCore

/// How far the gateway's balance transactions have been read.
struct ReconciliationProgress: Record, Hashable {
    /// Every transaction before this position has an entry.
    var cursor: String?
    var totals = EntryTotals()
    /// When the ledger's first payment was made, by the gateway's clock.
    private(set) var begin: Instant?
    var unknownFields = UnknownFields()

    init() {}

    /// Whether any entry is the ledger's own. Transactions are read oldest first.
    var hasBegun: Bool { totals.count > totals.foreignCount }

    mutating func noteBegin(_ entry: BalanceEntry) {
        if !entry.isOfAccount, entry.outcome != .foreign { begin = min(begin ?? entry.created, entry.created) }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        cursor = try reader.text(ifPresent: 1)
        totals = try reader.record(2)
        begin = try reader.instant(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, cursor)
        writer.record(2, totals)
        writer.instant(3, begin)
    }
}

/// Sums over all balance entries. They explain why `gateway-clearing` may differ from the gateway's balance.
package struct EntryTotals: Record, Hashable {
    package private(set) var count: Int64 = 0
    package private(set) var foreignCount: Int64 = 0
    package private(set) var waitingCount: Int64 = 0
    /// The net sums of the entries that the ledger omits, and of those that it cannot book yet.
    private(set) var foreign = CurrencySums()
    private(set) var waiting = CurrencySums()
    /// For each currency, the amount that the gateway converted into it, minus the amount that it converted out of it.
    private(set) var converted = CurrencySums()
    package var unknownFields = UnknownFields()

    init() {}

    mutating func add(_ entry: BalanceEntry) { change(by: entry, sign: 1) }

    mutating func add(_ other: EntryTotals) {
        count += other.count
        foreignCount += other.foreignCount
        waitingCount += other.waitingCount
        foreign.add(other.foreign)
        waiting.add(other.waiting)
        converted.add(other.converted)
    }

    mutating func remove(_ entry: BalanceEntry) { change(by: entry, sign: -1) }

    private mutating func change(by entry: BalanceEntry, sign: Int64) {
        count += sign
        switch entry.outcome {
        case .foreign:
            foreignCount += sign
            if let net = entry.net { foreign.add(sign * net.amount, net.currency) }
        case .waiting:
            waitingCount += sign
            if let net = entry.net { waiting.add(sign * net.amount, net.currency) }
        case .booked, .suspense:
            guard entry.isConverted, let money = entry.money, let settled = entry.settled else { return }
            converted.add(sign * settled.amount, settled.currency)
            converted.add(-sign * money.amount, money.currency)
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        count = try reader.signed(1)
        foreignCount = try reader.signed(2)
        waitingCount = try reader.signed(3)
        foreign = try reader.record(4)
        waiting = try reader.record(5)
        converted = try reader.record(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.signed(1, count)
        writer.signed(2, foreignCount)
        writer.signed(3, waitingCount)
        writer.record(4, foreign)
        writer.record(5, waiting)
        writer.record(6, converted)
    }
}

/// The schedule, and the result of the latest run on any node.
struct ReconciliationRun: Record, Hashable {
    /// When the next run is due; nil for at once.
    var dueAt: Instant?
    /// When a run last reached the end of the gateway's list.
    var completedAt: Instant?
    /// The error that ended the latest run, or nil. A passing error of the store is not recorded.
    var failure: String?
    var comparedAt: Instant?
    var balances: [BalanceComparison] = []
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        dueAt = try reader.instant(ifPresent: 1)
        completedAt = try reader.instant(ifPresent: 2)
        failure = try reader.text(ifPresent: 3)
        comparedAt = try reader.instant(ifPresent: 4)
        balances = try reader.records(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.instant(1, dueAt)
        writer.instant(2, completedAt)
        writer.text(3, failure)
        writer.instant(4, comparedAt)
        writer.records(5, balances)
    }
}

/// The gateway's balance in one currency, and its parts according to the ledger. All amounts are in minor units.
package struct BalanceComparison: Record, Hashable {
    package let gateway: Money
    /// The posted balance of `gateway-clearing`, as a positive amount.
    package internal(set) var ledger: Int64 = 0
    /// Top-ups of the built-in test gateway: in the ledger, but not at the gateway.
    package internal(set) var builtIn: Int64 = 0
    /// `foreign`, `converted` and `waiting` are at the gateway, but not in the ledger. See ``EntryTotals``.
    package internal(set) var foreign: Int64 = 0
    package internal(set) var converted: Int64 = 0
    package internal(set) var waiting: Int64 = 0
    package var unknownFields = UnknownFields()

    init(gateway: Money) { self.gateway = gateway }

    /// The part of the gateway's balance that the ledger does not explain.
    package var difference: Int64 {
        let explained = [ledger, -builtIn, foreign, converted, waiting].reduce(Int128(0)) { $0 + Int128($1) }
        return Int64(clamping: Int128(gateway.amount) - explained)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        gateway = try reader.money(1)
        ledger = try reader.signed(2)
        builtIn = try reader.signed(3)
        foreign = try reader.signed(4)
        converted = try reader.signed(5)
        waiting = try reader.signed(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.money(1, gateway)
        writer.signed(2, ledger)
        writer.signed(3, builtIn)
        writer.signed(4, foreign)
        writer.signed(5, converted)
        writer.signed(6, waiting)
    }
}
