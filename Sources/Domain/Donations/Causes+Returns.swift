package import DomainCore
package import DomainPayments
package import KVStore

extension Snapshot {
    /// Returns what a donor has got back of a donation.
    package func returns(of donation: Donation) async throws(TransactionError) -> PaymentReturns {
        try await PaymentReturns(
            of: .init(.donation, donation.id),
            paidBy: donation.payment,
            payer: donation.donor,
            refunded: donation.refunded,
            in: self
        )
    }

    /// Returns what donors have got back of each cause's share, by refunds and chargebacks.
    ///
    /// Reads the disputes themselves, because donations of earlier releases do not record them.
    package func returnsByLeg(of donations: [Donation]) async throws -> [TransferID: Int64] {
        let ids = donations.compactMap { donation in donation.payment.map { (id: $0, payer: donation.donor) } }
        var disputed: [PaymentID: Payment] = [:]
        for found in try await payments(ids) where found.record.disputed != 0 {
            disputed[found.record.id] = found.record
        }
        var amounts: [TransferID: Int64] = [:]
        for donation in donations {
            var chargebacks: [EventID: Int64] = [:]
            if let payment = donation.payment.flatMap({ disputed[$0] }) {
                chargebacks =
                    try await donation.legs.count == 1
                    ? [donation.legs[0].event: chargeback(of: payment, for: .donation)] : giftChargebacks(of: payment)
            }
            for leg in donation.legs {
                amounts[leg.transfer] = min(leg.amount, leg.refunded + (chargebacks[leg.event] ?? 0))
            }
        }
        return amounts
    }

    /// Returns how much of each donation the donor's bank has taken back, beyond what was refunded.
    package func chargebacks(of donations: [Donation]) async throws(TransactionError) -> [DonationID: Int64] {
        let paid = donations.compactMap { donation in donation.payment.map { (donation, $0) } }
        let payments = try await payments(paid.map { ($1, $0.donor) })
        var amounts: [DonationID: Int64] = [:]
        for ((donation, _), payment) in zip(paid, payments) {
            let disputed = try await chargeback(of: payment.record, for: .donation)
            let amount = min(disputed, donation.total.amount - donation.refunded)
            if amount > 0 { amounts[donation.id] = amount }
        }
        return amounts
    }
}
