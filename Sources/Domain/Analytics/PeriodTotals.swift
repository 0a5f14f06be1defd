import DomainCore
import DomainLedger

/// The sum of some entries of an event's account.
struct PeriodTotals: Hashable, Sendable {
    /// The number of donations, including those that were refunded later.
    var gifts: Int64 = 0
    /// Gifts or sales, minus refunds and disputes.
    var income: Int64 = 0
    /// The change of the balance, which also includes payouts, the gateway's fees and the settlements of debts.
    var change: Int64 = 0

    init() {}

    init(_ entry: LedgerEntry) {
        let settlesDebt = entry.label == .writeOff || entry.label == .writeOffReversal || entry.label == .repayment
        gifts = entry.kind == .donation ? 1 : 0
        change = entry.money.amount
        income = entry.kind == .payout || entry.kind == .gatewayFee || settlesDebt ? 0 : change
    }

    /// Wraps around, because entries are added in any order and only the balance has a limit.
    static func += (sum: inout PeriodTotals, part: PeriodTotals) {
        sum.gifts += part.gifts
        sum.income &+= part.income
        sum.change &+= part.change
    }
}
