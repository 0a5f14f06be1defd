import Raft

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
