import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// `partition recover`: the survivors go on after a majority of the nodes is lost for good.
@Suite struct MajorityLossTests {
    @Test func oneOfThreeSurvivesWithEveryWriteTheLostNodesAreRefusedAndTheClusterGrowsAgain() throws {
        let cluster = ScriptedCluster(nodes: 3)
        cluster.concentrateLeaders(at: 1)
        expect(try cluster.write(7, at: 1))
        cluster.loseForGood([2, 3])
        let report = try cluster.recoverFully([3, 2])
        expectEqual(report.lost, [2, 3])
        expectEqual(report.survivors, [1])
        expectEqual(report.partitions.map(\.id), [1, 2, 3])
        expectEqual(report.partitions.map(\.node), [1, 1, 1])
        expectEqual(cluster.voters, [[1], [1], [1]])
        expectEqual([cluster.state(of: 2), cluster.state(of: 3)], [.gone, .gone])
        try expectEqual(cluster.value(at: 1), 7)
        try expectEqual(cluster.loop(1).pinView?.pins.map(\.timestamp), [RecoveryPin.timestamp])
        try expectEqual(cluster.recover([2, 3], code: report.code).get().state, .done)
        cluster[2].isRetired = false
        cluster.start(2)
        cluster.run { cluster[2].refusal == .gone }
        cluster.finish()
        expectEqual(cluster.voters, [[1, 4, 5], [1, 4, 5], [1, 4, 5]])
    }

