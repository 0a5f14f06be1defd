import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

extension ScriptedCluster {
    func merge(_ left: PartitionID) throws {
        _ = try order(.merge(left)).get()
        run { world.nodes.topology?.change == nil }
    }
}

@Suite struct MergeTests {
    private let parent = ScriptedCluster.parent
    private let child = ScriptedCluster.child
    private let left = ScriptedCluster.leftKey
    private let right = ScriptedCluster.rightKey

    @Test func keysThatComeBackAreNotServedFromTheLeadersCache() throws {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.calmTicks = 100_000 }
        let new: [UInt8] = [KeySpace.domain, 0xE0, 0, 1]
        let range = KeyRange([KeySpace.domain, 0xE0], [KeySpace.domain, 0xE1])
        func scan() throws -> [[UInt8]] {
            let now = try cluster.timestamp()
            return try cluster.result(at: 1) {
                $0.scan(range, at: now, limit: ScanLimit(), patience: .seconds(5), reply: $1)
            }.get().entries.map(\.key)
        }
        let cursor = try cluster.timestamp()
        func changes() throws -> [[UInt8]] {
            try cluster.result(at: 1) { $0.changes(in: [range], after: cursor, limit: 9, wait: .zero, reply: $1) }
                .get().entries.map(\.key)
        }
        try expectEqual(cluster.get(right), .bytes([1]))
        try expectEqual(scan(), [])
        try expectEqual(changes(), [])
        try cluster.split()
        try cluster.put(2, at: [right, new])
        try cluster.merge(parent)
        try expectEqual(cluster.get(right), .bytes([2]))
        try expectEqual(scan(), [new])
        try expectEqual(changes(), [new])
        cluster.finish()
        try expectEqual(cluster.loop(2).store.partitions, [StoreLoop.metaPartition, cluster.partition, parent])
    }

    /// The merge's rows are still in the follower's write batch when the next entry needs them.
    @Test func aFollowerSeesTheRowsOfAMergeInTheSameBatchOfEntries() throws {
        let cluster = try ScriptedCluster.withKeys { options in
            options.loop.store.keptEntries = 10_000
            options.loop.placement?.calmTicks = 100_000
        }
        let counter = right + [0]
        cluster.lead(parent, at: 1)
        try cluster.split()
        _ = try cluster.send(.commitOnce(cluster.addition(to: counter, in: child, epoch: 2)), to: child)
        cluster.run { cluster.world.hasSettledPartitions }
        let follower = try require(try cluster.loop(3).store.replicas[parent])
        follower.nextApplication = .max
        // The follower takes this entry at once, and all later ones together.
        try cluster.put(2, at: [left])
        try cluster.merge(parent)
        let epoch = try require(cluster.facts(of: parent, at: 1)).epoch
        _ = try cluster.send(.commitOnce(cluster.addition(to: counter, in: parent, epoch: epoch)), to: parent)
        cluster.run(seconds: 1)
        expectEqual(cluster.facts(of: parent, at: 3)?.epoch, 2)
        follower.nextApplication = 0
        cluster.run { cluster.stored(counter, in: parent, at: 3) != nil }
        cluster.run(seconds: 1)
        expectEqual(cluster.stored(counter, in: parent, at: 3), .counter(10))
        cluster.finish()
    }

    /// The partition that remembered the commit is gone when its coordinator hears again. A conflict would make the
    /// caller add a second time.
    @Test func aCommitWhoseResponseWasLostIsReportedAfterAMerge() throws {
        let cluster = try ScriptedCluster.withKeys { $0.loop.placement?.calmTicks = 100_000 }
        for partition in cluster.world.systemPartitions { cluster.lead(partition, at: 1) }
        let coordinator = try cluster.loop(3)
        let counter = right + [0]
        for node: UInt64 in [1, 2] { cluster.world.network.cut(NodeID(node), NodeID(3)) }
        var result: Result<Timestamp, TransactionError>?
        let draft = ScriptedCluster.addition(to: counter)
        coordinator.commit(draft, coordinator.transactionAttempt(age: nil), patience: .seconds(25)) { result = $0 }
        cluster.run { cluster.stored(counter, in: parent, at: 1) == .counter(5) }
        try cluster.merge(cluster.partition)
        cluster.run { (1...2).allSatisfy { cluster.facts(of: parent, at: $0) == nil } }
        expectNil(result)
        cluster.world.network.healAll()
        cluster.run { result != nil }
        expectNoThrow { try result?.get() }
        try expectEqual(cluster.get(counter), .counter(5))
        cluster.finish()
    }

    /// Node 3 misses a merge and the split after it, so its replica covers keys that belong to a third partition.
    @Test func aSnapshotFromBeforeAMergeDoesNotCoverARangeSplitOffAgain() throws {
        let cluster = try ScriptedCluster.withKeys()
        try cluster.split()
        cluster.run { cluster.world.hasSettledPartitions && cluster.stored(right, in: child, at: 3) != nil }
        cluster.kill(3)
        try cluster.merge(parent)
        try cluster.put(2, at: [right])
        try cluster.split()
        try cluster.put(3, at: [right])
        // No replica is left from which node 3 could learn of the fence.
        cluster.run { (1...2).allSatisfy { cluster.facts(of: child, at: $0) == nil } }
        cluster.start(3)
        expectEqual(cluster.facts(of: child, at: 3)?.owns(right), true)
        cluster.run { cluster.stored(right, in: PartitionID(5), at: 3) == .bytes([3]) }
        try expectEqual(cluster.get(right, through: 3), .bytes([3]))
        cluster.run { cluster.facts(of: child, at: 3) == nil }
        cluster.finish()
    }

    @Test func aPartitionIsNotFencedWhileATransactionHoldsLocksInIt() throws {
        let cluster = try ScriptedCluster.withKeys()
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        try cluster.prepare([right], of: attempt, primary: right)
        _ = try cluster.order(.merge(cluster.partition)).get()
        cluster.run(seconds: 2)
        let time = try cluster.timestamp()
        let commit = TransactionCommit(epoch: 1, id: attempt.id, primary: right, timestamp: time, participants: [])
        try expectEqual(cluster.send(.commit(commit), to: parent), .outcome(.committed(time)))
        cluster.run { cluster.world.hasSettledPartitions }
        try expectEqual(cluster.get(right), .bytes([2]))
        // The record has come along, and is found by a node that still names the old partition.
        let request = PartitionRequest.decide(attempt.id, primary: right, mustEnd: true)
        try expectEqual(cluster.send(request, to: parent), .outcome(.committed(time)))
        cluster.finish()
    }

    @Test func locksAreReleasedWhenTheRecordOfTheirRollbackArrivesInTheirPartition() throws {
        let cluster = try ScriptedCluster.withKeys()
        let attempt = try cluster.loop(1).transactionAttempt(age: nil)
        let key = ScriptedCluster.operatorKey
        try cluster.prepare([key], of: attempt, primary: right)
        try expectEqual(
            cluster.send(.decide(attempt.id, primary: right, mustEnd: true), to: parent),
            .outcome(.rolledBack)
        )
        try cluster.merge(cluster.partition)
        _ = try cluster.send(.resolve(attempt.id, anchor: key, .rolledBack), to: cluster.partition)
        try expectNil(cluster.get(key))
        cluster.finish()
    }

    @Test func theLastPartitionHasNoNeighbour() throws {
        try expectEqual(ScriptedCluster(nodes: 1).order(.merge(parent)).refusal?.contains("last keys"), true)
    }
}
