/// The results of a replica's latest counts. A repeated count adds only what the writes in between have changed.
///
/// A result is a fact about its timestamp, so only a restore, which writes into the past, can outdate it.
///
/// The first count of a range visits every key, and RocksDB loads each value with its key. Storing values apart from
/// their keys would avoid that, but every get would then need two lookups.
struct RecentCounts {
    fileprivate struct Count {
        let range: KeyRange
        let timestamp: Timestamp
        let size: RangeSize
    }

    /// The most recent one is last.
    fileprivate var counts: [Count] = []

    private static let limit = 128
    /// Smaller ranges are counted quickly enough.
    private static let minKeys = 64

    /// Remembers a page if it is the count of a whole range. All commits up to the timestamp must have been applied.
    mutating func note(_ page: EntryPage, of range: KeyRange, at timestamp: Timestamp) {
        guard page.next == nil, page.counted.keys >= Self.minKeys else { return }
        counts.removeAll { $0.range == range }
        if counts.count == Self.limit { counts.removeFirst() }
        counts.append(Count(range: range, timestamp: timestamp, size: page.counted))
    }
}

extension StateMachine {
    /// Returns nil if there is no earlier count, or if too much has been written since.
    func recount(_ range: KeyRange, at timestamp: Timestamp) -> Recount? {
        let maxJournalBytes = 1 << 20
        let maxWrites = 256
        guard let known = recentCounts.counts.last(where: { $0.range == range }),
            let writes = recentWrites(after: min(known.timestamp, timestamp)), writes.sizeBytes <= maxJournalBytes
        else { return nil }
        var written: [[UInt8]] = []
        writes.forEachWrite(in: range) { key, _ in written.append(key) }
        guard written.count <= maxWrites else { return nil }
        return Recount(known: known, written: written, timestamp: timestamp)
    }
}

/// Derives a count from an earlier one, on any thread.
struct Recount {
    fileprivate let known: RecentCounts.Count
    fileprivate let written: [[UInt8]]
    fileprivate let timestamp: Timestamp

    /// Returns nil if the earlier count is too old, or the written values are too large.
    func page(reading entry: ([UInt8], Timestamp) throws -> StoredEntry?) throws -> EntryPage? {
        var page = EntryPage(entries: [], next: nil)
        page.counted = known.size
        var bytes = 0
        for key in Set(written).sorted(by: { KeyOrder.compare($0, $1) < 0 }) {
            let old: StoredEntry?
            do {
                old = try entry(key, known.timestamp)
            } catch StateMachineError.belowSafePoint {
                return nil
            }
            let new = try entry(key, timestamp)
            if let old { page.counted.remove(keyBytes: key.count, valueBytes: old.storedBytes) }
            if let new { page.counted.add(keyBytes: key.count, valueBytes: new.storedBytes) }
            bytes += (old?.storedBytes ?? 0) + (new?.storedBytes ?? 0)
            guard bytes <= ReadBudget.loopBytes else { return nil }
        }
        return page
    }
}
