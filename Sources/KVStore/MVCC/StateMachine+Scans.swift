/// Scans that use and maintain the caches of empty and deleted ranges. They run on the state machine's thread.
extension StateMachine {
    /// Like ``PartitionReader/entries(in:at:limit:)``. The page says whether the budget has interrupted it.
    ///
    /// - Parameter charge: Receives the bytes that were read. A count also loads the values.
    func entries(
        in range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        budget: ReadBudget = .unlimited,
        charge: (Int) -> Void = { _ in }
    ) throws(StateMachineError) -> EntryPage {
        try PartitionReader.check(range, limit)
        var walk = try walk(over: range, at: timestamp, isReversed: limit.isReversed, budget: budget)
        if emptyRanges.covers(range) { return EntryPage(entries: [], next: nil) }
        if limit.onlyCounts, let page = try derivedCount(of: range, at: timestamp, limit: limit, charge) { return page }
        walk.stopsAtMiss = true
        var page: EntryPage
        do { page = try walk.page(of: engine, limit: limit) } catch { throw StateMachineError(error) }
        page.interruption = walk.interruption
        charge(page.entries.reduce(budget.bytes - walk.budget.bytes) { $0 + $1.key.count })
        if limit.onlyCounts { recentCounts.note(page, of: range, at: timestamp) }
        updateEmptyRanges { cache in
            if !walk.hasSeenRows, walk.found.isEmpty, page.next == nil { cache.insert(range) }
            for gap in walk.found { cache.deleted.insert(gap) }
        }
        return page
    }

    /// After a miss, it returns a page that is interrupted at its start.
    private func derivedCount(
        of range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        _ charge: (Int) -> Void
    ) throws(StateMachineError) -> EntryPage? {
        do {
            let page = try recount(range, at: timestamp)?.page {
                let changed = try entry(of: $0, at: $1, valueBytes: 0)
                charge(changed?.storedBytes ?? 0)
                return changed
            }
            if let page { recentCounts.note(page, of: range, at: timestamp) }
            return page
        } catch {
            guard StateMachineError(error).isCacheMiss else { throw StateMachineError(error) }
            return .deferred(range, limit)
        }
    }

    /// Returns a walk that is valid for the present state of the engine, or a snapshot of it.
    func walk(
        over range: KeyRange,
        at timestamp: Timestamp,
        isReversed: Bool,
        budget: ReadBudget
    ) throws(StateMachineError) -> RangeWalk {
        let safePoint = facts.safePoint
        guard timestamp >= safePoint else { throw .belowSafePoint(safePoint) }
        var walk = RangeWalk(keys, over: range, at: timestamp, isReversed: isReversed, budget: budget)
        walk.known = emptyRanges.deleted.gaps(in: range)
        if walk.known.contains(where: { $0.newest > timestamp }) { walk.laterWrites = recentWrites(after: timestamp) }
        return walk
    }

    /// See ``DeletedRanges/prune(keeping:)``.
    func pruneGaps() { updateEmptyRanges { $0.deleted.prune(keeping: hasManyRows) } }

    private func hasManyRows(in range: KeyRange) -> Bool {
        let budget = ReadBudget(rows: DeletedRanges.minRows, maxSkipped: DeletedRanges.minRows)
        var walk = RangeWalk(keys, over: range, at: .max, isReversed: false, budget: budget)
        // After an error the gap is dropped, so that the next scan meets the error too.
        return (try? walk.visit(engine) { _, _, _ in true }) != nil
    }
}

extension EntryPage {
    /// Returns a page that is interrupted at its start, so that the read pool does the whole scan.
    static func deferred(_ range: KeyRange, _ limit: ScanLimit) -> EntryPage {
        var page = EntryPage(entries: [], next: limit.isReversed ? range.upper : range.lower)
        page.interruption = .notCached
        return page
    }
}
