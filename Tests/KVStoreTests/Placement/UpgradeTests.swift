import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Feature-level upgrades.
@Suite struct UpgradeTests {
    private func options(_ program: FeatureLevel = .newest) -> StoreLoopOptions {
        var options = StoreLoopOptions()
        options.placement = PlacementOptions()
        options.placement?.partitions = 2
        options.log.newestLevel = program
        return options
    }

    /// A cluster bootstrapped by programs of these levels.
    private func started(_ programs: [FeatureLevel]) throws -> LoopCluster {
        let cluster = LoopCluster(programs.count)
        for (id, program) in zip(cluster.ids, programs) { try cluster.node(id.rawValue).start(options(program)) }
        cluster.create(StoreLoop.metaPartition)
        let isWhole = cluster.run(milliseconds: 20_000) {
            cluster.ids.allSatisfy { id in
                let loop = cluster.loop(id.rawValue)
                return loop.routing.isComplete && loop.store.partitions.count == 3
                    && loop.store.partitions.allSatisfy { loop.store.leader(of: $0) != nil }
            }
        }
        expect(isWhole)
        return cluster
    }

    private func restart(_ cluster: LoopCluster, _ node: UInt64, _ program: FeatureLevel) throws {
        cluster.node(node).kill()
        try cluster.node(node).start(options(program))
        cluster.run(milliseconds: 3_000)
    }

    private func levels(_ cluster: LoopCluster) -> [FeatureLevel] {
        cluster.ids.map { cluster.loop($0.rawValue).level }
    }

    private func finalize(_ cluster: LoopCluster, at node: UInt64) -> AdminOutcome? {
        var outcome: AdminOutcome?
        cluster.loop(node).orderUpgrade(patienceTicks: 1_000) { outcome = $0 }
        cluster.run(milliseconds: 15_000) { outcome != nil }
        return outcome
    }

    /// The reason for rejecting the upgrade; empty if it is accepted.
    private func refusal(_ cluster: LoopCluster, at node: UInt64) -> String {
        if case .refused(let why)? = finalize(cluster, at: node) { why } else { "" }
    }

    @Test func aNewClusterBeginsAtTheNewestLevel() throws {
        let cluster = try started([.newest, .newest, .newest])
        defer { cluster.end() }
        cluster.run(milliseconds: 1_000)
        expectEqual(levels(cluster), [.newest, .newest, .newest])
        expectNil(cluster.loop(1).possibleLevel)
        expectEqual(finalize(cluster, at: 2), .done, "there is nothing left to do")
        cluster.node(2).kill()
        try cluster.node(2).start(options())
        expect(cluster.run(milliseconds: 5_000) { cluster.loop(2).level == .newest })
    }

    @Test func aClusterBootstrappedWithOldProgramsStartsAtTheirLevel() throws {
        let cluster = try started([.newest, .first, .newest])
        defer { cluster.end() }
        cluster.run(milliseconds: 2_000)
        expectEqual(levels(cluster), [.first, .first, .first])
        expectEqual(cluster.loop(1).possibleLevel, .newest)
    }

    @Test func nodesCanUpgradeAndRollBackUntilFinalization() throws {
        let cluster = try started([.first, .first, .first])
        defer { cluster.end() }
        try restart(cluster, 1, .newest)
        try restart(cluster, 2, .newest)
        try restart(cluster, 2, .first)
        expectEqual(
            cluster.loop(1).obstacles(to: .newest),
            [
                .outdated(NodeID(2), program: .first), .outdated(NodeID(3), program: .first),
            ]
        )
        let old = refusal(cluster, at: 1)
        expectContains(old, "node 2 runs a program that knows levels up to 1")
        expectContains(old, "node 3")
        try restart(cluster, 2, .newest)
        cluster.node(3).kill()
        cluster.run(milliseconds: 2_000)
        expectContains(refusal(cluster, at: 1), "node 3 is down")
        // A refusal has changed nothing: the old program opens every log.
        for node: UInt64 in [1, 2, 3] { try restart(cluster, node, .first) }
        for node: UInt64 in [1, 2, 3] { try restart(cluster, node, .newest) }
        expectEqual(levels(cluster), [.first, .first, .first])
        expectEqual(finalize(cluster, at: 3), .done)
        cluster.run(milliseconds: 1_000)
        expectEqual(levels(cluster), [.newest, .newest, .newest])
        for node: UInt64 in [1, 2, 3] {
            cluster.node(node).kill()
            expectThrows(StoreLoopError.log(.unknownLevel(.newest, known: .first))) {
                try cluster.node(node).start(options(.first))
            }
            cluster.node(node).kill()
            try cluster.node(node).start(options())
        }
    }

