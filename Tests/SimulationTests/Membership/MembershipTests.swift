import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Joining, replacing and decommissioning nodes.
@Suite struct MembershipTests {
    @Test func anUpgradeThatIsFinalizedBeforeTheFirstPartitionsExistDoesNotPreventThem() {
        let cluster = ScriptedCluster(nodes: 1, program: .oldest, waitsForStart: false)
        cluster.run { cluster[1].process?.loop?.store.leader(of: StoreLoop.metaPartition) != nil }
        cluster.kill(1)
        cluster[1].program = .simulatedNewest
        cluster.start(1)
        cluster.run { cluster[1].process?.loop?.store.leader(of: StoreLoop.metaPartition) != nil }
        expectEqual(cluster[1].process?.loop?.placementRecords.isEmpty, true)
        cluster[1].process?.loop?.orderUpgrade(patienceTicks: 500) { _ in }
        cluster.finish()
    }

    @Test func aSingleNodeGrowsIntoThreeAndNeverDependsOnTheSecondOneAlone() throws {
        let cluster = ScriptedCluster(nodes: 1)
        expect(try cluster.write(7, at: 1))
        expectEqual(cluster.join(1), .success(NodeID(2)))
        cluster.settle()
        expectEqual(cluster.voters, [[1], [1], [1]])
        try expectEqual(cluster.value(at: 2), 7)
        expectEqual(cluster.join(2), .success(NodeID(3)))
        cluster.settle()
        expectEqual(cluster.voters, [[1, 2, 3], [1, 2, 3], [1, 2, 3]])
        cluster.kill(1)
        expect(try cluster.write(8, at: 3))
        cluster.finish()
    }

    @Test func aFourthAndAFifthNodeJoinAndTakeVotesAndTwoOfTheFirstLeave() throws {
        let cluster = ScriptedCluster(nodes: 3)
        expect(try cluster.write(7, at: 1))
        cluster.join(1)
        cluster.join(2)
        cluster.settle()
        expectEqual(cluster.voters.map(\.count), [3, 3, 3])
        expectEqual(Set(cluster.voters.joined()), [1, 2, 3, 4, 5])
        cluster.order(.decommission(NodeID(1)), at: 1)
        cluster.order(.decommission(NodeID(2)), at: 4)
        cluster.finish()
        expectEqual(cluster.voters, [[3, 4, 5], [3, 4, 5], [3, 4, 5]])
        expectEqual([cluster[1].refusal, cluster[2].refusal], [.gone, .gone])
        try expectEqual(cluster.value(at: 5), 7)
    }

    @Test func twoDecommissionsDoNotCountOnEachOthersNode() throws {
        let cluster = ScriptedCluster(nodes: 4)
        var results: [Result<NodeID, OrderFailure>?] = []
        for node: UInt64 in [1, 2] {
            cluster.world.order(.decommission(NodeID(node)), at: cluster[node + 2]) { results.append($0) }
        }
        cluster.run { results.count == 2 }
        expectEqual(results.compactMap(\.refusal).count, 1)
        cluster.finish()
        try expectEqual(cluster.topology.nodes.count, 4)
    }

    @Test func aLearnerIsNotDestroyedWhileALeaderWithAnEarlierRecordCanPromoteIt() throws {
        let cluster = ScriptedCluster(nodes: 3)
        let (_, status) = try require(cluster.world.leader(of: cluster.partition))
        var earlier = try require(try cluster.topology.group(cluster.partition))
        earlier.addLearner(on: NodeID(4))
        let learner = try require(earlier.member(on: NodeID(4))).id
        var later = earlier
        later.setGoal(.absent, of: learner)
        // The id is not in the group, yet it stays in the record, and so its node keeps the replica.
        expect(!later.observing(status).hasRemoved(learner))
        let added = try status.configuration.applying(try require(later.nextChange(status, silent: [])))
        expect(added.isLearner(learner))
        // Once the group has retired it, no leader can bring it back.
        let retired = try added.applying(MembershipChange([.remove(learner)]))
        expectThrows(MembershipError.retired(learner)) {
            try retired.applying(try require(earlier.nextChange(status, silent: [])))
        }
    }

    @Test func aLateOrderToDestroyGeneration0DoesNotHitItsSuccessor() throws {
        let cluster = ScriptedCluster(nodes: 3)
        expect(try cluster.write(7, at: 1))
        let earlier = try cluster.topology
        cluster.compactLog(of: 3)
        cluster.world.strike(cluster[3], .lostData)
        cluster.run { cluster.world.nodes.casualty == nil }
        let loop = try cluster.loop(3)
        let successor = try require(loop.store.replicaID(of: cluster.partition))
        expectComparison(successor.generation, >, 0)
        loop.betweenTurns.append(.remove(ReplicaName(partition: cluster.partition, id: NodeID(3))))
        loop.learn(earlier)
        cluster.run(seconds: 1)
        expectEqual(loop.store.replicaID(of: cluster.partition), successor)
        try expectEqual(cluster.value(at: 3), 7)
        cluster.finish()
    }

