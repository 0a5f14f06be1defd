import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// A learner gets a log that is still whole instead of a snapshot.
@Suite struct LearnerLogTests {
    private let rate = 200
    private let bytes = 100_000

    private func cluster(nodes: Int) -> ScriptedCluster {
        ScriptedCluster(nodes: nodes) {
            $0.clients = 0
            $0.loop.store.keptEntries = 10_000
            $0.loop.store.raft.entryCacheBytes = 0
            $0.loop.store.snapshotBytesPerTick = rate
            $0.loop.store.snapshotChunkBytes = 4 << 10
        }
    }

    /// Writes ``bytes``, and returns the last index.
    private func fill(_ cluster: ScriptedCluster) throws -> LogIndex {
        let value = [UInt8](repeating: 7, count: 2_000)
        for _ in 0..<bytes / value.count {
            let result: ExecutionResult = try cluster.result(at: 1) { loop, reply in
                loop.execute(on: cluster.partition, patience: .seconds(5)) {
                    reply($0)
                } operations: { _ in
                    [.put(key: [0xEE], value: value[...])]
                }
            }
            try requireComparison(result, ==, .decided(.applied))
        }
        return try require(cluster.world.leader(of: cluster.partition)).1.committed
    }

    private func ticks(until node: UInt64, has index: LogIndex, _ cluster: ScriptedCluster) throws -> Int {
        let began = try cluster.loop(1).ticks
        cluster.run { cluster[node].process?.loop?.store.status(of: cluster.partition)?.last.index ?? .zero >= index }
        return try cluster.loop(1).ticks - began
    }

    @Test func theLogIsSentNoFasterThanTheLimit() throws {
        let cluster = cluster(nodes: 1)
        let end = try fill(cluster)
        cluster.join(1)
        _ = try ticks(until: 2, has: LogIndex(1), cluster)
        try expectComparison(ticks(until: 2, has: end, cluster), >=, bytes / rate * 8 / 10)
        try expectEqual(cluster.loop(2).store.status(of: cluster.partition)?.base.index, .zero, "it got no snapshot")
        cluster.settle()
        expectEqual(cluster.state(of: 2), .up)
    }

    @Test func writesAfterTheLearnerWasAddedAreNotLimited() throws {
        let cluster = cluster(nodes: 1)
        cluster.join(1)
        cluster.settle()
        cluster.kill(2)
        let end = try fill(cluster)
        cluster.start(2)
        try expectComparison(ticks(until: 2, has: end, cluster), <, bytes / rate / 2)
    }

    @Test func aVoterIsNotLimited() throws {
        let cluster = cluster(nodes: 3)
        cluster.join(1)
        cluster.settle()
        let voters = try require(try cluster.topology.group(cluster.partition)).members.map(\.id.node)
        let lagging = try require(voters.last { $0 != NodeID(1) })
        let source = try require(voters.first { $0 != lagging })
        let target = try require((1...4).map { NodeID($0) }.first { !voters.contains($0) })
        cluster.kill(lagging.rawValue)
        cluster.run(seconds: 2)
        let end = try fill(cluster)
        cluster.order(.move(cluster.partition, from: source, to: target))
        cluster.run { cluster.world.leader(of: cluster.partition)?.1.configuration.learners.isEmpty == false }
        cluster.start(lagging.rawValue)
        try expectComparison(ticks(until: lagging.rawValue, has: end, cluster), <, bytes / rate / 2)
    }
}
