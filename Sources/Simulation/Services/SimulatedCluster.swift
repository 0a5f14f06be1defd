import KVStore
public import Raft

/// A simulated cluster as seen by the clients of its services.
///
/// Requests may be lost or duplicated, and responses may be lost. When a node dies, its pending requests fail with a
/// broken connection.
///
/// Safety: confined to the simulation's single thread; see ``SimulatedExecutor``.
public final class SimulatedCluster<Platform: Sendable>: @unchecked Sendable {
    unowned let world: World
    private let start: (SimulatedNode) -> Platform
    private let executor: SimulatedExecutor
    private var chance: Chance
    private let conditions: ClientNetworkFaults
    private let faults: ServiceFaults
    private var hosts: [NodeID: Host] = [:]
    /// Dead hosts, retained until their last task has ended.
    private var dying: [Host] = []
    private var pending: [UInt64: PendingRequest] = [:]
    private var sleepers: [UInt64: (Bool) -> Void] = [:]
    private var numbers: UInt64 = 0
    private var tasks = 0
    private var isOver = false
    private(set) var isOpen = false
    private var faultsEndedAt: MonotonicTime?
    private(set) var tally = WorkloadTally()
    private(set) var figures: [String: Int] = [:]

    /// One incarnation of a node's process and its services.
    private struct Host {
        let node: SimulatedNode
        let platform: Platform
    }

    private struct PendingRequest {
        var process: SimulatedProcess?
        let fail: (RequestFailure) -> Void
    }

    init(_ world: World, _ drawn: Chance, start: @escaping (SimulatedNode) -> Platform) {
        var chance = drawn
        self.world = world
        self.start = start
        conditions = ClientNetworkFaults(&chance)
        faults = ServiceFaults(&chance, isStable: world.options.isStable)
        executor = SimulatedExecutor(chance.fork()) { [unowned scheduler = world.scheduler] action in
            scheduler.after(.zero, action)
        }
        self.chance = chance
    }

    // MARK: For clients

    /// All nodes of the cluster, running or not.
    public var nodes: [NodeID] { world.machines.map(\.id) }

    /// True until the fault phase ends.
    public var isFaultPhase: Bool { faultsEndedAt == nil }

    /// Whether nodes, disks and the network between nodes are free of faults in this run.
    package var isStable: Bool { world.options.isStable }

    /// Signals that the clients' setup is complete, so that faults may begin.
    public func opened() { isOpen = true }

    /// Virtual time since the simulation began.
    public var elapsed: Duration { world.scheduler.now - .zero }

    /// Returns a seeded random number in `0..<bound`.
    public func draw(_ bound: Int) -> Int { chance.below(bound) }

    /// Sleeps in virtual time.
    ///
    /// - Throws: `CancellationError` if the simulation ends.
    public func sleep(_ duration: Duration) async throws {
        let shouldContinue = await withCheckedContinuation { (continuation: CheckedContinuation<Bool, Never>) in
            guard !isOver else { return continuation.resume(returning: false) }
            let number = nextNumber()
            sleepers[number] = { continuation.resume(returning: $0) }
            world.scheduler.after(duration) { [weak self] in self?.sleepers.removeValue(forKey: number)?(true) }
        }
        if !shouldContinue { throw CancellationError() }
    }

    /// Sends a request to a node's services.
    ///
    /// - Throws: If there is no response within the timeout.
    public func call<Response: Sendable>(
        _ node: NodeID,
        timeout: Duration,
        mayBeDuplicated: Bool = true,
        _ request: @escaping @Sendable (Platform) async -> Response
    ) async throws(RequestFailure) -> Response {
        let result = await withCheckedContinuation {
            (continuation: CheckedContinuation<Result<Response, RequestFailure>, Never>) in
            send(request, to: node, timeout, mayBeDuplicated) { continuation.resume(returning: $0) }
        }
        return try result.get()
    }

    /// Records an event in the trace hash and the timeline.
    public func note(_ number: UInt64, _ text: @autoclosure () -> String) {
        world.trace.note(.answered, number, text: text())
    }

    /// Reports a violation.
    public func fail(_ text: String) { world.fail(text) }

    /// Records the outcome of a request that was sent at `began`.
    public func ended(_ end: RequestOutcome, since began: Duration) {
        switch end {
        case .answered: tally.answered += 1
        case .unknown: tally.unknown += 1
        case .refused: tally.refused += 1
        }
        guard let faultsEndedAt else { return }
        let took = elapsed - max(began, faultsEndedAt - .zero)
        tally.slowestRecovery = max(tally.slowestRecovery, took)
    }

    /// Increments a named counter of the run.
    public func count(_ name: String, by number: Int = 1) { figures[name, default: 0] += number }

    // MARK: Request delivery

    private func send<Response: Sendable>(
        _ request: @escaping @Sendable (Platform) async -> Response,
        to node: NodeID,
        _ timeout: Duration,
        _ mayBeDuplicated: Bool,
        reply: @escaping (Result<Response, RequestFailure>) -> Void
    ) {
        guard !isOver else { return reply(.failure(.silent)) }
        let number = nextNumber()
        pending[number] = PendingRequest(process: nil) { reply(.failure($0)) }
        guard let process = world.machine(node).process else {
            return later(chance.milliseconds(5...50)) { $0.fail(number, .unreachable) }
        }
        pending[number]?.process = process
        later(timeout) { $0.fail(number, .silent) }
        for delay in conditions.deliveries(&chance, isFaultPhase: isFaultPhase).prefix(mayBeDuplicated ? .max : 1) {
            later(delay) { cluster in
                process.run { cluster.arrive(request, number, at: process, reply) }
            }
        }
    }

