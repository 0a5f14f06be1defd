import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Replicas' checksums are compared at one log index, while clients write.
@Suite struct ComparisonTests {
    private func change(_ node: UInt64, to value: UInt8, in cluster: ScriptedCluster) throws {
        cluster.lose(node, .changedData) { _ in }
        var batch = WriteBatch()
        batch.put(PartitionKeys(cluster.partition).user([0xEE]), [value])
        try cluster.loop(node).engine.write(batch)
    }

    private func result(in cluster: ScriptedCluster) -> ComparisonResult? {
        cluster[1].process?.loop?.comparisonResults.first { $0.partition == cluster.partition.rawValue }
    }

    private func compare(_ cluster: ScriptedCluster) throws -> ComparisonResult? {
        var outcome: AdminOutcome?
        try cluster.loop(1).orderComparison(timeout: .seconds(5)) { outcome = $0 }
        cluster.run { outcome != nil }
        expectEqual(outcome, .done)
        cluster.run { result(in: cluster)?.state != .running }
        return result(in: cluster)
    }

    private func cluster(comparisonTicks: Int? = nil) throws -> ScriptedCluster {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.loop.membership?.comparisonBytesPerTick = 1 << 10
            if let comparisonTicks { options.loop.membership?.comparisonTicks = comparisonTicks }
        }
        expect(try cluster.write(8, at: 1))
        cluster.run(seconds: 0.5)
        return cluster
    }

    @Test func soundReplicasAreEqualUnderLoad() throws {
        let cluster = try cluster()
        expectEqual(result(in: cluster)?.state, .unknown)
        let result = try compare(cluster)
        expectEqual(result?.state, .equal)
        expectEqual(result?.compared, [1, 2, 3])
        cluster.finish()
    }

    @Test(arguments: [1, 2, 3] as [UInt64])
    func anOutvotedReplicaIsRebuiltWithoutAnOperator(node: UInt64) throws {
        let cluster = try cluster(comparisonTicks: 300)
        try change(node, to: 9, in: cluster)
        cluster.run { cluster[node].process?.loop?.store.replicaID(of: cluster.partition)?.generation == 1 }
        cluster.finish()
        for other in 1...3 as ClosedRange<UInt64> { try expectEqual(cluster.value(at: other), 8) }
    }

    @Test func largePartitionsAreComparedInTurn() throws {
        let cluster = ScriptedCluster(nodes: 1) { options in
            options.loop.membership?.comparisonTicks = 1
            options.loop.membership?.concurrentComparisonBytes = 1
        }
        let loop = try cluster.loop(1)
        let start = loop.ticks
        var maxRunning = 0
        cluster.run {
            maxRunning = max(maxRunning, loop.comparisonResults.count { $0.state == .running })
            return cluster.world.systemPartitions.allSatisfy { loop.membership?.comparisons[$0]?.began ?? 0 > start }
        }
        expectEqual(maxRunning, 1)
    }

    @Test func aRepairIsReported() throws {
        let cluster = try cluster()
        try change(3, to: 9, in: cluster)
        try expectComparison(compare(cluster)?.state, !=, .equal)
        cluster.run { result(in: cluster)?.state == .repaired }
        expectEqual(result(in: cluster)?.outvoted, [3])
        cluster.settle()
        try expectEqual(compare(cluster)?.state, .equal)
        cluster.finish()
    }

    @Test func withoutAMajorityNothingIsDestroyed() throws {
        let cluster = try cluster()
        try change(2, to: 9, in: cluster)
        try change(3, to: 10, in: cluster)
        let result = try compare(cluster)
        expectEqual(result?.state, .different)
        expectEqual(result?.outvoted, [])
        cluster.run(seconds: 5)
        expect(try cluster.topology.groups.allSatisfy { $0.generation == 0 })
    }

    @Test func aNodeThatIsDownIsNotWaitedFor() throws {
        let cluster = try cluster()
        cluster.kill(3)
        cluster.run(seconds: 2)
        try expectEqual(compare(cluster)?.compared, [1, 2])
        cluster.finish()
    }
}
