internal import Raft

/// The reads that have spent their budget on the loop.
struct LongReads {
    fileprivate struct Read {
        let request: PartitionRequest
        /// What the loop has found. It may be nothing, and its `next` need not be a key.
        let first: PartitionResponse
        let machine: StateMachine
        let epoch: UInt64
        let lastTick: Int
        let requester: ServedPartition.Requester
    }

    /// The first one is on the reader thread. The others begin afterwards, and so can use the gaps that it finds.
    fileprivate var queue: [Read] = []
    fileprivate var compactedAt: MonotonicTime?

    /// For the applications' reads, and again for the others.
    private static let limit = 64

    var count: Int { queue.count }

    /// The site's reads go before those of applications. Returns false if too many of its kind are waiting.
    fileprivate mutating func add(_ read: Read) -> Bool {
        let isOfNamespace = read.request.readsNamespace
        guard queue.count(where: { $0.request.readsNamespace == isOfNamespace }) < Self.limit else { return false }
        let index = isOfNamespace ? nil : queue.dropFirst().firstIndex(where: \.request.readsNamespace)
        queue.insert(read, at: index ?? queue.count)
        return true
    }
}

/// Continues reads on the reader thread, from an engine snapshot: long scans such as a backup's, counts, and reads that
/// pass many deleted keys or large values.
///
/// The part on the loop has waited for the leadership confirmation and for all commits up to the timestamp, so every
/// later state of the replica gives the same result.
extension Transactions {
    /// Responds to a read, given the result of its part on the loop.
    func continueRead(
        _ request: PartitionRequest,
        after first: PartitionResponse,
        of partition: PartitionID,
        for requester: ServedPartition.Requester
    ) {
        guard request.isUnfinished(after: first), let machine = contents(of: partition)?.machine else {
            return respond(requester, first)
        }
        let read = LongReads.Read(
            request: request,
            first: first,
            machine: machine,
            epoch: machine.facts.epoch,
            lastTick: loop.ticks + options.participant.patienceTicks,
            requester: requester
        )
        guard longReads.add(read) else { return respond(requester, .overloaded) }
        if longReads.count == 1 { begin(read) }
    }

    private func begin(_ read: LongReads.Read) {
        let machine = read.machine
        guard loop.ticks < read.lastTick else { return finishLongRead(with: .overloaded) }
        guard !loop.isEnding, contents(of: machine.keys.partition)?.machine === machine,
            machine.matchesEngine, machine.facts.epoch == read.epoch
        else { return finishLongRead(with: .moved(to: nil, mayHappen: false)) }
        do throws(StateMachineError) {
            switch (read.request, read.first) {
            case (.scan(let range, let timestamp, let limit), .page(let first)):
                try continueScan(of: range, at: timestamp, limit: limit, after: first, machine)
            case (.read(let keys, let timestamp?, _, let valueBytes?), .entries(let first)):
                try readSnapshot(of: machine) { [layout = machine.keys] rows in
                    let reader = PartitionReader(layout, of: rows)
                    return try .reading(keys, after: first, maxBytes: ReadBudget.readerThread.bytes) {
                        key throws(StateMachineError) in
                        try reader.entry(of: key, at: timestamp, valueBytes: valueBytes)
                    }
                }
            default: preconditionFailure("only scans and partial reads are continued")
            }
        } catch {
            finishLongRead(.failure(error), of: machine.keys.partition)
        }
    }

    private func continueScan(
        of range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        after first: EntryPage,
        _ machine: StateMachine
    ) throws(StateMachineError) {
        guard let next = first.next else { preconditionFailure("an interrupted scan must have a successor") }
        let rest = limit.isReversed ? KeyRange(range.lower, next) : KeyRange(next, range.upper)
        var budget = ReadBudget.readerThread
        if limit.entries > options.loopScanEntries, !limit.onlyCounts { budget.caching = .bypass }
        var walk = try machine.walk(over: rest, at: timestamp, isReversed: limit.isReversed, budget: budget)
        walk.beginsWithGap = first.interruption == .tooManySkipped
        let survey = machine.updateEmptyRanges { $0.deleted.beginSurvey(of: rest) }
        let startedAt = loop.environment.clock.now
        var page = first
        try readSnapshot(of: machine) { rows in
            page = first.followed(by: try walk.page(of: rows, limit: limit.forOneResponse.remaining(after: first)))
            return .page(page)
        } completion: { [unowned self, unowned machine] in
            machine.updateEmptyRanges { $0.deleted.finish(survey, found: walk.found) }
            machine.pruneGaps()
            if limit.onlyCounts { machine.recentCounts.note(page, of: range, at: timestamp) }
            // A long scan is slow anyway.
            if first.interruption == .tooManySkipped, limit.entries <= options.loopScanEntries {
                compactIfSlow(rest, of: machine, startedAt: startedAt)
            }
        }
    }

    /// Has the engine drop the deleted rows that have slowed a scan down. A gap cannot hide those that come after the
    /// page, which the engine may pass when it looks ahead.
    private func compactIfSlow(_ range: KeyRange, of machine: StateMachine, startedAt: MonotonicTime) {
        let now = loop.environment.clock.now
        guard !loop.isEnding, loop.store.diskLevel < .tight, now - startedAt >= .milliseconds(20) else { return }
        if let last = longReads.compactedAt, now - last < .seconds(60) { return }
        longReads.compactedAt = now
        try? machine.engine.reclaim(KeyRange(machine.keys.current(range.lower), machine.keys.current(range.upper)))
    }

    private func readSnapshot(
        of machine: StateMachine,
        _ read: @escaping (any EngineSnapshot) throws -> PartitionResponse,
        completion: @escaping () -> Void = {}
    ) throws(StateMachineError) {
        var snapshot: (any EngineSnapshot)? = try callEngine { () throws(EngineError) in try machine.engine.snapshot() }
        var result = Result<PartitionResponse, StateMachineError>.success(.overloaded)
        loop.environment.executor.perform(on: .reader) {
            guard let rows = snapshot.take() else { return }
            do { result = .success(try read(rows)) } catch { result = .failure(StateMachineError(error)) }
        } completion: { [weak handle = loop.handle, partition = machine.keys.partition] in
            guard let loop = handle?.loop, loop.state != .over else { return }
            completion()
            loop.transactions.finishLongRead(result, of: partition)
        }
    }

    private func finishLongRead(_ result: Result<PartitionResponse, StateMachineError>, of partition: PartitionID) {
        switch result {
        case .success(let response): finishLongRead(with: response)
        case .failure(let error):
            loop.readFailed(error, of: partition)
            finishLongRead(with: PartitionResponse(error))
        }
    }

    private func finishLongRead(with response: PartitionResponse) {
        let finished = longReads.queue.removeFirst()
        if let next = longReads.queue.first { begin(next) }
        respond(finished.requester, response)
    }
}

extension PartitionRequest {
    /// Whether its work can be much larger than its response.
    var mayBeLong: Bool {
        switch self {
        case .scan, .read(_, _?, _, _?): true
        default: false
        }
    }

    var readsNamespace: Bool {
        switch self {
        case .scan(let range, _, _): range.lower.first == KeySpace.namespaces
        case .read(let keys, _, _, _): keys.first?.first == KeySpace.namespaces
        default: false
        }
    }

    fileprivate func isUnfinished(after response: PartitionResponse) -> Bool {
        switch (self, response) {
        case (.scan, .page(let page)): page.interruption != nil
        case (.read(let keys, _, _, _), .entries(let entries)): entries.count < keys.count
        default: false
        }
    }
}
