internal import DomainCore
package import DomainDonations
package import KVStore

extension Snapshot {
    /// Returns the statuses of the recurring gifts that some donations belong to.
    package func recurringStatuses(of donations: [Donation]) async throws -> [RecurringGiftID: RecurringGift.Status] {
        var seen: Set<RecurringGiftID> = []
        let keys = donations.compactMap { donation -> DomainKey? in
            guard let id = donation.recurringGift, seen.insert(id).inserted else { return nil }
            return RecurringGiftKeys.gift(id, of: donation.donor)
        }
        var statuses: [RecurringGiftID: RecurringGift.Status] = [:]
        for (key, entry) in zip(keys, try await entries(at: keys)) {
            guard let gift = try entry.map({ try Stored<RecurringGift>($0, at: key.bytes).record }) else { continue }
            statuses[gift.id] = gift.status
        }
        return statuses
    }
}
