package import KVStore

extension Snapshot {
    /// Visits all entries of some ranges and none beyond them, in no particular order.
    package func forEachPage(in ranges: [KeyRange], _ body: ([EntryPage.Entry]) async throws -> Void) async throws {
        let maxRanges = 64
        let maxEntries = 4_000
        var unread = ranges[...]
        while !unread.isEmpty {
            let part = Array(unread.prefix(maxRanges))
            unread = unread.dropFirst(part.count)
            let pages = try await scan(part, limit: min(maxEntries / part.count, PageRequest.limits.upperBound))
            for (range, page) in zip(part, pages) {
                if let next = page.next { unread.append(KeyRange(next, range.upper)) }
            }
            let entries = pages.flatMap(\.entries)
            if !entries.isEmpty { try await body(entries) }
        }
    }
}
