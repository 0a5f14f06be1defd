/// Finds the writes in a range after a timestamp: in the ``Timeline``, in the ``ChangeJournal``, or key by key.
///
/// If it finds more than `maxWrites` writes, it keeps the earliest, rounded up to a whole commit, and the list ends
/// there. Otherwise the list is unbounded (`through` is ``Timestamp/max``).
struct ChangeScan {
    private enum Source {
        case journal(ChangeJournal.Excerpt)
        case keys(KeyScan)
        case timeline(any EngineIterator, KeyScan)
    }

    /// A scan of the timeline can continue anywhere at no cost, so it reads only a few pages ahead.
    private static let maxTimelineWrites = 2_000

    private let keys: PartitionKeys
    private let range: KeyRange
    private let source: Source
    private var found: EarliestWrites

    /// - Parameters:
    ///   - after: At or above the partition's safe point.
    ///   - namespace: The namespace whose timeline has all of these writes, if any.
    init(
        _ keys: PartitionKeys,
        _ snapshot: any EngineSnapshot,
        in range: KeyRange,
        after: Timestamp,
        maxWrites: Int,
        timelineOf namespace: [UInt8]? = nil
    ) throws(EngineError) {
        self.keys = keys
        self.range = range
        found = EarliestWrites(limit: namespace == nil ? maxWrites : min(maxWrites, Self.maxTimelineWrites))
        let byKey = try KeyScan(keys, snapshot, in: range, after: after)
        guard let namespace else {
            source = .keys(byKey)
            return
        }
        let rows = KeyRange(keys.timelineKey(of: namespace, after: after), keys.timeline(of: namespace).upper)
        source = .timeline(try snapshot.iterator(over: rows, caching: .bypass), byKey)
    }

    init(_ keys: PartitionKeys, _ excerpt: ChangeJournal.Excerpt, in range: KeyRange, maxWrites: Int) {
        self.keys = keys
        self.range = range
        found = EarliestWrites(limit: maxWrites)
        source = .journal(excerpt)
    }

    var readsEveryKey: Bool { if case .keys = source { true } else { false } }

    mutating func run() throws -> ChangeList {
        switch source {
        case .journal(let excerpt): excerpt.forEachWrite(in: range) { found.add($0, $1) }
        case .keys(var byKey): while try byKey.addNextKey(to: &found) {}
        case .timeline(let rows, var byKey): return try race(rows, &byKey)
        }
        return found.list()
    }

    /// Reads the timeline, and one key of the range for each write outside it. Whichever ends first has the result, so a
    /// watch of few keys does not pay for a busy namespace, nor one of many keys for those that are unchanged.
    private mutating func race(_ rows: any EngineIterator, _ byKey: inout KeyScan) throws -> ChangeList {
        var writes: [ChangeList.Write] = []
        var hasRow = try rows.seekToFirst()
        while hasRow {
            let write = try keys.write(ofTimelineRow: rows.key)
            if writes.count >= found.limit, let last = writes.last, last.timestamp < write.timestamp {
                return ChangeList(writes: writes[...], through: last.timestamp)
            }
            if range.contains(write.key) {
                writes.append(write)
            } else if try !byKey.addNextKey(to: &found) {
                return found.list()
            }
            hasRow = try rows.next()
        }
        return ChangeList(writes: writes[...], through: .max)
    }
}

/// Reads the latest version of every key in a range, and the history of those that have changed.
private struct KeyScan {
    private let keys: PartitionKeys
    private let after: Timestamp
    private let latest: any EngineIterator
    private let history: any EngineIterator
    private var hasBegun = false

    init(
        _ keys: PartitionKeys,
        _ snapshot: any EngineSnapshot,
        in range: KeyRange,
        after: Timestamp
    ) throws(EngineError) {
        self.keys = keys
        self.after = after
        let rows = KeyRange(keys.current(range.lower), keys.current(range.upper))
        // Bypass the cache: the scan reads every key in the range once, and most will not be read again.
        latest = try snapshot.iterator(over: rows, caching: .bypass)
        history = try snapshot.iterator(over: keys.all(PartitionKeys.Space.history))
    }

    /// Returns false at the end of the range.
    mutating func addNextKey(to found: inout EarliestWrites) throws -> Bool {
        guard try hasBegun ? latest.next() : latest.seekToFirst() else { return false }
        hasBegun = true
        let timestamp = try latest.withValue { row in
            Result { () throws(FieldError) in try CurrentVersion.timestamp(of: row) }
        }.get()
        guard timestamp > after else { return true }
        let key = Array(latest.key.dropFirst(keys.currentPrefix.count))
        try addHistory(of: key, before: timestamp, to: &found)
        found.add(key, timestamp)
        return true
    }

    /// Reads the oldest versions first, so that it can stop where the list ends.
    private func addHistory(of key: [UInt8], before newest: Timestamp, to found: inout EarliestWrites) throws {
        let range = keys.escapedRange(PartitionKeys.Space.history, of: key)
        var last = after
        var hasRow = try history.seek(atOrBefore: HistoryEntry.seekKey(range.lower, at: after))
        while hasRow, case let engineKey = history.key, range.contains(engineKey) {
            let timestamp = try HistoryEntry.timestamp(ofKey: engineKey)
            guard timestamp < newest, timestamp <= found.through else { return }
            // The end of a counter has the timestamp of its last addition.
            if timestamp != last { found.add(key, timestamp) }
            last = timestamp
            hasRow = try history.previous()
        }
    }
}

/// Keeps the earliest of the writes that it is given in any order.
private struct EarliestWrites {
    let limit: Int
    private(set) var through = Timestamp.max
    private var writes: [ChangeList.Write] = []

    init(limit: Int) { self.limit = limit }

    mutating func add(_ key: [UInt8], _ timestamp: Timestamp) {
        guard timestamp <= through else { return }
        writes.append(ChangeList.Write(timestamp: timestamp, key: key))
        if writes.count >= 2 * limit + TransactionLimits.operations { sortAndTruncate() }
    }

    mutating func list() -> ChangeList {
        sortAndTruncate()
        return ChangeList(writes: writes[...], through: through)
    }

    private mutating func sortAndTruncate() {
        writes.sort()
        guard writes.count > limit else { return }
        through = writes[limit - 1].timestamp
        let end = writes[limit...].firstIndex { $0.timestamp > through } ?? writes.endIndex
        writes.removeSubrange(end...)
    }
}
