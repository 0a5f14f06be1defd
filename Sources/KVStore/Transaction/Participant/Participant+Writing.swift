import Raft

/// Write steps: they acquire latches, are proposed, and complete when they are applied.
extension Participant {
    /// Lets a step proceed, or makes it wait for the first conflict.
    mutating func admit(_ number: UInt64, _ now: NodeTime, _ contents: some PartitionContents) {
        guard let request = requests[number], let claims = request.body.claims else { return }
        if let (other, key) = latches.conflict(with: claims) {
            return wait(number, forRequest: other, at: key, claims, now)
        }
        if let (holder, key) = contents.holder(against: claims, except: request.id) {
            return wait(number, for: holder, at: key, claims, now)
        }
        if let (other, key) = queue.conflict(with: claims, where: { $0 != number && isOlder($0, than: request.age) }) {
            return wait(number, forRequest: other, at: key, claims, now)
        }
        queue.release(number)
        latches.acquire(claims, for: number)
        switch request.body {
        case .commitOnce:
            requests[number]?.stage = .fetching
            actions.append(.fetchTimestamp(number))
        default:
            propose(number, nil)
        }
    }

    /// Whether another request has priority over one of the given age.
    private func isOlder(_ other: UInt64, than age: TransactionAge?) -> Bool {
        guard let age, let otherAge = requests[other]?.age else { return false }
        return otherAge < age
    }

    /// The number of consecutive timestamps to fetch for a one-round commit.
    func timestampCount(for number: UInt64) -> Int { requests[number]?.body.commitCount ?? 1 }

    /// Handles the first of the timestamps for a one-round commit.
    mutating func fetched(_ timestamp: Timestamp, for number: UInt64) {
        guard requests[number]?.stage == .fetching else { return }
        saw(timestamp.advanced(byCommits: timestampCount(for: number) - 1))
        propose(number, timestamp)
    }

    /// Proposes a request's command.
    mutating func propose(_ number: UInt64, _ timestamp: Timestamp?, now: Timestamp = .zero) {
        guard let position = requests.index(forKey: number) else { return }
        requests.values[position].stage = .proposed(timestamp)
        let request = requests.values[position].body
        guard let proposal = Self.proposal(of: request, timestamp, in: term, above: greatestSeen, now: now) else {
            return
        }
        actions.append(.propose(number, proposal))
    }

    /// Static, because Swift would otherwise copy every field of the participant.
    private static func proposal(
        of request: PartitionRequest,
        _ timestamp: Timestamp?,
        in term: Term,
        above greatestSeen: Timestamp,
        now: Timestamp
    ) -> Proposal? {
        switch request {
        case .commitOnce(let body):
            guard let timestamp else { preconditionFailure("a one-round commit is proposed with its timestamp") }
            var commit = OneRoundCommit(
                epoch: body.epoch,
                term: term,
                timestamp: timestamp,
                deadline: body.deadline,
                body.draft
            )
            commit.participants = body.participants
            let identity = Proposal.Identity(id: body.id, mintedAt: body.mintedAt)
            return Proposal(identity: identity, command: .commitOnce(commit))
        case .prepare(var body):
            body.floor = max(body.floor, greatestSeen)
            return Proposal(identity: nil, command: .prepare(body))
        case .commit(let body):
            return Proposal(identity: nil, command: .commit(body))
        case .resolve(let id, let anchor, let fate):
            return Proposal(identity: nil, command: .resolve(id, anchor: anchor, fate))
        case .decide(let id, let primary, let mustEnd):
            return Proposal(identity: nil, command: .decide(id, primary: primary, now: now, mustEnd: mustEnd))
        case .settle(let id, let primary):
            return Proposal(identity: nil, command: .settle(id, primary: primary))
        case .timestamps, .read, .revisionRead, .scan, .changes, .watch:
            return nil
        }
    }

    /// Serves a decide request. A final record never changes, so it needs no log entry, and neither does an unexpired
    /// pending one, which can be queried again.
    mutating func decide(
        _ number: UInt64,
        _ body: PartitionRequest,
        _ id: TransactionID,
        _ primary: [UInt8],
        mustEnd: Bool,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) {
        switch contents.record(of: id, primary: primary) {
        case .committed(let timestamp)?:
            return actions.append(.respond(number, .outcome(.committed(timestamp))))
        case .rolledBack?:
            return actions.append(.respond(number, .outcome(.rolledBack)))
        case .pending(let expires)? where !mustEnd && now.cluster <= expires:
            return actions.append(.respond(number, .outcome(.pending(expires: expires))))
        case nil where now.cluster == .zero:
            // The rollback record must outlive all copies of earlier steps, and that deadline requires cluster time.
            return actions.append(.respond(number, .moved(to: nil, mayHappen: false)))
        default:
            end(number, body, Participant.StepName(id: id, kind: .decide), now, at: now.cluster)
        }
    }