    @Test func twoOfFiveSurviveAndContinueFromTheOneThatIsFurther() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 5)
        cluster.concentrateLeaders(at: 5)
        try cluster.commit(1, at: 5)
        cluster.isolate(1)
        try cluster.commit(2, at: 5)
        cluster.run(seconds: 2)
        cluster.loseForGood([3, 4, 5])
        cluster.world.network.healAll()
        try expectEqual(cluster.recoverFully([3, 4, 5]).partitions.map(\.node), [2, 2, 2])
        try expectEqual(cluster.readPair(at: 1), [2, 2])
        cluster.settle()
        expectEqual(cluster.voters, [[1, 2], [1, 2], [1, 2]])
        cluster.finish()
    }

    @Test func aSurvivorThatWasDownLosesTheLaterWritesButNoTimestampOrIdLeaseIsUsedAgain() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        let kept = try cluster.commit(1, at: 2)
        cluster.run(seconds: 0.5)
        cluster.kill(1)
        cluster.run(seconds: 5)
        let lost = try cluster.commit(2, at: 2)
        cluster.loseForGood([2, 3])
        // Its clock knows nothing of the time that has passed.
        cluster[1].calendarStart = kept.milliseconds - 3_600_000
        cluster.start(1)
        let report = try cluster.recoverFully([2, 3])
        expectEqual(report.partitions[1].lastWrite, kept)
        try expectEqual(cluster.readPair(at: 1), [1, 1])
        try expectComparison(cluster.commit(3, at: 1), >, lost.advanced(by: .seconds(60)))
        cluster.finish()
    }

    @Test(arguments: [5, 48] as [UInt64])
    func timeStepsToTheSurvivorsClockUnlessThatNeedsAConfirmation(hoursAhead: UInt64) throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        let before = try cluster.commit(1, at: 1)
        cluster.loseForGood([2, 3])
        cluster[1].calendarStart = before.milliseconds + hoursAhead * 3_600_000
        try cluster.recoverFully([2, 3])
        let hours = (try cluster.commit(2, at: 1).milliseconds - before.milliseconds) / 3_600_000
        expectEqual(hours, hoursAhead < 24 ? hoursAhead : 0)
    }

    @Test(arguments: [0, 1])
    func aTransactionOfWhichOnePartitionHasNoTraceStaysHalfCommittedAndBlocksNothing(lostHalf: Int) throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.commit(1, at: 2)
        cluster.run(seconds: 0.5)
        cluster.concentrateLeaders(at: 2)
        let behind = cluster.world.partitions[lostHalf]
        try cluster.loop(3).isDraining = false
        try cluster.loop(2).transferLeadership(of: behind, to: NodeID(3))
        cluster.run { cluster.world.leader(of: behind)?.0.node == NodeID(3) }
        cluster.world.network.cut(NodeID(3), NodeID(1))
        try cluster.commit(2, at: 2)
        cluster.run(seconds: 0.1)
        cluster.loseForGood([2, 3])
        try cluster.recoverFully([2, 3])
        try expectEqual(cluster.readPair(at: 1), lostHalf == 0 ? [1, 2] : [2, 1])
        try cluster.commit(3, at: 1)
        try expectEqual(cluster.readPair(at: 1), [3, 3])
        cluster.finish()
    }

    @Test func onlyThePartitionsWithoutAMajorityAreTakenOverAndARunningOracleStepsToo() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        cluster.join(1)
        cluster.join(2)
        cluster.settle()
        cluster.run { cluster.voters.contains { $0.contains { $0 > 3 } } }
        cluster.settle()
        // Two voters of a partition that has moved, of which at most one votes in the meta partition.
        let voters = cluster.voters
        let moved = try require(voters.first { $0 != voters[0] })
        let lost = Array((moved.filter { !voters[0].contains($0) } + moved.filter(voters[0].contains)).prefix(2))
        // It has no replica of that partition.
        let survivor = try require((1...5).first { !moved.contains($0) })
        let before = try cluster.commit(1, at: survivor)
        cluster.run(seconds: 0.5)
        cluster.loseForGood(lost)
        let report = try cluster.recoverFully(lost, at: survivor)
        let affected = voters.indices.filter { voters[$0].count(where: lost.contains) >= 2 }
        expectEqual(report.partitions.map(\.id), affected.map { UInt64($0 + 1) })
        try expectEqual(cluster.loop(survivor).store.term(of: StoreLoop.metaPartition)?.era, 0)
        try expectEqual(cluster.readPair(at: survivor), [1, 1])
        try expectComparison(cluster.commit(2, at: survivor), >, before.advanced(by: .seconds(60)))
        cluster.finish()
    }

    // MARK: Refusals

    @Test func aReportAndAWrongCodeChangeNothingSoTheNodesCanStillReturn() throws {
        let cluster = ScriptedCluster(nodes: 3)
        cluster.kill(2)
        cluster.kill(3)
        let report = try cluster.recover([2, 3]).get()
        expectEqual(report.state, .planned)
        try expectEqual(cluster.recover([2, 3]).get(), report)
        expect(try cluster.recover([2, 3], code: "00000000").reason.contains("not that of the present report"))
        cluster.finish()
        expectEqual(cluster.voters, [[1, 2, 3], [1, 2, 3], [1, 2, 3]])
    }

    @Test func aCodeNoLongerHoldsOnceTheSurvivorsLogHasChanged() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        cluster.kill(2)
        cluster.kill(3)
        let report = try cluster.recover([2, 3]).get()
        cluster.start(2)
        expect(try cluster.write(7, at: 1))
        cluster.kill(2)
        expect(try cluster.recover([2, 3], code: report.code).reason.contains("not that of the present report"))
    }

    @Test func itIsRefusedWhileAnySurvivorHearsALostNode() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 5)
        cluster.loseForGood([4, 5])
        cluster.world.network.cut(NodeID(3), NodeID(1))
        expect(try cluster.recover([3, 4, 5]).reason.hasPrefix("Node 3 is running: node 2 hears it."))
        expect(try cluster.recover([1, 4, 5]).reason.hasPrefix("Node 1 is running"))
        expect(try cluster.loop(1).goneNodes.isEmpty)
    }

    @Test func itIsRefusedIfNoMajorityIsLostAndIfANodeIsDownButNotNamed() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        cluster.kill(3)
        expect(try cluster.recover([3]).reason.contains("galactl node replace"))
        cluster.kill(2)
        expect(try cluster.recover([3]).reason.hasPrefix("Node 2 does not respond."))
        try expectEqual(cluster.recover([2, 9]), .failure(OrderFailure(outcome: .notFound("Node 1 knows no node 9."))))
    }

    @Test func itIsRefusedIfAPartitionHasNoSurvivor() throws {
        let cluster = ScriptedCluster(nodes: 3)
        cluster.compactLog(of: 1)
        cluster.kill(1)
        cluster.loseForGood([2, 3])
        cluster.lose(1, .lostData) { $0.engineDisk = MemoryDisk() }
        cluster.start(1)
        expect(try cluster.recover([2, 3]).reason.contains("galactl backup restore"))
    }
}
