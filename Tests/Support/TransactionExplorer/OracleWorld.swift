import Raft

@testable import KVStore

/// The oracle, its successive leaders, and the timestamp batchers of two nodes.
///
/// Detects a timestamp that is not above all those returned before it was requested.
struct OracleWorld: ExplorableWorld {
    /// The committed prefix of the meta partition's log.
    private var log: AppliedLog
    private var pending: [Reservation] = []
    private var leader: OracleLeader
    /// A deposed leader that does not know it yet. It sees the reservation limit that its own replica has applied.
    private var deposed: OracleLeader?
    private var batchers: [TimestampBatcher<UInt64>]
    private var copies: [BatchRequest] = []
    private var callers: [Caller]
    private var given: [Timestamp] = []
    /// How many of the batchers' nodes have voted for every leader.
    private let votingBatchers: Int
    private var leadersLeft: Int
    private var resendsLeft: Int
    private(set) var violation: String?

    private struct OracleLeader: Hashable {
        var oracle: TimestampOracle
        /// Its replica's applied log, as of its election or deposition.
        var applied: AppliedLog
        var isConfirming = false
        /// Whether the current round began before the successor's election. Responses from then may still arrive.
        var hasOldRound = false
        /// Whether this leader knows that its no-op is applied.
        var hasCaughtUp = false
        /// The batch requests by the oracle's request number.
        var batchRequests: [UInt64: BatchRequest] = [:]
        var lastRequest: UInt64 = 0

        static func == (a: OracleLeader, b: OracleLeader) -> Bool { a.hashValue == b.hashValue }

        func hash(into hasher: inout Hasher) {
            // Its lists have an order, so that equal oracles read alike.
            hasher.combine("\(oracle)")
            hasher.combine(applied.number)
            hasher.combine(isConfirming)
            hasher.combine(hasOldRound)
            hasher.combine(hasCaughtUp)
            hasher.combine(batchRequests)
        }
    }

    private struct Reservation: Hashable {
        /// Nil for the no-op of a new leader.
        let below: Timestamp?
        let term: Term
    }

    struct BatchRequest: Hashable {
        let batcher: Int
        let batch: UInt64
        let count: Int
        let trial: Int
        /// The term of the batcher's node at the first attempt.
        let term: Term

        /// The next copy of it.
        var again: BatchRequest {
            BatchRequest(batcher: batcher, batch: batch, count: count, trial: trial + 1, term: term)
        }
    }

    private struct Caller: Hashable {
        let batcher: Int
        var hasAsked = false
        /// The greatest timestamp returned before this caller's request.
        var above = Timestamp.zero
        var timestamp: Timestamp?
    }

    enum Choice: Hashable, CustomStringConvertible {
        case want(Int)
        case send(batcher: Int)
        case deliver(BatchRequest, toDeposed: Bool)
        case roundEnds(isDeposed: Bool)
        case oldRoundEnds
        case apply
        case changeLeader(keeping: Int)
        case endDeposed
        case resend(BatchRequest)

        var description: String {
            switch self {
            case .want(let caller): "caller \(caller + 1) wants a timestamp"
            case .send(let batcher): "desk \(batcher + 1) asks"
            case .deliver(let batchRequest, let toDeposed):
                "question \(batchRequest.batch) of desk \(batchRequest.batcher + 1)\(batchRequest.trial > 1 ? " again" : "")"
                    + " comes to the \(toDeposed ? "deposed " : "")oracle"
            case .roundEnds(let isDeposed): isDeposed ? "the deposed oracle's round ends" : "the round ends"
            case .oldRoundEnds: "the deposed oracle is told that it led"
            case .apply: "the meta partition applies an entry"
            case .changeLeader(let keeping): "another leads the meta partition, keeping \(keeping)"
            case .endDeposed: "the deposed oracle learns of it"
            case .resend(let batchRequest): "desk \(batchRequest.batcher + 1) asks \(batchRequest.batch) again"
            }
        }
    }

    private static let now = MonotonicTime(nanoseconds: 5_000_000_000)

    init(callers: Int, leaders: Int, resends: Int, votingBatchers: Int = 2) {
        self.votingBatchers = votingBatchers
        log = AppliedLog(of: PartitionID(9)).appending(.noop, in: Term(1))
        leader = OracleLeader(oracle: TimestampOracle(term: Term(1), voters: 3), applied: log, hasCaughtUp: true)
        batchers = [TimestampBatcher<UInt64>(), TimestampBatcher<UInt64>()]
        self.callers = (0..<callers).map { Caller(batcher: $0 % 2) }
        leadersLeft = leaders
        resendsLeft = resends
    }

