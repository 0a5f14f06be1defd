import Raft

/// The leader's side: receives partition requests and executes the participant's actions.
extension Transactions {
    /// Serves a request for a partition. The requester gets one response, unless the loop fails first.
    func serve(
        _ request: PartitionRequest,
        of partition: PartitionID,
        from node: NodeID,
        witness: ReadWitness? = nil,
        for requester: ServedPartition.Requester
    ) {
        guard let leadership = served[partition], let contents = contents(of: partition) else {
            return respond(requester, .moved(to: loop.store.leader(of: partition), mayHappen: false))
        }
        leadership.requests += request.batchedKeys?.count ?? request.commitCount
        if request.isBulkWrite { leadership.repartition.bulkWrites.note(request) }
        if leadership.repartition.load.since != nil { leadership.repartition.load.note(request) }
        if case .timestamps(let count, let clock, let hasTime, let term) = request {
            guard partition == StoreLoop.metaPartition, oracle != nil else {
                return respond(requester, .moved(to: nil, mayHappen: false))
            }
            return mint(count, from: node, clock: clock, hasTime: hasTime, term: term, for: requester)
        }
        if case .watch(let range, let cursor) = request {
            return watch(range, after: cursor, leadership) { [unowned self] in respond(requester, $0) }
        }
        if let timestamp = request.snapshot, isTooFarAhead(timestamp) {
            return respond(requester, .moved(to: nil, mayHappen: false))
        }
        if holdsBack(request, leadership, contents) { return respond(requester, .moved(to: nil, mayHappen: false)) }
        if delaysWrite(request, leadership, for: requester) { return }
        if queuesSettlement(request, leadership, contents) { return respond(requester, .outcome(.done)) }
        let number = leadership.participant.receive(request, now: currentTime, contents: contents)
        if let witness, witness.replica.node == node { leadership.witnessed = (number, witness) }
        if request.readsRows {
            leadership.requesters[number] = .caller { [unowned self] response in
                continueRead(request, after: response, of: partition, for: requester)
            }
        } else if case .revisionRead(let read) = request {
            leadership.requesters[number] = .caller { [unowned self] response in
                continueRead(read, after: response, of: partition, for: requester)
            }
        } else if case .changes(let request) = request {
            leadership.requesters[number] = .caller { [unowned self, unowned leadership] response in
                guard case .outcome(.done) = response else { return respond(requester, response) }
                respond(request, leadership) { [unowned self] in respond(requester, $0) }
            }
        } else {
            leadership.requesters[number] = requester
        }
        carryOut(leadership)
    }

    func respond(_ requester: ServedPartition.Requester, _ response: PartitionResponse) {
        switch requester {
        case .node(let question): loop.respond(response.encoded, to: question)
        case .send(let send, let trial): handleResponse(send, trial: trial, response)
        case .caller(let reply): reply(response)
        }
    }

    private func complete(_ number: UInt64, _ leadership: ServedPartition, _ response: PartitionResponse) {
        if let requester = leadership.requesters.removeValue(forKey: number) { respond(requester, response) }
    }

    /// Whether a timestamp is too far ahead to have come from the oracle. Transactions prepared after a read at it
    /// would have to commit above it. This node's clock may be the one that lags, after cluster time has stepped
    /// forward, so it refreshes its clock and lets the caller retry.
    private func isTooFarAhead(_ timestamp: Timestamp) -> Bool {
        if timestamp <= currentTime.cluster.advanced(by: Self.maxLead) { return false }
        ticksWithoutTime = max(ticksWithoutTime, options.timeTicks)
        return true
    }

    /// The maximum plausible lead of the oracle over this node's cluster time.
    private static var maxLead: Duration { .seconds(10) }

    /// Ends a leadership.
    func stepDown(_ partition: PartitionID) {
        if partition == StoreLoop.metaPartition { endOracle() }
        guard let ended = served.removeValue(forKey: partition) else { return }
        ended.isOver = true
        redirectQueuedWrites(of: ended)
        loop.view.setLeads(partition, false)
        addCounts(of: ended.participant)
        let leader = loop.store.leader(of: partition).flatMap { $0 == loop.node ? nil : $0 }
        for action in ended.participant.stepDown(leader: leader) {
            if case .respond(let number, let response) = action { complete(number, ended, response) }
        }
        endFeed(of: ended, leader: leader)
    }

    /// Executes the pending actions of a partition's participant.
    func carryOut(_ leadership: ServedPartition) {
        if let action = leadership.participant.takeOnlyAction() { return carryOut(action, leadership) }
        if leadership.participant.actions.isEmpty { return }
        for action in leadership.participant.takeActions() { carryOut(action, leadership) }
    }

    private func carryOut(_ action: Participant.Action, _ leadership: ServedPartition) {
        switch action {
        case .confirm(let number) where leadership.participant.sharesConfirmation(number):
            confirmWithoutRound(number, leadership)
        case .confirm(let number): confirm(number, leadership)
        case .fetchTimestamp(let number):
            wantTimestamp(
                for: .participant(leadership, number),
                count: leadership.participant.timestampCount(for: number)
            )
        case .propose(let number, let proposal):
            if !queuesResolution(proposal.command, number, leadership) { admitCopies(of: proposal, number, leadership) }
        case .ask(let holder, let key): ask(about: holder, at: key, leadership)
        case .respond(let number, let response): complete(number, leadership, response)
        }
    }

    /// Delivers an event to the participant, unless its leadership has ended.
    private func event(_ leadership: ServedPartition, _ body: (inout Participant, NodeTime, AppliedContents) -> Void) {
        guard !leadership.isOver, let contents = contents(of: leadership.partition) else { return }
        body(&leadership.participant, currentTime, contents)
        carryOut(leadership)
    }

