import Raft

/// The leader's side of the change feed, which executes the actions of ``ChangeFeed``.
extension Transactions {
    /// Responds to a request. All commits up to its timestamp must be applied.
    func respond(_ request: ChangesRequest, _ own: ServedPartition, reply: @escaping (PartitionResponse) -> Void) {
        guard !own.isOver, let machine = contents(of: own.partition)?.machine else {
            return reply(.moved(to: nil, mayHappen: false))
        }
        guard machine.facts.owns(request.range) else {
            return reply(.outcome(.wrongPartition(epoch: machine.facts.epoch)))
        }
        if request.findsBounds { return respondWithBounds(to: request, own, machine, reply: reply) }
        if request.sizeBoundaries != nil { return respondWithSizes(to: request, machine, reply: reply) }
        // The list of writes may still be in memory, but their values are gone.
        if request.includesEveryWrite, request.after < machine.facts.safePoint { return reply(.tooOld) }
        takeWrites(own, machine)
        own.lastSubscriber += 1
        own.changeRequests[own.lastSubscriber] = (request, reply)
        let ranges = own.feed.rangeCount
        let actions = own.feed.handleRequest(
            own.lastSubscriber,
            in: request.range,
            after: request.after,
            through: request.through,
            safePoint: machine.facts.safePoint,
            at: loop.ticks
        )
        // Start recording before the scan begins, because the scan does not see later writes.
        if own.feed.rangeCount != ranges { own.recorder.follow(own.feed.ranges) }
        execute(actions, own, machine)
    }

    /// Responds on the next write in a range, or on timeout.
    func watch(
        _ range: KeyRange,
        after cursor: Timestamp,
        _ own: ServedPartition,
        reply: @escaping (PartitionResponse) -> Void
    ) {
        guard let machine = contents(of: own.partition)?.machine else {
            return reply(.moved(to: nil, mayHappen: false))
        }
        takeWrites(own, machine)
        own.lastSubscriber += 1
        own.watchers[own.lastSubscriber] = reply
        if range.lower.first == KeySpace.namespaces { own.wakesAtOnce = true }
        let lastTick = loop.ticks + options.watchTicks
        execute(own.feed.watch(own.lastSubscriber, range, after: cursor, until: lastTick), own, machine)
    }

    /// Wakes applications' watchers after a commit. All others wait for the next tick, which batches their writes.
    func wakeWatchers(_ own: ServedPartition) {
        guard own.wakesAtOnce, !own.isOver, !own.watchers.isEmpty, !own.recorder.isEmpty,
            let machine = contents(of: own.partition)?.machine
        else { return }
        takeWrites(own, machine)
    }

    /// Passes newly applied writes to the feed.
    private func takeWrites(_ own: ServedPartition, _ machine: StateMachine) {
        renewFeed(own, machine)
        guard machine.recorder != nil else {
            machine.recorder = own.recorder
            return
        }
        if own.recorder.isEmpty { return }
        execute(own.feed.take(own.recorder.take()), own, machine)
    }

    private func execute(_ actions: [ChangeFeed.Action], _ own: ServedPartition, _ machine: StateMachine) {
        for action in actions {
            switch action {
            case .scan(let range, let after): scan(range, after: after, own, machine)
            case .respond(let number, let list): respond(number, from: list, own, machine)
            case .refuse(let number): own.changeRequests.removeValue(forKey: number)?.reply(.tooOld)
            case .wake(let number): own.watchers.removeValue(forKey: number)?(.outcome(.done))
            case .release(let number): own.watchers.removeValue(forKey: number)?(.timedOut(key: []))
            }
        }
    }

    private func respond(_ number: UInt64, from list: ChangeList, _ own: ServedPartition, _ machine: StateMachine) {
        guard let (request, reply) = own.changeRequests.removeValue(forKey: number) else { return }
        respondWithPage(of: list, to: request, own, machine, reply: reply)
    }

    /// Runs a ``ChangeScan`` on the read pool.
    private func scan(_ range: KeyRange, after: Timestamp, _ own: ServedPartition, _ machine: StateMachine) {
        var result: Result<ChangeList, StateMachineError>
        var scan: ChangeScan?
        do throws(StateMachineError) {
            scan = try machine.scanChanges(in: range, after: after, maxWrites: options.scannedWrites)
            result = .failure(.snapshotIncomplete)
        } catch {
            return scanFailed(range, error, own)
        }
        if scan?.readsEveryKey == true { counts.changeScans += 1 }
        let epoch = own.feedEpoch
        let lane = ReadLane(ReadTenant(key: range.lower), scan?.readsEveryKey == true ? .long : .short)
        let job = ReadPool.Job {
            result = Result { () throws(StateMachineError) in
                do { return try scan?.run() ?? ChangeList(writes: [], through: .zero) } catch {
                    throw StateMachineError(error)
                }
            }
            scan = nil
        } completion: { [weak handle = loop.handle] in
            if own.feedEpoch == epoch { handle?.loop?.transactions.scanned(range, result, own) }
        }
        loop.readPool.submit(to: lane) { job }
    }

    private func scanned(_ range: KeyRange, _ result: Result<ChangeList, StateMachineError>, _ own: ServedPartition) {
        guard !own.isOver, let machine = contents(of: own.partition)?.machine else { return }
        switch result {
        case .failure(let error): scanFailed(range, error, own)
        case .success(let list):
            takeWrites(own, machine)
            execute(own.feed.scanned(range, list, safePoint: machine.facts.safePoint), own, machine)
        }
    }

    private func scanFailed(_ range: KeyRange, _ error: StateMachineError, _ own: ServedPartition) {
        loop.readFailed(error, of: own.partition)
        for number in own.feed.scanFailed(range) {
            own.changeRequests.removeValue(forKey: number)?.reply(PartitionResponse(error))
        }
    }

    // MARK: Time

    /// Wakes watchers, and keeps the feeds within their memory limit.
    func continueFeeds(of leaderships: [ServedPartition]) {
        var bytes = 0
        let mustTidy = loop.ticks % Self.tidyTicks == 0
        for own in leaderships where !own.isOver && !own.feed.isIdle && (mustTidy || !own.recorder.isEmpty) {
            guard let machine = contents(of: own.partition)?.machine else { continue }
            takeWrites(own, machine)
            guard mustTidy else { continue }
            let ranges = own.feed.rangeCount
            let actions = own.feed.tidy(at: loop.ticks)
            if own.feed.rangeCount != ranges { own.recorder.follow(own.feed.ranges) }
            execute(actions, own, machine)
            bytes += own.feed.bytes
            if own.feed.isIdle { machine.recorder = nil }
        }
        if bytes > options.recentChangesBytes { evictChanges() }
    }

    private func evictChanges() {
        led.max { $0.feed.bytes < $1.feed.bytes }?.feed.evictSome()
    }

    /// The interval between checks for expired watchers and idle ranges, and between visits of quiescent partitions.
    static var tidyTicks: Int { 10 }

    /// Redirects all subscribers after leadership is lost.
    func endFeed(of ended: ServedPartition, leader: NodeID?) {
        loop.store.machine(of: ended.partition)?.recorder = nil
        let requests = ended.changeRequests.sorted { $0.key < $1.key }
        let watchers = ended.watchers.sorted { $0.key < $1.key }
        ended.changeRequests = [:]
        ended.watchers = [:]
        for (_, pending) in requests { pending.reply(.moved(to: leader, mayHappen: false)) }
        for (_, reply) in watchers { reply(.moved(to: leader, mayHappen: false)) }
    }
}
