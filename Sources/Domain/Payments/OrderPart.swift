package import DomainCore
package import DomainLedger
package import KVStore

/// A labelled transfer of an order for an associate's service, with a signed amount. The books, the earnings and
/// verification all read such transfers through this type.
///
/// The transfer's kind does not determine the sign: when a chargeback changes, rounding can move one part in the
/// opposite direction to the others.
package struct OrderPart: Hashable, Sendable {
    /// One of ``Transfer/Label/orderParts``.
    package let label: Transfer.Label
    /// The amount: positive if the transfer books the bill, and negative if it reverses the bill.
    package let money: Money
    /// The user whose earnings the transfer changes. Nil for tax that a card or a wallet has paid.
    package let associate: UserID?
    fileprivate let kind: Transfer.Kind
    fileprivate let reference: UInt64

    /// Returns nil if the transfer belongs to no order.
    package init?(_ transfer: Transfer) {
        self.init(
            transfer.label,
            transfer.money,
            from: transfer.debit,
            to: transfer.credit,
            transfer.kind,
            transfer.reference
        )
    }

    /// Returns the same part for both entries of a transfer.
    package init?(_ entry: LedgerEntry, of account: LedgerAccount) {
        let (debit, credit) = entry.money.amount < 0 ? (account, entry.counterpart) : (entry.counterpart, account)
        let money = Money(abs(entry.money.amount), entry.money.currency)
        self.init(entry.label, money, from: debit, to: credit, entry.kind, entry.reference)
    }

    private init?(
        _ label: Transfer.Label?,
        _ money: Money,
        from debit: LedgerAccount,
        to credit: LedgerAccount,
        _ kind: Transfer.Kind,
        _ reference: UInt64
    ) {
        guard let label, label.isOrderPart else { return nil }
        let isForward =
            switch (label, credit) {
            case (.orderTax, .platform(.tax, _)), (.orderCommission, .platform(.commission, _)): true
            case (.order, .associate), (.orderDiscount, .associate): true
            default: false
            }
        self.label = label
        self.money = Money(isForward ? money.amount : -money.amount, money.currency)
        self.kind = kind
        self.reference = reference
        switch (debit, credit) {
        case (.associate(let user), _), (_, .associate(let user)): associate = user
        default: associate = nil
        }
    }

    fileprivate var isChargeback: Bool { kind == .dispute || kind == .disputeWon }
}

extension Snapshot {
    /// Returns the id of each part's order, with batched reads. A reversal refers to its refund or its card payment.
    package func orderIDs(of parts: [OrderPart]) async throws(TransactionError) -> [UInt64] {
        let refundIDs = Set(parts.filter { $0.kind == .refund }.map(\.reference)).sorted().map { RefundID($0) }
        let paymentIDs = Set(parts.filter(\.isChargeback).map(\.reference)).sorted().map { PaymentID($0) }
        var orders: [UInt64: UInt64] = [:]
        for refund in try await refunds(withIDs: refundIDs) { orders[refund.id.rawValue] = refund.purpose.id }
        for payment in try await payments(withIDs: paymentIDs) { orders[payment.id.rawValue] = payment.purpose.id }
        return try parts.map { part throws(TransactionError) in
            guard part.kind == .refund || part.isChargeback else { return part.reference }
            guard let order = orders[part.reference] else {
                throw .unreadable("refund or payment \(part.reference) of a transfer is missing")
            }
            return order
        }
    }
}
