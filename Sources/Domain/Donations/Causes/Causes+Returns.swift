import DomainCore
package import DomainPayments
package import KVStore

extension Snapshot {
    /// Returns the amounts of a donation that have gone back to the donor.
    package func returns(of donation: Donation) async throws(TransactionError) -> PaymentReturns {
        if donation.isPart {
            return try await PaymentReturns(
                ofSharesFor: Set(donation.legs.map(\.event)),
                in: .init(.donation, donation.id),
                paidBy: donation.payment,
                payer: donation.donor,
                in: self
            )
        }
        return try await PaymentReturns(
            of: .init(.donation, donation.id),
            paidBy: donation.payment,
            payer: donation.donor,
            refunded: donation.refunded,
            in: self
        )
    }

    /// Returns how much of each donation the donor's bank has taken back, beyond what was refunded.
    package func chargebacks(of donations: [Donation]) async throws(TransactionError) -> [DonationID: Int64] {
        let paid = donations.compactMap { donation in donation.payment.map { (donation, $0) } }
        let payments = try await payments(paid.map { ($1, $0.donor) })
        var amounts: [DonationID: Int64] = [:]
        for ((donation, _), payment) in zip(paid, payments) {
            var disputed = try await chargeback(of: payment.record, for: .donation)
            if donation.isPart, disputed > 0 { disputed = try await returns(of: donation).chargedBack }
            let amount = min(disputed, donation.total.amount - donation.refunded)
            if amount > 0 { amounts[donation.id] = amount }
        }
        return amounts
    }
}