    /// Handles a request that has reached a process.
    private func arrive<Response: Sendable>(
        _ request: @escaping @Sendable (Platform) async -> Response,
        _ number: UInt64,
        at process: SimulatedProcess,
        _ reply: @escaping (Result<Response, RequestFailure>) -> Void
    ) {
        guard !isOver, let host = host(of: process) else { return }
        world.trace.note(.asked, process.node.rawValue, number, text: "\(process.node), request \(number)")
        let replies = Replies(reply)
        host.node.begin { [self] in
            let response = await request(host.platform)
            // A dead process sends no response.
            guard !host.node.process.isDead else { return }
            world.trace.note(.told, host.node.id.rawValue, number, text: "by \(host.node.id), request \(number)")
            guard let delay = conditions.responseDelay(&chance, isFaultPhase: isFaultPhase) else { return }
            later(delay) { cluster in
                guard cluster.pending.removeValue(forKey: number) != nil else { return }
                replies.reply(.success(response))
            }
        }
    }

    /// Passes a non-`Sendable` callback between tasks on the simulation's thread.
    private struct Replies<Response: Sendable>: @unchecked Sendable {
        let reply: (Result<Response, RequestFailure>) -> Void

        init(_ reply: @escaping (Result<Response, RequestFailure>) -> Void) { self.reply = reply }
    }

    private func fail(_ number: UInt64, _ reason: RequestFailure) {
        guard let request = pending.removeValue(forKey: number) else { return }
        world.trace.note(.timedOut, number, text: "request \(number): \(reason)")
        request.fail(reason)
    }

    /// Returns a process's services, starting them on first use, or nil if the process is dead.
    private func host(of process: SimulatedProcess) -> Host? {
        if let host = hosts[process.node], host.node.process === process { return host }
        guard !process.isDead else { return nil }
        let isFalseLeader = faults.isFalseLeader(&chance)
        let node = SimulatedNode(process, world.scheduler, chance.fork()) { [unowned world, unowned process] in
            world.coordinatorMayDie(process)
        } commitFault: { [unowned self] in
            nextCommitFault()
        } isFalseLeader: { [unowned self] in
            isFalseLeader && hasFaults
        }
        let host = Host(node: node, platform: start(node))
        hosts[process.node] = host
        return host
    }

    private var hasFaults: Bool { isOpen && isFaultPhase }

    private func nextCommitFault() -> ServiceFaults.CommitFault? {
        guard hasFaults, let fault = faults.commitFault(&chance) else { return nil }
        switch fault {
        case .delayed: count("commits delayed")
        case .refused: count("commits refused")
        case .outcomeLost: count("outcomes lost")
        }
        return fault
    }

    private func later(_ delay: Duration, _ action: @escaping (SimulatedCluster) -> Void) {
        world.scheduler.after(delay) { [weak self] in
            if let self { action(self) }
        }
    }

    private func nextNumber() -> UInt64 {
        numbers += 1
        return numbers
    }

    // MARK: For the world

    /// Starts the clients' task.
    func begin(_ work: @escaping @Sendable () async -> Void) {
        tasks += 1
        Task(executorPreference: executor) { [self] in
            await work()
            tasks -= 1
        }
    }

    func faultsEnded() { faultsEndedAt = world.scheduler.now }

    /// Stops the services of a dead process and breaks the connections of its waiting clients.
    func lost(_ process: SimulatedProcess) {
        if let host = hosts[process.node], host.node.process === process {
            hosts[process.node] = nil
            dying.removeAll { $0.node.tasks == 0 }
            dying.append(host)
            host.node.died()
        }
        for number in pending.keys.sorted() where pending[number]?.process === process {
            later(chance.microseconds(50...500)) { $0.fail(number, .silent) }
        }
    }

    /// Ends the simulation and runs all remaining tasks to completion.
    func end() {
        isOver = true
        for node in hosts.keys.sorted() {
            guard let host = hosts.removeValue(forKey: node) else { continue }
            dying.append(host)
            host.node.died()
        }
        for number in pending.keys.sorted() { pending.removeValue(forKey: number)?.fail(.silent) }
        for number in sleepers.keys.sorted() { sleepers.removeValue(forKey: number)?(false) }
        var shouldContinue = true
        while shouldContinue {
            shouldContinue = executor.drain()
            for host in dying where host.node.executor.drain() { shouldContinue = true }
        }
        let left = tasks + dying.reduce(0) { $0 + $1.node.tasks }
        precondition(left == 0, "\(left) tasks outlive their world")
        dying = []
    }
}

/// Loss and duplication between clients and nodes during the fault phase.
private struct ClientNetworkFaults {
    private let lossPercent: Int
    private let duplicatePercent: Int

    init(_ chance: inout Chance) {
        lossPercent = chance.pick([0, 0, 1, 4])
        duplicatePercent = chance.pick([0, 0, 2, 10])
    }

    /// Returns the delay of each delivered copy of a request.
    func deliveries(_ chance: inout Chance, isFaultPhase: Bool) -> [Duration] {
        let usual = chance.microseconds(50...500)
        guard isFaultPhase else { return [usual] }
        var found = chance.percent(lossPercent) ? [] : [usual]
        if chance.percent(duplicatePercent) { found.append(chance.milliseconds(0...3000)) }
        return found
    }

    /// Returns the delay of a response, or nil if it is lost.
    func responseDelay(_ chance: inout Chance, isFaultPhase: Bool) -> Duration? {
        let usual = chance.microseconds(50...500)
        return isFaultPhase && chance.percent(lossPercent) ? nil : usual
    }
}
