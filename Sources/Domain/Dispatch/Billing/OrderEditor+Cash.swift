import DomainAccounts
import DomainCore
import KVStore

/// The statements of an associate or a manager about the cash for an unpaid order.
extension OrderEditor {
    /// Closes the order as paid in cash. The associate then owes the commission and the tax. A manager who confirms in
    /// their place owes them instead, unless the organization is a *trusted seller*: the site's own charity.
    ///
    /// - Throws: `cash-disputed` if the cash is disputed, and the associate may not withdraw the denial.
    mutating func confirmCash(tip: Int64?, by user: UserID, as role: Order.Role) async throws {
        order.billing.bill.tip = tip ?? order.bill.tip
        if role == .manager {
            if try await !txn.hasTrustedSeller(order) { order.billing.cashGuarantor = user }
            try await recordActivity(.orderCashConfirmed, amount: order.bill.total, by: user)
        } else if order.billing.payment?.status == .disputed, try await !mayWithdrawDenial(user) {
            throw DomainError.cashDenialStands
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

    private func mayWithdrawDenial(_ associate: UserID) async throws -> Bool {
        if try await txn.hasTrustedSeller(order) { return true }
        return try await context.organizers.mayOrganize(associate, for: order.organization, in: txn)
    }
}

extension DomainError {
    fileprivate static let cashDenialStands = DomainError(
        .conflict,
        cashDisputed.code,
        "The cash payment is disputed. If you have the cash, ask a manager to decide that none was paid, and then confirm it."
    )
}
