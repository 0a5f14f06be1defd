import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Rolling upgrades from the oldest feature level to the one after it.
@Suite struct UpgradeTests {
    @Test func aNewClusterBeginsAtTheNewestLevel() throws {
        let cluster = try LoopCluster.started([.next, .next, .next])
        defer { cluster.end() }
        cluster.run(milliseconds: 1_000)
        expectEqual(cluster.levels, [.next, .next, .next])
        expectNil(cluster.loop(1).possibleLevel)
        expectEqual(cluster.finalize(at: 2), .done, "there is nothing left to do")
        cluster.node(2).kill()
        try cluster.node(2).start(StoreLoopOptions(program: .next))
        expect(cluster.run(milliseconds: 5_000) { cluster.loop(2).level == .next })
    }

    @Test func aClusterBootstrappedWithOldProgramsStartsAtTheirLevel() throws {
        let cluster = try LoopCluster.started([.next, .oldest, .next])
        defer { cluster.end() }
        cluster.run(milliseconds: 2_000)
        expectEqual(cluster.levels, [.oldest, .oldest, .oldest])
        expectEqual(cluster.loop(1).possibleLevel, .next)
    }

    @Test func nodesCanUpgradeAndRollBackUntilFinalization() throws {
        let cluster = try LoopCluster.started([.oldest, .oldest, .oldest])
        defer { cluster.end() }
        try cluster.restart(1, .next)
        try cluster.restart(2, .next)
        try cluster.restart(2, .oldest)
        expectEqual(
            cluster.loop(1).obstacles(to: .next),
            [
                .outdated(NodeID(2), program: .oldest), .outdated(NodeID(3), program: .oldest),
            ]
        )
        let old = cluster.refusal(at: 1)
        expectContains(old, "node 2 runs a program that knows levels up to 8")
        expectContains(old, "node 3")
        try cluster.restart(2, .next)
        cluster.node(3).kill()
        cluster.run(milliseconds: 2_000)
        expectContains(cluster.refusal(at: 1), "node 3 is down")
        // A refusal has changed nothing: the old program opens every log.
        for node: UInt64 in [1, 2, 3] { try cluster.restart(node, .oldest) }
        for node: UInt64 in [1, 2, 3] { try cluster.restart(node, .next) }
        expectEqual(cluster.levels, [.oldest, .oldest, .oldest])
        expectEqual(cluster.finalize(at: 3), .done)
        cluster.run(milliseconds: 1_000)
        expectEqual(cluster.levels, [.next, .next, .next])
        for node: UInt64 in [1, 2, 3] {
            cluster.node(node).kill()
            expectThrows(StoreLoopError.log(.unknownLevel(.next, known: .oldest))) {
                try cluster.node(node).start(StoreLoopOptions(program: .oldest))
            }
            cluster.node(node).kill()
            try cluster.node(node).start(StoreLoopOptions(program: .next))
        }
    }

    /// A node crashes at some point after the order, and restarts.
    @Test(arguments: [(0, 2), (60, 1), (150, 3), (250, 1), (400, 2), (600, 1)] as [(UInt64, UInt64)])
    func anUpgradeResumesAfterACrash(milliseconds: UInt64, victim: UInt64) throws {
        let cluster = try LoopCluster.started([.oldest, .oldest, .oldest])
        defer { cluster.end() }
        for node: UInt64 in [1, 2, 3] { try cluster.restart(node, .next) }
        cluster.loop(1).orderUpgrade(patienceTicks: 1_000) { _ in }
        cluster.run(milliseconds: milliseconds)
        try cluster.restart(victim, .next)
        // If nothing was persisted yet, the order is rejected or lost with its node, and can be repeated.
        if cluster.loop(2).possibleLevel != nil, cluster.loop(2).nextLevel == nil {
            expectEqual(cluster.finalize(at: 2), .done)
        }
        expect(cluster.run(milliseconds: 20_000) { cluster.levels.allSatisfy { $0 == .next } })
    }

