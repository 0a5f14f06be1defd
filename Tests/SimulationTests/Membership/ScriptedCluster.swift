import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A simulated cluster without random faults, driven by a test. Register clients run throughout, and ``finish()``
/// checks their history.
final class ScriptedCluster {
    let world: World
    /// The first partition with user data.
    let partition = PartitionLayout.firstPartition

    /// - Parameter program: The newest level that the nodes' first program supports.
    init(
        nodes: Int,
        seed: UInt64 = 1,
        program: FeatureLevel = .simulatedNewest,
        waitsForStart: Bool = true,
        adjust: (inout WorldOptions) -> Void = { _ in }
    ) {
        world = World(seed: seed, faultSeconds: 1, timelineLength: nil) { options in
            var transactions = TransactionMix(forServices: Chance(seed: 1))
            transactions.partitions = 2
            transactions.coordinatorDeathPercent = 0
            transactions.oracleKill = nil
            transactions.calendarJump = nil
            transactions.collection = nil
            var membership = MembershipMix()
            membership.founders = nodes
            options.loop.store = StoreLoopOptions().store
            options.loop.store.keptEntries = 3
            options.take(transactions)
            options.take(membership)
            options.upgrade = nil
            options.coldRows = nil
            options.isStable = true
            options.clients = 1
            adjust(&options)
        }
        for machine in world.machines { machine.program = program }
        world.begin()
        guard waitsForStart else { return }
        if program == .simulatedNewest { settle() } else { run(seconds: 3) }
    }

    deinit {
        // A test may end without `finish()`.
        if let violation = world.violation { Issue.record("\(violation)") }
        world.end()
    }

    subscript(node: UInt64) -> SimulatedMachine { world.machine(NodeID(node)) }

    func loop(_ node: UInt64) throws -> StoreLoop { try require(self[node].process?.loop) }

    var topology: Topology { get throws { try require(world.nodes.topology) } }

    func state(of node: UInt64) -> NodeRecord.State? { world.nodes.topology?.node(NodeID(node))?.state }

    /// The nodes that vote in each group, according to its leader.
    var voters: [[UInt64]] {
        world.systemPartitions.map { world.leader(of: $0)?.1.configuration.voters.map(\.node.rawValue).sorted() ?? [] }
    }

    func run(seconds: Double) {
        world.scheduler.run(until: world.scheduler.now + .seconds(seconds)) { world.violation != nil }
    }

    func run(until isDone: () -> Bool, sourceLocation: SourceLocation = #_sourceLocation) {
        world.scheduler.run(until: world.scheduler.now + .seconds(30)) { world.violation != nil || isDone() }
        expectNil(world.violation, "\(world.violation ?? world.statusReport)", sourceLocation: sourceLocation)
        expect(isDone(), "\(world.violation ?? world.statusReport)", sourceLocation: sourceLocation)
    }

    /// Runs until nothing has been in progress for a second, so that every node has persisted its state.
    func settle(sourceLocation: SourceLocation = #_sourceLocation) {
        var revision: UInt64?
        while world.violation == nil, revision != world.nodes.topology?.revision ?? 0 {
            run(until: { world.nodes.topology?.isSteady == true }, sourceLocation: sourceLocation)
            revision = world.nodes.topology?.revision ?? 0
            run(seconds: 1.5)
        }
    }

    @discardableResult
    func order(_ order: MembershipOrder, at node: UInt64 = 1) -> Result<NodeID, OrderFailure>? {
        var result: Result<NodeID, OrderFailure>?
        world.order(order, at: self[node]) { result = $0 }
        run { result != nil }
        return result
    }

    @discardableResult
    func join(_ ticket: UInt64, zone: String = "") -> Result<NodeID, OrderFailure>? {
        order(.join(NodeLocation(address: "host-\(ticket):1", zone: zone), ticket: ticket))
    }

    func kill(_ node: UInt64) { world.end(self[node], power: nil) }

    func start(_ node: UInt64) { world.start(self[node]) }

    /// Kills a node and keeps a copy of its disks.
    func copy(_ node: UInt64) throws {
        let watermark = try require(try loop(node).watermark)
        kill(node)
        self[node].takeCopy(at: watermark)
    }

    /// Changes the disks of a node that is down.
    func lose(_ node: UInt64, _ kind: Casualty.Kind, _ change: (SimulatedMachine) -> Void) {
        self[node].losses.append(kind)
        change(self[node])
    }

    /// Runs until a node's log can no longer replace its data.
    func compactLog(of node: UInt64) {
        run { self[node].process?.loop?.store.status(of: partition)?.base.index ?? .zero > .zero }
        run(seconds: 1)
    }

    func isolate(_ node: UInt64) {
        for other in world.allMachines where other.id != NodeID(node) {
            world.network.cut(NodeID(node), other.id)
            world.network.cut(other.id, NodeID(node))
        }
    }

    /// Commits a value through a node, and returns whether that was acknowledged.
    func write(_ value: UInt8, at node: UInt64) throws -> Bool {
        var result: ExecutionResult?
        try loop(node).execute(on: partition, patience: .seconds(5)) {
            result = $0
        } operations: { _ in
            [.put(key: [0xEE], value: [value])]
        }
        run { result != nil }
        return result == .decided(.applied)
    }

    /// The value that a node has applied.
    func value(at node: UInt64) throws -> UInt8? {
        try loop(node).store.reader(of: partition)?.value(of: [0xEE])?.first
    }

    /// Lets the operator complete the cluster, waits for it to converge, and checks the clients' history.
    func finish(sourceLocation: SourceLocation = #_sourceLocation) {
        world.finish()
        expectNil(world.violation, sourceLocation: sourceLocation)
    }
}

extension Result<NodeID, OrderFailure>? {
    /// The reason, if the order was refused.
    var refusal: String? {
        guard case .failure(let failure)? = self, case .refused(let reason) = failure.outcome else { return nil }
        return reason
    }
}
