import Raft

/// Concurrency control on a partition's leader: decides which requests proceed and which wait. A pure state machine:
/// events in, actions out.
///
///     read        earlier latches released, leadership confirmed ──▶ conflicting intents resolved ──▶ response
///     one round   latches acquired ──▶ timestamp fetched ──▶ proposed ──▶ applied ──▶ latches released ──▶ response
///     prepare     latches acquired ──▶ proposed ──▶ applied, intents written ──▶ latches released ──▶ response
///     commit …    proposed ──▶ applied ──▶ waiters resume ──▶ response
///
/// **Correctness.** Outcomes are decided at apply time. Latches only avoid proposals that would be refused, and keep
/// reads from missing a write that has a timestamp but is not applied. A new leader needs no inherited latches: a
/// predecessor's proposal is applied before the first read or never, because it carries the term in which its timestamp
/// was fetched. A new leader admits no writes until it has caught up: a predecessor's `prepare` that is committed but
/// not yet applied already holds keys, and its transaction may commit above a timestamp fetched now.
///
/// **Waiting.** A request waits for conflicting ones. Latches are released soon. A transaction with intents is
/// eventually queried at its primary, and aborted there if it has expired. A `prepare` or a primary commit, which may
/// hold intents elsewhere, waits only briefly for an older transaction and then restarts (wait-die), so no deadlock
/// lasts. New requests queue behind older ones that wait for the same keys.
///
/// One value serves one leadership. When that ends, ``stepDown(leader:)`` fails all pending requests.
struct Participant {
    /// The term of the leadership that this participant serves.
    let term: Term
    let options: ParticipantOptions
    /// The highest timestamp seen by this leader.
    private(set) var greatestSeen = Timestamp.zero
    /// The highest timestamp of a read for which leadership was confirmed. Nil once a proposal has been lost, because
    /// its latches no longer hold back the reads that it may precede.
    var confirmedThrough: Timestamp? = .zero

    /// Keyed by request number. Iterate in key order only, for determinism.
    var requests: [UInt64: Request] = [:]
    var latches = LatchTable()
    /// The claims of waiting requests, behind which younger ones queue.
    var queue = LatchTable()
    /// The waiters of each request. Never iterated.
    var waitingForRequest: [UInt64: [UInt64]] = [:]
    /// The waiters of each transaction. Never iterated.
    var waitingForTransaction: [TransactionID: [UInt64]] = [:]
    /// The transactions that have waiters. Iterate in key order only, for determinism.
    var holders: [TransactionID: HeldAt] = [:]
    /// The tick of the last query about each transaction. Never iterated.
    var asked: [TransactionID: Int] = [:]
    /// The steps in progress, used to deduplicate retries. Never iterated.
    var steps: [StepName: UInt64] = [:]
    /// The number under which a request's response is sent, if a retry has replaced its own. Never iterated.
    var aliases: [UInt64: UInt64] = [:]
    /// Duplicate requests that share a request's response. Never iterated.
    var requesters: [UInt64: [UInt64]] = [:]
    private var lastNumber: UInt64 = 0
    /// No request times out before this tick.
    var nextDeadline = Int.max
    /// Whether all entries committed before this leadership are applied.
    private(set) var hasCaughtUp = false
    /// Whether the next tick must request the catch-up confirmation.
    var needsConfirmation = true
    /// The steps that arrived before the leader caught up, in arrival order.
    private(set) var early: [UInt64] = []
    var actions: [Action] = []
    private(set) var counts = Counts()

    /// An action for the runtime.
    enum Action: Hashable {
        /// Confirm that this replica is still the leader, then call ``Participant/confirmed(_:now:contents:)``.
        case confirm(UInt64)
        /// Fetch ``Participant/timestampCount(for:)`` timestamps, then call ``Participant/fetched(_:for:)``.
        case fetchTimestamp(UInt64)
        /// Propose this, then call ``Participant/applied(_:outcome:now:contents:)`` or
        /// ``Participant/lost(_:now:contents:)``.
        case propose(UInt64, Proposal)
        /// Query a transaction's outcome at its primary, then call ``Participant/heard(of:_:key:)``.
        case ask(IntentHolder, key: [UInt8])
        /// Respond to a request.
        case respond(UInt64, PartitionResponse)
    }

    /// A command to propose.
    struct Proposal: Hashable {
        /// The id and minting index of a command that needs deduplication; nil if it is idempotent.
        let identity: Identity?
        let command: TransactionCommand

        struct Identity: Hashable {
            let id: TransactionID
            let mintedAt: LogIndex
        }
    }

    /// Identifies a step of a transaction.
    struct StepName: Hashable {
        enum Kind: Hashable {
            case commitOnce
            case prepare(UInt32)
            case commit
            case resolve
            case decide
            case settle
        }
        let id: TransactionID
        let kind: Kind

        /// The id is enough, because a transaction has few concurrent steps.
        func hash(into hasher: inout Hasher) { hasher.combine(id) }
    }

