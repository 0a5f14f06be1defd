import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

@Suite struct SplitTests {
    private let parent = ScriptedCluster.parent
    private let child = ScriptedCluster.child
    private let cut = ScriptedCluster.cut
    private let left = ScriptedCluster.leftKey
    private let right = ScriptedCluster.rightKey

    @Test func theChildGetsTheKeysWithTheirHistoryAndTheParentDeletesThem() throws {
        let cluster = try ScriptedCluster.withKeys()
        let before = try cluster.timestamp()
        try cluster.put(2, at: [left, right])
        try cluster.split()
        cluster.run { (1...3).allSatisfy { cluster.stored(right, in: parent, at: $0) == nil } }
        try expectEqual(cluster.loop(2).routing.partition(of: right), child)
        let page = try cluster.result(at: 2) {
            $0.scan(KeySpace.domainKeys, at: before, limit: ScanLimit(), patience: .seconds(5), reply: $1)
        }
        try expectEqual(page.get().entries.map(\.entry.content), [.bytes([1]), .bytes([1])])
        try cluster.put(3, at: [left, right], through: 3)
        try expectEqual(cluster.get(right), .bytes([3]))
        cluster.finish()
    }

    @Test func ordersThatCannotBeCarriedOutAreRefused() throws {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.maxPartitions = 3 }
        try expectEqual(cluster.order(.split(StoreLoop.metaPartition, at: nil)).refusal?.contains("meta"), true)
        try expectEqual(cluster.order(.split(cluster.partition, at: nil)).refusal?.contains("too few keys"), true)
        for outside: [UInt8] in [[], [KeySpace.operators, 5], [KeySpace.domain], [0xFF]] {
            try expectEqual(cluster.order(.split(parent, at: outside)).refusal?.contains("inside"), true)
        }
        try expectEqual(cluster.order(.split(parent, at: right)).refusal?.contains("between buckets"), true)
        let missing = OrderFailure(outcome: .notFound("there is no partition 9"))
        try expectEqual(cluster.order(.split(PartitionID(9), at: nil)), .failure(missing))
        try cluster.split()
        try expectEqual(cluster.order(.split(parent, at: cut)).get().right.id, child, "it is repeated")
        try expectEqual(cluster.order(.split(child, at: nil)).refusal?.contains("maximum of 3"), true)
    }

    @Test func theParentKeepsItsMembersUntilTheChildHasStarted() throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.join(4)
        cluster.settle()
        let voters = try require(try cluster.topology.group(parent)).wantedVoters.map(\.node)
        let spare = try require(cluster.world.machines.map(\.id).first { !voters.contains($0) })
        // A transaction on both sides of the cut holds the split up.
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        try cluster.prepare([left, right], of: attempt, primary: left)
        _ = try cluster.order(.split(parent, at: cut)).get()
        expectEqual(cluster.order(.move(parent, from: voters[0], to: spare)), .success(spare))
        cluster.run(seconds: 3)
        expectEqual(cluster.world.leader(of: parent)?.1.configuration.members.map(\.node).sorted(), voters.sorted())
        _ = try cluster.send(.resolve(attempt.id, anchor: left, .rolledBack), to: parent)
        cluster.finish()
        try expectEqual(cluster.get(right), .bytes([1]))
    }

    /// Node 3 never applies the split's entry, and the only other node that has the child is lost.
    @Test func aSnapshotOfTheParentCarriesTheRowsOfAChildThatHasNotStarted() throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.lead(parent, at: 1)
        cluster.kill(3)
        for _ in 0..<12 { try cluster.put(2, at: [right]) }
        _ = try cluster.order(.split(parent, at: cut)).get()
        cluster.run { cluster.world.nodes.topology?.group(child) != nil }
        cluster.kill(2)
        expectNil(cluster[2].engine)
        expectNil(cluster.world.leader(of: child))
        try cluster[1].engine?.flush()
        cluster.run(seconds: 1)
        cluster.start(3)
        cluster.run { cluster.stored(right, in: child, at: 3) == .bytes([2]) }
        try expectEqual(cluster.get(right, through: 3), .bytes([2]))
        cluster.finish()
    }

    @Test func nodesThatLagDoNotMakeTheChildEmpty() throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.lead(parent, at: 1)
        _ = try cluster.order(.split(parent, at: cut)).get()
        cluster.run { cluster.facts(of: parent, at: 1)?.handover != nil }
        // The followers lose their copies, and their parents are from before the split.
        for node: UInt64 in [2, 3] {
            cluster.kill(node)
            cluster.start(node)
        }
        cluster.run { cluster.world.nodes.topology?.group(child) != nil }
        cluster.kill(1)
        try expectEqual(cluster.get(right, through: 2), .bytes([1]))
        cluster.finish()
    }

    /// Nodes 2 and 3 are a majority of the child, and know its record long before they have its rows.
    @Test func nodesWithSlowCopiesDoNotStartTheChildWithoutItsRows() throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.lead(parent, at: 1)
        let slow = [try cluster.loop(2), try cluster.loop(3)]
        // A transaction on both sides of the cut holds the split up until the copies are stalled.
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        try cluster.prepare([left, right], of: attempt, primary: left)
        _ = try cluster.order(.split(parent, at: cut)).get()
        cluster.run { slow.allSatisfy { $0.repartitioning.copying?.hasAllRows == true } }
        for loop in slow { loop.repartitioning.copying?.isWorking = true }
        _ = try cluster.send(.resolve(attempt.id, anchor: left, .rolledBack), to: parent)
        cluster.run { cluster.world.nodes.topology?.group(child) != nil }
        cluster.kill(1)
        cluster.run(seconds: 5)
        expectAll(slow) { $0.topology?.group(child) != nil }
        expectNil(cluster.world.leader(of: child))
        for loop in slow { loop.repartitioning.copying?.isWorking = false }
        try expectEqual(cluster.get(right, through: 2), .bytes([1]))
        cluster.finish()
    }

    @Test(arguments: [1, 2] as [UInt64])
    func aChildSurvivesACrashRightAfterItsLogHasBegun(node: UInt64) throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.lead(parent, at: 1)
        _ = try cluster.order(.split(parent, at: cut)).get()
        cluster.run { cluster.facts(of: child, at: node) != nil }
        cluster.kill(node)
        cluster.start(node)
        expectEqual(cluster.stored(right, in: child, at: node), .bytes([1]))
        cluster.finish()
    }

    @Test func aLateSplitDoesNotOverwriteAChildThatCameBySnapshot() throws {
        let cluster = try ScriptedCluster.withKeys { options in
            options.loop.store.keptEntries = 10_000
            options.loop.placement?.calmTicks = 100_000
        }
        cluster.lead(parent, at: 1)
        cluster.kill(3)
        // Node 3 would otherwise apply the split and the release at once, and have nothing to copy.
        try cluster.splitKeepingRows()
        try cluster.put(2, at: [right])
        cluster.start(3)
        let loop = try cluster.loop(3)
        // Node 3 receives the parent's entries, but applies none until it has the child.
        cluster.run {
            loop.store.replicas[parent]?.nextApplication = .max
            return cluster.stored(right, in: child, at: 3) == .bytes([2])
        }
        expectEqual(cluster.facts(of: parent, at: 3)?.epoch, 1)
        loop.store.replicas[parent]?.nextApplication = 0
        cluster.run { cluster.facts(of: parent, at: 3)?.epoch == 2 }
        cluster.run(seconds: 1)
        expectEqual(cluster.stored(right, in: parent, at: 3), .bytes([1]))
        expectEqual(cluster.stored(right, in: child, at: 3), .bytes([2]))
        cluster.releaseRows()
        cluster.finish()
    }

    @Test func reinstallingTheParentLeavesTheChildsRows() throws {
        let cluster = try ScriptedCluster.withKeys()
        cluster.lead(parent, at: 1)
        try cluster.split()
        cluster.run { cluster.stored(right, in: child, at: 3) != nil }
        cluster.kill(3)
        for _ in 0..<12 { try cluster.put(2, at: [left]) }
        for node: UInt64 in [1, 2] { try cluster[node].engine?.flush() }
        cluster.run(seconds: 2)
        cluster.start(3)
        cluster.run { cluster.stored(left, in: parent, at: 3) == .bytes([2]) }
        expectEqual(cluster.stored(right, in: child, at: 3), .bytes([1]))
        cluster.finish()
    }

    /// Otherwise the commit would name only one half, and its record could be collected before the other queries it.
    @Test func aParticipantDoesNotSplitBetweenItsPrepareAndItsOutcome() throws {
        let cluster = try ScriptedCluster.withKeys()
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        let primary = ScriptedCluster.operatorKey
        try cluster.prepare([primary], of: attempt, primary: primary)
        try cluster.prepare([left, right], of: attempt, primary: primary)
        _ = try cluster.order(.split(parent, at: cut)).get()
        cluster.run(seconds: 2)
        expectEqual(cluster.facts(of: parent, at: 1)?.epoch, 1)
        let time = try cluster.timestamp()
        let commit = TransactionCommit(
            epoch: 1,
            id: attempt.id,
            primary: primary,
            timestamp: time,
            participants: [left]
        )
        try expectEqual(cluster.send(.commit(commit), to: cluster.partition), .outcome(.committed(time)))
        try expectEqual(cluster.send(.resolve(attempt.id, anchor: left, .committed(time)), to: parent), .outcome(.done))
        cluster.run { cluster.stored(right, in: child, at: 1) == .bytes([2]) }
        cluster.finish()
    }

    /// Once every participant has confirmed the outcome, the record may be collected. A lock that outlived it would be
    /// rolled back.
    @Test func anOutcomeIsNotConfirmedWhileTheChildStillHoldsTheLocks() throws {
        let cluster = try ScriptedCluster.withKeys()
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        let primary = ScriptedCluster.operatorKey
        try cluster.prepare([primary], of: attempt, primary: primary)
        try cluster.prepare([right], of: attempt, primary: primary)
        try cluster.split()
        let time = try cluster.timestamp()
        let commit = TransactionCommit(
            epoch: 1,
            id: attempt.id,
            primary: primary,
            timestamp: time,
            participants: [right]
        )
        try expectEqual(cluster.send(.commit(commit), to: cluster.partition), .outcome(.committed(time)))
        try expectEqual(
            cluster.send(.resolve(attempt.id, anchor: right, .committed(time)), to: parent),
            .outcome(.done)
        )
        let leader = try require(cluster.world.leader(of: child)?.0.loop)
        expectEqual(leader.store.machine(of: child)?.intents.isEmpty, true)
        expectEqual(cluster.stored(right, in: child, at: leader.node.rawValue), .bytes([2]))
        cluster.finish()
    }

    @Test func aCommitFollowsItsLocksToTheChild() throws {
        let cluster = try ScriptedCluster.withKeys()
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        try cluster.prepare([right], of: attempt, primary: right)
        try cluster.split()
        let time = try cluster.timestamp()
        let commit = TransactionCommit(epoch: 1, id: attempt.id, primary: right, timestamp: time, participants: [])
        try expectEqual(cluster.send(.commit(commit), to: parent), .outcome(.committed(time)))
        try expectEqual(cluster.get(right), .bytes([2]))
        cluster.finish()
    }

    @Test func aCommitWhoseResponseWasLostIsNotRepeatedAfterASplit() throws {
        let cluster = try ScriptedCluster.withKeys()
        let counter = right + [0]
        let request = try cluster.addition(to: counter, in: parent, epoch: 1)
        let first = try cluster.send(.commitOnce(request), to: parent)
        try cluster.split()
        cluster.run { cluster.facts(of: parent, at: 1)?.handover == nil }
        try expectEqual(cluster.send(.commitOnce(request), to: parent), first)
        try expectEqual(cluster.send(.decide(request.id, primary: counter, mustEnd: true), to: parent), first)
        try expectEqual(cluster.get(counter), .counter(5))
        cluster.finish()
    }

    @Test func aSubscriberOfChangesIsWokenByAWriteToTheChild() throws {
        let cluster = try ScriptedCluster.withKeys()
        var result: Result<Changes, TransactionError>?
        let cursor = try cluster.timestamp()
        try cluster.loop(2).changes(in: [KeySpace.domainKeys], after: cursor, limit: 10, wait: .seconds(50)) {
            result = $0
        }
        cluster.run(seconds: 1)
        try cluster.split()
        try cluster.put(2, at: [right])
        cluster.run(seconds: 1)
        try expectEqual(result?.get().entries.map(\.key), [right])
        cluster.finish()
    }
}
