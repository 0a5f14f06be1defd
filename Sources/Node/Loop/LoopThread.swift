import HeapModule
public import KVStore
import NIOCore
import NIOPosix

/// Runs a node's store loop and peer connections on one thread, and blocking work on other threads.
///
///     any thread ── enqueue ──▶ inbox ─┐  one lock per batch
///     timers ──────────────────────────┼──▶ the loop thread: round after round, connections in between
///     the loop itself ── enqueue ──────┘  no lock at all
///                    └─ perform ──▶ worker ── completion ──▶ inbox
///
/// Each round runs the actions from other threads, then due timers, then the actions that the loop itself deferred. So
/// a deferred action can batch the round's requests. A timer that expires during timer callbacks fires in the next
/// round, so a tick that overruns its interval cannot starve other work. The inbox has a time slice in each round, so
/// a backlog cannot starve heartbeats.
///
/// Peer messages are sent and received on this same thread (``eventLoop``), because waking another thread would cost
/// more than processing most of them. Regardless of load, connections are polled every few rounds, and after each
/// long one.
///
/// Actions from one thread run in submission order. Between threads, the lock determines the order.
///
/// **Shutdown.** ``end()`` drains the inbox, the workers' jobs and their completions. Timers that are not yet due are
/// dropped, as are actions submitted afterwards.
public final class LoopThread: LoopExecutor, ConcurrentReadExecutor, Sendable {
    /// Avoids the reabstraction thunk that Swift allocates for each element of an array of closures.
    private struct Action {
        let run: () -> Void
    }

    private struct Inbox {
        var actions: [Action] = []
        /// The number of worker jobs that have not completed.
        var pendingWork = 0
        /// Whether a round is scheduled, or is running and will check the inbox again.
        var isAwake = false
        var isEnding = false
        var isOver = false
    }

    /// The event loop of the node's peer connections.
    let eventLoop: any EventLoop
    private let group: MultiThreadedEventLoopGroup
    private let inbox = Monitor(Inbox())
    private let local: LocalQueue
    private let workers: [LoopWorker: WorkerThreads]
    private let readers: WorkerThreads
    private let counters: NodeCounters

    /// Starts the threads.
    ///
    /// - Parameter name: The name of the loop's thread, at most 15 bytes.
    public convenience init(name: String = "loop") { self.init(name: name, counters: NodeCounters()) }

    /// - Parameter inboxTime: The inbox's time slice in each round. It should not exceed the tick interval, because
    ///   missed ticks are skipped.
    init(name: String, counters: NodeCounters, inboxTime: Duration = .milliseconds(10)) {
        local = LocalQueue(inboxNanoseconds: UInt64(inboxTime.nanoseconds))
        group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        eventLoop = group.next()
        self.counters = counters
        var workers: [LoopWorker: WorkerThreads] = [:]
        for worker in LoopWorker.allCases { workers[worker] = WorkerThreads(name: "\(name)-\(worker)") }
        self.workers = workers
        // Enough for 64,000 reads a second from a disk that takes 1 ms for each.
        readers = WorkerThreads(name: "read-pool", maxCount: 64)
        eventLoop.execute {
            NamedThread.name(name)
            RocksEngine.markLoopThread()
        }
    }

    // MARK: Submitting work

    /// Runs an action on the loop. Dropped once the loop has ended.
    public func enqueue(_ action: @escaping () -> Void) { offer(action) }

    /// Runs an action on the loop. Returns false if the loop has ended and the action was dropped.
    @discardableResult
    func offer(_ action: @escaping () -> Void) -> Bool {
        guard isCurrent else { return submit(action) }
        if local.isOver { return false }
        local.deferred.append(Action(run: action))
        wakeForLocalWork()
        return true
    }

    /// Runs an action on the loop after at least `delay`.
    public func enqueue(after delay: Duration, _ action: @escaping () -> Void) {
        let deadline = monotonicNanoseconds() + UInt64(max(0, delay.nanoseconds))
        guard isCurrent else {
            let moved = Moved(action)
            submit { [self] in addTimer(at: deadline, moved.value) }
            return
        }
        addTimer(at: deadline, action)
    }