    /// Handles the outcome of an applied proposal.
    mutating func applied(
        _ number: UInt64,
        outcome: TransactionOutcome,
        now: NodeTime,
        contents: some PartitionContents
    ) {
        if isTriedAgain(number, after: outcome, now, contents) { return }
        guard let ended = finish(number, .outcome(outcome), now: now, contents: contents) else { return }
        if let id = ended.id, ended.body.ends(with: outcome) { resolved(id, now, contents) }
    }

    /// Retries or times out a step whose outcome decided nothing. Returns false for any other outcome.
    private mutating func isTriedAgain(
        _ number: UInt64,
        after outcome: TransactionOutcome,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) -> Bool {
        switch outcome {
        case .needsNewerTimestamp, .wrongTerm:
            guard let request = requests[number], case .commitOnce = request.body else { return false }
            guard now.tick < request.lastTick else {
                count(\.timeouts)
                let key = if case .needsNewerTimestamp(let key) = outcome { key } else { request.key }
                finish(number, .timedOut(key: key), now: now, contents: contents)
                return true
            }
            // The request keeps its latches during the retry.
            requests[number]?.stage = .fetching
            actions.append(.fetchTimestamp(number))
            return true
        case .blocked(let key, let holder):
            // Another transaction's prepare was earlier in the log but not yet applied when this step was admitted.
            guard let claims = requests[number]?.body.claims else { return false }
            latches.release(number)
            wait(number, for: holder, at: key, claims, now)
            release(number, now, contents)
            return true
        default: return false
        }
    }

    /// Handles a proposal that is too old to be deduplicated.
    mutating func expired(_ number: UInt64, now: NodeTime, contents: some PartitionContents) {
        finish(number, .expired, now: now, contents: contents)
    }

    /// Handles a proposal with an unknown outcome. The leadership has ended, although the notice may not have arrived
    /// yet.
    ///
    /// Reads that wait for the proposal must fail even if they are confirmed: it may still commit under the next
    /// leader, at the timestamp that it was given here.
    mutating func lost(_ number: UInt64, now: NodeTime, contents: some PartitionContents) {
        for reader in waitingForRequest[number] ?? [] where requests[reader]?.stage == .reading {
            finish(reader, .moved(to: nil, mayHappen: false), now: now, contents: contents)
        }
        finish(number, .moved(to: nil, mayHappen: true), now: now, contents: contents)
        confirmedThrough = nil
    }

    /// Handles a refused proposal, which will never take effect.
    mutating func refused(
        _ number: UInt64,
        _ response: PartitionResponse,
        now: NodeTime,
        contents: some PartitionContents
    ) {
        finish(number, response, now: now, contents: contents)
    }
}

extension PartitionRequest {
    /// Whether the request finishes a transaction or reports its outcome.
    var finishesTransaction: Bool {
        switch self {
        case .commit, .resolve, .decide, .settle: true
        default: false
        }
    }

    /// Whether the transaction has no local intents left after this outcome.
    fileprivate func ends(with outcome: TransactionOutcome) -> Bool {
        switch self {
        case .commit: outcome.isFinal
        // A merge can bring a committed record to intents that have yet to be resolved.
        case .decide: outcome == .rolledBack
        case .resolve: outcome == .done
        default: false
        }
    }

    /// The identity of the requested step; nil if the request is not a step.
    var step: Participant.StepName? {
        switch self {
        case .commitOnce(let request): Participant.StepName(id: request.id, kind: .commitOnce)
        case .prepare(let prepare): Participant.StepName(id: prepare.id, kind: .prepare(prepare.step))
        case .commit(let commit): Participant.StepName(id: commit.id, kind: .commit)
        case .resolve(let id, _, _): Participant.StepName(id: id, kind: .resolve)
        case .decide(let id, _, _): Participant.StepName(id: id, kind: .decide)
        case .settle(let id, _): Participant.StepName(id: id, kind: .settle)
        case .timestamps, .read, .revisionRead, .scan, .changes, .watch: nil
        }
    }

    /// Whether the transaction may hold intents in other partitions while this step waits.
    var mayHoldIntents: Bool {
        switch self {
        case .prepare: true
        case .commitOnce(let request): !request.participants.isEmpty
        default: false
        }
    }

    /// The step's claims; nil if it takes no latches.
    var claims: Claims? {
        switch self {
        case .commitOnce(let request): Claims(ofOneRound: request.draft.parts)
        case .prepare(let prepare): Claims(of: prepare.draft)
        default: nil
        }
    }
}

extension TransactionOutcome {
    /// Whether this is a transaction's final outcome.
    fileprivate var isFinal: Bool {
        switch self {
        case .committed, .rolledBack: true
        default: false
        }
    }
}
