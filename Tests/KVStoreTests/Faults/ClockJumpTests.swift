import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct ClockJumpTests {
    private static let day = Duration.seconds(86_400)

    /// Confirms the true time through a node that is not the oracle.
    private func confirm(_ nodes: FaultCluster) throws -> AdminOutcome {
        let now = nodes.cluster.milliseconds
        let loop = try require(nodes.loops.first { $0.store.leader(of: StoreLoop.metaPartition) != $0.node })
        return try nodes.ask {
            loop.orderClockConfirmation(within: now - 3_600_000...now + 3_600_000, timeoutTicks: 300, reply: $0)
        }
    }

    private func waiting(_ nodes: FaultCluster) -> [Bool?] { nodes.loops.map { $0.clockReport?.needsConfirmation } }

    private func late(_ nodes: FaultCluster) -> [Bool] { nodes.loops.map(\.isTimeLate) }

    @Test func afterThreeDaysOffTheTimeIsLateFromItsFirstTimestampUntilItIsConfirmed() throws {
        let nodes = try FaultCluster()
        nodes.cluster.afterEachAction = { [unowned nodes] in
            for loop in nodes.loops where loop.clusterTime > .zero && !loop.isTimeLate {
                expectComparison(loop.clusterTime.milliseconds + 60_000, >, nodes.cluster.milliseconds)
            }
        }
        try nodes.restart(after: Self.day * 3)
        for node: UInt64 in 1...3 { try nodes.restart(only: [node]) }
        expectEqual(late(nodes), [true, true, true])
        try expectEqual(confirm(nodes), .done)
        expectEqual(late(nodes), [true, true, true], "work that has read the old time may still be under way")
        nodes.run(seconds: 6)
        expectEqual(late(nodes), [false, false, false])
    }

    @Test func aJumpInARunningClusterLeavesTheTimeRightThroughARollingRestart() throws {
        let nodes = try FaultCluster()
        nodes.setClocks(wrongBy: Self.day * 3)
        nodes.run(seconds: 2)
        expectEqual(waiting(nodes), [true, true, true])
        expectEqual(late(nodes), [false, false, false])
        for node: UInt64 in 1...3 {
            try nodes.restart(only: [node])
            nodes.run(seconds: 3)
            expectEqual(late(nodes), [false, false, false])
        }
    }

    @Test func theTimeIsAlsoLateAfterALongLossOfTheMajority() throws {
        let nodes = try FaultCluster { $0.transactions.maxClockStep = .seconds(20) }
        try nodes.restart(only: [2, 3], after: .seconds(40))
        nodes.run(seconds: 5)
        expectEqual(late(nodes), [true, true, true])
    }

    @Test func oneStartWithClocksTwoYearsAheadLeavesNoTrace() throws {
        let nodes = try FaultCluster()
        try nodes.restart(clockError: Self.day * 730)
        expectComparison(abs(try nodes.timeError), <, 30)
        expectEqual(waiting(nodes), [true, true, true])
        try expectNil(nodes.commit([.init(key: FaultCluster.keys[0], .put([1]))]))
        try expectEqual(confirm(nodes), .refused("the clocks of most nodes show another date; correct them first"))
        try nodes.restart()
        expectComparison(abs(try nodes.timeError), <, 30)
        expectEqual(waiting(nodes), [false, false, false])
    }

    @Test(arguments: [730, -730]) func aRunningClusterDoesNotDriftTowardsAJump(days: Int) throws {
        let nodes = try FaultCluster()
        nodes.setClocks(wrongBy: Self.day * days)
        nodes.run(seconds: 2)
        let before = try nodes.timeError
        nodes.run(seconds: 30)
        expectComparison(abs(try nodes.timeError - before), <=, 1)
    }

    @Test func aClusterThatWasOffOvernightNeedsNoOperator() throws {
        let nodes = try FaultCluster()
        try nodes.restart(after: .seconds(14 * 3_600))
        expectComparison(abs(try nodes.timeError), <, 10)
        expectEqual(waiting(nodes), [false, false, false])
        expectEqual(late(nodes), [false, false, false])
    }

    @Test func aClusterThatWasOffForAWeekServesAndCatchesUpWhenConfirmed() throws {
        let nodes = try FaultCluster()
        try nodes.restart(after: Self.day * 7)
        expectComparison(abs(try nodes.timeError + 7 * 86_400), <, 30)
        var changes: [Bool] = []
        nodes.loops[0].onClocks = { changes.append($0.needsConfirmation) }
        nodes.run(seconds: 2)
        try expectEqual(confirm(nodes), .done)
        expectComparison(abs(try nodes.timeError), <, 10)
        nodes.run(seconds: 3)
        expectEqual(changes, [true, false])
        try expectEqual(confirm(nodes), .done)
        try expectNil(nodes.commit(FaultCluster.keys.map { .init(key: $0, .put([1])) }, at: 2))
        try nodes.restart()
        expectComparison(abs(try nodes.timeError), <, 30)
    }

    @Test func aStepPastABackupIsDurableAndFallsBackToTheClocks() throws {
        let nodes = try FaultCluster()
        let now = try nodes.timestamp().get()
        let loop = try require(nodes.loops.first { $0.store.leader(of: StoreLoop.metaPartition) != $0.node })
        func step(by duration: Duration) throws -> AdminOutcome {
            try nodes.ask { loop.orderTimeStep(past: now.advanced(by: duration), timeoutTicks: 300, reply: $0) }
        }
        try expectComparison(step(by: Self.day * 2), !=, .done)
        expectComparison(abs(try nodes.timeError), <, 10)
        for _ in 0..<2 { try expectEqual(step(by: .seconds(7_200)), .done) }
        // Until a node has fetched a timestamp, its deadlines are in the past, and its attempts end with a conflict.
        for node: UInt64 in 1...3 {
            expectComparison(try nodes.timestamp(at: node).get(), >, now.advanced(by: .seconds(7_200)))
        }
        try expectNil(nodes.commit(FaultCluster.keys.map { .init(key: $0, .put([1])) }, at: 2))
        try nodes.restart()
        try expectComparison(nodes.timestamp().get(), >, now.advanced(by: .seconds(7_200)))
        let before = try nodes.timeError
        nodes.run(seconds: 30)
        try expectComparison(nodes.timeError, <, before)
    }

    @Test func oneWrongClockIsReportedAndChangesNothing() throws {
        let nodes = try FaultCluster()
        nodes.setClocks(of: [2], wrongBy: Self.day * 730)
        nodes.run(seconds: 2)
        let report = try require(nodes.loops[0].clockReport)
        expectEqual(report.clocks.map { ($0.skew + 60_000) / 86_400_000 }, [0, 730, 0])
        expect(!report.needsConfirmation)
    }

    @Test func recordsOutliveAConfirmedStep() throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.waitTicks = 50
            options.transactions.collection.longestWaitTicks = 50
            options.transactions.collection.recordRetention = .seconds(15)
            options.transactions.maxClockStep = .seconds(60)
        }
        let key = FaultCluster.keys[0]
        nodes.run(seconds: 15)
        try expectNil(nodes.commit([.init(key: key, .put([1]))]))
        nodes.setClocks(wrongBy: .seconds(3_000))
        nodes.run(seconds: 2)
        try expectEqual(confirm(nodes), .done)
        nodes.run(seconds: 5)
        try expectEqual(nodes.rows(PartitionKeys.Space.records, near: key), 1)
        nodes.run(seconds: 15)
        try expectEqual(nodes.rows(PartitionKeys.Space.records, near: key), 0)
    }

    @Test func theMessagesSurviveTheirEncoding() throws {
        let request = NodeRequest.confirmClocks(within: 5...1_800_000_000_000)
        try expectEqual(NodeRequest(encoded: request.encoded), request)
        let step = NodeRequest.stepTime(past: Timestamp(1 << 58))
        try expectEqual(NodeRequest(encoded: step.encoded), step)
        expectThrows(FieldError.self) { try NodeRequest(encoded: [1, 6, 9, 8]) }
        let state = NodeResponse.state(
            NodeState(shedsWrites: true, isReserveSpent: true, clockSkew: -77, isTimeVerified: true)
        )
        try expectEqual(NodeResponse(encoded: state.encoded), state)
    }
}
