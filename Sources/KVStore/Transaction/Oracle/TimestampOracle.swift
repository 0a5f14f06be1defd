import Raft

/// Issues timestamps on the meta partition's leader. A pure state machine: events in, actions out.
///
///     requests ──▶ batched ──▶ leadership confirmation round ──▶ served from the reserved window
///              └── already confirmed by their sender's term ──▶   │
///     persisted:  ……………… last ────────────── below ◀── extended ahead of use, by a command in the log
///
/// **Monotonicity.** Timestamps are issued only below a limit stored in the log, and a new leader starts at that limit.
/// A batch is served only after a confirmation round that began after its requests arrived, so a deposed leader serves
/// nothing. Later requests join the next batch. A request needs no round if its sender's term proves that no other node
/// led when it was sent.
///
/// **Time.** The physical part of a timestamp tracks the median of the nodes' clocks, by running at most 10% faster or
/// slower than the local monotonic clock. It steps forward only after a full cluster restart, when no node has received
/// a timestamp yet. A counter that overflows carries into the next millisecond.
///
/// **Jumps.** Timestamps never go back, so following a wrong clock cannot be undone. While the median is further from
/// cluster time than `maxStep`, the oracle neither steps nor slews, until an operator confirms the clocks.
struct TimestampOracle {
    /// The term of the leadership that this oracle serves.
    let term: Term
    /// The exclusive upper bound for issued timestamps; nil until it has been read from the log.
    private var limit: Timestamp?
    /// The last timestamp that this oracle issued or that a predecessor may have issued.
    private var last = Timestamp.zero
    /// The limit being proposed.
    private var proposed: Timestamp?
    private var time = SteadyTime()
    private var clocks: [(node: NodeID, offset: Int64, hasTime: Bool)] = []
    private let voters: Int
    private let maxStepMilliseconds: UInt64
    private var mayStep = true
    /// The time at which the persisted limit was first read.
    private var began = MonotonicTime.zero

    private var queued: [Request] = []
    private var confirming: [Request] = []
    private var confirmed: [Request] = []
    private var isConfirming = false
    private(set) var rounds = 0
    private(set) var minted: UInt64 = 0

    private struct Request {
        let number: UInt64
        let count: Int
    }

    /// An action for the runtime.
    enum Action: Hashable {
        /// Confirm that this replica is still the leader, then call ``TimestampOracle/roundEnded(reserved:now:)``.
        case confirm
        /// Persist a limit in the log, then call ``TimestampOracle/reserved(below:now:)``.
        case reserve(below: Timestamp)
        /// Respond to a request with consecutive timestamps from `first`.
        case respond(UInt64, first: Timestamp)
    }

    /// How far ahead of the current time a new limit is set.
    static let window = Duration.seconds(3)
    private static let halfWindowMilliseconds = UInt64(window.nanoseconds / 2_000_000)
    /// How long a new oracle waits to learn whether all nodes have restarted.
    private static let clockTimeout = Duration.seconds(1)
    /// The maximum number of timestamps per request.
    static let maxTimestamps = 1 << 16

    /// - Parameters:
    ///   - voters: The number of nodes whose clocks count.
    ///   - maxStep: The greatest difference from the nodes' clocks that is made up without a confirmation.
    init(term: Term, voters: Int, maxStep: Duration = TransactionsOptions().maxClockStep) {
        self.term = term
        self.voters = voters
        maxStepMilliseconds = UInt64(maxStep.nanoseconds / 1_000_000)
    }

    // MARK: Events

    /// Handles a node's request for timestamps, which includes a reading of its clock.
    ///
    /// - Parameter isConfirmed: Whether this replica is known to have been the leader when the request was sent.
    mutating func receive(
        _ number: UInt64,
        count: Int,
        from node: NodeID,
        clock: UInt64,
        hasTime: Bool,
        isConfirmed: Bool = false,
        now: MonotonicTime
    ) -> [Action] {
        note(node, clock: clock, hasTime: hasTime, now: now)
        let wanted = Request(number: number, count: max(1, min(count, Self.maxTimestamps)))
        if isConfirmed, limit != nil {
            confirmed.append(wanted)
            return serve(now)
        }
        queued.append(wanted)
        return beginRound()
    }

