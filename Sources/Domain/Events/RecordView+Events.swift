package import DomainCore
package import KVStore

/// Readers of events for other capabilities. They check no permission, and return hidden events too.
extension RecordView {
    package func event(_ id: EventID) async throws(TransactionError) -> Event? { try await storedEvent(id)?.record }

    package func storedEvent(_ id: EventID) async throws(TransactionError) -> Stored<Event>? {
        try await record(at: EventKeys.event(id))
    }

    /// Returns an event that another record refers to. Throws if it is missing.
    package func requiredEvent(_ id: EventID) async throws(TransactionError) -> Event {
        guard let event = try await event(id) else { throw .unreadable("event \(id) is missing") }
        return event
    }

    /// Returns whether an event accepts donations in a currency. This read does not conflict with edits of the event.
    package func isOpenCause(_ id: EventID, in currency: Currency) async throws(TransactionError) -> Bool {
        try await get(EventKeys.openCause(id, currency).bytes) != nil
    }
}

extension Snapshot {
    /// Returns any number of events in the order of their ids, with nil for an unknown id.
    package func events(_ ids: [EventID]) async throws(TransactionError) -> [Event?] {
        try await decodedRecords(at: ids.map(EventKeys.event))
    }

    /// Returns events that other records refer to, in the same order. Throws if one is missing.
    package func requiredEvents(_ ids: [EventID]) async throws(TransactionError) -> [Event] {
        try zip(ids, await events(ids)).map { id, event throws(TransactionError) in
            guard let event else { throw .unreadable("event \(id) is missing") }
            return event
        }
    }

    /// Returns the homes in which each event holds funds.
    package func homes(of events: [EventID]) async throws(TransactionError) -> [CauseHomes] {
        let found: [CauseHomes?] = try await decodedRecords(at: events.map(EventKeys.homes))
        return zip(events, found).map { $1 ?? CauseHomes(of: $0) }
    }

    private func decodedRecords<R: Record>(at keys: [DomainKey]) async throws(TransactionError) -> [R?] {
        try zip(keys, await entries(at: keys)).map { key, entry throws(TransactionError) in
            guard let entry else { return nil }
            return try Stored<R>(entry, at: key.bytes).record
        }
    }
}
