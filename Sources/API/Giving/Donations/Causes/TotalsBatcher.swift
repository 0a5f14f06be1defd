import APISiteServices
import KVStore

/// Batches reads of event totals. An event's money is spread over several partitions, and the cost of a read is mostly
/// per request rather than per event.
///
///     in flight    events 1, 2, 3
///     next         events 2, 4, 5 …      collects new callers; starts when the previous read ends
///
/// A caller never joins a read that has started, so it sees every write acknowledged before its call.
actor TotalsBatcher {
    typealias Found = [EventID: Causes.Totals]

    private let read: @Sendable ([EventID]) async throws -> Found
    private var current: Task<Found, any Error>?
    private var next: Task<Found, any Error>?
    /// The events of the next batch.
    private var events: Set<EventID> = []

    /// - Parameter read: Reads the totals of events, omitting those that do not exist.
    init(_ read: @escaping @Sendable ([EventID]) async throws -> Found) { self.read = read }

    /// Returns the totals of an event.
    ///
    /// - Throws: ``DomainError`` `not-found`, or the error of the read.
    func totals(of event: EventID) async throws -> Causes.Totals {
        events.insert(event)
        guard let totals = try await (next ?? begin()).value[event] else { throw DomainError.notFound }
        return totals
    }

    private func begin() -> Task<Found, any Error> {
        let earlier = current
        let task = Task {
            _ = await earlier?.result
            return try await ReadScope.outside { try await read(takeEvents()) }
        }
        next = task
        return task
    }

    private func takeEvents() -> [EventID] {
        defer { events = [] }
        current = next
        next = nil
        return events.sorted()
    }
}
