import DomainAccounts
import DomainCore
import KVStore

extension ActivityAction {
    static let orderRefunded = ActivityAction("order-refunded", "refunded an order")
    static let orderWaived = ActivityAction("order-waived", "waived the bill of an order")
    static let orderCorrected = ActivityAction("order-corrected", "lowered the bill of an order")
    static let orderRaised = ActivityAction("order-raised", "raised the bill of an order")
    static let orderFinished = ActivityAction("order-finished", "ended an order and set its bill")
    static let orderCashConfirmed = ActivityAction("order-cash-confirmed", "decided that an order was paid in cash")
    static let orderCashDenied = ActivityAction("order-cash-denied", "decided that an order was not paid in cash")
}

extension OrderEditor {
    /// Adds a manager's or an admin's decision about the order's money to the organization's activity log.
    func recordActivity(_ action: ActivityAction, amount: Int64, by user: UserID) async throws(TransactionError) {
        try await context.services.recordActivity(
            action,
            by: user,
            for: order.organization,
            subject: order.id.rawValue,
            amount: Money(amount, order.bill.currency),
            in: txn
        )
    }
}
