import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Leadership beside a replica that has the whole log but cannot serve, because its disk reads slowly or not at all.
@Suite struct SlowReplicaTests {
    private let cluster: ScriptedCluster
    /// The first one that the balancer gives to a node without leaderships.
    private let partition = PartitionLayout.firstPartition
    private let keys = (0..<1_600).map { ScriptedCluster.operatorKey + [UInt8($0 / 256), UInt8($0 % 256)] }

    init() throws {
        cluster = try ScriptedCluster.withKeys { options in
            options.coldRows = ColdRowsMix(slowRestart: .seconds(600))
            options.clients = 0
            options.loop.store.keptEntries = 10_000
            options.loop.store.raft.quiesceTicks = 50
            options.loop.handOverTicks = StoreLoopOptions().handOverTicks
        }
        try putKeys(1)
    }

    private var leader: UInt64? { cluster.world.leader(of: partition)?.0.node.rawValue }

    private func status(at node: UInt64) -> RaftStatus? { cluster[node].process?.loop?.store.status(of: partition) }

    private func isBehind(_ node: UInt64) -> Bool { status(at: node).map { $0.applied < $0.committed } ?? false }

    private func putKeys(_ value: UInt8) throws {
        for start in stride(from: 0, to: keys.count, by: 40) {
            try cluster.put(value, at: Array(keys[start...].prefix(40)))
        }
    }

    /// Restarts nodes that have to apply overwrites of all keys again. Returns as soon as their logs have them.
    /// Node 1 then leads their partition, and `othersLeader` the other partitions.
    private func restartBehind(_ nodes: [UInt64], othersLeader: UInt64 = 1) throws {
        for node in nodes { try cluster[node].engine?.flush() }
        cluster.kill(nodes[0])
        cluster.run { leader != nil }
        cluster.lead(partition, at: 1)
        try putKeys(2)
        for other in cluster.world.systemPartitions where other != partition { cluster.lead(other, at: othersLeader) }
        let end = try require(status(at: 1)?.committed)
        for node in nodes {
            cluster.kill(node)
            cluster.start(node)
        }
        cluster.run { nodes.allSatisfy { status(at: $0)?.durable ?? .zero >= end } }
        // The leader has their acknowledgements by then.
        cluster.run(seconds: 0.05)
    }

    /// The other nodes may hear of it twice, as they have several connections.
    private func crashFirstNode() throws {
        cluster.kill(1)
        for node: UInt64 in [2, 3] { try cluster.loop(node).connectionLost(to: NodeID(1)) }
    }

    /// Keeps writing and reading a key of each data partition, and returns the longest time that one round took.
    private func longestPause(through node: UInt64, seconds: Int, check: () -> Void = {}) throws -> Duration {
        let end = cluster.world.scheduler.now + .seconds(seconds)
        var longest = Duration.zero
        while cluster.world.scheduler.now < end {
            let start = cluster.world.scheduler.now
            for key in [ScriptedCluster.operatorKey, ScriptedCluster.leftKey] {
                try cluster.put(3, at: [key], through: node)
                _ = try cluster.get(key, through: node)
            }
            longest = max(longest, cluster.world.scheduler.now - start)
            cluster.run(seconds: 0.1)
            check()
        }
        return longest
    }

    enum Occasion: CaseIterable {
        case balancing
        case drain
        case shutdown
        /// Node 1 has no reason to doubt node 2, as if that had fallen behind without a restart.
        case shutdownWithoutWarning
        /// Node 1 has reason to doubt both of the others.
        case shutdownWithoutChoice
        case operatorsTransfer
        case crash
        /// Only the slow replica has the dead leader's last entry, so only it can win the election.
        case crashWithLongerLog
    }

    /// Node 1 leads, node 2 is slow, and node 3 is healthy. Both ties and early campaigns favor node 2.
    @Test(arguments: Occasion.allCases) func aReplicaThatIsBehindDoesNotLead(occasion: Occasion) throws {
        let triesSlowNode = occasion == .shutdownWithoutWarning || occasion == .shutdownWithoutChoice
        try restartBehind([2], othersLeader: triesSlowNode ? 3 : 1)
        let first = try cluster.loop(1)
        // Node 2 has responded, but has not lagged for long enough to report it.
        cluster.run { first.state(of: NodeID(2))?.isStalled == false }
        switch occasion {
        case .balancing:
            try cluster.loop(3).isDraining = true
        case .drain:
            first.isDraining = true
        case .shutdown:
            first.end { [cluster] in cluster.kill(1) }
        case .shutdownWithoutWarning:
            first.store.returnTicks = [:]
            first.end { [cluster] in cluster.kill(1) }
            expectEqual(status(at: 1)?.transferTarget?.node, NodeID(2))
        case .shutdownWithoutChoice:
            first.store.returnTicks[NodeID(3)] = first.store.now
            first.end { [cluster] in cluster.kill(1) }
            expectEqual(status(at: 1)?.transferTarget?.node, NodeID(2))
        case .operatorsTransfer:
            let outcome = try cluster.result(at: 1) {
                $0.orderTransfer(of: partition, to: NodeID(2), patienceTicks: 300, reply: $1)
            }
            expectEqual(outcome, .refused("node 2 did not take over partition 2 in time"))
        case .crash:
            cluster.run(seconds: 0.2)
            try crashFirstNode()
        case .crashWithLongerLog:
            cluster.run(seconds: 3)
            // The balancer may have moved the leadership meanwhile.
            if leader != 1 { cluster.lead(partition, at: 1) }
            cluster.world.network.cut(NodeID(1), NodeID(3))
            first.execute(on: partition, patience: .seconds(1)) { _ in
            } operations: { _ in
                [.put(key: [0xEE], value: [1])]
            }
            cluster.run { status(at: 2)?.durable ?? .zero > status(at: 3)?.last.index ?? .max }
            try crashFirstNode()
        }
        let pause = try longestPause(through: 3, seconds: 3) { expect(leader != 2) }
        expectComparison(pause, <, .seconds(occasion == .crashWithLongerLog ? 2 : 1))
        expect(isBehind(2))
    }

