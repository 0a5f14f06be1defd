import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// The loss of a majority in a cluster whose partitions change.
@Suite struct RecoveryAfterSplitTests {
    @Test func theSurvivorGoesOnWithBothHalvesOfASplit() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.put(1, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
        try cluster.split()
        cluster.settle()
        cluster.loseForGood([2, 3])
        try expectEqual(cluster.recoverFully([2, 3]).partitions.map(\.id), [1, 2, 3, 4])
        try expectEqual(cluster.get(ScriptedCluster.rightKey), .bytes([1]))
        try cluster.put(2, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
    }

    @Test func theSurvivorAbandonsASplitThatWasOnlyOrdered() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.put(1, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
        // A leader would finish so small a copy, and append the split, before it notices the loss.
        cluster.concentrateLeaders(at: 2)
        let loop = try cluster.loop(1)
        let change = try cluster.order(.split(ScriptedCluster.parent, at: ScriptedCluster.cut)).get()
        cluster.run { loop.topology?.change == change }
        cluster.loseForGood([2, 3])
        loop.isDraining = false
        try expectEqual(cluster.recoverFully([2, 3]).partitions.map(\.id), [1, 2, 3])
        cluster.run { loop.topology?.change == nil }
        expectEqual(loop.routing.descriptor(of: ScriptedCluster.rightKey)?.id, ScriptedCluster.parent)
        try expectEqual(cluster.get(ScriptedCluster.rightKey), .bytes([1]))
        try cluster.put(2, at: [ScriptedCluster.leftKey, ScriptedCluster.rightKey])
    }

    @Test func aPartitionWithoutAMajorityTakesNoOrder() throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        for node in [4, 5] as [UInt64] { cluster.join(node) }
        cluster.settle()
        cluster.run { Set(cluster.voters).count > 1 && cluster.voters.allSatisfy { $0.count == 3 } }
        cluster.settle()
        // The meta partition keeps its majority.
        let meta = cluster.voters[0]
        let index = try require(cluster.voters.firstIndex { $0 != meta })
        let voters = cluster.voters[index].sorted { !meta.contains($0) && meta.contains($1) }
        for node in voters.prefix(2) { cluster.kill(node) }
        cluster.run(seconds: 2)
        let result = try cluster.order(.merge(PartitionID(2)), at: voters[2])
        expectContains("\(result)", "has no majority")
        try expectNil(cluster.loop(voters[2]).topology?.change)
    }

    @Test(arguments: [false, true], [1, 2] as [UInt64])
    func aRecoverySucceedsAtEveryMomentOfASplitOrMerge(isMerge: Bool, leader: UInt64) throws {
        let keys = [ScriptedCluster.leftKey, ScriptedCluster.rightKey]
        var outcomes: Set<Int> = []
        for stage in 0... {
            let cluster = ScriptedCluster.withoutClients(nodes: 3)
            try cluster.put(1, at: keys)
            if isMerge { try cluster.split() }
            cluster.settle()
            cluster.concentrateLeaders(at: leader)
            let loop = try cluster.loop(1)
            let parent = ScriptedCluster.parent
            let change = try cluster.order(isMerge ? .merge(parent) : .split(parent, at: ScriptedCluster.cut)).get()
            cluster.run { loop.topology?.change == change }
            for _ in 0..<stage where loop.topology?.change != nil {
                let before = progress(of: change, at: loop)
                cluster.run { progress(of: change, at: loop) != before }
            }
            guard loop.topology?.change != nil else { break }
            cluster.loseForGood([2, 3])
            loop.isDraining = false
            cluster.run(seconds: 1)
            try cluster.recoverFully([2, 3])
            cluster.run { loop.topology?.change == nil && loop.store.ownerships.allSatisfy { !$0.keepsRows } }
            for key in keys { try expectEqual(cluster.get(key), .bytes([1]), "stage \(stage)") }
            try cluster.put(2, at: keys)
            for own in loop.routing.descriptors { expect(!loop.store.hasRows(outside: own), "stage \(stage)") }
            outcomes.insert(loop.routing.descriptors.count)
        }
        expectEqual(outcomes, [2, 3], "an early change is abandoned, and a late one is finished")
    }

    /// Changes with each step that a node logs, applies or learns of.
    private func progress(of change: PartitionChange, at loop: StoreLoop) -> [UInt64] {
        [change.left.id, change.right.id].flatMap { partition in
            [loop.store.loggedState(of: partition).epoch, loop.store.machine(of: partition)?.facts.epoch ?? 0]
        } + [loop.revision]
    }

    @Test(arguments: [false, true])
    func aRecoveryReliesOnAnUnappliedFenceOnlyIfNoLockCanMakeItVoid(isLocked: Bool) throws {
        let child = ScriptedCluster.child
        let key = ScriptedCluster.rightKey
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.split()
        cluster.settle()
        cluster.concentrateLeaders(at: 2)
        cluster.run(seconds: 1)
        let ranges = try cluster.ranges
        let survivor = try cluster.loop(1)
        let leader = try cluster.loop(2)
        var topology = try cluster.topology
        let change = try topology.order(merging: ranges[1], ranges[2])
        try requireComparison(change.right.id, ==, child)
        try require(survivor.store.replicas[child]).nextApplication = .max
        if isLocked { try cluster.prepare([key], of: survivor.transactionAttempt(age: nil), primary: key) }
        leader.propose(.fence(change.right), try require(leader.transactions.served[child]))
        cluster.run { survivor.store.loggedState(of: child).epoch > change.right.epoch }
        var survey = try cluster.survey(1)
        try RecoveryPlan.checkRanges(ranges, topology, [survey])
        survey.hasDependentStep = true
        let isAccepted = (try? RecoveryPlan.checkRanges(ranges, topology, [survey])) != nil
        expectEqual(isAccepted, !isLocked)
    }

    enum MissedStep: CaseIterable {
        case fence, pages, reopening
    }

    @Test(arguments: MissedStep.allCases)
    func aRecoveryIsRefusedIfTheSurvivorsHaveMissedAStepOfAMerge(_ step: MissedStep) throws {
        let cluster = ScriptedCluster.withoutClients(nodes: 3)
        try cluster.split()
        cluster.settle()
        let ranges = try cluster.ranges
        var topology = try cluster.topology
        let change = try topology.order(merging: ranges[1], ranges[2])
        var survey = try cluster.survey(1)
        try RecoveryPlan.checkRanges(ranges, topology, [survey])
        switch step {
        case .fence: survey.hasDependentStep = true
        case .pages: survey.loggedRanges = [change.whole]
        case .reopening: topology.partitionChanges.abandonment = .leftIsReopened
        }
        let sent = try NodeSurvey(encoded: survey.encoded)
        expectThrows(RecoveryObstacle.self) { try RecoveryPlan.checkRanges(ranges, topology, [sent]) }
    }
}
