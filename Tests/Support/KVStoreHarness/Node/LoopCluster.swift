import KVStoreSamples
import Raft

@testable import KVStore

/// Runs nodes' loops on one thread in virtual time, with reliable disks. Messages take a millisecond. The only faults
/// are those that a test injects.
final class LoopCluster {
    private(set) var nodes: [NodeID: LoopNode] = [:]
    let ids: [NodeID]
    private var actions: [(time: UInt64, number: UInt64, body: () -> Void)] = []
    private var lastAction: UInt64 = 0
    private(set) var nanoseconds: UInt64 = 1
    /// The true time since 1970.
    var milliseconds: UInt64 { 1_800_000_000_000 + nanoseconds / 1_000_000 }
    /// Messages for which this is true are lost.
    var loses: (StoreMessage) -> Bool = { _ in false }
    var afterEachAction: () -> Void = {}

    init(_ count: Int) {
        ids = (1...UInt64(count)).map { NodeID($0) }
        for id in ids { nodes[id] = LoopNode(id, self) }
    }

    func node(_ id: UInt64) -> LoopNode {
        guard let node = nodes[NodeID(id)] else { preconditionFailure("there is no node \(id)") }
        return node
    }

    func loop(_ id: UInt64) -> StoreLoop {
        guard let loop = node(id).loop else { preconditionFailure("node \(id) does not run") }
        return loop
    }

    func startAll(_ options: StoreLoopOptions) throws {
        for id in ids { try node(id.rawValue).start(options) }
    }

    /// Makes a replica on every node.
    func create(_ partition: PartitionID) {
        for id in ids { loop(id.rawValue).create(partition, initial: Configuration(voters: ids)) { _ in } }
    }

    func at(_ time: UInt64, _ body: @escaping () -> Void) {
        lastAction += 1
        let place = actions.firstIndex { $0.time > time } ?? actions.count
        actions.insert((time, lastAction, body), at: place)
    }

    func run(milliseconds: UInt64) { run(milliseconds: milliseconds) { false } }

    /// Advances time until the condition holds, and returns whether it does.
    @discardableResult
    func run(milliseconds: UInt64, until isDone: () -> Bool) -> Bool {
        let end = nanoseconds + milliseconds * 1_000_000
        while !isDone(), let next = actions.first, next.time <= end {
            actions.removeFirst()
            nanoseconds = max(nanoseconds, next.time)
            next.body()
            afterEachAction()
        }
        if !isDone() { nanoseconds = end }
        return isDone()
    }

    func carry(_ message: StoreMessage, from incarnation: UInt64) {
        if loses(message) { return }
        at(nanoseconds + 1_000_000) { [self] in
            guard let loop = nodes[message.to]?.loop else { return }
            if let sender = nodes[message.from]?.loop, sender.incarnation == incarnation {
                loop.connected(to: message.from, incarnation: incarnation, levels: sender.levels)
            }
            loop.receive([message])
        }
    }

    /// Breaks the reference cycles between the loops and their scheduled actions.
    func end() {
        for id in ids { node(id.rawValue).kill() }
        actions = []
    }
}

/// A machine of the cluster: its disks and at most one running process.
final class LoopNode: NodeStorage, EntropySource {
    let id: NodeID
    private unowned let cluster: LoopCluster
    let disk: SimulatedDisk
    private let engineDisk = MemoryDisk()
    private var engine: MemoryEngine?
    /// The engine as the store has it.
    private(set) var failing: FailingEngine?
    private var random: SplitMix
    private var life: LoopLife?
    private(set) var loop: StoreLoop?
    var notices: [StoreNotice] = []
    /// How far the machine's wall clock is wrong, in milliseconds.
    var clockError: Int64 = 0
    /// Whether the test expects the store to fail.
    var mayFail = false
    /// The errors that stopped this node's stores.
    private(set) var failures: [StoreError] = []

    init(_ id: NodeID, _ cluster: LoopCluster) {
        self.id = id
        self.cluster = cluster
        disk = SimulatedDisk(seed: id.rawValue)
        random = SplitMix(seed: id.rawValue)
    }

    func start(_ options: StoreLoopOptions) throws {
        let life = LoopLife(cluster, self)
        self.life = life
        let environment = Environment(
            clock: life,
            calendar: life,
            entropy: self,
            executor: life,
            network: life,
            storage: self
        )
        let peers = cluster.ids.filter { $0 != id }
        loop = try StoreLoop(node: id, peers: peers, environment: environment, options: options) { [weak self] in
            self?.notices.append($0)
        } onFailure: { [weak self] error in
            guard let self, mayFail else { preconditionFailure("a store has failed: \(error)") }
            failures.append(error)
        }
        life.incarnation = loop?.incarnation ?? 0
    }

    /// Halts the process where it is, as SIGSTOP does: time goes on without it.
    func halt() { life?.isHalted = true }

    /// Resumes a halted process, which is unaware of the pause.
    func goOn() { life?.goOn() }

    /// Ends the process, as a signal does.
    func kill() {
        life?.isOver = true
        life = nil
        loop = nil
        engine?.crash()
        engine = nil
        failing = nil
        disk.kill()
    }

    func next() -> UInt64 { random.next() }

    func logDirectory() throws(DiskError) -> any DiskDirectory { disk.directory("log") }

    func openEngine() throws(EngineError) -> any Engine {
        let engine = try MemoryEngine(engineDisk, directory: "engine")
        self.engine = engine
        let failing = FailingEngine(engine)
        self.failing = failing
        return failing
    }
}

/// One incarnation of a process. Its scheduled actions are dropped when it ends.
private final class LoopLife: MonotonicClock, CalendarClock, LoopExecutor, MessageNetwork {
    private unowned let cluster: LoopCluster
    var isOver = false
    var isHalted = false
    private var waiting: [() -> Void] = []
    var incarnation: UInt64 = 0

    private unowned let node: LoopNode

    init(_ cluster: LoopCluster, _ node: LoopNode) {
        self.cluster = cluster
        self.node = node
    }

    var now: MonotonicTime { MonotonicTime(nanoseconds: cluster.nanoseconds) }
    var milliseconds: UInt64 { UInt64(Int64(cluster.milliseconds) + node.clockError) }

    func enqueue(_ action: @escaping () -> Void) { enqueue(after: .zero, action) }

    func enqueue(after delay: Duration, _ action: @escaping () -> Void) {
        cluster.at(cluster.nanoseconds + UInt64(delay.nanoseconds)) { [self] in perform(action) }
    }

    func goOn() {
        isHalted = false
        for action in waiting { cluster.at(cluster.nanoseconds) { [self] in perform(action) } }
        waiting = []
    }

    private func perform(_ action: @escaping () -> Void) {
        if isOver { return }
        if isHalted { waiting.append(action) } else { action() }
    }

    func perform(on worker: LoopWorker, _ work: @escaping () -> Void, completion: @escaping () -> Void) {
        enqueue(after: .milliseconds(1)) {
            work()
            completion()
        }
    }

    func send(_ messages: [StoreMessage]) {
        for message in messages { cluster.carry(message, from: incarnation) }
    }
}