    /// Handles a successful confirmation round. `reserved` is the limit in the log.
    mutating func roundEnded(reserved: Timestamp, now: MonotonicTime) -> [Action] {
        isConfirming = false
        if limit == nil {
            limit = reserved
            last = reserved
            time.start(at: reserved.milliseconds, now: now)
            began = now
        }
        confirmed += confirming
        confirming = []
        return serve(now) + beginRound()
    }

    /// Handles a failed confirmation round. The callers retry, possibly on another node.
    ///
    /// - Returns: The requests that will not be served.
    mutating func roundFailed() -> [UInt64] {
        isConfirming = false
        defer {
            confirming = []
            queued = []
            confirmed = []
        }
        return (confirming + queued + confirmed).map(\.number)
    }

    /// Handles a limit that has been persisted.
    mutating func reserved(below limit: Timestamp, now: MonotonicTime) -> [Action] {
        if proposed == limit { proposed = nil }
        guard let known = self.limit else { return [] }
        self.limit = max(known, limit)
        return serve(now)
    }

    /// Handles a limit whose proposal failed or has an unknown outcome.
    mutating func notReserved() { proposed = nil }

    /// Serves waiting requests, so that none waits more than a second for other nodes' clocks.
    mutating func tick(now: MonotonicTime) -> [Action] { confirmed.isEmpty ? [] : serve(now) }

    /// Handles an operator's statement that the true time is within `expected`, in milliseconds since 1970. If the
    /// nodes' clocks agree, time steps forward to them. The step is durable once the next timestamp has been issued.
    mutating func confirmClocks(within expected: ClosedRange<UInt64>, now: MonotonicTime) -> ClockConfirmation {
        guard limit != nil, let offset = medianOffset(now) else { return .clocksUnknown }
        let median = Self.reading(offset, now)
        guard expected.contains(median), median < Self.latestMilliseconds else { return .contradicted }
        let current = time.advance(to: now, towards: nil)
        guard current <= median + maxStepMilliseconds else { return .inThePast }
        time.step(to: median)
        return .followed(Timestamp(milliseconds: median))
    }

    /// Handles a recovery or a restore, after which only timestamps above `floor` may be issued.
    mutating func step(to floor: Timestamp) {
        last = max(last, floor)
        time.step(to: floor.milliseconds)
    }

    // MARK: Minting

    private mutating func beginRound() -> [Action] {
        guard !isConfirming, !queued.isEmpty else { return [] }
        isConfirming = true
        rounds += 1
        confirming = queued
        queued = []
        return [.confirm]
    }

    private mutating func serve(_ now: MonotonicTime) -> [Action] {
        guard let limit else { return [] }
        stepIfAllStopped(now)
        if mayStep, now - began < Self.clockTimeout { return [] }
        mayStep = false
        let milliseconds = time.advance(to: now, towards: trustedOffset(now))
        var actions: [Action] = []
        var served = 0
        for wanted in confirmed {
            let first = max(last.next, Timestamp(milliseconds: milliseconds))
            let end = Timestamp(first.rawValue + UInt64(wanted.count))
            guard end <= limit else { break }
            last = Timestamp(end.rawValue - 1)
            minted += UInt64(wanted.count)
            actions.append(.respond(wanted.number, first: first))
            served += 1
        }
        confirmed.removeFirst(served)
        let next = max(last, Timestamp(milliseconds: milliseconds))
        let isShort = !confirmed.isEmpty || limit < next.advanced(byMilliseconds: Self.halfWindowMilliseconds)
        if isShort, proposed == nil {
            let wanted = confirmed.reduce(0) { $0 + UInt64($1.count) }
            let goal = max(Timestamp(next.rawValue + wanted).advanced(by: Self.window), limit.next)
            proposed = goal
            actions.append(.reserve(below: goal))
        }
        return actions
    }

    // MARK: Time

    private mutating func note(_ node: NodeID, clock: UInt64, hasTime: Bool, now: MonotonicTime) {
        let offset = Int64(bitPattern: clock) &- Int64(now.nanoseconds / 1_000_000)
        if let index = clocks.firstIndex(where: { $0.node == node }) {
            clocks[index] = (node, offset, hasTime)
        } else {
            clocks.append((node, offset, hasTime))
        }
    }

