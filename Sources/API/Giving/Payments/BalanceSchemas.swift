import APIRequestHandling
import APISiteServices

/// An event's balance with its payable amounts. `openRefunds` is a count, and the other numbers are in minor units.
struct BalanceReport: Sendable {
    let balance: Refunds.Balance
    let outlook: Payouts.Outlook

    static let schema = ResponseSchema<BalanceReport>(
        "EventBalance",
        [
            .currency("currency") { $0.balance.currency },
            .member("gifts", funds) { ($0.balance.gifts, $0.outlook.payableGifts) },
            .member("sales", funds) { ($0.balance.sales, $0.outlook.payableSales) },
            .integer("openRefunds", "Refunds that the payment gateway has not decided.") { $0.balance.openRefunds },
            .integer("debt", "What the two funds together lack. Income repays it first.") { $0.balance.debt },
            .integer("refundable", "The part of the sales that buyers can still get back.") {
                $0.outlook.refundableSales
            },
            .integer("debtIfCancelled", "The debt after all buyers are refunded.") { $0.outlook.debtIfCancelled },
        ]
    )

    private static let funds = ResponseSchema<(funds: Refunds.Funds, payable: Int64)>(
        "EventFunds",
        [
            .integer("received", "Settled income.") { $0.funds.received },
            .integer("refunded", "Includes pending refunds.") { $0.funds.refunded },
            .integer("disputed") { $0.funds.disputed },
            .integer("paidOut", "Includes pending payouts.") { $0.funds.paidOut },
            .integer("available", "The remaining balance, at least 0.") { $0.funds.available },
            .integer("overdrawn", "The amount by which the balance is below zero.") { $0.funds.overdrawn },
            .integer("debtSettled", "Debts that were written off or repaid.") { $0.funds.debtSettled },
            .integer("payable", "The largest payout that can be requested now.") { $0.payable },
            .integer("fees", "The gateway's fees that were deducted. `received` is before fees.") { $0.funds.fees },
            .integer("awaitingFees", "Not payable until its fee is known and deducted.") { $0.funds.awaitingFees },
        ]
    )
}
