import Raft

struct PendingScan {
    let read: PendingRead
    let range: KeyRange
    let timestamp: Timestamp
    let limit: ScanLimit
    /// The partial result. It may be empty, and its `next` need not be a key.
    var page: EntryPage

    fileprivate var lane: ReadLane {
        ReadLane(ReadTenant(key: range.lower), page.interruption == .notCached ? .short : .long)
    }

    fileprivate var rest: KeyRange {
        guard let next = page.next else { preconditionFailure("an interrupted scan must have a successor") }
        return limit.isReversed ? KeyRange(range.lower, next) : KeyRange(next, range.upper)
    }
}

/// Continues scans on the read pool, from an engine snapshot.
///
///     loop ── miss ──▶ short read, with the loop's budget ── spent ──▶ long read
///       └───────────────────── spent ──────────────────────────────────▲
///
/// Long reads are scans such as a backup's, counts, and those that pass many deleted keys or large values.
extension Transactions {
    func continueScan(_ scan: PendingScan) {
        guard admit(scan.read, to: scan.lane) else { return }
        loop.readPool.submit(to: scan.lane) { [weak self] in
            guard let self, admit(scan.read, to: scan.lane), confirmReplica(of: scan.read) else { return nil }
            do throws(StateMachineError) {
                return try job(continuing: scan)
            } catch {
                fail(scan.read, with: error)
                return nil
            }
        }
    }

    private func job(continuing scan: PendingScan) throws(StateMachineError) -> ReadPool.Job {
        let machine = scan.read.machine
        var walk = try machine.walk(
            over: scan.rest,
            at: scan.timestamp,
            isReversed: scan.limit.isReversed,
            budget: budget(of: scan)
        )
        walk.beginsWithGap = scan.page.interruption == .tooManySkipped
        var snapshot: (any EngineSnapshot)? = try callEngine { () throws(EngineError) in try machine.engine.snapshot() }
        let survey = machine.updateEmptyRanges { $0.deleted.beginSurvey(of: scan.rest) }
        let limit = scan.limit.forOneResponse.remaining(after: scan.page)
        let recount =
            limit.onlyCounts && scan.lane.kind == .short ? machine.recount(scan.rest, at: scan.timestamp) : nil
        let startedAt = loop.environment.clock.now
        var result = Result<EntryPage, any Error>.failure(EngineError.closed)
        return ReadPool.Job {
            guard let rows = snapshot.take() else { return }
            let reader = PartitionReader(walk.keys, of: rows)
            result = Result {
                try recount?.page { try reader.entry(of: $0, at: $1, valueBytes: 0) }
                    ?? walk.page(of: rows, limit: limit)
            }
        } completion: { [weak self] in
            machine.updateEmptyRanges { $0.deleted.finish(survey, found: walk.found) }
            machine.pruneGaps()
            self?.compactIfSlow(scan, startedAt: startedAt)
            switch result {
            case .success(let page): self?.add(page, to: scan, interruption: walk.interruption)
            case .failure(let error): self?.fail(scan.read, with: StateMachineError(error))
            }
        }
    }

    private func budget(of scan: PendingScan) -> ReadBudget {
        if scan.lane.kind == .short { return .loop(for: scan.limit, maxEntries: options.loopScanEntries) }
        var budget = ReadBudget.readerThread
        if scan.limit.entries > options.loopScanEntries, !scan.limit.onlyCounts { budget.caching = .bypass }
        return budget
    }

    private func add(_ page: EntryPage, to scan: PendingScan, interruption: ScanInterruption?) {
        var next = scan
        next.page = scan.page.followed(by: page)
        if scan.lane.kind == .short, let interruption {
            next.page.interruption = interruption
            return continueScan(next)
        }
        if scan.limit.onlyCounts { scan.read.machine.recentCounts.note(next.page, of: scan.range, at: scan.timestamp) }
        respond(scan.read.requester, .page(next.page))
    }

    /// Has the engine drop the deleted rows that have slowed a scan down. A gap cannot hide those that come after the
    /// page, which the engine may pass when it looks ahead.
    private func compactIfSlow(_ scan: PendingScan, startedAt: MonotonicTime) {
        // A long scan is slow anyway.
        guard scan.page.interruption == .tooManySkipped, scan.limit.entries <= options.loopScanEntries else { return }
        let now = loop.environment.clock.now
        guard !loop.isEnding, loop.store.diskLevel < .tight, now - startedAt >= .milliseconds(20) else { return }
        if let last = scanCompactedAt, now - last < .seconds(60) { return }
        scanCompactedAt = now
        let machine = scan.read.machine
        let range = scan.rest
        try? machine.engine.reclaim(KeyRange(machine.keys.current(range.lower), machine.keys.current(range.upper)))
    }
}
