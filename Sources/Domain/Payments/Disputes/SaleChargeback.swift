package import DomainCore
package import KVStore

/// The money that the payer's bank has taken back from a payment for tickets, in open and lost disputes. Amounts are in
/// minor units.
package struct SaleChargeback: Hashable, Sendable {
    /// The part that lowers the tickets' price. It excludes the parts that an earlier refund or an added gift covers.
    package let amount: Int64
    /// The sum of all the payment's chargebacks.
    package let total: Int64
    /// Whether the bank has yet to decide one of the disputes.
    package let isOpen: Bool

    package static let nothing = SaleChargeback([])

    /// Adds up the chargebacks of a sale's payments.
    package init(sumOf parts: [SaleChargeback]) {
        amount = parts.reduce(0) { $0 + $1.amount }
        total = parts.reduce(0) { $0 + $1.total }
        isOpen = parts.contains(where: \.isOpen)
    }

    fileprivate init(_ disputes: [Dispute]) {
        let shares = disputes.flatMap(\.shares)
        amount = shares.filter { $0.isRecipient ? $0.purse == .sales : $0.isLoss }.reduce(0) { $0 + $1.amount }
        total = shares.reduce(0) { $0 + $1.amount }
        isOpen = disputes.contains(where: \.isOpen)
    }
}

extension RecordView {
    /// Returns the chargebacks of a payment for tickets.
    ///
    /// - Parameter payment: The card payment, or nil if a wallet paid.
    package func saleChargeback(
        of payment: PaymentID?,
        payer: UserID
    ) async throws(TransactionError) -> SaleChargeback {
        guard let payment, let paid = try await self.payment(payment, of: payer)?.record, paid.disputed != 0 else {
            return .nothing
        }
        return SaleChargeback(try await disputes(of: paid))
    }
}

extension RefundOrder {
    /// Lets the refund return the money that a final chargeback has left. A card accepts no refund after a chargeback,
    /// so the money is owed to the payer. The caller must have checked that no dispute is open.
    package mutating func follow(_ chargeback: SaleChargeback) {
        knownChargeback = chargeback.total
    }
}
