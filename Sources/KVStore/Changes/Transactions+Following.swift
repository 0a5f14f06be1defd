import Raft

/// Long-polling calls for changes on this node.
///
///     poll ──▶ changes ──▶ respond
///      ▲ └───▶ none ──▶ park, and register watches with the leaders ──▶ timeout ──▶ empty response
///      └───────────────────────────── woken by a write ◀──┘
///
/// A wake-up only triggers a new poll. Lost or duplicate wake-ups affect latency, not results.
extension Transactions {
    func follow(_ subscriber: ChangesSubscriber, _ ticket: ChangesTicket) {
        lastSubscriber += 1
        ticket.number = lastSubscriber
        subscribers[lastSubscriber] = subscriber
        if ticket.isCancelled { return finish(lastSubscriber, .success(subscriber.known)) }
        schedulePoll(lastSubscriber)
    }

    /// Completes a waiting call with its current cursor and no entries.
    func stopFollowing(_ ticket: ChangesTicket) {
        ticket.isCancelled = true
        guard let number = ticket.number, let subscriber = subscribers[number] else { return }
        finish(number, .success(subscriber.known))
    }

    /// Polls immediately, unless the caller can wait and the cursor is less than 100 ms old, in which case it polls at
    /// that age. Under constant writes this makes responses larger instead of more frequent. A subscriber of every
    /// write gains nothing from that.
    private func schedulePoll(_ number: UInt64) {
        guard let subscriber = subscribers[number] else { return }
        let pause = UInt64(Self.pause.nanoseconds / 1_000_000)
        let due = subscriber.known.next.milliseconds + pause
        let now = currentTime.cluster.milliseconds
        guard subscriber.lastTick > loop.ticks, now < due, !subscriber.includesEveryWrite else { return poll(number) }
        loop.later(after: .milliseconds(min(pause, due - now))) { $0.transactions.poll(number) }
    }

    private func poll(_ number: UInt64) {
        guard let subscriber = subscribers[number] else { return }
        changes(for: subscriber, timeout: Self.requestTimeout) { [unowned self] result in
            guard subscribers[number] != nil else { return }
            guard case .success(let changes) = result, changes.entries.isEmpty, changes.isComplete,
                loop.ticks < subscriber.lastTick
            else { return finish(number, result) }
            subscriber.known = changes
            park(number, subscriber)
        }
    }

    private func finish(_ number: UInt64, _ result: Result<Changes, TransactionError>) {
        subscribers.removeValue(forKey: number)?.finish(result)
    }

    // MARK: Watches

    private func park(_ number: UInt64, _ subscriber: ChangesSubscriber) {
        guard let parts = loop.routing.descriptors(of: subscriber.ranges) else { return schedulePoll(number) }
        subscriber.isParked = true
        for part in parts {
            let range = ChangesWatch(partition: part.descriptor.id, range: part.part)
            // An existing watch may have an older cursor, which at worst causes one unnecessary request.
            if watches[range]?.waiting.append(number) != nil { continue }
            watches[range] = ChangesWatchers(waiting: [number])
            watch(range)
        }
    }

    /// Registers a watch with the leader, from the earliest cursor of the calls waiting on it.
    private func watch(_ watch: ChangesWatch) {
        guard var watchers = watches[watch] else { return }
        watchers.waiting.removeAll { subscribers[$0]?.isParked != true }
        guard let cursor = watchers.waiting.compactMap({ subscribers[$0]?.known.next }).min() else {
            watches[watch] = nil
            return
        }
        watchers.trial += 1
        watches[watch] = watchers
        let trial = watchers.trial
        if loop.hasMerged(watch.partition) { return handleWatchResponse(.outcome(.done), of: watch, trial) }
        let request = PartitionRequest.watch(watch.range, after: cursor)
        guard let leader = loop.leader(of: watch.partition) else { return watchSoon(watch, trial) }
        if leader == loop.node {
            let requester = ServedPartition.Requester.caller { [unowned self] in
                handleWatchResponse($0, of: watch, trial)
            }
            return serve(request, of: watch.partition, from: leader, for: requester)
        }
        guard let bytes = try? request.encoded() else { return watchSoon(watch, trial) }
        let timeout = options.watchTicks + options.resendTicks
        loop.ask(leader, about: watch.partition, bytes, patienceTicks: timeout) { [unowned self] bytes in
            handleWatchResponse(bytes.flatMap { try? PartitionResponse(encoded: $0) }, of: watch, trial)
        }
    }

    /// Handles the end of a watch. If it ended without a write, it is renewed with the same cursor, so the leader finds
    /// any writes made in between.
    private func handleWatchResponse(_ response: PartitionResponse?, of watch: ChangesWatch, _ trial: Int) {
        guard let watchers = watches[watch], watchers.trial == trial else { return }
        switch response {
        case .outcome(.done)?:
            watches[watch] = nil
            for number in watchers.waiting { wake(number) }
        case .timedOut?: self.watch(watch)
        default: watchSoon(watch, trial)
        }
    }

    private func watchSoon(_ watch: ChangesWatch, _ trial: Int) {
        loop.later(after: Self.pause) { loop in
            if loop.transactions.watches[watch]?.trial == trial { loop.transactions.watch(watch) }
        }
    }

    private func wake(_ number: UInt64) {
        guard let subscriber = subscribers[number], subscriber.isParked else { return }
        subscriber.isParked = false
        schedulePoll(number)
    }

    /// Registers a partition's watches again with its new leader.
    func watchAgain(_ partition: PartitionID) {
        if watches.isEmpty { return }
        for watch in watches.keys.sorted() where watch.partition == partition { self.watch(watch) }
    }

    // MARK: Time

    /// Completes calls that have timed out.
    func continueFollowing() {
        guard loop.ticks % Self.timeoutCheckTicks == 0, !subscribers.isEmpty else { return }
        for number in subscribers.keys.sorted() {
            guard let subscriber = subscribers[number], subscriber.isParked, subscriber.lastTick <= loop.ticks else {
                continue
            }
            finish(number, .success(subscriber.known))
        }
    }

    /// Fails all calls because the node is stopping.
    func endFollowing() {
        for number in subscribers.keys.sorted() { finish(number, .failure(.stopping)) }
    }

    /// The minimum time between two responses to a waiting caller.
    private static var pause: Duration { .milliseconds(100) }
    /// The timeout of a single request.
    private static var requestTimeout: Duration { .seconds(5) }
    /// The interval between timeout checks.
    private static var timeoutCheckTicks: Int { 5 }
}
