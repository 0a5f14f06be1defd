import KVStore

/// Ranges whose first pages are read in one round trip. They divide the memory of one page, so a range that needs more
/// than its part continues by itself.
struct RangeBatch<Source: EntrySource> {
    private let source: Source
    private let ranges: [KeyRange]
    private let limit: Int
    private let valueBytes: Int?
    private let firstPages: [EntryPage]

    /// - Parameters:
    ///   - limit: The most entries of each range.
    ///   - valueBytes: Zero for keys without their values, or nil for whole values.
    init(_ ranges: [KeyRange], in source: Source, limit: Int, valueBytes: Int?) async throws {
        self.source = source
        self.ranges = ranges
        self.limit = limit
        self.valueBytes = valueBytes
        guard ranges.count > 1 else {
            firstPages = ranges.map { EntryPage(entries: [], next: $0.lower) }
            return
        }
        // A page may exceed its bytes by one value.
        let part = ServiceLimits.readBytes / 2 / ranges.count
        firstPages = try await source.scan(
            ranges,
            ScanLimit(entries: limit, bytes: part, valueBytes: valueBytes ?? part)
        )
    }

    /// - Parameter check: Called with each entry and its position as it is read. It throws to end the reading.
    func entries(
        at index: Int,
        check: (EntryPage.Entry, Int) throws -> Void = { _, _ in }
    ) async throws -> [EntryPage.Entry] {
        var page = firstPages[index]
        if valueBytes == nil, let cut = page.entries.firstIndex(where: { $0.entry.omittedBytes > 0 }) {
            page = EntryPage(entries: Array(page.entries[..<cut]), next: page.entries[cut].key)
        }
        var entries: [EntryPage.Entry] = []
        while true {
            for item in page.entries {
                try check(item, entries.count)
                entries.append(item)
            }
            guard entries.count < limit, let next = page.next else { return entries }
            let rest = ScanLimit(entries: limit - entries.count, valueBytes: valueBytes)
            page = try await source.scan(KeyRange(next, ranges[index].upper), rest)
        }
    }
}
