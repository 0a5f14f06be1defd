package import APISiteServices
package import KVStore

/// Deduplicates concurrent calls with the same key: the work runs once, and all callers share its result.
package actor SingleFlight<Key: Hashable & Sendable, Value: Sendable> {
    private let work: @Sendable (Key) async throws -> Value
    private var inFlight: [Key: Task<Value, any Error>] = [:]

    package init(_ work: @escaping @Sendable (Key) async throws -> Value) { self.work = work }

    package func value(of key: Key) async throws -> Value {
        if let task = inFlight[key] { return try await task.value }
        let work = work
        let task = Task { try await ReadScope.outside { try await work(key) } }
        inFlight[key] = task
        defer { inFlight[key] = nil }
        return try await task.value
    }
}

/// Identifies an event's state at a timestamp, which all of the event's viewers share.
package struct EventSnapshotKey: Hashable, Sendable {
    package let event: EventID
    package let moment: Timestamp

    package init(event: EventID, moment: Timestamp) {
        self.event = event
        self.moment = moment
    }
}
