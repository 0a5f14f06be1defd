package import KVStore

extension ModelBackend {
    /// A round trip to the store, other than for a timestamp or for changes.
    package enum Trip: Sendable {
        case read([[UInt8]])
        /// `keys` are those that it passed, including deleted ones.
        case scan([KeyRange], keys: [[UInt8]])
        /// A commit that took effect, and the keys that it wrote or deleted.
        case commit([[UInt8]])
    }

    /// Returns the round trips that all tasks make while `body` runs.
    package func trips(_ body: () async throws -> Void) async rethrows -> [Trip] {
        locked { $0.trips = [] }
        defer { locked { $0.trips = nil } }
        try await body()
        return locked { $0.trips ?? [] }
    }
}
