package import KVStore

extension Snapshot {
    /// Returns the prefixes that may have rows, with one round trip for hundreds of them.
    package func nonEmptyLists(_ lists: [DomainKey]) async throws -> [DomainKey] {
        var found: [DomainKey] = []
        for start in stride(from: 0, to: lists.count, by: 256) {
            let batch = lists[start...].prefix(256)
            let pages = try await scan(batch.map(\.range), limit: 1)
            found += zip(batch, pages).filter { !$1.entries.isEmpty || $1.next != nil }.map(\.0)
        }
        return found
    }
}
