import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

@Suite struct AutomaticMergeTests {
    private let keys = [ScriptedCluster.leftKey, ScriptedCluster.rightKey]

    /// Returns a cluster whose second partition has just been split for its load.
    private func splitCluster(mergeTicks: Int = 200) throws -> ScriptedCluster {
        let cluster = ScriptedCluster(nodes: 3) { options in
            options.clients = 0
            options.loop.placement?.splitRequestsPerSecond = 80
            options.loop.placement?.splitBytes = 20_000
            options.loop.placement?.splitTicks = 50
            options.loop.placement?.mergeTicks = mergeTicks
        }
        cluster.world.watchOwners()
        try cluster.put(1, at: keys)
        try cluster.load(keys, seconds: 8)
        try requireComparison(partitions(cluster), ==, [1, 2, 3, 4])
        return cluster
    }

    private func partitions(_ cluster: ScriptedCluster) throws -> [UInt64] {
        try cluster.topology.groups.map(\.partition.rawValue)
    }

    private func partitionsAfterRest(_ cluster: ScriptedCluster) throws -> [UInt64] {
        cluster.run(seconds: 25)
        return try partitions(cluster)
    }

    @Test func onlyTheAutomaticSplitIsUndoneEvenAfterARestart() throws {
        let cluster = try splitCluster()
        for node: UInt64 in 1...3 { cluster.kill(node) }
        for node: UInt64 in 1...3 { cluster.start(node) }
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3])
        for key in keys { try expectEqual(cluster.get(key), .bytes([1])) }
        try cluster.split()
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3, 5])
        cluster.finish()
    }

    @Test func anOperatorKeepsACutByOrderingIt() throws {
        let cluster = try splitCluster()
        let cut = try require(try cluster.loop(1).routing.descriptor(ofPartition: ScriptedCluster.child)).range.lower
        _ = try cluster.order(.split(ScriptedCluster.parent, at: cut)).get()
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3, 4])
    }

    @Test(arguments: [0, 1]) func bothSidesMustBeIdle(busy: Int) throws {
        let cluster = try splitCluster()
        try cluster.load([keys[busy]], seconds: 25)
        try expectEqual(partitions(cluster), [1, 2, 3, 4])
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3])
    }

    @Test func partitionsThatWouldSoonBeSplitAgainStayApart() throws {
        let cluster = try splitCluster()
        try cluster.put(1, at: (0..<250).map { keys[0] + [$0] })
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3, 4])
    }

    @Test func nothingIsMergedWhileANodeIsDown() throws {
        let cluster = try splitCluster()
        cluster.kill(3)
        try expectEqual(partitionsAfterRest(cluster), [1, 2, 3, 4])
    }

    @Test func mergesCanBeTurnedOff() throws {
        try expectEqual(partitionsAfterRest(splitCluster(mergeTicks: 0)), [1, 2, 3, 4])
    }
}
