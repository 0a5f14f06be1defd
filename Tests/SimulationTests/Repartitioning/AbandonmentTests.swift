import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

extension ScriptedCluster {
    /// Runs until a condition holds, while the leaders record nothing.
    fileprivate func runWithoutRecords(until isDone: () -> Bool) {
        let loops = world.machines.compactMap(\.process?.loop)
        for loop in loops { loop.repartitioning.isWriting = true }
        run(until: isDone)
    }

    fileprivate func abandon() throws {
        _ = try order(.abandon(Self.parent)).get()
        let loops = world.machines.compactMap(\.process?.loop)
        for loop in loops { loop.repartitioning.isWriting = false }
        run { world.nodes.topology?.change == nil && loops.allSatisfy { $0.topology?.change == nil } }
        for loop in loops { loop.transactions.served[Self.parent]?.repartition.nextFetch = 0 }
    }

    /// Orders a merge, and stops it after its first page.
    fileprivate func beginMerge() throws {
        run { world.hasSettledPartitions }
        _ = try order(.merge(Self.parent)).get()
        run {
            let leader = world.leader(of: Self.parent)?.0.loop
            guard leader?.store.machine(of: Self.parent)?.facts.intake != nil else { return false }
            leader?.transactions.served[Self.parent]?.repartition.nextFetch = .max
            return true
        }
    }
}

@Suite struct AbandonmentTests {
    private let parent = ScriptedCluster.parent
    private let child = ScriptedCluster.child
    private let left = ScriptedCluster.leftKey
    private let right = ScriptedCluster.rightKey

    /// Returns a cluster whose child has too many rows for one page of a merge.
    private func splitCluster() throws -> ScriptedCluster {
        let cluster = try ScriptedCluster.withKeys { options in
            options.loop.store.keptEntries = 10_000
            options.loop.placement?.calmTicks = 100_000
        }
        for number in 0..<40 as Range<UInt8> {
            try cluster.put(1, at: [right + [number] + [UInt8](repeating: 1, count: 400)])
        }
        try cluster.split()
        return cluster
    }

    @Test func aParentTakesBackItsFrozenRowsWithTheirLocks() throws {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.calmTicks = 100_000 }
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        try cluster.prepare([right], of: attempt, primary: right)
        _ = try cluster.order(.split(parent, at: ScriptedCluster.cut)).get()
        cluster.runWithoutRecords { (1...3).allSatisfy { cluster.facts(of: parent, at: $0)?.handover != nil } }
        try cluster.abandon()
        let time = try cluster.timestamp()
        let commit = TransactionCommit(epoch: 3, id: attempt.id, primary: right, timestamp: time, participants: [])
        try expectEqual(cluster.send(.commit(commit), to: parent), .outcome(.committed(time)))
        try expectEqual(cluster.get(right), .bytes([2]))
        cluster.run(seconds: 2)
        try expectNil(PartitionReader(PartitionKeys(child), of: cluster.loop(2).engine).state())
        try cluster.split()
        try expectEqual(cluster.get(right), .bytes([2]))
        cluster.finish()
    }

    @Test func aSplitWhoseChildHasItsKeysIsFinished() throws {
        let cluster = try ScriptedCluster.withKeys()
        _ = try cluster.order(.split(parent, at: ScriptedCluster.cut)).get()
        cluster.run { cluster.world.nodes.topology?.group(child) != nil }
        var topology = try cluster.topology
        expectThrows(OrderFailure.self) { try topology.order(abandoning: parent) }
        cluster.run { cluster.world.hasSettledPartitions }
        try expectEqual(cluster.order(.abandon(parent)).refusal?.contains("No split or merge"), true)
        cluster.finish()
    }

    @Test func anAbandonedMergeLeavesNoRowsInTheLeftPartition() throws {
        let cluster = try splitCluster()
        try cluster.beginMerge()
        try cluster.abandon()
        cluster.run { cluster.world.hasSettledPartitions }
        try expectEqual(cluster.loop(1).routing.partition(of: right), child)
        try cluster.put(2, at: [left, right])
        try expectEqual(cluster.get(right), .bytes([2]))
        cluster.finish()
    }

    @Test func aRecoveryIsRefusedIfOnlyTheRowsOfAMergeSurvive() throws {
        let cluster = try splitCluster()
        cluster.concentrateLeaders(at: 1)
        let ranges = try cluster.ranges
        let topology = try cluster.topology
        let unfenced = try cluster.survey(1)
        try cluster.beginMerge()
        let merging = try cluster.survey(1)
        try RecoveryPlan.checkRanges(ranges, cluster.topology, [merging])
        // The survivors have neither the order nor the fence.
        var survey = NodeSurvey(
            node: merging.node,
            revision: merging.revision,
            declaration: nil,
            heard: [],
            time: merging.time,
            clock: merging.clock,
            replicas: unfenced.replicas.filter { $0.partition == child }
                + merging.replicas.filter { $0.partition != child },
            partitionsWithPages: merging.partitionsWithPages
        )
        expectThrows(RecoveryObstacle.self) { try RecoveryPlan.checkRanges(ranges, topology, [survey]) }
        survey.partitionsWithPages = []
        try RecoveryPlan.checkRanges(ranges, topology, [survey])
    }

    @Test(arguments: [3, 1] as [UInt64])
    func aReplicaThatIsStillFencedSuppliesNoLaterMerge(leader: UInt64) throws {
        let cluster = try splitCluster()
        cluster.lead(child, at: 2)
        cluster.lead(parent, at: leader)
        try cluster.beginMerge()
        cluster.run { cluster.facts(of: child, at: 3)?.isFenced == true }
        try require(try cluster.loop(3).store.replicas[child]).nextApplication = .max
        try cluster.abandon()
        try cluster.put(2, at: [right])
        try require(cluster.facts(of: child, at: 3)?.isFenced == true)
        try cluster.merge(parent)
        try expectEqual(cluster.get(right), .bytes([2]))
    }
}
