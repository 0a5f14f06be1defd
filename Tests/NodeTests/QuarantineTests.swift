import Glibc
import KVStore
import Raft
import TestAssertions
import Testing

@testable import GalaNode

@Suite(.timeLimit(.minutes(2))) struct QuarantineTests {
    @Test func damagedFilesStayUntilTheClusterConfirmsTheRebuild() async throws {
        let cluster = try TestCluster(2)
        cluster.adjust = { configuration in
            configuration.loop.placement = PlacementOptions()
            configuration.loop.placement?.partitions = 1
            configuration.loop.membership = MembershipOptions(cluster: configuration.cluster)
        }
        try await cluster.startAll()
        for node in cluster.nodes.values {
            try await eventually("the replicas are complete") { try await node.withLoop { $0.hasCompleteReplicas } }
        }
        for id in cluster.ids { await cluster.abandon(id) }
        let quarantine = EngineQuarantine(directory: "\(cluster.directory.path)/node-1")
        expectEqual(mkdir(quarantine.path, 0o700), 0)

        let alone = try await cluster.start(NodeID(1))
        expect(try await alone.withLoop { $0.hasCompleteReplicas })
        let isConfirmed: Bool = try await alone.asking { loop, reply in loop.confirmCompleteReplicas(reply: reply) }
        expect(!isConfirmed)
        expect(quarantine.exists)

        try await cluster.start(NodeID(2))
        try await eventually("the files are deleted") { !quarantine.exists }
        for id in cluster.ids { await cluster.abandon(id) }
    }
}
