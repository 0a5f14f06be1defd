package import KVStore

extension Snapshot {
    /// Returns all keys of each range, with one round trip for hundreds of short ranges.
    package func allKeys(in ranges: [KeyRange]) async throws -> [[[UInt8]]] {
        let maxRanges = 256
        var all: [[[UInt8]]] = []
        for start in stride(from: 0, to: ranges.count, by: maxRanges) {
            let part = Array(ranges[start...].prefix(maxRanges))
            for (range, first) in zip(part, try await scan(part, limit: PageRequest.usualLimit)) {
                var keys = first.entries.map(\.key)
                var next = first.next
                while let from = next {
                    let page = try await scan(KeyRange(from, range.upper), limit: PageRequest.limits.upperBound)
                    keys += page.entries.map(\.key)
                    next = page.next
                }
                all.append(keys)
            }
        }
        return all
    }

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
