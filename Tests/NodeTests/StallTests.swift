import Glibc
import KVStore
import Logging
import Raft
import TestAssertions
import Testing

@testable import GalaNode

@Suite struct StallTests {
    private let second: UInt64 = 1_000_000_000

    @Test(arguments: StallReport.Cause.allCases) func onlyRepeatedStallsAreLasting(cause: StallReport.Cause) {
        var history = StallHistory()
        for count in UInt64(1)...6 {
            let now = count * 10 * second
            expectEmpty(history.report(at: now).lastingCauses)
            switch cause {
            case .loopPauses: history.notePause(from: now, to: now + second)
            case .writeStalls: history.noteWriteStalls(total: .seconds(count), at: now)
            case .slowDisk: history.noteSlowDisk(total: .seconds(count), at: now)
            case .lostQuorums: for _ in 0..<20 { history.noteLostQuorum(at: now) }
            }
        }
        expectEqual(history.report(at: 70 * second).lastingCauses, [cause])
        expectEmpty(history.report(at: 130 * second).lastingCauses)
    }

    @Test func aPauseCountsOnceAndNotBeforeTheStart() {
        var history = StallHistory(start: 5 * second)
        history.notePause(from: 0, to: 12 * second)
        history.notePause(from: 8 * second, to: 13 * second)
        expectEqual(history.report(at: 13 * second).longestRecentPause, .seconds(7))
        let later = history.report(at: 200 * second)
        expectEqual(later.pausedTime, .seconds(8))
        expectEqual(later.longestPause, .seconds(7))
        expectEqual(later.longestRecentPause, .zero)
    }

    @Test func aNodeCountsItsPausesAndElections() async throws {
        let cluster = try TestCluster(1)
        try await cluster.startAll()
        let node = try require(cluster.nodes[NodeID(1)])
        try await eventually("the election is counted") { node.metrics.elections > 0 }
        _ = try await node.withLoop { _ in usleep(20_000) }
        try await eventually("the pause is reported") { node.metrics.stalls.longestPause >= .milliseconds(20) }
        await cluster.stopAll()
    }

    @Test func aLostQuorumIsCountedApartFromOtherLeaderChanges() {
        let counters = NodeCounters()
        counters.count(.steppedDown(Term(1), .laterTerm))
        counters.count(.steppedDown(Term(2), .quorumLost))
        expectEqual(counters.snapshot.stalls.lostQuorums, 1)
        expectEqual(counters.snapshot.elections, 0)
    }

    @Test func logFieldsNameNodesAndNotReplicas() {
        let replica = NodeID(node: NodeID(1), generation: 1)
        expectEqual(Notice.leaderChanged(replica).fields, ["leader": "1"])
        expectEqual(Notice.configurationAdopted(Configuration(voters: [NodeID(2), replica])).fields, ["voters": "1,2"])
    }
}
