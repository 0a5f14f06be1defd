import DomainCore
package import KVStore

extension Snapshot {
    /// Returns whether the payer has yet to receive some of a refund's money, which the events no longer have.
    ///
    /// A refund is owed while the gateway has not decided, while the money is withheld or being sent again, and until
    /// the payer has got or spent what their card could not take. Only the last two cases need further reads. For
    /// why money is withheld, see ``Refund/isWithheld``.
    package func isOwed(_ refund: Refund) async throws(TransactionError) -> Bool {
        if refund.status == .processing { return true }
        let isInGuestAccount = refund.target == .wallet && refund.payer.isGuest
        guard isInGuestAccount || refund.isRedirected || refund.isWithheld, let id = refund.payment else {
            return false
        }
        let payment = try await existingPayment(id, of: refund.payer).record
        let liability =
            refund.payer.isGuest
            ? try await liability(for: payment)
            : try await OwedRefunds(to: refund.payer, refund.money.currency, in: self).amount(for: id)
        if liability > 0 { return true }
        guard refund.isWithheld else { return false }
        if payment.withheld > 0 { return true }
        return try await refunds(to: refund.payer).collect().map(\.record).contains {
            $0.payment == id && $0.isResend && $0.status == .processing
        }
    }
}