    /// A request in progress.
    struct Request {
        let body: PartitionRequest
        let age: TransactionAge?
        let id: TransactionID?
        let lastTick: Int
        var stage: Stage
        /// The tick at which the current wait began.
        var waitsSince = 0
        /// Whether the wait-die rule applies to the current wait.
        var mayDie = false
        /// For a read: the latch and intent holders that it still waits for.
        var latchesLeft: [UInt64] = []
        var holdersLeft: [TransactionID] = []
        /// The epoch in which the intent holders were collected; nil until then.
        var holdersEpoch: UInt64?
        var isConfirmed = false
        /// For a ``RevisionRead``, once it is confirmed.
        var pinned: PinnedRevision?
        /// The contended key, reported if the request fails.
        var key: [UInt8] = []
    }

    enum Stage: Hashable {
        /// A read that waits for latches, for its confirmation or for intents.
        case reading
        /// Waits for a conflicting request or transaction.
        case waiting
        case fetching
        /// Proposed, with its timestamp if it needs one.
        case proposed(Timestamp?)
    }

    struct Counts: Hashable, Sendable {
        var waits = 0
        var deaths = 0
        var timeouts = 0
        var questions = 0
        var repeats = 0
        var revisionWaits = 0
    }

    /// Creates a participant. It requests the confirmation of ``start`` in ``begin()``, or else on its first tick.
    init(term: Term, options: ParticipantOptions = ParticipantOptions()) {
        self.term = term
        self.options = options
    }

    /// Requests the confirmation that this leader has caught up.
    mutating func begin() {
        needsConfirmation = false
        actions.append(.confirm(Self.start))
    }

    /// A reserved request number, whose confirmation means that this leader has caught up.
    static var start: UInt64 { 0 }

    /// Removes and returns the pending actions.
    mutating func takeActions() -> [Action] {
        defer { actions = [] }
        return actions
    }

    /// Removes and returns the pending action if there is exactly one. This common case needs no new array.
    mutating func takeOnlyAction() -> Action? { actions.count == 1 ? actions.popLast() : nil }

    var isIdle: Bool { requests.isEmpty }

    mutating func saw(_ timestamp: Timestamp) { greatestSeen = max(greatestSeen, timestamp) }
    mutating func count(_ count: WritableKeyPath<Counts, Int>) { counts[keyPath: count] += 1 }

    // MARK: Requests

    /// Accepts a request and returns its number. The response is emitted as an action with that number.
    mutating func receive(_ body: PartitionRequest, now: NodeTime, contents: some PartitionContents) -> UInt64 {
        lastNumber += 1
        let number = lastNumber
        guard requests.count < (body.finishesTransaction ? 2 : 1) * options.maxRequests else {
            actions.append(.respond(number, .overloaded))
            return number
        }
        if let refusal = refusal(of: body, contents) {
            actions.append(.respond(number, refusal))
            return number
        }
        switch body {
        case .timestamps, .watch:
            actions.append(.respond(number, .invalid(FieldError("request", "is not served by this partition"))))
        case .read(let keys, let timestamp, let attempt, _):
            read(number, body, attempt, at: timestamp, behind: latches.holders(changing: keys), now: now)
        case .revisionRead(let request):
            read(number, body, nil, at: nil, behind: latches.holders(changing: request.keys), now: now)
        case .scan(let range, let timestamp, _):
            read(number, body, nil, at: timestamp, behind: latches.holders(changing: range), now: now)
        case .changes(let request):
            let latched = latches.holders(changing: request.range)
            read(number, body, nil, at: request.through, behind: latched, now: now)
        case .commitOnce(let request):
            step(number, body, StepName(id: request.id, kind: .commitOnce), request.age, now, contents)
        case .prepare(let prepare):
            step(number, body, StepName(id: prepare.id, kind: .prepare(prepare.step)), prepare.age, now, contents)
        case .commit(let commit):
            saw(commit.timestamp)
            step(number, body, StepName(id: commit.id, kind: .commit), nil, now, contents)
        case .resolve(let id, _, let fate):
            if case .committed(let timestamp) = fate { saw(timestamp) }
            end(number, body, StepName(id: id, kind: .resolve), now)
        case .decide(let id, let primary, let mustEnd):
            decide(number, body, id, primary, mustEnd: mustEnd, now, contents)
        case .settle(let id, _):
            end(number, body, StepName(id: id, kind: .settle), now)
        }
        return number
    }

    /// Returns an early refusal for a step that was routed with a different epoch.
    ///
    /// If the partition is behind, the caller retries soon. If it is ahead, a one-round transaction still goes through
    /// the log, because an earlier copy may have committed.
    private func refusal(of body: PartitionRequest, _ contents: some PartitionContents) -> PartitionResponse? {
        switch body {
        case .commitOnce(let request) where request.epoch > contents.epoch:
            return .moved(to: nil, mayHappen: false)
        case .prepare(let prepare) where prepare.epoch > contents.epoch:
            return .moved(to: nil, mayHappen: false)
        case .prepare(let prepare) where prepare.epoch < contents.epoch:
            return .outcome(.wrongPartition(epoch: contents.epoch))
        default: return nil
        }
    }

