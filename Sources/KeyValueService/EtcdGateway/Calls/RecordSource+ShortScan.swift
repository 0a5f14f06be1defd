import KVService
import KVStore

extension RecordSource {
    /// Like ``scan(_:_:_:)``, for a range that is usually short and read often, such as a lock's contenders.
    ///
    /// Its first page has a limit. The store runs a namespace's unlimited scans one at a time, and without its cache.
    func scanShort(_ selection: KeySelection, _ content: Content, _ body: ([KeyRecord]) throws -> Void) async throws {
        let first = try await page(selection, content, limit: KeyValueLimits.pageEntries)
        try body(first.records)
        if let rest = first.rest { try await scan(rest, content, body) }
    }
}