    /// The world after the first caller is served, so that the oracle has a reserved window.
    var afterFirstCaller: OracleWorld {
        var world = self
        world.take(.want(0))
        func isForOthers(_ choice: Choice) -> Bool { if case .want = choice { true } else { false } }
        while let choice = world.ordinaryChoices.first(where: { !isForOthers($0) }) { world.take(choice) }
        return world
    }

    // MARK: Choices

    var isQuiet: Bool { ordinaryChoices.isEmpty }
    var choices: [Choice] { violation == nil ? ordinaryChoices + extraordinaryChoices : [] }

    private var ordinaryChoices: [Choice] {
        var choices: [Choice] = []
        if !pending.isEmpty { choices.append(.apply) }
        if leader.isConfirming, leader.hasCaughtUp { choices.append(.roundEnds(isDeposed: false)) }
        if let deposed {
            choices.append(.endDeposed)
            if deposed.isConfirming { choices.append(.roundEnds(isDeposed: true)) }
            if deposed.isConfirming, deposed.hasOldRound { choices.append(.oldRoundEnds) }
        }
        for caller in callers.indices where !callers[caller].hasAsked { choices.append(.want(caller)) }
        for batcher in batchers.indices where batchers[batcher].hasQueuedCallers {
            choices.append(.send(batcher: batcher))
        }
        for copy in copies {
            choices.append(.deliver(copy, toDeposed: false))
            if deposed != nil, copy.trial == 1 { choices.append(.deliver(copy, toDeposed: true)) }
        }
        return choices
    }

    private var extraordinaryChoices: [Choice] {
        var choices: [Choice] = []
        if leadersLeft > 0, deposed == nil {
            for keeping in Set([0, pending.count]).sorted() { choices.append(.changeLeader(keeping: keeping)) }
        }
        if resendsLeft > 0 {
            for copy in copies where copy.trial == 1 { choices.append(.resend(copy)) }
        }
        return choices
    }

    mutating func take(_ choice: Choice) {
        switch choice {
        case .want(let caller):
            callers[caller].hasAsked = true
            callers[caller].above = given.max() ?? .zero
            batchers[callers[caller].batcher].want(UInt64(caller))
        case .send(let batcher):
            guard let batchRequest = batchers[batcher].send() else { return }
            // A batcher whose node voted for the current leader can report that term. The others do not know it.
            copies.append(
                BatchRequest(
                    batcher: batcher,
                    batch: batchRequest.batch,
                    count: batchRequest.count,
                    trial: 1,
                    term: batcher < votingBatchers ? leader.oracle.term : Term(0)
                )
            )
        case .deliver(let batchRequest, let toDeposed):
            copies.removeAll { $0 == batchRequest }
            deliver(batchRequest, toDeposed: toDeposed)
        case .roundEnds(let isDeposed): endRound(isDeposed: isDeposed)
        case .oldRoundEnds: endOldRound()
        case .apply: apply()
        case .changeLeader(let keeping): changeLeader(keeping: keeping)
        case .endDeposed: endDeposed()
        case .resend(let batchRequest):
            resendsLeft -= 1
            copies.append(batchRequest.again)
        }
        copies.sort { ($0.batcher, $0.batch, $0.trial) < ($1.batcher, $1.batch, $1.trial) }
    }

    // MARK: Events

    private mutating func with(_ isDeposed: Bool, _ body: (inout OracleLeader) -> [TimestampOracle.Action]) {
        guard var oracleLeader = isDeposed ? deposed : leader else { return }
        let actions = body(&oracleLeader)
        var answers: [(BatchRequest, Timestamp)] = []
        for action in actions {
            switch action {
            case .confirm: oracleLeader.isConfirming = true
            case .reserve(let below):
                // A deposed leader's proposals never commit.
                if !isDeposed { pending.append(Reservation(below: below, term: oracleLeader.oracle.term)) }
            case .respond(let number, let first):
                if let batchRequest = oracleLeader.batchRequests.removeValue(forKey: number) {
                    answers.append((batchRequest, first))
                }
            }
        }
        if isDeposed { deposed = oracleLeader } else { leader = oracleLeader }
        for (batchRequest, first) in answers { answer(batchRequest, first) }
    }

