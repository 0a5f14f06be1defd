internal import Raft

/// Timestamps: the oracle where it is led, the desk everywhere.
extension Transactions {
    /// Has somebody given a timestamp that is minted after this call.
    func wantTimestamp(_ reply: @escaping (Timestamp) -> Void) {
        wantTimestamp(for: .caller(reply, trace: loop.trace))
    }

    func wantTimestamp(for caller: TimestampCaller) {
        counts.timestamps += 1
        desk.want(caller)
        askNext()
    }

    private func give(_ timestamp: Timestamp, to caller: TimestampCaller) {
        switch caller {
        case .participant(let own, let number):
            if own.isOver { return }
            own.participant.fetched(timestamp, for: number)
            carryOut(own)
        case .attempt(let attempt, let trace):
            loop.withTrace(trace) { carryOut(attempt) { $0.fetched(timestamp) } }
        case .caller(let reply, let trace):
            loop.withTrace(trace) { reply(timestamp) }
        }
    }

    /// A few requests may be under way, so that a caller seldom waits for an earlier round trip. After that, callers share
    /// the next one, which leaves with the next answer.
    private func askNext() {
        if desk.hasGathered, desk.sentCount < Self.mostRequests { sendFromDesk() }
    }

    private static var mostRequests: Int { 4 }

    /// Whoever wants one in the same round of the loop shares a request.
    private func sendFromDesk() {
        guard !isDeskDue else { return }
        isDeskDue = true
        loop.environment.executor.enqueue { [weak life = loop.life] in life?.loop?.transactions.askForTimestamps() }
    }

    private func askForTimestamps() {
        isDeskDue = false
        while let question = desk.send() { ask(question) }
    }

    private func ask(_ question: TimestampDesk<TimestampCaller>.Question) {
        counts.timestampBatches += 1
        ticksWithoutTime = 0
        let request = PartitionRequest.timestamps(
            count: question.count,
            clock: loop.environment.calendar.milliseconds,
            hasTime: clock.isSet,
            term: loop.store.term(of: StoreLoop.metaPartition) ?? .zero
        )
        let lastTick = loop.ticks + options.participant.patienceTicks
        send(request, to: StoreLoop.metaPartition, until: lastTick) { [unowned self] response, _ in
            guard case .timestamps(let first) = response else {
                desk.failed(question.batch)
                return askNext()
            }
            let given = desk.given(first, to: question.batch)
            if let last = given.last {
                clock.observe(last.timestamp, at: loop.environment.clock.now)
                loop.view.set(clock)
            }
            for given in given { give(given.timestamp, to: given.caller) }
            askNext()
        }
    }

    /// A node that has no use for timestamps asks for one now and then: it has to know the time for its deadlines.
    func keepTime() {
        ticksWithoutTime += 1
        // What is under way may be lost. Nobody else has to wait until that is certain.
        if desk.hasGathered, ticksWithoutTime >= Self.lateTicks { sendFromDesk() }
        let isDue = clock.isSet ? ticksWithoutTime >= options.timeTicks : ticksWithoutTime >= 2
        guard isDue, desk.isIdle, loop.store.status(of: StoreLoop.metaPartition) != nil else { return }
        wantTimestamp { _ in }
    }

    /// An answer takes much less.
    private static var lateTicks: Int { 3 }

    // MARK: The oracle

    func mint(
        _ count: Int,
        from node: NodeID,
        clock: UInt64,
        hasTime: Bool,
        term: Term,
        for asker: ServedPartition.Asker
    ) {
        lastOracleRequest += 1
        oracleAskers[lastOracleRequest] = asker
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
            case .answer(let number, let first): answer(number, .timestamps(first: first))
            }
        }
    }

    private func answer(_ number: UInt64, _ response: PartitionResponse) {
        if let asker = oracleAskers.removeValue(forKey: number) { tell(asker, response) }
    }

    private func confirmOracle() {
        guard let term = oracle?.term else { return }
        do throws(RequestRefusal) {
            try loop.read(StoreLoop.metaPartition, .nothing) { [unowned self] answer in
                guard oracle?.term == term else { return }
                guard answer != .unconfirmed, let contents = contents(of: StoreLoop.metaPartition) else {
                    return roundFailed()
                }
                let now = loop.environment.clock.now
                carryOutOracle(oracle?.roundEnded(reserved: contents.reservedTimestamps, now: now) ?? [])
            }
        } catch {
            roundFailed()
        }
    }

    private func roundFailed() {
        for number in oracle?.roundFailed() ?? [] { answer(number, .moved(to: nil, mayHappen: false)) }
    }

    private func reserve(_ limit: Timestamp) {
        guard let term = oracle?.term else { return }
        let command = Command(
            id: loop.newCommandID(),
            mintedAt: .zero,
            transaction: .reserveTimestamps(below: limit)
        )
        do throws(RequestRefusal) {
            try loop.submit(command, to: StoreLoop.metaPartition) { [unowned self] answer in
                guard oracle?.term == term else { return }
                guard case .decided(let outcome, _, _) = answer, outcome.step == .done else {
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
        for number in oracleAskers.keys.sorted() { answer(number, .moved(to: nil, mayHappen: false)) }
    }
}

/// Who is given a timestamp, and for which client's request.
enum TimestampCaller {
    /// A transaction of one round, at the leader that has admitted it.
    case participant(ServedPartition, UInt64)
    /// A transaction over several partitions.
    case attempt(RunningAttempt, trace: String?)
    case caller((Timestamp) -> Void, trace: String?)
}
