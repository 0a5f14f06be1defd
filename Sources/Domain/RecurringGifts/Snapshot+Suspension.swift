import DomainAccounts
import DomainCore
import DomainDonations
import DomainEvents
import KVStore

extension Snapshot {
    /// Returns whether moderation suspends a recurring gift: one of its events is hidden, or its donor is blocked and
    /// so could not end it. A suspended gift stays active. Its dates are skipped, and are not charged later.
    func isSuspended(_ gift: Gift) async throws(TransactionError) -> Bool {
        let events = gift.allocations.map { EventKeys.event($0.event) }
        let found = try await entries(at: events + [UserBlock.key(gift.donor)])
        for (key, entry) in zip(events, found) {
            if let entry, try Stored<Event>(entry, at: key.bytes).record.isHidden { return true }
        }
        return found[events.count] != nil
    }
}
