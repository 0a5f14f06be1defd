import DomainCore
import DomainDonations
import DomainEvents
import KVStore

extension RecordView {
    /// Returns one of a gift's events that is over. Such an event takes one-time gifts, but no recurring ones.
    func eventThatIsOver(of gift: Gift, at now: Instant) async throws(TransactionError) -> EventID? {
        for allocation in gift.allocations {
            let event = try await event(allocation.event)
            if event?.details.isOver(at: now) == true { return allocation.event }
        }
        return nil
    }

    /// Throws `event-closed` if one of a gift's events is over.
    ///
    /// - Parameter key: The request that starts the gift. If it has been seen before, its recorded outcome stands.
    func requireNotOver(_ gift: Gift, at now: Instant, unlessSeen key: RequestKey? = nil) async throws {
        guard let event = try await eventThatIsOver(of: gift, at: now) else { return }
        if let key, try await get(key.place.bytes) != nil { return }
        throw DomainError(.conflict, "event-closed", "Event \(event) is over, and accepts only one-time donations.")
    }
}
