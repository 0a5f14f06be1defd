import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Raising a cluster from below the oldest feature level, at which this program takes no part.
@Suite struct MigrationTests {
    private static let earlier: FeatureLevel = 7

    /// Returns whether a node has committed a value.
    private func write(_ value: UInt8, at node: UInt64, _ cluster: LoopCluster) -> Bool {
        var result: ExecutionResult?
        cluster.loop(node).execute(on: PartitionLayout.firstPartition, patience: .seconds(5)) {
            result = $0
        } operations: { _ in
            [.put(key: [0xEE], value: [value])]
        }
        expect(cluster.run(milliseconds: 10_000) { result != nil }, "a request ends")
        return result == .decided(.applied)
    }

    private func value(at node: UInt64, _ cluster: LoopCluster) throws -> UInt8? {
        try cluster.loop(node).store.reader(of: PartitionLayout.firstPartition)?.value(of: [0xEE])?.first
    }

    /// Returns a cluster whose nodes have all been stopped, and now run this program on data with the value 1.
    private func waiting(nodes: Int) throws -> LoopCluster {
        let cluster = try LoopCluster.started(Array(repeating: Self.earlier, count: nodes))
        expect(write(1, at: 1, cluster))
        try restartAll(cluster, .newest)
        return cluster
    }

    private func restartAll(_ cluster: LoopCluster, _ program: FeatureLevel) throws {
        for id in cluster.ids { cluster.node(id.rawValue).kill() }
        for id in cluster.ids { try cluster.node(id.rawValue).start(StoreLoopOptions(program: program)) }
        cluster.run(milliseconds: 3_000)
    }

    @Test(arguments: [1, 3])
    func nodesWriteNothingUntilTheMigrationIsConfirmed(nodes: Int) throws {
        let cluster = try waiting(nodes: nodes)
        defer { cluster.end() }
        let batches = cluster.ids.map { cluster.loop($0.rawValue).store.syncedBatch }
        expect(!write(2, at: 1, cluster))
        cluster.run(milliseconds: 30_000)
        expectEqual(cluster.ids.map { cluster.loop($0.rawValue).store.syncedBatch }, batches)
        expectAll(cluster.ids) { cluster.loop($0.rawValue).migrationObstacle == .unconfirmed }
        expectEqual(cluster.loop(1).reportedLevel, Self.earlier)

        try restartAll(cluster, Self.earlier)
        expect(cluster.run(milliseconds: 10_000) { cluster.hasAllLeaders })
        try expectEqual(value(at: 1, cluster), 1)
    }

    @Test(arguments: [1, 3])
    func oneConfirmationRaisesAllNodesForGood(nodes: Int) throws {
        let cluster = try waiting(nodes: nodes)
        defer { cluster.end() }
        expectEqual(cluster.finalize(at: 1), .done)
        try restartAll(cluster, .newest)
        expectAll(cluster.ids) { cluster.loop($0.rawValue).migrationObstacle == nil }
        expectAll(cluster.ids) { cluster.loop($0.rawValue).upgrade.record.level == .newest }
        try expectEqual(value(at: 1, cluster), 1)
        expect(write(2, at: 1, cluster))
        cluster.node(1).kill()
        expectThrows(StoreLoopError.log(.unknownLevel(.newest, known: Self.earlier))) {
            try cluster.node(1).start(StoreLoopOptions(program: Self.earlier))
        }
    }

    @Test func aNewProgramWaitsBesideOlderOnesWhichGoOnServing() throws {
        let cluster = try LoopCluster.started([Self.earlier, Self.earlier, Self.earlier])
        defer { cluster.end() }
        try cluster.restart(1, .newest)
        expectEqual(cluster.loop(1).migrationObstacle, .olderNode(2, program: Self.earlier))
        expectContains(cluster.refusal(at: 1), "node 2 runs a program that knows levels up to 7")
        expect(write(1, at: 2, cluster))
        expectContains(cluster.loop(2).store.silentNodes, NodeID(1))
        try expectNil(value(at: 1, cluster))

        try cluster.restart(1, Self.earlier)
        try expectEqual(value(at: 1, cluster), 1)
    }

    @Test func aNewDirectoryBesideOlderProgramsDoesNotRaiseThem() throws {
        let cluster = LoopCluster(3)
        defer { cluster.end() }
        for (id, program) in zip(cluster.ids, [.newest, Self.earlier, .newest]) {
            try cluster.node(id.rawValue).start(StoreLoopOptions(program: program))
        }
        cluster.create(StoreLoop.metaPartition)
        cluster.run(milliseconds: 10_000)
        expectEqual(cluster.loop(1).migrationObstacle, .olderNode(2, program: Self.earlier))
        expectEqual(cluster.loop(3).levels.cluster, .first)
    }

    @Test func theMigrationIsRefusedWhileANodeIsDown() throws {
        let cluster = try waiting(nodes: 3)
        defer { cluster.end() }
        cluster.node(3).kill()
        cluster.run(milliseconds: 3_000)
        expectContains(cluster.refusal(at: 1), "node 3 is down")
        expectEqual(cluster.loop(1).levels.log, Self.earlier)
    }

    /// The confirmation must be repeated only if it had reached no majority of the logs.
    @Test(arguments: [0, 3, 6, 40, 100, 120, 250, 600, 1_200, 1_600, 2_200] as [UInt64])
    func theMigrationContinuesAfterAllNodesAreKilled(milliseconds: UInt64) throws {
        let cluster = try waiting(nodes: 3)
        defer { cluster.end() }
        cluster.loop(1).orderUpgrade(patienceTicks: 1_000) { _ in }
        cluster.run(milliseconds: milliseconds)
        let raisedLogs = cluster.ids.count { cluster.loop($0.rawValue).levels.log >= .oldest }
        try restartAll(cluster, .newest)
        if raisedLogs < 2 { expectEqual(cluster.finalize(at: 2), .done) }
        expect(cluster.run(milliseconds: 20_000) { cluster.hasAllLeaders })
        expect(cluster.run(milliseconds: 5_000) { cluster.loop(3).upgrade.record.level >= .oldest })
        try expectEqual(value(at: 3, cluster), 1)
    }
}