    /// Runs an action after the current round or, between rounds, after the current connection events. Must be called
    /// on the loop's thread.
    func afterRound(_ action: @escaping () -> Void) {
        eventLoop.assertInEventLoop()
        local.afterRoundActions.append(Action(run: action))
        if !local.isInRound, local.afterRoundActions.count == 1 {
            eventLoop.execute { [local] in local.runAfterRoundActions() }
        }
    }

    /// Runs `work` on a worker thread, then `completion` on the loop.
    public func perform(
        on worker: LoopWorker,
        _ work: @escaping () -> Void,
        completion: @escaping () -> Void
    ) {
        guard let thread = workers[worker] else { preconditionFailure("there is a thread for each worker") }
        perform(on: thread, work, completion: completion)
    }

    package var maxConcurrentReads: Int { readers.maxCount }

    package func performRead(_ work: @escaping () -> Void, completion: @escaping () -> Void) {
        perform(on: readers, work, completion: completion)
    }

    private func perform(on threads: WorkerThreads, _ work: @escaping () -> Void, completion: @escaping () -> Void) {
        let accepted = inbox.withLock { inbox in
            if inbox.isOver { return false }
            inbox.pendingWork += 1
            return true
        }
        guard accepted else { return }
        threads.perform { [self] in
            work()
            submit(completion, updating: { $0.pendingWork -= 1 })
        }
    }

    /// True on the loop's own thread.
    public var isCurrent: Bool { eventLoop.inEventLoop }

    /// Stops the loop and joins its threads. Must be called once, from another thread.
    public func end() {
        precondition(!isCurrent, "a loop cannot wait for itself")
        submit({}, updating: { $0.isEnding = true })
        inbox.wait { inbox, _ in inbox.isOver ? () : nil }
        for worker in LoopWorker.allCases { workers[worker]?.end() }
        readers.end()
        do {
            try group.syncShutdownGracefully()
        } catch {
            preconditionFailure("the loop's thread does not end: \(error)")
        }
    }

    /// Submits an action from another thread. Returns false if the loop has ended.
    @discardableResult
    private func submit(_ action: @escaping () -> Void, updating update: (inout Inbox) -> Void = { _ in }) -> Bool {
        let outcome: (isAccepted: Bool, wakes: Bool) = inbox.withLock { inbox in
            if inbox.isOver { return (false, false) }
            update(&inbox)
            inbox.actions.append(Action(run: action))
            defer { inbox.isAwake = true }
            return (true, !inbox.isAwake)
        }
        if outcome.wakes { eventLoop.execute { [self] in round() } }
        return outcome.isAccepted
    }

    // MARK: The thread

    /// Schedules a round for work that the loop itself added. A running round checks for such work when it ends.
    private func wakeForLocalWork() {
        if local.isInRound { return }
        let wakes = inbox.withLock { inbox in
            defer { inbox.isAwake = true }
            return !inbox.isAwake
        }
        if wakes { eventLoop.execute { [self] in round() } }
    }

    private func round() {
        if local.isOver { return }
        local.isInRound = true
        local.consecutiveRounds += 1
        if local.arrived.isEmpty {
            inbox.withLock { swap(&local.arrived, &$0.actions) }
            counters.loopActions.add(local.arrived.count)
        }
        counters.loopRounds.add(1)
        counters.loopActions.add(local.deferred.count)
        let start = monotonicNanoseconds()
        // An overdue timer reveals a pause between rounds: in a connection's handler, or without a processor.
        let pauseStart = min(start, local.nextDeadline ?? start)
        local.run(at: start)
        local.isInRound = false
        local.runAfterRoundActions()
        let end = monotonicNanoseconds()
        notePause(from: pauseStart, to: end)
        scheduleNextRound(afterLongRound: end - start >= Self.longRoundNanoseconds)
    }

    /// Ignores pauses below a millisecond, so that most rounds take no lock for it.
    private func notePause(from start: UInt64, to end: UInt64) {
        if end - start >= 1_000_000 { counters.stalls.withLock { $0.notePause(from: start, to: end) } }
    }

