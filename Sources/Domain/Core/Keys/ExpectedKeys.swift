package import KVStore

extension Snapshot {
    /// Adds keys to the next round trip of a snapshot that has a read cache.
    package func expect(_ keys: [DomainKey]) { expect(keys.map(\.bytes)) }
}

extension Transaction {
    /// Adds keys to the next round trip. A key enters the read set only when it is read.
    package func expect(_ keys: [DomainKey]) { expect(keys.map(\.bytes)) }
}

extension ReadScope {
    /// Adds keys to the current request's next round trip.
    package static func expect(keys: @autoclosure () -> [DomainKey]) { expect(keys().map(\.bytes)) }
}