    @Test func noTransferBeginsWhileTheLagIsReportedEvenIfTheGroupIsIdle() throws {
        try restartBehind([2])
        cluster.run(seconds: 2)
        expectEqual(try cluster.loop(2).store.replicas[partition]?.core.isQuiet, true)
        while isBehind(2) {
            let outcome = try cluster.result(at: 1) {
                $0.orderTransfer(of: partition, to: NodeID(2), patienceTicks: 300, reply: $1)
            }
            try require(outcome == .refused("node 2 is catching up, or waiting for its disk"))
            cluster.run(seconds: 0.2)
        }
        cluster.run(seconds: 1)
        cluster.lead(partition, at: 2)
    }

    @Test func oneLeadsAndCatchesUpIfAllAreBehind() throws {
        try restartBehind([2, 3])
        cluster.run(seconds: 0.2)
        cluster.kill(1)
        cluster.run(seconds: 2)
        let elected = try require(leader)
        let term = status(at: elected)?.term
        expect(isBehind(2) && isBehind(3))
        cluster.run(seconds: 2)
        expectEqual(status(at: elected)?.term, term)
        cluster.run { leader.map { !isBehind($0) } ?? false }
        try cluster.put(3, at: [ScriptedCluster.operatorKey], through: 2)
    }

    @Test func lagIsTheAgeOfTheOldestUnappliedEntry() {
        let observations: [(tick: Int, applied: UInt64, applicable: UInt64, lag: Int)] = [
            (0, 5, 5, 0), (10, 5, 10, 0), (20, 6, 50, 10), (30, 9, 60, 20), (40, 10, 60, 20), (50, 50, 60, 20),
            (500, 59, 70, 470), (510, 60, 70, 10), (520, 70, 70, 0),
        ]
        var lag = ApplyLag()
        for (tick, applied, applicable, expected) in observations {
            let found = lag.observe(
                applied: LogIndex(applied),
                applicable: LogIndex(applicable),
                at: tick,
                maxTicks: 300
            )
            expectEqual(found, expected, "at tick \(tick)")
        }
    }

    @Test func aLeaderWhoseReplicaIsMovedPassesOverAStalledNode() throws {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.calmTicks = 100_000 }
        cluster.join(4)
        cluster.settle()
        let voters = try require(cluster.world.leader(of: partition)).1.configuration.voters.map(\.node).sorted()
        let spare = try require(cluster.world.machines.map(\.id).first { !voters.contains($0) })
        let source = voters[2]
        cluster.lead(partition, at: source.rawValue)
        // The stalled node has the longest log, because the others sync more slowly.
        for id in [voters[1], spare] { cluster.world.machine(id).usualDiskMicroseconds = 10_000...10_000 }
        cluster.world.machine(voters[0]).engine?.writeBacklog = WriteBacklog(buffers: .reserved)
        try cluster.put(2, at: [ScriptedCluster.operatorKey], through: source.rawValue)
        cluster.run(seconds: 1)
        cluster.order(.move(partition, from: source, to: spare), at: source.rawValue)
        cluster.run { cluster.world.leader(of: partition)?.0.node != source }
        cluster.run(seconds: 0.1)
        expect(cluster.world.leader(of: partition) != nil)
    }

    /// Makes node 1 lead, with no cached rows, on a disk on which each job of the read pool takes so long.
    private func slowDownLeader(readSeconds: Int) throws {
        cluster.lead(partition, at: 1)
        cluster.run(seconds: 1)
        cluster[1].engine?.cache?.evict(PartitionKeys(partition).afterState)
        try cluster.loop(1).store.versions.removeAll()
        cluster[1].coldRows?.readMicroseconds = readSeconds * 1_000_000...readSeconds * 1_000_000
    }

    @Test func aScanOfManyBlocksIsNoStall() throws {
        let time = try cluster.timestamp()
        try slowDownLeader(readSeconds: 4)
        let loop = try cluster.loop(1)
        loop.scan(KeyRange(keys[0], keys[100]), at: time, limit: ScanLimit(entries: 100), patience: .seconds(5)) { _ in
        }
        cluster.run { loop.readPool.runningCount > 0 }
        // Only the scan is slow. Any other read of this length, such as one for a periodic entry, is a stall.
        cluster[1].coldRows?.readMicroseconds = 100...100
        cluster.run(seconds: 3.5)
        expectComparison(loop.readPool.runningCount, >, 0)
        expect(!loop.isStalled)
    }

    @Test func aLeaderWhoseReadsHangMakesWay() throws {
        try slowDownLeader(readSeconds: 600)
        let start = cluster.world.scheduler.now
        expect(try cluster.get(keys[0], through: 3) != nil)
        expectComparison(cluster.world.scheduler.now - start, <, .seconds(4))
        cluster.run(seconds: 5)
        for other in cluster.world.systemPartitions { expect(cluster.world.leader(of: other)?.0.node != NodeID(1)) }
        expectComparison(try cluster.loop(1).store.slowDiskTicks, >=, 500)
        expectEqual(try cluster.loop(2).store.slowDiskTicks, 0)
    }
}