    private mutating func deliver(_ batchRequest: BatchRequest, toDeposed: Bool) {
        with(toDeposed) { oracleLeader in
            oracleLeader.lastRequest += 1
            oracleLeader.batchRequests[oracleLeader.lastRequest] = batchRequest
            return oracleLeader.oracle.receive(
                oracleLeader.lastRequest,
                count: batchRequest.count,
                from: NodeID(UInt64(batchRequest.batcher + 1)),
                clock: 1,
                hasTime: true,
                isConfirmed: batchRequest.term == oracleLeader.oracle.term,
                now: Self.now
            )
        }
    }

    private mutating func endRound(isDeposed: Bool) {
        guard isDeposed else {
            let reserved = log.contents.reservedTimestamps
            return with(false) { oracleLeader in
                oracleLeader.isConfirming = false
                return oracleLeader.oracle.roundEnded(reserved: reserved, now: Self.now)
            }
        }
        var turnedDown: [BatchRequest] = []
        with(true) { oracleLeader in
            oracleLeader.isConfirming = false
            oracleLeader.hasOldRound = false
            turnedDown = oracleLeader.oracle.roundFailed().compactMap {
                oracleLeader.batchRequests.removeValue(forKey: $0)
            }
            return []
        }
        for batchRequest in turnedDown { turnDown(batchRequest) }
    }

    private mutating func endOldRound() {
        with(true) { oracleLeader in
            oracleLeader.isConfirming = false
            oracleLeader.hasOldRound = false
            return oracleLeader.oracle.roundEnded(
                reserved: oracleLeader.applied.contents.reservedTimestamps,
                now: Self.now
            )
        }
    }

    private mutating func apply() {
        let entry = pending.removeFirst()
        guard let below = entry.below else {
            log = log.appending(.noop, in: entry.term)
            if entry.term == leader.oracle.term { leader.hasCaughtUp = true }
            return
        }
        log = log.appending(TransactionWorld.payload(.reserveTimestamps(below: below)), in: entry.term)
        if let errorMessage = log.errorMessage { violation = errorMessage }
        // The proposer learns that it is applied, even if it has unknowingly been deposed.
        for isDeposed in [false, true] where (isDeposed ? deposed : leader)?.oracle.term == entry.term {
            with(isDeposed) { $0.oracle.reserved(below: below, now: Self.now) }
        }
    }

    private mutating func changeLeader(keeping: Int) {
        leadersLeft -= 1
        deposed = leader
        deposed?.applied = log
        deposed?.hasOldRound = leader.isConfirming && leader.hasCaughtUp
        let term = leader.oracle.term.next
        pending = Array(pending.prefix(keeping)) + [Reservation(below: nil, term: term)]
        leader = OracleLeader(oracle: TimestampOracle(term: term, voters: 3), applied: log)
    }

    private mutating func endDeposed() {
        guard let ended = deposed else { return }
        deposed = nil
        for number in ended.batchRequests.keys.sorted() {
            if let batchRequest = ended.batchRequests[number] { turnDown(batchRequest) }
        }
    }

    private mutating func turnDown(_ batchRequest: BatchRequest) {
        copies.append(batchRequest.again)
        copies.sort { ($0.batcher, $0.batch, $0.trial) < ($1.batcher, $1.batch, $1.trial) }
    }

    private mutating func answer(_ batchRequest: BatchRequest, _ first: Timestamp) {
        for given in batchers[batchRequest.batcher].given(first, to: batchRequest.batch) {
            let caller = Int(given.caller)
            if given.timestamp <= callers[caller].above {
                violation =
                    "caller \(caller + 1) is given \(given.timestamp), which is not above \(callers[caller].above)"
            }
            if self.given.contains(given.timestamp) { violation = "\(given.timestamp) is given twice" }
            callers[caller].timestamp = given.timestamp
            self.given.append(given.timestamp)
        }
    }

    // MARK: The end

    func violationAtTheEnd() -> String? {
        callers.firstIndex { $0.timestamp == nil }.map { "caller \($0 + 1) is given no timestamp" }
    }

    var fingerprint: Int {
        var hasher = Hasher()
        hasher.combine(log.number)
        hasher.combine(pending)
        hasher.combine(leader)
        hasher.combine(deposed)
        for batcher in batchers { hasher.combine("\(batcher)") }
        hasher.combine(copies)
        hasher.combine(callers)
        hasher.combine(given.max())
        hasher.combine(leadersLeft)
        hasher.combine(resendsLeft)
        return hasher.finalize()
    }
}
