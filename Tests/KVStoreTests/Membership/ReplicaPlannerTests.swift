import Raft
import TestAssertions
import TestTier
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Placement on more nodes than there are replicas.
@Suite struct ReplicaPlannerTests {
    private static let gibibyte = 1 << 30

    private static func sizes(_ count: Int, mean: Int) -> [Int] {
        var random = SeededGenerator(seed: 1)
        return (0..<count).map { _ in Int.random(in: mean / 2...mean * 3 / 2, using: &random) }
    }

    private func zones(_ group: GroupRecord, _ cluster: PlannedCluster) -> Set<String> {
        Set(group.members.compactMap { cluster.topology.node($0.id.node)?.location.zone })
    }

    @Test func thirtyNodesHoldFiveTerabytesAndSurviveTheLossOfANodeAndOfAZone() throws {
        let partitions = TestTier.choose(short: 400, long: 1_000)
        var cluster = PlannedCluster(sizes: Self.sizes(partitions, mean: 5_000_000_000_000 / partitions), zones: 3)
        func report(_ step: String) {
            print(
                "\(step): \(cluster.seconds / 60) min, \(cluster.copiedBytes / Self.gibibyte) GiB copied, "
                    + "\(cluster.loads.count) nodes within \(cluster.imbalance.rounded(.up)) % of the mean"
            )
        }
        try cluster.join(27, zones: 3)
        cluster.settle(stepSeconds: 120)
        report("from 3 to 30 nodes")
        expectEqual(cluster.loads.count, 30)
        expectComparison(cluster.imbalance, <=, 5)
        expectAll(cluster.dataGroups) { $0.members.count == 3 && zones($0, cluster).count == 3 }

        let lostBytes = try require(cluster.loads[NodeID(4)])
        cluster.health[NodeID(4)] = NodeHealth(isDead: true)
        cluster.settle(stepSeconds: 30)
        report("a node is lost")
        expectNil(cluster.loads[NodeID(4)])
        expectComparison(cluster.copiedBytes, <, lostBytes * 11 / 10)
        expectAll(cluster.dataGroups) { $0.wantedVoters.count == 3 && zones($0, cluster).count == 3 }

        let zone = cluster.topology.nodes.filter { $0.location.zone == "0" }.map(\.id)
        for id in zone { cluster.health[id] = NodeHealth() }
        cluster.settle()
        expectEqual(cluster.copiedBytes, 0, "several silent nodes are replaced only by order")
        for id in zone { try cluster.order(.decommission(id)) }
        cluster.settle(stepSeconds: 60)
        report("a zone is lost")
        expectEqual(cluster.loads.count, 20)
        expectComparison(cluster.imbalance, <=, 5)
        expectAll(cluster.dataGroups) { $0.wantedVoters.count == 3 && zones($0, cluster).count == 2 }
        expectAll(zone) { cluster.topology.node($0)?.state == .gone }
    }

    @Test func aNodeTakesPartInFewMovesAtATime() throws {
        var cluster = PlannedCluster(sizes: Self.sizes(40, mean: Self.gibibyte))
        try cluster.join(1)
        var maximum = 0
        for _ in 0..<200 {
            cluster.step()
            maximum = max(
                maximum,
                cluster.dataGroups.count { $0.member(on: NodeID(4)).map { $0.role != .voter } ?? false }
            )
        }
        expectEqual(maximum, 2)
        expectComparison(cluster.imbalance, <, 5)
    }

