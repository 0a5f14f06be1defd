import Raft

/// Timestamps: the oracle on the meta partition's leader, and the request batcher on every node.
extension Transactions {
    /// Requests a timestamp that is minted after this call.
    func wantTimestamp(_ reply: @escaping (Timestamp) -> Void) {
        wantTimestamp(for: .caller(reply, trace: loop.trace))
    }

    /// Requests a timestamp, or fails after `lastTick`. The ticks enforce that, because a timer for each request would
    /// wake the loop long after nearly all of them were answered.
    func wantTimestamp(until lastTick: Int, reply: @escaping (Result<Timestamp, TransactionError>) -> Void) {
        nextTimestampTimeout = min(nextTimestampTimeout, lastTick)
        wantTimestamp(for: .client(TimestampClient(lastTick: lastTick, trace: loop.trace, reply: reply)))
    }

    func expireTimestampCallers() {
        if nextTimestampTimeout <= loop.ticks { failTimestampCallers(through: loop.ticks, with: .noLeader) }
    }

    /// Fails the clients whose last tick is at most `tick`.
    func failTimestampCallers(through tick: Int, with error: TransactionError) {
        nextTimestampTimeout = .max
        for case .client(let client) in batcher.callers where client.reply != nil {
            if client.lastTick <= tick {
                client.finish(.failure(error))
            } else {
                nextTimestampTimeout = min(nextTimestampTimeout, client.lastTick)
            }
        }
    }

    func wantTimestamp(for caller: TimestampCaller, count: Int = 1) {
        counts.timestamps += count
        batcher.want(caller, count: count)
        sendNextBatch()
    }

    private func give(_ timestamp: Timestamp, to caller: TimestampCaller) {
        switch caller {
        case .participant(let leadership, let number):
            if leadership.isOver { return }
            leadership.participant.fetched(timestamp, for: number)
            carryOut(leadership)
        case .attempt(let attempt, let trace):
            loop.withTrace(trace) { carryOut(attempt) { $0.fetched(timestamp) } }
        case .caller(let reply, let trace):
            loop.withTrace(trace) { reply(timestamp) }
        case .client(let client):
            loop.withTrace(client.trace) { client.finish(.success(timestamp)) }
        }
    }

    /// Sends a batch unless too many are in flight. Allowing several means that a caller seldom waits for an earlier
    /// round trip. Beyond the limit, callers share a batch that is sent when the next response arrives.
    private func sendNextBatch() {
        if batcher.hasQueuedCallers, batcher.sentCount < Self.maxBatchesInFlight { scheduleBatch() }
    }

    private static var maxBatchesInFlight: Int { 4 }

    /// Defers the send, so that all callers in one executor round share a request.
    private func scheduleBatch() {
        guard !isBatchScheduled else { return }
        isBatchScheduled = true
        loop.environment.executor.enqueue { [weak handle = loop.handle] in handle?.loop?.transactions.sendBatches() }
    }

    private func sendBatches() {
        isBatchScheduled = false
        while let batchRequest = batcher.send() { ask(batchRequest) }
    }

    private func ask(_ batchRequest: TimestampBatcher<TimestampCaller>.Request) {
        counts.timestampBatches += 1
        ticksWithoutTime = 0
        let request = PartitionRequest.timestamps(
            count: batchRequest.count,
            clock: loop.environment.calendar.milliseconds,
            hasTime: clock.isSet,
            term: loop.store.term(of: StoreLoop.metaPartition) ?? .zero
        )
        let lastTick = loop.ticks + options.participant.timeoutTicks
        let resets = loop.store.journal.resets
        send(request, to: StoreLoop.metaPartition, until: lastTick) { [unowned self] response, _ in
            guard case .timestamps(let first) = response else {
                batcher.failed(batchRequest.batch)
                return sendNextBatch()
            }
            loop.store.journal.setFloors(first, requestedAfter: resets)
            let given = batcher.given(first, to: batchRequest.batch)
            if !given.isEmpty { observe(first.advanced(byCommits: batchRequest.count - 1)) }
            for given in given { give(given.timestamp, to: given.caller) }
            sendNextBatch()
        }
    }

    /// Publishes a new estimate together with its ``DateCheck``, so that no thread sees a late time without knowing it.
    private func observe(_ timestamp: Timestamp) {
        let now = loop.environment.clock.now
        if !loop.hasRecentTime { clock.dateCheck.revokeVerification() }
        clock.observe(timestamp, at: now)
        if !clock.dateCheck.isVerified, let report = loop.clockReport {
            let hasVerifiedPeer = loop.peers.contains { loop.state(of: $0)?.isTimeVerified == true }
            clock.dateCheck.update(report, hasVerifiedPeer: hasVerifiedPeer, at: now)
        }
        loop.view.set(clock)
    }