    /// Returns the offset of the median node clock from the local monotonic clock, in milliseconds; nil until a
    /// majority has reported.
    private func medianOffset(_ now: MonotonicTime) -> Int64? {
        guard clocks.count > voters / 2 else { return nil }
        return clocks.map(\.offset).sorted()[(clocks.count - 1) / 2]
    }

    /// Returns the median offset, unless it is too far from cluster time to be followed without a confirmation.
    private func trustedOffset(_ now: MonotonicTime) -> Int64? {
        medianOffset(now).flatMap { isNear(Self.reading($0, now), now) ? $0 : nil }
    }

    private func isNear(_ reading: UInt64, _ now: MonotonicTime) -> Bool {
        let current = time.estimate(at: now)
        return max(reading, current) - min(reading, current) <= maxStepMilliseconds
    }

    /// Returns what a clock with this offset shows, in milliseconds since 1970.
    private static func reading(_ offset: Int64, _ now: MonotonicTime) -> UInt64 {
        UInt64(clamping: offset &+ Int64(now.nanoseconds / 1_000_000))
    }

    /// No clock is followed beyond this time, which leaves centuries before timestamps end.
    private static var latestMilliseconds: UInt64 { Timestamp.mintedEnd.milliseconds / 2 }

    /// Returns the median offset of the clocks reported so far, once the wait for a majority has timed out.
    private func lastResort(_ now: MonotonicTime) -> Int64? {
        guard now - began >= Self.clockTimeout, !clocks.isEmpty else { return nil }
        return clocks.map(\.offset).sorted()[(clocks.count - 1) / 2]
    }

    private mutating func stepIfAllStopped(_ now: MonotonicTime) {
        guard mayStep else { return }
        if clocks.contains(where: \.hasTime) { mayStep = false }
        guard mayStep, let offset = medianOffset(now) ?? lastResort(now) else { return }
        mayStep = false
        let median = Self.reading(offset, now)
        // A new cluster has no time of its own to compare the clocks with.
        let isNew = limit == .zero
        if isNew || isNear(median, now), median < Self.latestMilliseconds { time.step(to: median) }
    }
}

/// The oracle's response to an operator's confirmation of the nodes' clocks.
enum ClockConfirmation: Hashable {
    /// No timestamp below this one will be issued by this oracle.
    case followed(Timestamp)
    /// A majority of the nodes has not reported its clocks yet.
    case clocksUnknown
    /// The clocks do not show the time that the operator named.
    case contradicted
    /// Cluster time is far ahead of the clocks, and cannot go back.
    case inThePast
}

/// A monotonic millisecond clock that slews toward a target.
private struct SteadyTime {
    private var milliseconds: UInt64 = 0
    /// The microseconds not yet counted.
    private var rest: UInt64 = 0
    private var at = MonotonicTime.zero

    mutating func start(at milliseconds: UInt64, now: MonotonicTime) {
        self.milliseconds = milliseconds
        at = now
    }

    mutating func step(to milliseconds: UInt64) { self.milliseconds = max(self.milliseconds, milliseconds) }

    /// Returns the time without any adjustment since the last advance.
    func estimate(at now: MonotonicTime) -> UInt64 {
        now > at ? milliseconds + (now.nanoseconds - at.nanoseconds) / 1_000_000 : milliseconds
    }

    /// Advances by the elapsed time, adjusted by up to 10% toward the target.
    mutating func advance(to now: MonotonicTime, towards offset: Int64?) -> UInt64 {
        guard now > at else { return milliseconds }
        let passed = UInt64((now - at).nanoseconds) / 1_000
        at = now
        var parts = passed
        if let offset {
            let goal = offset &+ Int64(now.nanoseconds / 1_000_000)
            let ahead = goal &- Int64(milliseconds)
            if ahead > 1 { parts = passed + min(passed / 10, UInt64(ahead) * 1_000) }
            if ahead < -1 { parts = passed - passed / 10 }
        }
        rest += parts
        milliseconds += rest / 1_000
        rest %= 1_000
        return milliseconds
    }
}
