internal import Raft

/// Maintains the ``Timeline``, and the running sums of the counters that it indexes.
extension EntryApplier {
    func isIndexed(_ key: ArraySlice<UInt8>) -> Bool { Timeline.indexes(key) && facts.timeline != .off }

    /// A merge changes the epoch, and may bring writes that were not indexed.
    mutating func advanceTimeline(to next: Timeline, epoch: UInt64) -> Bool {
        guard epoch == facts.epoch, !facts.isFenced else { return false }
        switch (facts.timeline, next) {
        case (.off, .recording), (.recording, .complete):
            facts.timeline = next
            return true
        default: return false
        }
    }

    // MARK: Garbage collection

    /// Removes each namespace's rows up to the safe point, except its last commit's. Earlier entries must be written.
    ///
    /// It goes backwards, because the rows that it has removed before are at the start of each namespace.
    mutating func trimTimeline() throws {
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
            guard found.count < Self.maxSingleDeletions else { return batch.delete(range) }
            found.append(rows.key)
            hasRow = try rows.previous()
        }
        for key in found { batch.delete(key) }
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

    // MARK: Running sums

    /// Adds `delta` to the running sums after `timestamp`, for an addition that is applied out of order.
    ///
    /// Sums at or below the safe point are never read. They are left alone, because the batch may be removing them.
    mutating func correctSums(
        of key: ArraySlice<UInt8>,
        after timestamp: Timestamp,
        by delta: Int64
    ) throws(StateMachineError) {
        let start = max(timestamp, facts.safePoint)
        var later: [Timestamp: HistoryEntry] = [:]
        do {
            let history = keys.escaped(PartitionKeys.Space.history, Array(key))
            let rows = try engine.iterator(over: KeyRange(history, HistoryEntry.seekKey(history, at: start)))
            var hasRow = try rows.seekToFirst()
            while hasRow {
                let entry = try HistoryEntry(rows)
                later[entry.timestamp] = entry
                hasRow = try rows.next()
            }
        } catch {
            throw StateMachineError(error)
        }
        later.merge(unwrittenSums[key, default: [:]].filter { $0.key > start }) { _, unwritten in unwritten }
        for var entry in later.values.sorted(by: { $0.timestamp < $1.timestamp }) {
            guard let sum = entry.runningSum else { continue }
            entry.runningSum = sum &+ delta
            put(entry, of: key)
        }
    }
}