    /// Refreshes cluster time periodically. Even a node that needs no timestamps needs the time for deadlines.
    func keepTime() {
        ticksWithoutTime += 1
        // The batches in flight may be lost. Do not make new callers wait for them to time out.
        if batcher.hasQueuedCallers, ticksWithoutTime >= Self.lateTicks { scheduleBatch() }
        let isDue = clock.isSet ? ticksWithoutTime >= options.timeTicks : ticksWithoutTime >= 2
        guard isDue, batcher.isIdle, loop.store.status(of: StoreLoop.metaPartition) != nil else { return }
        wantTimestamp { _ in }
    }

    /// The ticks after which a response counts as late; it normally takes far less.
    private static var lateTicks: Int { 3 }

    // MARK: The oracle

    func mint(
        _ count: Int,
        from node: NodeID,
        clock: UInt64,
        hasTime: Bool,
        term: Term,
        for requester: ServedPartition.Requester
    ) {
        lastOracleRequest += 1
        oracleRequesters[lastOracleRequest] = requester
        let actions = oracle?.receive(
            lastOracleRequest,
            count: count,
            from: node,
            clock: clock,
            hasTime: hasTime,
            isConfirmed: loop.store.isConfirmed(StoreLoop.metaPartition, by: node, in: term),
            now: loop.environment.clock.now
        )
        carryOutOracle(actions ?? [])
    }

    func carryOutOracle(_ actions: [TimestampOracle.Action]) {
        for action in actions {
            switch action {
            case .confirm: confirmOracle()
            case .reserve(let below): reserve(below)
            case .respond(let number, let first): complete(number, .timestamps(first: first))
            }
        }
    }

    private func complete(_ number: UInt64, _ response: PartitionResponse) {
        if let requester = oracleRequesters.removeValue(forKey: number) { respond(requester, response) }
    }

    private func confirmOracle() {
        guard let term = oracle?.term else { return }
        do throws(RequestRefusal) {
            try loop.read(StoreLoop.metaPartition, .nothing) { [unowned self] result in
                guard oracle?.term == term else { return }
                guard result != .unconfirmed, let contents = contents(of: StoreLoop.metaPartition) else {
                    return roundFailed()
                }
                let now = loop.environment.clock.now
                // After a recovery, the log may lack the limits that earlier oracles used.
                let reserved = max(contents.reservedTimestamps, loop.timestampFloor)
                carryOutOracle(oracle?.roundEnded(reserved: reserved, now: now) ?? [])
            }
        } catch {
            roundFailed()
        }
    }

    private func roundFailed() {
        for number in oracle?.roundFailed() ?? [] { complete(number, .moved(to: nil, mayHappen: false)) }
    }

    private func reserve(_ limit: Timestamp) {
        guard let term = oracle?.term else { return }
        let command = Command(
            id: loop.newCommandID(),
            mintedAt: .zero,
            transaction: .reserveTimestamps(below: limit)
        )
        do throws(RequestRefusal) {
            try loop.submit(command, to: StoreLoop.metaPartition) { [unowned self] result in
                guard oracle?.term == term else { return }
                guard case .decided(let outcome, _, _) = result, outcome.step == .done else {
                    oracle?.notReserved()
                    return
                }
                carryOutOracle(oracle?.reserved(below: limit, now: loop.environment.clock.now) ?? [])
            }
        } catch {
            oracle?.notReserved()
        }
    }

    func endOracle() {
        roundFailed()
        oracle = nil
        for number in oracleRequesters.keys.sorted() { complete(number, .moved(to: nil, mayHappen: false)) }
    }
}

/// The recipient of a timestamp, with its trace id.
enum TimestampCaller {
    /// A one-round transaction, on the leader that admitted it.
    case participant(ServedPartition, UInt64)
    /// A multi-partition transaction.
    case attempt(RunningAttempt, trace: String?)
    case caller((Timestamp) -> Void, trace: String?)
    case client(TimestampClient)
}

/// A caller with a timeout. It stays in its batch after it has timed out.
final class TimestampClient {
    let lastTick: Int
    let trace: String?
    /// Nil once it has been called.
    private(set) var reply: ((Result<Timestamp, TransactionError>) -> Void)?

    init(lastTick: Int, trace: String?, reply: @escaping (Result<Timestamp, TransactionError>) -> Void) {
        self.lastTick = lastTick
        self.trace = trace
        self.reply = reply
    }

    func finish(_ result: Result<Timestamp, TransactionError>) { reply.take()?(result) }
}
