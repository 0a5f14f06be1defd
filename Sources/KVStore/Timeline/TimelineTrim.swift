/// The garbage in a ``Timeline``: each namespace's rows up to the safe point, except its last commit's.
struct TimelineTrim {
    private(set) var removedRows: [[UInt8]] = []
    private(set) var removedRanges: [KeyRange] = []
    private let keys: PartitionKeys
    private let facts: PartitionMetadata
    private let engine: any Engine

    /// It goes backwards, because the rows that were removed before are at the start of each namespace.
    init(_ keys: PartitionKeys, _ facts: PartitionMetadata, in engine: any Engine) throws {
        self.keys = keys
        self.facts = facts
        self.engine = engine
        if facts.timeline == .off { return }
        let rows = try engine.iterator(over: keys.all(PartitionKeys.Space.timeline), caching: .bypass)
        var hasRow = try rows.seekToLast()
        while hasRow {
            let namespace = Array(try keys.write(ofTimelineRow: rows.key).key.prefix(Timeline.namespaceBytes))
            let own = keys.timeline(of: namespace)
            let end = keys.timelineKey(of: namespace, after: facts.safePoint)
            if try rows.seek(atOrBefore: end), own.contains(rows.key) {
                let lastCommit = Array(rows.key.prefix(own.lower.count + 8))
                try remove(KeyRange(own.lower, isGone(namespace) ? end : lastCommit), rows)
            }
            hasRow = try rows.seek(atOrBefore: own.lower)
        }
    }

    /// Every read of the engine checks the recent range deletions, so few rows are deleted one by one.
    private mutating func remove(_ range: KeyRange, _ rows: any EngineIterator) throws(EngineError) {
        var found: [[UInt8]] = []
        var hasRow = try rows.seek(atOrBefore: range.upper)
        while hasRow, range.contains(rows.key) {
            guard found.count < Self.maxSingleDeletions else { return removedRanges.append(range) }
            found.append(rows.key)
            hasRow = try rows.previous()
        }
        removedRows += found
    }

    private static var maxSingleDeletions: Int { 16 }

    /// Whether a namespace has moved to other partitions, or has no rows left. One that reports revisions always has one.
    private func isGone(_ namespace: [UInt8]) throws(EngineError) -> Bool {
        let all = KeyRange(namespace, namespace + [0xFF])
        // A split takes away only a partition's last keys.
        if let end = facts.descriptor?.range.upper, KeyOrder.compare(end, all.lower) <= 0 { return true }
        guard facts.owns(all) else { return false }
        let rows = KeyRange(keys.current(all.lower), keys.current(all.upper))
        return try !engine.iterator(over: rows, caching: .bypass).seekToLast()
    }
}
