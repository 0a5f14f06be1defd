import KVStore
import Raft

/// One incarnation of a node's process. Implements the `Environment` interfaces for its store loop.
///
/// Its scheduled actions are dropped once it dies, and deferred while it is paused.
final class SimulatedProcess {
    let node: NodeID
    private(set) var loop: StoreLoop?
    private(set) var isDead = false
    /// The cluster's feature level, as last seen by the process.
    private(set) var level = FeatureLevel.first
    /// The incoming connections that have passed a handshake.
    var connections: [Connection] = []
    /// Actions deferred until the process resumes; nil while it runs.
    private var waiting: [() -> Void]?

    private let scheduler: Scheduler
    private let network: SimulatedNetwork
    private let machine: SimulatedMachine
    private let trace: Trace
    private var chance: Chance
    /// The speed of the machine's clock, in millionths of true time.
    private let clockRate: Int64
    private let startTime: MonotonicTime
    private var lastEnqueued = MonotonicTime.zero
    private var workerBusyUntil: [MonotonicTime]
    private var readersBusyUntil = MonotonicTime.zero
    /// If set, the process crashes after sending this many more messages.
    private var messagesUntilDeath: Int?

    struct Connection: Hashable {
        let node: NodeID
        let incarnation: UInt64
    }

    init(_ machine: SimulatedMachine, _ scheduler: Scheduler, _ network: SimulatedNetwork, _ trace: Trace) {
        self.machine = machine
        self.scheduler = scheduler
        self.network = network
        self.trace = trace
        node = machine.id
        chance = machine.chance.fork()
        clockRate = machine.clockRate
        startTime = scheduler.now
        workerBusyUntil = LoopWorker.allCases.map { _ in scheduler.now }
    }

    var isStopped: Bool { waiting != nil }
    var incarnation: UInt64 { loop?.incarnation ?? 0 }
    /// The time at which the disk operations that have begun will be complete.
    var diskIdleTime: MonotonicTime { workerBusyUntil.reduce(readersBusyUntil, max) }

    /// Starts the store loop from the machine's disks.
    func start(
        peers: [NodeID],
        options: StoreLoopOptions,
        onNotice: @escaping (StoreNotice) -> Void,
        onLevel: @escaping (FeatureLevel) -> Void
    ) throws(StoreLoopError) {
        var options = options
        options.log.newestLevel = machine.program
        if machine.program < Topology.level { options.membership = nil }
        let environment = Environment(
            clock: self,
            calendar: self,
            entropy: self,
            executor: self,
            network: self,
            storage: machine
        )
        let loop = try StoreLoop(node: node, peers: peers, environment: environment, options: options) {
            [weak self] notice in
            if self?.isDead == false { onNotice(notice) }
        } onFailure: { [weak self] error in
            self?.fail(error)
        }
        self.loop = loop
        level = loop.level
        loop.onLevel = { [weak self] in
            self?.level = $0
            onLevel($0)
        }
    }

    private func fail(_ error: StoreError) {
        if isDead { return }
        trace.note(.failed, node.rawValue, text: "\(node): \(error)")
        machine.processFailed(error)
    }

    /// Kills the process. None of its pending actions will run.
    func die() {
        isDead = true
        waiting = nil
        loop = nil
    }

    func stop() { waiting = waiting ?? [] }

    /// Resumes the process and runs the deferred actions in order.
    func resume() {
        guard let actions = waiting else { return }
        waiting = nil
        for action in actions { run(action) }
    }

    /// Runs an action in the process, or defers it while the process is paused.
    func run(_ action: @escaping () -> Void) {
        if isDead { return }
        // If the process dies during the action, the rest still runs, but its output is dropped.
        if waiting != nil { waiting?.append(action) } else { withExtendedLifetime(loop) { action() } }
    }

    func diesAfter(messages: Int) { messagesUntilDeath = messages }
}

extension SimulatedProcess: CalendarClock {
    var milliseconds: UInt64 { machine.calendarStart + now.nanoseconds / 1_000_000 }
}

extension SimulatedProcess: MonotonicClock, EntropySource {
    var now: MonotonicTime {
        MonotonicTime(nanoseconds: scheduler.now.nanoseconds / 1000 * UInt64(clockRate) / 1000)
    }

    func next() -> UInt64 { chance.bits() }
}

extension SimulatedProcess: ConcurrentReadExecutor {
    func enqueue(_ action: @escaping () -> Void) {
        lastEnqueued = max(lastEnqueued, scheduler.now + chance.microseconds(1...20))
        scheduler.at(lastEnqueued) { [self] in run(action) }
    }

    func enqueue(after delay: Duration, _ action: @escaping () -> Void) {
        let trueNanoseconds = delay.nanoseconds / clockRate * 1_000_000
        scheduler.after(.nanoseconds(trueNanoseconds) + chance.microseconds(0...200)) { [self] in run(action) }
    }

    func perform(
        on worker: LoopWorker,
        _ work: @escaping () -> Void,
        completion: @escaping () -> Void
    ) {
        let index = LoopWorker.allCases.firstIndex(of: worker) ?? 0
        let start = max(scheduler.now, workerBusyUntil[index])
        let time = machine.diskTime(worker)
        workerBusyUntil[index] = start + time
        perform(on: worker, at: start, taking: time, work, completion: completion)
    }

    var maxConcurrentReads: Int { machine.coldRows?.readers ?? 64 }

    func performRead(_ work: @escaping () -> Void, completion: @escaping () -> Void) {
        let isSlow = machine.hasRestarted && scheduler.now - startTime < machine.coldRows?.slowRestart ?? .zero
        let start = isSlow ? max(scheduler.now, readersBusyUntil) : scheduler.now
        let time = isSlow ? .milliseconds(20) : machine.readTime()
        readersBusyUntil = max(readersBusyUntil, start + time)
        perform(on: .reader, at: start, taking: time, work, completion: completion)
    }

    private func perform(
        on worker: LoopWorker,
        at start: MonotonicTime,
        taking time: Duration,
        _ work: @escaping () -> Void,
        completion: @escaping () -> Void
    ) {
        // The work takes effect at a random point of its duration, so a crash may come before or after it.
        let effectTime = start + .nanoseconds(time.nanoseconds / 8 * Int64(chance.below(9)))
        scheduler.at(effectTime) { [self] in
            run { [self] in
                if worker != .reader { trace.note(worker == .log ? .synced : .flushed, node.rawValue, text: "\(node)") }
                let cache = machine.engine?.cache
                cache?.isOnWorker = true
                work()
                cache?.isOnWorker = false
                let end = max(scheduler.now, start + time)
                scheduler.at(end) { [self] in run(completion) }
            }
        }
    }
}

extension SimulatedProcess: MessageNetwork {
    func send(_ messages: [StoreMessage]) {
        for message in messages {
            if isDead { return }
            // A node has no address for anyone else.
            guard loop?.peers.contains(message.to) ?? true else { continue }
            if let left = messagesUntilDeath {
                if left == 0 { return machine.processFailed(nil) }
                messagesUntilDeath = left - 1
            }
            network.send(message, incarnation: incarnation)
        }
    }
}
