import DomainCore
import DomainDonations
import DomainEvents
import DomainRecurringGifts
import KVStore

/// Finds what the users behind some records have paid themselves, wherever staff have moved those gifts since.
/// Anonymous donations are left out.
extension DonorReader {
    /// Returns each of the organization's shares with the record of its payer.
    func shares(paidBy payers: [DonorRecord]) async throws -> [(share: DonorShare, payer: DonorID)] {
        var found: [(share: DonorShare, payer: DonorID)] = []
        let ids = Set(payers.map(\.id))
        try await visitShares(of: Set(payers.compactMap(\.user)).sorted()) { shares in
            for (share, id) in zip(shares, try await self.payers(of: shares)) where ids.contains(id) {
                found.append((share, id))
            }
        }
        return found
    }

    /// Returns the recurring gifts that made some shares, each with the amount that now goes to the organization.
    func recurringGifts(
        paying shares: [(share: DonorShare, payer: DonorID)]
    ) async throws -> [(gift: RecurringGift, share: Money)] {
        let series = try await snapshot.recurringGifts(of: shares.map(\.share.donation))
        return series.values.sorted { $0.id < $1.id }.map { found in
            let own = found.gift.allocations.filter { isOwnEvent[$0.event] == true }
            return (found, Money(own.reduce(0) { $0 + $1.amount }, found.gift.currency))
        }
    }

    /// Returns whether a gift to the organization still waits for the payment gateway's decision.
    func hasUnsettledGift(paidBy payers: [DonorRecord]) async throws -> Bool {
        for user in Set(payers.compactMap(\.user)).sorted() {
            try await load([DonorID(user: user)])
            for try await stored in snapshot.all(Donation.self, under: DonationKeys.history(of: user)) {
                let donation = stored.record
                guard donation.status == .processing, !donation.isAnonymous,
                    payers.contains(where: { $0.id == payer(user, donation.guestNameHash) })
                else { continue }
                let events = try await snapshot.requiredEvents(donation.legs.map(\.event))
                if events.contains(where: { $0.organizationID == organization }) { return true }
            }
        }
        return false
    }

    /// Returns a record's offline gifts, including the void ones.
    func offlineGifts(from id: DonorID) async throws -> [OfflineGift] {
        let void = DonorKeys.rows(.voidGifts, of: organization).appending(id)
        let gifts = snapshot.all(OfflineGift.byContact, under: DonorKeys.gifts(from: id, of: organization))
        return try await (gifts.collect() + snapshot.all(OfflineGift.voidByDonor, under: void).collect()).map(\.record)
    }
}
