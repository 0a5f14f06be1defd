import DomainCore
package import DomainPayments
package import KVStore

/// Records a refund that was made at the payment gateway rather than through Gala.
extension DonationPurpose: RefundablePurpose {
    package func refundedExternally(
        _ order: inout RefundOrder
    ) async throws -> @Sendable (Refund, Transaction) async throws -> Void {
        let key = DonationKeys.donation(DonationID(order.purpose.id), of: order.payer)
        let donation = try await services.database.snapshot().record(Donation.self, at: key)?.record
        order.isAnonymous = donation?.isAnonymous ?? true
        let shares = order.shares
        return { _, txn in try await txn.refund(shares, ofDonationAt: key, services) }
    }
}

extension DonationPurpose: OwingPurpose {
    package func chargebackReduced(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        { txn in try await recordChargebacks(of: payment, in: txn) }
    }
}