    mutating func add(
        _ number: UInt64,
        _ body: PartitionRequest,
        id: TransactionID?,
        age: TransactionAge?,
        _ now: NodeTime
    ) {
        let lastTick = now.tick + options.timeoutTicks
        requests[number] = Request(body: body, age: age, id: id, lastTick: lastTick, stage: .waiting)
        nextDeadline = min(nextDeadline, lastTick)
    }

    /// Starts a step. A retry of a step in progress takes over its response.
    private mutating func step(
        _ number: UInt64,
        _ body: PartitionRequest,
        _ name: StepName,
        _ age: TransactionAge?,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) {
        if let earlier = steps[name], let request = requests[earlier], request.body == body {
            count(\.repeats)
            // The step continues under the old number; only its response uses the new one.
            actions.append(.respond(aliases[earlier] ?? earlier, .moved(to: nil, mayHappen: true)))
            aliases[earlier] = number
            return
        }
        steps[name] = number
        add(number, body, id: name.id, age: age, now)
        if name.kind == .commit { return propose(number, nil) }
        guard hasCaughtUp else { return early.append(number) }
        admit(number, now, contents)
    }

    /// Proposes a step that finishes a transaction. Concurrent duplicates share one proposal, so that retries do not
    /// add load to a slow log.
    mutating func end(
        _ number: UInt64,
        _ body: PartitionRequest,
        _ name: StepName,
        _ now: NodeTime,
        at time: Timestamp = .zero
    ) {
        if let earlier = steps[name], let request = requests[earlier], request.body == body {
            count(\.repeats)
            var others = requesters[earlier] ?? []
            if others.count == Self.maxDuplicates {
                actions.append(.respond(others.removeFirst(), .moved(to: nil, mayHappen: true)))
            }
            requesters[earlier] = others + [number]
            return
        }
        steps[name] = number
        add(number, body, id: name.id, age: nil, now)
        propose(number, nil, now: time)
    }

    /// The maximum number of duplicates that share a response. Beyond that, the oldest must retry.
    private static var maxDuplicates: Int { 16 }

    /// Admits the early steps, now that all entries committed before this leadership are applied.
    mutating func catchUp(_ now: NodeTime, _ contents: some PartitionContents) {
        guard !hasCaughtUp else { return }
        hasCaughtUp = true
        needsConfirmation = false
        let waiting = early
        early.removeAll()
        for number in waiting { admit(number, now, contents) }
    }

    /// Completes a request with a response, and returns the request.
    @discardableResult
    mutating func finish(
        _ number: UInt64,
        _ response: PartitionResponse,
        now: NodeTime,
        contents: some PartitionContents
    ) -> Request? {
        guard let request = requests.removeValue(forKey: number) else { return nil }
        forget(number, request)
        let alias = aliases.isEmpty ? nil : aliases.removeValue(forKey: number)
        actions.append(.respond(alias ?? number, response))
        if !requesters.isEmpty {
            for other in requesters.removeValue(forKey: number) ?? [] { actions.append(.respond(other, response)) }
        }
        release(number, now, contents)
        return request
    }

    private mutating func forget(_ number: UInt64, _ request: Request) {
        if let name = request.body.step, let position = steps.index(forKey: name), steps.values[position] == number {
            steps.remove(at: position)
        }
        queue.release(number)
    }

    /// Ends the leadership and redirects all pending requests.
    mutating func stepDown(leader: NodeID?) -> [Action] {
        for number in requests.keys.sorted() {
            guard let request = requests[number] else { continue }
            let mayHappen = if case .proposed = request.stage { true } else { false }
            for requester in [aliases[number] ?? number] + (requesters[number] ?? []) {
                actions.append(.respond(requester, .moved(to: leader, mayHappen: mayHappen)))
            }
        }
        requests.removeAll()
        aliases.removeAll()
        requesters.removeAll()
        early.removeAll()
        return takeActions()
    }
}

/// A node's current tick and its estimate of cluster time.
struct NodeTime: Hashable {
    var tick: Int
    var cluster: Timestamp
}

/// The limits of a participant. Times are in loop ticks.
struct ParticipantOptions: Hashable, Sendable {
    /// The maximum number of requests in progress. It is doubled for requests that finish transactions, since those
    /// free capacity.
    var maxRequests = 20_000
    /// The timeout of a request.
    var timeoutTicks = 500
    /// How long a prepare or a primary commit waits for an older transaction, and a shared draft for any, before it is
    /// aborted.
    var waitDieTicks = 5
    /// The delay before querying an expired transaction's primary, and between queries.
    var queryTicks = 3
    /// The interval between scans for expired transactions, including those without waiters.
    var expiryScanTicks = 100
}