    /// Schedules another round if there is work, and otherwise sleeps.
    private func scheduleNextRound(afterLongRound: Bool) {
        let isDone = local.deferred.isEmpty && local.arrived.isEmpty
        let isAwake = inbox.withLock { inbox in
            if isDone, inbox.actions.isEmpty {
                inbox.isAwake = false
                inbox.isOver = inbox.isEnding && inbox.pendingWork == 0
            }
            local.isOver = inbox.isOver
            return inbox.isAwake
        }
        if local.isOver {
            local.clear()
            return inbox.signal()
        }
        guard isAwake else {
            local.consecutiveRounds = 0
            return sleepUntilNextTimer()
        }
        guard afterLongRound || local.consecutiveRounds == Self.maxConsecutiveRounds else {
            return eventLoop.execute { [self] in round() }
        }
        // The event loop polls its connections only when no task is immediately runnable.
        local.consecutiveRounds = 0
        eventLoop.scheduleTask(in: Self.pause) { [self] in
            guard afterLongRound else { return round() }
            // After a long round, queued tasks and cold caches often use up the first pause, so that nothing is polled.
            eventLoop.scheduleTask(in: Self.secondPause) { [self] in round() }
        }
    }

    /// The number of consecutive rounds after which connections are polled.
    private static let maxConsecutiveRounds = 8
    private static let pause = TimeAmount.microseconds(10)
    private static let secondPause = TimeAmount.microseconds(50)
    private static let longRoundNanoseconds: UInt64 = 2_000_000

    // MARK: Timers

    private func addTimer(at deadline: UInt64, _ action: @escaping () -> Void) {
        local.addTimer(at: deadline, action)
        if !local.isInRound { sleepUntilNextTimer() }
    }

    private func sleepUntilNextTimer() {
        guard let deadline = local.nextDeadline, deadline < local.alarm ?? .max else { return }
        local.alarm = deadline
        // An overdue timer must not keep connections from being polled first.
        let soon = NIODeadline.now() + Self.pause
        eventLoop.scheduleTask(deadline: max(.uptimeNanoseconds(deadline), soon)) { [self] in
            // This alarm was superseded by an earlier one.
            guard local.alarm == deadline else { return }
            local.alarm = nil
            wakeForLocalWork()
        }
    }

    /// State confined to the loop's thread.
    private final class LocalQueue: @unchecked Sendable {
        var arrived: [Action] = []
        var deferred: [Action] = []
        /// Actions to run after the round.
        var afterRoundActions: [Action] = []
        var isInRound = false
        var isOver = false
        /// Rounds since connections were last polled.
        var consecutiveRounds = 0
        /// The deadline of the scheduled timer wake-up.
        var alarm: UInt64?
        private var spare: [Action] = []
        private var timers = Heap<Timer>()
        private var lastTimer: UInt64 = 0
        private let inboxNanoseconds: UInt64

        init(inboxNanoseconds: UInt64) { self.inboxNanoseconds = inboxNanoseconds }

        var nextDeadline: UInt64? { timers.min?.deadline }

        func addTimer(at deadline: UInt64, _ action: @escaping () -> Void) {
            lastTimer += 1
            timers.insert(Timer(deadline: deadline, number: lastTimer, action: action))
        }

        /// Runs inbox actions, then due timers, then deferred actions. Anything that the last of these defer runs in
        /// the next round.
        func run(at start: UInt64) {
            var now = start
            var count = 0
            for action in arrived {
                action.run()
                count += 1
                now = monotonicNanoseconds()
                if now - start >= inboxNanoseconds { break }
            }
            arrived.removeFirst(count)
            while let next = timers.min, next.deadline <= now { timers.removeMin().action() }
            swap(&deferred, &spare)
            for action in spare { action.run() }
            spare.removeAll(keepingCapacity: true)
        }

        /// Runs the after-round actions. Any that they add run soon after.
        func runAfterRoundActions() {
            if afterRoundActions.isEmpty { return }
            swap(&afterRoundActions, &spare)
            for action in spare { action.run() }
            spare.removeAll(keepingCapacity: true)
        }

        func clear() {
            deferred = []
            timers = Heap()
        }
    }

    private struct Timer: Comparable {
        let deadline: UInt64
        /// Breaks ties, so that timers with equal deadlines fire in creation order.
        let number: UInt64
        let action: () -> Void

        static func < (a: Timer, b: Timer) -> Bool { (a.deadline, a.number) < (b.deadline, b.number) }
        static func == (a: Timer, b: Timer) -> Bool { a.number == b.number }
    }
}