    /// A node crashes at some point after the order, and restarts.
    @Test(arguments: [(0, 2), (60, 1), (150, 3), (250, 1), (400, 2), (600, 1)] as [(UInt64, UInt64)])
    func anUpgradeResumesAfterACrash(milliseconds: UInt64, victim: UInt64) throws {
        let cluster = try started([.first, .first, .first])
        defer { cluster.end() }
        for node: UInt64 in [1, 2, 3] { try restart(cluster, node, .newest) }
        cluster.loop(1).orderUpgrade(patienceTicks: 1_000) { _ in }
        cluster.run(milliseconds: milliseconds)
        try restart(cluster, victim, .newest)
        // If nothing was persisted yet, the order is rejected or lost with its node, and can be repeated.
        if cluster.loop(2).possibleLevel != nil, cluster.loop(2).nextLevel == nil {
            expectEqual(finalize(cluster, at: 2), .done)
        }
        expect(cluster.run(milliseconds: 20_000) { levels(cluster).allSatisfy { $0 == .newest } })
    }

    @Test func aNodeRolledBackBeforePersistingTheLevelBlocksItsActivation() throws {
        let cluster = try started([.first, .first, .first])
        defer { cluster.end() }
        for node: UInt64 in [1, 2, 3] { try restart(cluster, node, .newest) }
        // Node 3 has reported support for the level, but does not receive the order.
        cluster.loop(1).orderUpgrade(patienceTicks: 1_000) { _ in }
        let isAgreed = cluster.run(milliseconds: 5_000) { cluster.loop(1).nextLevel == .newest }
        expect(isAgreed)
        cluster.node(3).kill()
        try cluster.node(3).start(options(.first))
        cluster.run(milliseconds: 10_000)
        expectEqual(levels(cluster), [.first, .first, .first])
        expectEqual(cluster.loop(1).nextLevel, .newest)
        try restart(cluster, 3, .newest)
        expect(cluster.run(milliseconds: 10_000) { levels(cluster).allSatisfy { $0 == .newest } })
    }

    @Test func aNodeWithAnOlderLogWritesTheLevelBeforeItTakesPart() throws {
        let cluster = LoopCluster(2)
        defer { cluster.end() }
        try cluster.node(1).start(options(.first))
        cluster.create(atNode: 1)
        cluster.run(milliseconds: 500)
        cluster.node(1).kill()
        try cluster.node(1).start(options())
        let loop = cluster.loop(1)
        expectEqual(loop.levels, NodeLevels(program: .newest, log: .first, cluster: .first))
        let raised = NodeLevels(program: .newest, log: .newest, cluster: .newest)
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
        expect(cluster.run(milliseconds: 1_000) { loop.levels.log == .newest })
        loop.receive([.raft(message)])
        expectEqual(loop.store.status(of: StoreLoop.metaPartition)?.term, Term(9))
    }

    @Test func aProgramThatDoesNotSupportTheClusterLevelExits() throws {
        let cluster = try started([.newest, .newest, .newest])
        defer { cluster.end() }
        cluster.node(2).mayFail = true
        let later = NodeLevels(program: 9, log: 9, cluster: 9)
        cluster.loop(2).connected(to: NodeID(3), incarnation: 5, levels: later)
        expectEqual(cluster.node(2).failures, [.outdated(cluster: 9, program: .newest)])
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
