import Raft

/// Validates one partition's part of a transaction.
extension EntryApplier {
    /// Returns the outcome that prevents or delays a step, or nil if it may proceed.
    ///
    /// Stale reads are checked first, because they are permanent. Conflicting intents come next: a condition that
    /// depends on an unresolved intent cannot be refused yet. Refusals are based only on committed data.
    ///
    /// - Parameter timestamp: The commit timestamp; nil if it is not known yet but will be above all existing versions.
    mutating func obstacle(
        to footprint: Footprint,
        _ found: FoundVersions,
        of id: TransactionID,
        at timestamp: Timestamp?
    ) throws(StateMachineError) -> TransactionOutcome? {
        if let start = footprint.start, let key = try newer(than: start, footprint, found) {
            return .outdated(key: key)
        }
        if let (holder, key) = intents.conflict(with: footprint, except: id) { return .blocked(key: key, by: holder) }
        if let timestamp, let key = outOfOrder(footprint, found, at: timestamp) {
            return .needsNewerTimestamp(key: key)
        }
        if let refusal = refusal(of: footprint, found) { return refusal }
        for index in footprint.uses.indices {
            guard case .add(let addition) = footprint.uses[index].change else { continue }
            let key = footprint.uses[index].key
            let obstacle = try obstacle(to: addition, on: key, found[index]?.version, of: id, at: timestamp)
            if let obstacle { return obstacle }
        }
        return nil
    }

    /// Returns a key among the point and range reads that was written after `start`.
    private mutating func newer(
        than start: Timestamp,
        _ footprint: Footprint,
        _ found: FoundVersions
    ) throws(StateMachineError) -> [UInt8]? {
        for key in footprint.reads {
            let version = found[footprint.index(of: key)]?.version
            if let version, version.timestamp > start { return Array(key) }
        }
        guard !footprint.ranges.isEmpty, start < .max else { return nil }
        // Whether a replica has these writes depends on its uptime, but both ways find a key in the same cases.
        let writes = journal?.excerpt(of: keys.partition, after: start)
        if let writes, writes.sizeBytes <= Self.quickJournalBytes { return writes.firstKey(in: footprint.ranges) }
        // The iterator does not see the unwritten batch.
        try writeEarlier()
        let short = Self.shortBudget(ranges: footprint.ranges.count)
        for range in footprint.ranges {
            var walk = walk(over: range, since: start, budget: writes == nil ? .unlimited : short)
            let written: [UInt8]?
            do { written = try cacheOnly { try walk.firstWrittenKey(of: engine) } } catch {
                throw StateMachineError(error)
            }
            for gap in walk.found { emptyRanges.deleted.insert(gap) }
            if let written { return written }
            if let writes, walk.interruption != nil { return writes.firstKey(in: footprint.ranges) }
        }
        return nil
    }

    /// Returns the walks with which the ranges would be validated now, for prefetching.
    func validationWalks(over ranges: [KeyRange], since start: Timestamp) -> [RangeWalk] {
        guard !ranges.isEmpty, start < .max else { return [] }
        let writes = journal?.excerpt(of: keys.partition, after: start)
        if let writes, writes.sizeBytes <= Self.quickJournalBytes { return [] }
        let budget = writes == nil ? .readerThread : Self.shortBudget(ranges: ranges.count)
        return ranges.map { walk(over: $0, since: start, budget: budget) }
    }

    private static func shortBudget(ranges count: Int) -> ReadBudget {
        ReadBudget(rows: 1_024 / count, bytes: ReadBudget.loopBytes / count, maxSkipped: DeletedRanges.minRows)
    }

    /// If the node has written more since a transaction began, reading a short range is quicker than searching it.
    private static var quickJournalBytes: Int { 256 << 10 }

    private func walk(over range: KeyRange, since start: Timestamp, budget: ReadBudget) -> RangeWalk {
        let gaps = emptyRanges.deleted.gaps(in: range)
        // A gap with later deletions has to be walked, and in a queue they are at its end.
        let isReversed = gaps.contains { $0.newest > start }
        var walk = RangeWalk(keys, over: range, at: start, isReversed: isReversed, budget: budget)
        walk.known = gaps
        // Without a limit, the walk cannot tell whether the engine skips many rows. In a queue it would, every time.
        walk.beginsWithGap = budget.maxSkipped == nil && gaps.isEmpty && range.lower.first == KeySpace.namespaces
        return walk
    }

    /// Returns the first key with a version that `timestamp` must be above but is not.
    private func outOfOrder(_ footprint: Footprint, _ found: FoundVersions, at timestamp: Timestamp) -> [UInt8]? {
        for found in found.all {
            let version = found.latest.version
            // Additions may commit out of order, but not at the same timestamp and not below the counter's base.
            if footprint.uses[found.index].mode == .additive, case .counter(let counter) = version.kind {
                if timestamp != version.timestamp, timestamp > counter.base { continue }
            } else if timestamp > version.timestamp {
                continue
            }
            return Array(footprint.uses[found.index].key)
        }
        return nil
    }

    /// Returns the first failed check or type mismatch against committed data. Counter bounds are checked separately.
    private func refusal(of footprint: Footprint, _ found: FoundVersions) -> TransactionOutcome? {
        for check in footprint.checks {
            let version = found[footprint.index(of: check.key)]?.version
            let holds =
                switch check.condition {
                case .exists: version?.exists == true
                case .isAbsent: version?.exists != true
                case .hasVersion(let wanted): version?.exists == true && version?.timestamp == wanted
                }
            if !holds { return .refused(.checkFailed, key: Array(check.key)) }
        }
        for found in found.all {
            let reason: TransactionError.Refusal
            switch (footprint.uses[found.index].change, found.latest.version.kind) {
            case (.insert, .bytes), (.insert, .counter): reason = .checkFailed
            case (.put, .counter), (.add, .bytes): reason = .wrongType
            default: continue
            }
            return .refused(reason, key: Array(footprint.uses[found.index].key))
        }
        return nil
    }
}
