import DomainCore
import DomainDonations
import DomainEvents
import KVStore

extension RecordView {
    /// Throws `event-closed` if one of a new gift's events is over. Such an event takes only one-time gifts.
    ///
    /// - Parameter key: The request that starts the gift. If it has been seen before, its recorded outcome stands.
    func requireNotOver(_ gift: Gift, at now: Instant, unlessSeen key: RequestKey) async throws {
        for id in gift.allocations.map(\.event) where try await event(id)?.details.isOver(at: now) == true {
            if try await get(key.place.bytes) != nil { return }
            throw DomainError(.conflict, "event-closed", "Event \(id) is over, and accepts only one-time donations.")
        }
    }
}