    @Test func aNodeRolledBackBeforePersistingTheLevelBlocksItsActivation() throws {
        let cluster = try LoopCluster.started([.oldest, .oldest, .oldest])
        defer { cluster.end() }
        for node: UInt64 in [1, 2, 3] { try cluster.restart(node, .next) }
        // Node 3 has reported support for the level, but does not receive the order.
        cluster.loop(1).orderUpgrade(patienceTicks: 1_000) { _ in }
        let isAgreed = cluster.run(milliseconds: 5_000) { cluster.loop(1).nextLevel == .next }
        expect(isAgreed)
        cluster.node(3).kill()
        try cluster.node(3).start(StoreLoopOptions(program: .oldest))
        cluster.run(milliseconds: 10_000)
        expectEqual(cluster.levels, [.oldest, .oldest, .oldest])
        expectEqual(cluster.loop(1).nextLevel, .next)
        try cluster.restart(3, .next)
        expect(cluster.run(milliseconds: 10_000) { cluster.levels.allSatisfy { $0 == .next } })
    }

    @Test func aNodeWithAnOlderLogWritesTheLevelBeforeItTakesPart() throws {
        let cluster = LoopCluster(2)
        defer { cluster.end() }
        try cluster.node(1).start(StoreLoopOptions(program: .oldest))
        cluster.create(atNode: 1)
        cluster.run(milliseconds: 500)
        cluster.node(1).kill()
        try cluster.node(1).start(StoreLoopOptions(program: .next))
        let loop = cluster.loop(1)
        expectEqual(loop.levels, NodeLevels(program: .next, log: .oldest, cluster: .first))
        let raised = NodeLevels(program: .next, log: .next, cluster: .next)
        loop.connected(to: NodeID(2), incarnation: 5, levels: raised)
        let message = Envelope(
            partition: StoreLoop.metaPartition,
            from: NodeID(2),
            to: NodeID(1),
            term: Term(9),
            message: .voteRequest(VoteRequest(lastEntry: .origin, isTransfer: false, committed: .origin))
        )
        loop.receive([.raft(message)])
        expectComparison(loop.store.status(of: StoreLoop.metaPartition)?.term, !=, Term(9), "it does not listen yet")
        expect(cluster.run(milliseconds: 1_000) { loop.levels.log == .next })
        loop.receive([.raft(message)])
        expectEqual(loop.store.status(of: StoreLoop.metaPartition)?.term, Term(9))
    }

    @Test func aProgramThatDoesNotSupportTheClusterLevelExits() throws {
        let cluster = try LoopCluster.started([.next, .next, .next])
        defer { cluster.end() }
        cluster.node(2).mayFail = true
        let later = NodeLevels(program: 10, log: 10, cluster: 10)
        cluster.loop(2).connected(to: NodeID(3), incarnation: 5, levels: later)
        expectEqual(cluster.node(2).failures, [.outdated(cluster: 10, program: .next)])
    }

    @Test func recordsPreserveFieldsOfNewerVersions() throws {
        let bytes: [UInt8] = [1, 7, 2, 3, 1, 2, 0xAA, 0xBB]
        let record = try ClusterRecord(encoded: bytes)
        expectEqual(record.revision, 7)
        expectEqual(record.level, 2)
        expectEqual(record.next, 3)
        expectEqual(record.encoded, bytes)
        expectEqual(record.raised(to: 3).encoded, [1, 8, 3, 0, 1, 2, 0xAA, 0xBB])
        for count in 0..<4 {
            expectThrows(FieldError.self) { try ClusterRecord(encoded: Array(bytes[..<count])) }
        }
        expectThrows(FieldError.self) { try ClusterRecord(encoded: [1, 7, 0, 3]) }
        expectThrows(FieldError.self) { try ClusterRecord(encoded: [2, 7, 2, 0]) }
    }
}

extension LoopCluster {
    /// Makes the meta partition's replica on one node of a larger group.
    fileprivate func create(atNode node: UInt64) {
        loop(node).create(StoreLoop.metaPartition, initial: Configuration(voters: ids)) { _ in }
    }
}
