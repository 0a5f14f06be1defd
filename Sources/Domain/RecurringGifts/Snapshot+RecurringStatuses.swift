import DomainCore
package import DomainDonations
package import KVStore

extension Snapshot {
    /// Returns the statuses of the recurring gifts that some donations belong to.
    package func recurringStatuses(of donations: [Donation]) async throws -> [RecurringGiftID: RecurringGift.Status] {
        try await recurringGifts(of: donations).mapValues(\.status)
    }

    package func recurringGifts(of donations: [Donation]) async throws -> [RecurringGiftID: RecurringGift] {
        var seen: Set<RecurringGiftID> = []
        let keys = donations.compactMap { donation -> DomainKey? in
            guard let id = donation.recurringGift, seen.insert(id).inserted else { return nil }
            return RecurringGiftKeys.gift(id, of: donation.donor)
        }
        let found: [RecurringGift?] = try await optionalRecords(at: keys)
        return Dictionary(uniqueKeysWithValues: found.compactMap(\.self).map { ($0.id, $0) })
    }
}
