package import DomainCore
package import DomainPayments
package import KVStore

extension Donation {
    /// What each cause has received from the donation. Empty unless the donation has succeeded.
    package var credits: [PaymentCredit] {
        guard status == .succeeded else { return [] }
        return legs.map { leg in
            var credit = PaymentCredit(
                leg.event,
                .gifts,
                amount: leg.amount,
                transfer: leg.transfer,
                subject: leg.transfer
            )
            credit.refunded = leg.refunded
            credit.isAnonymous = isAnonymous
            credit.home = leg.home
            return credit
        }
    }
}

extension DonationPurpose: CreditingPurpose {
    package func credits(of payment: Payment, in view: some RecordView) async throws -> [PaymentCredit] {
        try await view.record(Donation.self, at: Self.key(of: payment))?.record.credits ?? []
    }
}

extension Snapshot {
    /// Returns the fees and returns of each leg of the donations that have succeeded.
    package func money(of donations: [Donation]) async throws(TransactionError) -> [TransferID: PartMoney] {
        let paid = donations.map {
            PaidPurpose(
                .init(.donation, $0.id),
                payer: $0.donor,
                payment: $0.payment,
                $0.credits,
                refunded: $0.refunded
            )
        }
        return try await money(ofPurposes: paid)
    }
}
