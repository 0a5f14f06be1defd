import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Requests between nodes.
@Suite struct PeerRequestTests {
    private let partition = PartitionID(7)

    private func started(_ count: Int = 2) throws -> LoopCluster {
        let cluster = LoopCluster(count)
        try cluster.startAll(StoreLoopOptions())
        return cluster
    }

    /// Records the reply to each call.
    private final class Replies {
        var all: [[UInt8]?] = []
    }

    private func ask(_ cluster: LoopCluster, _ bytes: [UInt8], timeoutTicks: Int = 50) -> Replies {
        let replies = Replies()
        cluster.loop(1).ask(NodeID(2), about: partition, bytes, patienceTicks: timeoutTicks) { replies.all.append($0) }
        return replies
    }

    @Test func aRequestGetsOneResponse() throws {
        let cluster = try started()
        defer { cluster.end() }
        cluster.loop(2).requestHandler = { question, partition, bytes in
            expectEqual(question.from, NodeID(1))
            expectEqual(partition, PartitionID(7))
            cluster.loop(2).respond(bytes + [9], to: question)
            cluster.loop(2).respond([0], to: question)
        }
        let replies = ask(cluster, [8])
        let others = ask(cluster, [7])
        cluster.run(milliseconds: 1_000)
        expectEqual(replies.all, [[8, 9]])
        expectEqual(others.all, [[7, 9]])
    }

    @Test func aResponseMayBeDelayedUntilTheTimeout() throws {
        let cluster = try started()
        defer { cluster.end() }
        var questions: [InboundRequest] = []
        cluster.loop(2).requestHandler = { question, _, _ in questions.append(question) }
        let replies = ask(cluster, [1], timeoutTicks: 10)
        let late = ask(cluster, [2], timeoutTicks: 10)
        cluster.run(milliseconds: 50)
        cluster.loop(2).respond([3], to: questions[0])
        cluster.run(milliseconds: 100)
        expectEqual(replies.all, [[3]])
        expectEqual(late.all, [nil])
        cluster.loop(2).respond([4], to: questions[1])
        cluster.run(milliseconds: 100)
        expectEqual(late.all, [nil])
    }

    @Test func aLostRequestTimesOut() throws {
        let cluster = try started()
        defer { cluster.end() }
        cluster.loses = { if case .forwarded = $0 { true } else { false } }
        let replies = ask(cluster, [1], timeoutTicks: 20)
        cluster.run(milliseconds: 150)
        expectEmpty(replies.all)
        cluster.run(milliseconds: 100)
        expectEqual(replies.all, [nil])
    }

    @Test func aLostConnectionEndsPendingRequests() throws {
        let cluster = try started(3)
        defer { cluster.end() }
        cluster.loop(2).requestHandler = { _, _, _ in }
        let replies = ask(cluster, [1], timeoutTicks: 1_000)
        cluster.run(milliseconds: 20)
        cluster.loop(1).connectionLost(to: NodeID(3))
        expectEmpty(replies.all)
        cluster.loop(1).connectionLost(to: NodeID(2))
        expectEqual(replies.all, [nil])
    }

    @Test func aRestartedProcessDoesNotKnowEarlierRequests() throws {
        let cluster = try started()
        defer { cluster.end() }
        let unmet = ask(cluster, [1], timeoutTicks: 1_000)
        cluster.loop(1).connected(to: NodeID(2), incarnation: 5)
        expectEmpty(unmet.all, "the request may have reached this incarnation")
        cluster.loop(1).connected(to: NodeID(2), incarnation: 5)
        expectEmpty(unmet.all)
        cluster.loop(1).connected(to: NodeID(2), incarnation: 6)
        expectEqual(unmet.all, [nil])
    }

    @Test func stoppingTheLoopEndsPendingRequests() throws {
        let cluster = try started()
        defer { cluster.end() }
        cluster.loop(2).requestHandler = nil
        let replies = ask(cluster, [1], timeoutTicks: 100_000)
        var hasEnded = false
        cluster.loop(1).end { hasEnded = true }
        cluster.run(milliseconds: 5_000)
        expect(hasEnded)
        expectEqual(replies.all, [nil])
        expectEqual(ask(cluster, [2]).all, [nil])
    }

    @Test func theServingNodeReceivesTheTraceID() throws {
        let cluster = try started(3)
        defer { cluster.end() }
        cluster.create(partition)
        var reported: [UInt64: [(String, TracedWork)]] = [:]
        for id in cluster.ids.map(\.rawValue) {
            cluster.loop(id).onTraced = { reported[id, default: []].append(($0, $1)) }
        }
        expect(cluster.run(milliseconds: 5_000) { cluster.loop(1).store.leader(of: partition) != nil })
        let leader = try require(cluster.loop(1).store.leader(of: partition))
        let caller = try require(cluster.ids.first { $0 != leader })
        var response: ExecutionResult?
        cluster.loop(caller.rawValue).execute(on: partition, patience: .seconds(5), trace: "r-1") {
            response = $0
        } operations: { _ in
            [.put(key: [1], value: [2])]
        }
        expect(cluster.run(milliseconds: 5_000) { response != nil })
        expectEqual(response, .decided(.applied))
        cluster.loop(caller.rawValue).ask(leader, about: partition, [1], patienceTicks: 1, trace: "r-2") { _ in }
        cluster.loop(caller.rawValue).withTrace("r-3") {
            cluster.loop(caller.rawValue).ask(leader, about: partition, [1], patienceTicks: 1) { _ in }
        }
        cluster.loop(caller.rawValue).ask(leader, about: partition, [1], patienceTicks: 1) { _ in }
        cluster.run(milliseconds: 100)
        let work = reported[leader.rawValue] ?? []
        expectEqual(work.map(\.0), ["r-1", "r-2", "r-3"])
        expectEqual(work.map(\.1.kind), [.command(partition), .request(partition), .request(partition)])
        expectAll(work) { $0.1.from == caller }
        expectEqual(reported.count, 1)
    }
}
