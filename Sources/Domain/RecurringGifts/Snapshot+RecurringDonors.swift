package import DomainCore
import DomainDonations
package import KVStore

extension Snapshot {
    /// Counts the donors who have an active recurring gift to one of the events.
    ///
    /// - Parameter limit: The most gifts to read. If there are more, the count is a lower bound.
    package func recurringDonors(of events: [EventID], limit: Int) async throws -> (count: Int, isComplete: Bool) {
        if events.isEmpty { return (0, true) }
        let page = try await entries(under: events.map { RecurringGiftKeys.gifts(to: $0) }, PageRequest(limit: limit))
        let keys = try page.items.map { item in
            let entry: RecurringGiftIndexEntry = try ScannedEntry(item).record()
            return RecurringGiftKeys.gift(entry.gift, of: entry.donor)
        }
        let gifts: [Stored<RecurringGift>] = try await records(at: keys)
        return (Set(gifts.map(\.record).filter { $0.status == .active }.map(\.gift.donor)).count, page.next == nil)
    }
}
