package import DomainCore
package import DomainLedger
package import DomainPayments
package import KVStore

extension Causes {
    /// Returns what an event has refunded or lost of each of its donations. A posting alone shows only what was given.
    package func returns(
        of gifts: [Posting],
        to event: EventID
    ) async throws(TransactionError) -> [TransferID: ReturnedShare] {
        if gifts.isEmpty { return [:] }
        let snapshot = try await services.database.snapshot()
        let ids = gifts.map { DonationID($0.entry.reference) }
        let donors: [Stored<DonorOf>] = try await snapshot.records(at: ids.map { DonationKeys.donor(of: $0) })
        let stored: [Stored<Donation>] = try await snapshot.records(
            at: zip(ids, donors).map { DonationKeys.donation($0, of: $1.record.donor) }
        )
        let donations = stored.map(\.record)
        let payments = donations.compactMap { donation in donation.payment.map { (id: $0, payer: donation.donor) } }
        let chargebacks = try await snapshot.chargebacks(of: payments, borneBy: event)
        var shares: [TransferID: ReturnedShare] = [:]
        for (gift, donation) in zip(gifts, donations) {
            shares[gift.transfer] = ReturnedShare(
                refunded: donation.legs.first { $0.event == event }?.refunded ?? 0,
                chargedBack: donation.payment.flatMap { chargebacks[$0] } ?? 0
            )
        }
        return shares
    }

    /// Returns what its event has refunded or lost of a donation's transfer.
    package func returns(of transfer: Transfer) async throws(TransactionError) -> ReturnedShare {
        guard case .cause(let event) = transfer.credit else { return .nothing }
        let (snapshot, id) = (try await services.database.snapshot(), DonationID(transfer.reference))
        guard let donor = try await snapshot.record(DonorOf.self, at: DonationKeys.donor(of: id))?.record.donor,
            let donation = try await snapshot.record(Donation.self, at: DonationKeys.donation(id, of: donor))?.record
        else { return .nothing }
        let payments = donation.payment.map { [(id: $0, payer: donor)] } ?? []
        let chargebacks = try await snapshot.chargebacks(of: payments, borneBy: event)
        return ReturnedShare(
            refunded: donation.legs.first { $0.event == event }?.refunded ?? 0,
            chargedBack: donation.payment.flatMap { chargebacks[$0] } ?? 0
        )
    }
}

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
                    ? [donation.legs[0].event: payment.disputed] : chargebacksByEvent(of: payment)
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
            let amount = min(payment.record.disputed, donation.total.amount - donation.refunded)
            if amount > 0 { amounts[donation.id] = amount }
        }
        return amounts
    }
}