    @Test func repeatingAnOrderChangesNothingAndARefusalSaysWhy() throws {
        let cluster = ScriptedCluster(nodes: 3)
        cluster.world.startsNewNodes = false
        expectEqual(cluster.order(.decommission(NodeID(3))).refusal?.contains("needs 3 replicas"), true)
        expectEqual(cluster.order(.replace(NodeID(3), ticket: 9)).refusal?.contains("is running"), true)
        expectEqual(cluster.order(.decommission(NodeID(9))), .failure(.init(outcome: .notFound("there is no node 9"))))
        expectEqual(cluster.join(1), .success(NodeID(4)))
        expectEqual(cluster.join(1), .success(NodeID(4)))
        let sameAddress = MembershipOrder.join(NodeLocation(address: "host-1:1"), ticket: 2)
        expectEqual(cluster.order(sameAddress).refusal?.contains("in use by node 4"), true)
        // A node that has not started cannot take over.
        expect(cluster.order(.decommission(NodeID(3))).refusal != nil)
        expectEqual(cluster.order(.decommission(NodeID(4))), .success(NodeID(4)))
        expectEqual(cluster.state(of: 4), .gone)
        expectEqual(cluster.order(.replace(NodeID(4), ticket: 9)).refusal?.contains("is gone"), true)
        expectEqual(cluster.order(.cancelDecommission(NodeID(4))).refusal?.contains("is gone"), true)
        expectEqual(cluster.order(sameAddress), .success(NodeID(5)))
        cluster.start(4)
        cluster.finish()
        expectEqual(cluster[4].refusal, .gone)
    }

    @Test func aDecommissioningThatIsCancelledHalfwayGivesTheNodeItsReplicasAgain() throws {
        let cluster = ScriptedCluster(nodes: 4)
        cluster.isolate(4)
        cluster.run(seconds: 1)
        cluster.order(.decommission(NodeID(4)))
        cluster.run {
            cluster.world.nodes.topology?.groups.contains { $0.member(on: NodeID(4))?.goal == .absent } == true
        }
        expectEqual(cluster.order(.cancelDecommission(NodeID(4))), .success(NodeID(4)))
        cluster.finish()
        expectEqual(cluster.state(of: 4), .up)
        expect(try cluster.topology.groups.contains { $0.member(on: NodeID(4))?.id.generation == 1 })
    }

    @Test func aNodeThatReturnsAfterAllItsPeersHaveLeftLearnsOfTheNewOnesFromThem() throws {
        let cluster = ScriptedCluster(nodes: 3)
        cluster.kill(3)
        cluster.join(1)
        cluster.join(2)
        cluster.run { cluster.state(of: 4) == .up && cluster.state(of: 5) == .up }
        cluster.order(.decommission(NodeID(1)), at: 4)
        cluster.order(.decommission(NodeID(2)), at: 4)
        cluster.run { cluster[1].refusal == .gone && cluster[2].refusal == .gone }
        expect(try cluster.write(7, at: 4))
        cluster.finish()
        try expectEqual(cluster.value(at: 3), 7)
    }

    @Test func theVotesOfANodeThatStaysSilentGoToAnotherOne() throws {
        let cluster = ScriptedCluster(nodes: 3) { $0.loop.membership?.deadTicks = 200 }
        cluster.join(1)
        cluster.settle()
        cluster.kill(3)
        cluster.run { cluster.voters == [[1, 2, 4], [1, 2, 4], [1, 2, 4]] }
        cluster.settle()
        cluster.kill(2)
        expect(try cluster.write(7, at: 1))
        cluster.finish()
    }

    /// Level 2 has no records of members, and level 8 needs no migration.
    @Test(arguments: [2, 7, 8] as [FeatureLevel])
    func anUpgradeIsFinalizedWithoutANodeThatIsLostAndANewNodeTakesItsPlace(from level: FeatureLevel) throws {
        let cluster = ScriptedCluster(nodes: 3, program: level)
        expect(try cluster.write(7, at: 1))
        cluster.world.retire(cluster[3])
        for node: UInt64 in [1, 2] {
            cluster.kill(node)
            cluster[node].program = .simulatedNewest
            cluster.start(node)
        }
        cluster.run(seconds: 3)
        func finalize(lost: [UInt64]) throws -> AdminOutcome? {
            var outcome: AdminOutcome?
            try cluster.loop(1).orderUpgrade(lost: lost.map { NodeID($0) }, timeoutTicks: 1000) { outcome = $0 }
            cluster.run { outcome != nil }
            return outcome
        }
        try expectEqual(
            finalize(lost: []),
            .refused("The cluster cannot go to level \(FeatureLevel.simulatedNewest): node 3 is down: start it.")
        )
        try expectEqual(finalize(lost: [2]), .refused("Node 2 is running, so it is not lost."))
        try expectEqual(cluster.loop(1).levels.log, level)
        expectEqual(cluster[1].disk.fileNames("log").contains("members"), level >= Topology.level)
        try expectEqual(finalize(lost: [3]), .done)
        try expectEqual(finalize(lost: [3]), .done)
        cluster.finish()
        expectEqual(cluster.state(of: 3), .gone)
        try expectEqual(cluster.value(at: 4), 7)
    }
}
