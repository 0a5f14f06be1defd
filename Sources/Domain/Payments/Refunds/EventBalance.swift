import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// The counters that hold an event's money: one for sales, and one for gifts in each of its homes.
///
/// An overdraft takes the sales counter, or the gifts counter of the event's own home, below zero, while later gifts
/// arrive in any home. A floor of zero on each counter then no longer keeps the sum from going below zero. A
/// transaction that relies on the sum therefore requires ``floors``: a lower bound for each counter that matters. The
/// bounds add up to the amount that must stay in the event.
struct EventBalance: Sendable {
    private struct Counter {
        let fund: Fund
        let home: Home
        let key: DomainKey
        var amount: Int64 = 0
    }

    private let ownHome: Home
    private var counters: [Counter]
    /// The part of the sales that is set aside for buyers.
    var reserved: Int64 = 0
    /// A further amount that must stay in the event, in either fund: the money that ``RefundTrace`` flags.
    var frozen: Int64 = 0
    /// The amount that each fund must keep for fees. If negative, the fund may go that far below zero.
    var feeMargins: [Fund: Int64] = [:]
    /// The amount that each fund must keep because it has already reached the charity's bank. See ``BankedFunds``.
    var banked: [Fund: Int64] = [:]

    private init(_ event: EventID, _ currency: Currency, _ homes: CauseHomes) {
        ownHome = Home(of: event)
        let gifts = zip(homes.all, CauseAccount(event, currency).counters(in: homes).balances)
        let sales = Counter(fund: .sales, home: ownHome, key: LedgerKeys.balance(of: .eventSales(event), currency))
        counters = gifts.map { Counter(fund: .gifts, home: $0, key: $1) } + [sales]
    }

    init(_ event: EventID, _ currency: Currency, in snapshot: Snapshot) async throws(TransactionError) {
        self.init(event, currency, try await snapshot.homes(of: event))
        for (index, amount) in try await snapshot.counters(counters.map(\.key)).enumerated() {
            counters[index].amount = amount
        }
    }

    /// Reads the counters in a transaction, which then conflicts with every concurrent change of the event's money.
    init(_ event: EventID, _ currency: Currency, locking txn: Transaction) async throws(TransactionError) {
        self.init(event, currency, try await txn.homes(of: event))
        for index in counters.indices { counters[index].amount = try await txn.count(at: counters[index].key) }
    }

    /// Returns a fund's balance, which can be negative. Pending payouts and refunds are already deducted.
    func amount(of fund: Fund) -> Int64 { Self.sum(counters.filter { $0.fund == fund }.map(\.amount)) }

    /// The combined deficit of the two funds, or 0.
    var debt: Int64 { max(0, -Self.sum(counters.map(\.amount))) }

    /// Returns a fund's balance minus the amounts that must stay in it.
    func unreserved(of fund: Fund) -> Int64 { amount(of: fund) - minimum(of: fund) }

    private func minimum(of fund: Fund) -> Int64 {
        (fund == .sales ? reserved : 0) + feeMargins[fund, default: 0] + banked[fund, default: 0]
    }

    /// Returns how much can leave a fund, given that it also covers the other fund's deficit. The result is negative if
    /// too much has left already.
    func surplus(of fund: Fund) -> Int64 {
        min(unreserved(of: fund), Self.sum(Fund.allCases.map(unreserved) + [-frozen]))
    }

    /// Deducts a planned withdrawal.
    mutating func deduct(_ portions: [CauseAccount.Portion], from fund: Fund) {
        for portion in portions {
            for index in counters.indices where counters[index].fund == fund && counters[index].home == portion.home {
                counters[index].amount -= portion.amount
            }
        }
    }

    /// Lower bounds under which the event has no debt and keeps its reserve. The surplus must not be negative.
    var floors: [CounterFloor] {
        let free = counters.map { $0.amount - ($0.home == ownHome ? minimum(of: $0.fund) : 0) }
        var uncovered = frozen - Self.sum(free.filter { $0 < 0 })
        var floors: [CounterFloor] = []
        for (counter, free) in zip(counters, free) {
            let share = min(free, uncovered)
            uncovered -= max(0, share)
            // The counters of the other homes never go below zero, so they need no floor of zero.
            guard share > 0 || counter.home == ownHome else { continue }
            floors.append(CounterFloor(key: counter.key, value: counter.amount - free + share))
        }
        return floors
    }

    private static func sum(_ amounts: [Int64]) -> Int64 {
        Int64(clamping: amounts.reduce(Int128(0)) { $0 + Int128($1) })
    }
}

/// A condition that a counter is at least a value at commit. Unlike a read, it does not conflict with additions.
struct CounterFloor: Sendable {
    let key: DomainKey
    let value: Int64

    /// The transaction is refused with `bound-reached` if the condition does not hold.
    func require(in txn: Transaction) throws(TransactionError) { try txn.add(0, to: key.bytes, floor: value) }
}