    private func confirm(_ number: UInt64, _ leadership: ServedPartition) {
        let witness = leadership.witnessed.flatMap { $0.number == number ? $0.witness : nil }
        do throws(RequestRefusal) {
            try loop.read(leadership.partition, .nothing, witness: witness, for: .participant(leadership, number))
        } catch {
            confirmed(.unconfirmed, number, leadership)
        }
    }

    /// Deferred, because a local reader that continues in its callback would otherwise recurse for each partition.
    private func confirmWithoutRound(_ number: UInt64, _ leadership: ServedPartition) {
        loop.environment.executor.enqueue { [weak handle = loop.handle] in
            handle?.loop?.transactions.event(leadership) { $0.confirmed(number, now: $1, contents: $2) }
        }
    }

    /// Handles the result of a leadership confirmation.
    func confirmed(_ result: ReadResult, _ number: UInt64, _ leadership: ServedPartition) {
        event(leadership) { participant, now, contents in
            if result == .unconfirmed {
                participant.unconfirmed(number, now: now, contents: contents)
            } else {
                participant.confirmed(number, now: now, contents: contents)
            }
        }
    }

    func propose(_ proposal: Participant.Proposal, _ number: UInt64, _ leadership: ServedPartition) {
        var step = proposal.command
        if case .commitOnce(var commit) = step {
            commit.vacantAt = contents(of: leadership.partition)?.vacancy(of: commit.draft.parts)
            leadership.cleanup.attachSettlements(to: &commit)
            step = .commitOnce(commit)
        } else if case .prepare(var prepare) = step {
            prepare.isPacked = true
            prepare.vacantAt = contents(of: leadership.partition)?.vacancy(of: DraftParts(prepare.draft))
            step = .prepare(prepare)
        }
        let command = Command(
            id: proposal.identity.map { CommandID($0.id.rawValue) } ?? loop.newCommandID(),
            mintedAt: proposal.identity?.mintedAt ?? .zero,
            transaction: step
        )
        do throws(RequestRefusal) {
            try loop.submit(command, to: leadership.partition, for: .participant(leadership, number))
        } catch {
            refuse(number, PartitionResponse(error), leadership)
        }
    }

    /// Ends a step whose proposal has not reached the log.
    func refuse(_ number: UInt64, _ response: PartitionResponse, _ leadership: ServedPartition) {
        event(leadership) { participant, now, contents in
            participant.refused(number, response, now: now, contents: contents)
        }
    }

    /// Handles the result of a proposal.
    func decided(_ result: CommandResult, _ number: UInt64, _ leadership: ServedPartition) {
        event(leadership) { participant, now, contents in
            switch result {
            case .decided(let outcome, _, _):
                guard let step = outcome.step else {
                    return participant.expired(number, now: now, contents: contents)
                }
                participant.applied(number, outcome: step, now: now, contents: contents)
            case .unknown:
                participant.lost(number, now: now, contents: contents)
            }
        }
        wakeWatchers(leadership)
    }

    /// Queries the primary for the outcome of a blocking transaction, and resolves its local intents accordingly.
    private func ask(about holder: IntentHolder, at key: [UInt8], _ leadership: ServedPartition) {
        let question = PartitionRequest.decide(holder.id, primary: holder.primary, mustEnd: false)
        guard let home = loop.routing.descriptor(of: holder.primary)?.id else { return }
        // Keep one query in flight per transaction, however long the primary's partition is without a leader.
        guard leadership.questions.insert(holder.id).inserted else { return }
        send(question, to: home, until: loop.ticks + options.participant.timeoutTicks) { [unowned self] response, _ in
            if leadership.isOver { return }
            leadership.questions.remove(holder.id)
            guard case .outcome(let outcome) = response,
                contents(of: leadership.partition)?.anchor(of: holder.id) != nil,
                let next = leadership.participant.heard(of: holder.id, outcome, key: key)
            else { return }
            counts.resolutions += 1
            serve(next, of: leadership.partition, from: loop.node, for: .caller { _ in })
        }
    }

    private func addCounts(of participant: Participant) {
        counts.waits += participant.counts.waits
        counts.deaths += participant.counts.deaths
        counts.questions += participant.counts.questions
        counts.revisionWaits += participant.counts.revisionWaits
    }

    /// The counters, including those of current leaderships.
    var totalCounts: TransactionCounts {
        var total = counts
        for leadership in led {
            total.waits += leadership.participant.counts.waits
            total.deaths += leadership.participant.counts.deaths
            total.questions += leadership.participant.counts.questions
            total.revisionWaits += leadership.participant.counts.revisionWaits
        }
        return total
    }
}

extension PartitionRequest {
    /// The read timestamp, if the request has one.
    fileprivate var snapshot: Timestamp? {
        switch self {
        case .read(_, let timestamp, _, _): timestamp
        case .scan(_, let timestamp, _): timestamp
        case .changes(let request): request.through
        default: nil
        }
    }
}

extension PartitionResponse {
    /// Maps a refused proposal to a response.
    init(_ refusal: RequestRefusal) {
        switch refusal {
        case .notLeader(let leader): self = .moved(to: leader, mayHappen: false)
        case .transferring(let target): self = .moved(to: target, mayHappen: false)
        case .unknownPartition, .stopping: self = .moved(to: nil, mayHappen: false)
        case .overloaded: self = .overloaded
        case .diskFull: self = .diskFull
        case .invalid(let error): self = .invalid(error)
        }
    }
}
