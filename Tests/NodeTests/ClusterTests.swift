import KVStore
import Raft
import TestAssertions
import Testing

@testable import GalaNode

/// Nodes over real sockets and disks.
@Suite(.serialized, .timeLimit(.minutes(2)))
struct ClusterTests {
    @Test func threeNodesGoOnWhileOneIsStoppedAndItCatchesUpOnItsReturn() async throws {
        let cluster = try TestCluster(3)
        try await cluster.startAll()
        let leader = try await cluster.waitForLeader()
        try await cluster.put("a", "1")
        for id in cluster.ids { try await expectEqual(cluster.read("a", at: id), "1") }

        await cluster.stop(leader)
        try await cluster.put("b", "2")
        let others = cluster.ids.filter { $0 != leader }
        for id in others { try await expectEqual(cluster.read("b", at: id), "2") }

        try await cluster.start(leader)
        try await expectEqual(cluster.read("b", at: leader), "2")
        try await expectEqual(cluster.read("a", at: leader), "1")
        await cluster.stopAll()
    }

    @Test func twoNodesKeepAllDataAcrossARestartOfBoth() async throws {
        let cluster = try TestCluster(2)
        try await cluster.startAll()
        for number in 0..<50 { try await cluster.put("key \(number)", "\(number)") }
        await cluster.stopAll()
        for id in cluster.ids { try await cluster.start(id) }
        for number in [0, 17, 49] { try await expectEqual(cluster.read("key \(number)", at: NodeID(1)), "\(number)") }
        await cluster.stopAll()
    }

    @Test func aLeaderThatStopsWithoutAGoodbyeIsReplacedImmediately() async throws {
        let cluster = try TestCluster(3)
        try await cluster.startAll()
        let leader = try await cluster.waitForLeader()
        try await cluster.put("a", "1")
        await cluster.abandon(leader)
        try await cluster.put("b", "2")
        try await eventually("both others notice") {
            cluster.nodes.values.allSatisfy { $0.metrics.connectionsLost > 0 }
        }
        await cluster.stopAll()
    }

    @Test func aNodeThatShutsDownGracefullyIsNotConsideredDead() async throws {
        let cluster = try TestCluster(3)
        try await cluster.startAll()
        try await cluster.put("a", "1")
        let leader = try await cluster.waitForLeader()
        let follower = try require(cluster.ids.first { $0 != leader })
        await cluster.stop(follower)
        try await cluster.put("b", "2")
        expectAll(cluster.nodes.values) { $0.metrics.connectionsLost == 0 }
        await cluster.stopAll()
    }

    @Test func aNodeThatLacksMoreThanTheLogHasIsSentASnapshotOnAConnectionOfItsOwn() async throws {
        let cluster = try TestCluster(3)
        cluster.adjust = { configuration in
            configuration.loop.store.keptEntries = 8
            configuration.loop.maintenanceTicks = 5
            configuration.loop.flushLogBytes = 1
        }
        try await cluster.startAll()
        try await cluster.put("a", "1")
        let leader = try await cluster.waitForLeader()
        let follower = try require(cluster.ids.first { $0 != leader })
        await cluster.stop(follower)
        for number in 0..<200 { try await cluster.put("key \(number)", String(repeating: "x", count: 100)) }
        try await eventually("the log is cut") {
            try await cluster.put("more", "x")
            return (try await cluster.status(of: leader)?.base.index.rawValue ?? 0) > 50
        }
        try await cluster.start(follower)
        try await expectEqual(cluster.read("key 199", at: follower)?.count, 100)
        await cluster.stopAll()
    }

    @Test func forwardedMessagesCarryTheClientsRequestId() async throws {
        let cluster = try TestCluster(3)
        try await cluster.startAll()
        try await cluster.put("a", "1")
        let leader = try await cluster.waitForLeader()
        let requested = try require(cluster.ids.first { $0 != leader }.flatMap { cluster.nodes[$0] })
        let traces = Monitor<[String]>([])
        try await cluster.nodes[leader]?.withLoop { loop in
            loop.onTraced = { trace, _ in traces.withLock { $0.append(trace) } }
        }
        for trace in ["r-1", nil] {
            let response = try await RequestTrace.$id.withValue(trace) {
                try await requested.asking { loop, reply in
                    loop.execute(on: TestCluster.partition, patience: .seconds(10), reply: reply) { _ in
                        [.put(key: [1], value: [2])]
                    }
                }
            }
            expectEqual(response, .decided(.applied))
        }
        // If leadership has moved meanwhile, another node proposed the command.
        let stayed = try await cluster.leader() == leader
        let reported = Set(traces.withLock { $0 })
        expect(reported == ["r-1"] || (reported.isEmpty && !stayed))
        await cluster.stopAll()
    }

    @Test func aStoppedNodeRejectsRequestsAndLeavesNoCallerWaiting() async throws {
        let cluster = try TestCluster(2)
        try await cluster.startAll()
        try await cluster.put("a", "1")
        let node = try require(cluster.nodes[NodeID(1)])
        // The remaining node cannot commit alone, so its requests stay pending until it stops.
        let leader = try await cluster.waitForLeader()
        let other = try require(cluster.nodes[leader])
        await cluster.stop(try require(cluster.ids.first { $0 != leader }))
        async let pending = other.put(CommandID(900), [1], [2])
        await other.abandon()
        let response = try? await pending
        expect(response == nil || response == .unknown)
        await node.stop()
        await expectThrows(NodeStopped.self) { try await node.withLoop { _ in } }
        await cluster.stopAll()
    }

    @Test func aFailedSyncEndsTheProcessWithoutReportingAnUncertainOutcome() async throws {
        let cluster = try TestCluster(1)
        let configuration = try cluster.configuration(of: NodeID(1))
        let fails = FailingStorage.Switch()
        let codes = Monitor<[Int32]>([])
        let node = try await Node.start(configuration, logger: quiet) { code in
            codes.withLock { $0.append(code) }
        } storage: { counters in
            FailingStorage(DirectoryStorage(directory: configuration.directory, engine: nil, counters: counters), fails)
        }
        let refusal = try await node.asking { loop, reply in
            loop.create(TestCluster.partition, initial: Configuration(voters: [NodeID(1)]), reply: reply)
        }
        expectNil(refusal)
        try await eventually("it writes") {
            guard case .decided? = try? await node.put(CommandID(1), [1], [1]) else { return false }
            return true
        }
        fails.turnOn()
        try await expectEqual(node.put(CommandID(2), [1], [2]), .unknown)
        expectEqual(codes.withLock { $0 }, [Node.failureCode])
        await expectThrows(NodeStopped.self) { try await node.withLoop { _ in } }
        await node.stop()
    }
}
