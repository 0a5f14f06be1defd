/// Finds the writes in a range after a timestamp, in the ``ChangeJournal`` or in an engine snapshot. In the snapshot, it
/// reads the latest version of every key, and the history of the keys that have changed.
///
/// If it finds more than `maxWrites` writes, it keeps the earliest, rounded up to a whole commit, and the list ends
/// there. Otherwise the list is unbounded (`through` is ``Timestamp/max``).
struct ChangeScan {
    private enum Source {
        case journal(ChangeJournal.Excerpt, KeyRange)
        case engine(latest: any EngineIterator, history: any EngineIterator)
    }

    private let keys: PartitionKeys
    private let after: Timestamp
    private let maxWrites: Int
    private let source: Source
    private var writes: [ChangeList.Write] = []
    private var through = Timestamp.max

    /// - Parameter after: At or above the partition's safe point.
    init(
        _ keys: PartitionKeys,
        _ snapshot: any EngineSnapshot,
        in range: KeyRange,
        after: Timestamp,
        maxWrites: Int
    ) throws(EngineError) {
        self.keys = keys
        self.after = after
        self.maxWrites = maxWrites
        let rows = KeyRange(keys.current(range.lower), keys.current(range.upper))
        // Bypass the cache: the scan reads every key in the range once, and most will not be read again.
        let latest = try snapshot.iterator(over: rows, caching: .bypass)
        source = .engine(latest: latest, history: try snapshot.iterator(over: keys.all(PartitionKeys.Space.history)))
    }

    init(_ keys: PartitionKeys, _ excerpt: ChangeJournal.Excerpt, in range: KeyRange, maxWrites: Int) {
        self.keys = keys
        self.maxWrites = maxWrites
        after = excerpt.after
        source = .journal(excerpt, range)
    }

    var readsEngine: Bool { if case .engine = source { true } else { false } }

    /// Scans the whole range.
    mutating func run() throws -> ChangeList {
        switch source {
        case .journal(let excerpt, let range): excerpt.forEachWrite(in: range) { add($0, $1) }
        case .engine(let latest, let history): try scan(latest, history)
        }
        sortAndTruncate()
        return ChangeList(writes: writes[...], through: through)
    }

    private mutating func scan(_ latest: any EngineIterator, _ history: any EngineIterator) throws {
        var hasRow = try latest.seekToFirst()
        while hasRow {
            let timestamp = try latest.withValue { row in
                Result { () throws(FieldError) in try CurrentVersion.timestamp(of: row) }
            }.get()
            if timestamp > after {
                try addWrites(Array(latest.key.dropFirst(keys.currentPrefix.count)), timestamp, history)
            }
            hasRow = try latest.next()
        }
    }

    /// Adds the writes of one key. The last addition to a counter is in its history too, and is counted once.
    private mutating func addWrites(_ key: [UInt8], _ latest: Timestamp, _ history: any EngineIterator) throws {
        var last = latest
        add(key, latest)
        let range = keys.escapedRange(PartitionKeys.Space.history, of: key)
        var hasRow = try history.seek(atOrAfter: HistoryEntry.seekKey(range.lower, at: min(latest, through)))
        while hasRow {
            let engineKey = history.key
            guard range.contains(engineKey) else { return }
            let timestamp = try HistoryEntry.timestamp(ofKey: engineKey)
            guard timestamp > after else { return }
            if timestamp != last { add(key, timestamp) }
            last = timestamp
            hasRow = try history.next()
        }
    }

    private mutating func add(_ key: [UInt8], _ timestamp: Timestamp) {
        guard timestamp <= through else { return }
        writes.append(ChangeList.Write(timestamp: timestamp, key: key))
        if writes.count >= 2 * maxWrites + TransactionLimits.operations { sortAndTruncate() }
    }

    /// Sorts the writes, and drops the latest ones if there are too many.
    private mutating func sortAndTruncate() {
        writes.sort()
        guard writes.count > maxWrites else { return }
        through = writes[maxWrites - 1].timestamp
        let end = writes[maxWrites...].firstIndex { $0.timestamp > through } ?? writes.endIndex
        writes.removeSubrange(end...)
    }
}