    @Test func aSmallDiskGetsOnlyReplicasThatFit() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 40))
        try cluster.join(1)
        cluster.capacity[NodeID(4)] = 11 * Self.gibibyte
        cluster.settle()
        expectEqual(cluster.loads[NodeID(4)], 8 * Self.gibibyte)
    }

    @Test func noMoveToAFullNodeBegins() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 8))
        try cluster.join(1)
        cluster.capacity[NodeID(4)] = Self.gibibyte
        for _ in 0..<20 { cluster.step() }
        expectEqual(cluster.copiedBytes, 0)
        cluster.capacity[NodeID(4)] = 20 * Self.gibibyte
        cluster.step()
        expectComparison(cluster.copiedBytes, >, 0)
    }

    @Test func theReplicasOfADeadNodeDoNotGoToAFullNode() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 8))
        try cluster.join(2)
        cluster.capacity[NodeID(4)] = Self.gibibyte
        cluster.settle()
        let lostBytes = try require(cluster.loads[NodeID(1)])
        cluster.health[NodeID(1)] = NodeHealth(isDead: true)
        cluster.settle()
        expectEqual(cluster.copiedBytes, lostBytes)
        expectEqual(Set(cluster.loads.keys), [NodeID(2), NodeID(3), NodeID(5)])
    }

    /// Zone 0 has two nodes and the others one each, so the zones and an even load are at odds.
    @Test func rebalancingKeepsAReplicaInEachZone() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 12), zones: 3)
        try cluster.join(1, zones: 3)
        cluster.settle()
        expectAll(cluster.dataGroups) { zones($0, cluster).count == 3 }
        expectEqual(cluster.loads[NodeID(4)], 6 * Self.gibibyte)
    }

    @Test func theReplicasOfADeadNodeStayInItsZone() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 12), zones: 3)
        try cluster.join(3, zones: 3)
        cluster.settle()
        let lostBytes = try require(cluster.loads[NodeID(4)])
        cluster.health[NodeID(4)] = NodeHealth(isDead: true)
        cluster.settle()
        expectAll(cluster.dataGroups) { $0.members.count == 3 && zones($0, cluster).count == 3 }
        expectEqual(cluster.copiedBytes, lostBytes, "no replica is first put into another zone")
    }

    @Test func aFullNodeGivesReplicasToANewOne() throws {
        var cluster = PlannedCluster(sizes: Array(repeating: Self.gibibyte, count: 40))
        try cluster.join(1)
        cluster.settle()
        cluster.capacity[NodeID(1)] = 20 * Self.gibibyte
        cluster.health[NodeID(1)] = NodeHealth(isFull: true)
        cluster.settle()
        expectEqual(cluster.loads[NodeID(1)], 17 * Self.gibibyte)
    }

    @Test func nothingIsRebalancedWhileANodeWithReplicasIsDown() throws {
        var cluster = PlannedCluster(sizes: Self.sizes(8, mean: Self.gibibyte))
        cluster.health[NodeID(2)] = NodeHealth()
        try cluster.join(2)
        cluster.settle()
        expectEqual(cluster.copiedBytes, 0)
    }

    @Test func aMoveToANodeThatDiesIsGivenUp() throws {
        var cluster = PlannedCluster(sizes: Self.sizes(8, mean: Self.gibibyte))
        try cluster.join(1)
        while cluster.copiedBytes == 0 { cluster.step(seconds: 1) }
        cluster.health[NodeID(4)] = NodeHealth(isDead: true)
        cluster.settle()
        expectAll(cluster.dataGroups) { $0.isSteady && $0.members.map(\.id.rawValue) == [1, 2, 3] }
    }

    @Test func aReplicaStaysWhereAnOperatorHasMovedIt() throws {
        var cluster = PlannedCluster(sizes: [4, 1, 1, 1, 1].map { $0 * Self.gibibyte })
        try cluster.join(3)
        cluster.settle()
        let large = try require(cluster.dataGroups.first)
        let moved = try require(
            cluster.dataGroups.dropFirst().first { $0.member(on: large.members[0].id.node) == nil }
        )
        let source = moved.members[0].id.node
        let target = large.members[0].id.node
        for _ in 0..<2 {
            try cluster.order(.move(moved.partition, from: source, to: target))
            cluster.settle()
        }
        let group = try require(cluster.topology.group(moved.partition))
        expectEqual(group.members.count, 3)
        expectEqual(group.member(on: target)?.role, .voter)
        try expectEqual(GroupRecord(group.partition, encoded: group.encoded[...]), group)
    }

    /// Four founders each have a vote, until a plan finds all nodes available and removes the surplus one.
    @Test(arguments: [true, false])
    func aMoveInAGroupWithASurplusVoterEnds(targetSurvives: Bool) throws {
        var cluster = PlannedCluster(sizes: [Self.gibibyte], founders: 4)
        try cluster.join(1)
        cluster.health[NodeID(1)]?.isAvailable = false
        cluster.settle()
        try requireComparison(cluster.dataGroups.first?.wantedVoters.count, ==, 4)
        cluster.health[NodeID(1)]?.isAvailable = true
        try cluster.order(.move(PartitionID(2), from: NodeID(2), to: NodeID(5)))
        cluster.step(seconds: 1)
        if !targetSurvives { cluster.health[NodeID(5)] = NodeHealth(isDead: true) }
        cluster.settle()
        let group = try require(cluster.dataGroups.first)
        expect(group.isSteady)
        expectEqual(group.members.count, 3)
        expectEqual(group.member(on: NodeID(5)) != nil, targetSurvives)
        if targetSurvives { expectNil(group.member(on: NodeID(2))) }
    }

    @Test func aMoveIsRefusedWithItsReason() throws {
        var cluster = PlannedCluster(sizes: [0], zones: 3)
        try cluster.join(2, zones: 3)
        cluster.settle()
        cluster.health[NodeID(5)] = NodeHealth()
        let refusals: [(UInt64, UInt64, UInt64, String)] = [
            (1, 1, 4, "Every node has a replica of partition 1, so it cannot be moved."),
            (2, 1, 2, "Node 2 has a replica of partition 2 already."),
            (2, 5, 4, "Node 5 has no replica of partition 2."), (2, 2, 5, "Node 5 is not up."),
            (2, 2, 4, "Partition 2 has a replica in zone 0 already."),
        ]
        for (partition, source, target, reason) in refusals {
            expectThrows(OrderFailure.refused(reason)) {
                try cluster.order(.move(PartitionID(partition), from: NodeID(source), to: NodeID(target)))
            }
        }
        expect(cluster.topology.isSteady)

        var removing = cluster.topology
        removing.groups[1].setGoal(.absent, of: NodeID(2))
        expectThrows(OrderFailure.refused("Node 2 is removing a replica of partition 2. Try again shortly.")) {
            try removing.apply(.move(PartitionID(2), from: NodeID(1), to: NodeID(2)), heard: [])
        }
    }
}
