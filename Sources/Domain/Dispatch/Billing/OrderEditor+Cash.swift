import DomainAccounts
import DomainCore
import KVStore

/// The statements of an associate or a manager about the cash for an unpaid order.
extension OrderEditor {
    /// Closes the order as paid in cash. The associate holds the cash, and so owes the commission and the tax.
    ///
    /// - Throws: `forbidden` for a manager, unless the organization is a *trusted seller*: the site's own charity.
    ///   Anybody can found another organization, and must not be able to put an associate into debt.
    mutating func confirmCash(tip: Int64?, by user: UserID, as role: Order.Role) async throws {
        order.billing.bill.tip = tip ?? order.bill.tip
        if role == .manager {
            guard try await txn.hasTrustedSeller(order) else { throw DomainError.onlyAssociateConfirmsCash }
            try await recordActivity(.orderCashConfirmed, amount: order.bill.total, by: user)
        }
        try await close(paidBy: .cash, .paid, by: user)
    }

    /// Marks the cash as disputed. If it is disputed already, a manager who is not a party to the order thereby decides
    /// that no cash was paid, and the requester must pay again.
    mutating func denyCash(by user: UserID, as role: Order.Role) async throws {
        if order.billing.payment?.status != .disputed {
            order.billing.payment = OrderPayment(.cash, .disputed, at: now)
            try take(.cashDisputed, by: user)
        } else if role == .manager {
            try await recordActivity(.orderCashDenied, amount: order.bill.total, by: user)
            order.billing.bill.tip = 0
            order.billing.payment = OrderPayment(.cash, .declined, at: now)
            try take(.cashDisputed, by: user)
        }
    }
}

extension DomainError {
    fileprivate static let onlyAssociateConfirmsCash = DomainError(
        .forbidden,
        "forbidden",
        "Only the helper can confirm cash, because they then owe its commission and tax. Ask them, or waive the bill."
    )
}
