package import DomainCore
import DomainEvents
import KVStore

extension Analytics {
    /// Brings the stored counters of an event's accounts up to date.
    package func storeCounters(of id: EventID) async throws {
        try await services.database.storeCounters(of: events.event(id).record)
    }
}

extension Database {
    func storeCounters(of event: Event) async throws {
        let snapshot = try await snapshot()
        let homes: [Home?] = try await snapshot.homes(of: event.id).all + [nil]
        for history in try await AccountHistory.read(of: event, in: homes, snapshot) where history.newEntries > 0 {
            try await history.store(in: self, timeout: .seconds(5))
        }
    }
}
