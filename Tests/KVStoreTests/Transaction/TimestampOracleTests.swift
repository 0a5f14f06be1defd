import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct TimestampOracleTests {
    private var oracle = TimestampOracle(term: Term(2), voters: 3)
    private var now = MonotonicTime(nanoseconds: 10_000_000_000)

    private mutating func sendRequest(
        _ number: UInt64,
        count: Int = 1,
        node: UInt64 = 1,
        clock: UInt64 = 0,
        hasTime: Bool = true,
        isConfirmed: Bool = false
    ) -> [TimestampOracle.Action] {
        oracle.receive(
            number,
            count: count,
            from: NodeID(node),
            clock: clock,
            hasTime: hasTime,
            isConfirmed: isConfirmed,
            now: now
        )
    }

    /// Advances the oracle until it has a reserved window.
    private mutating func open(at reserved: Timestamp) {
        _ = sendRequest(100)
        for action in oracle.roundEnded(reserved: reserved, now: now) {
            if case .reserve(let below) = action { _ = oracle.reserved(below: below, now: now) }
        }
    }

    private func answers(_ actions: [TimestampOracle.Action]) -> [UInt64: Timestamp] {
        var answers: [UInt64: Timestamp] = [:]
        for case .respond(let number, let first) in actions { answers[number] = first }
        return answers
    }

    @Test mutating func noTimestampIsIssuedBelowAPredecessorsLimitOrBeforeANewReservationIsLogged() {
        let reserved = Timestamp(milliseconds: 500)
        expectEqual(sendRequest(1), [.confirm])
        let actions = oracle.roundEnded(reserved: reserved, now: now)
        expectEmpty(answers(actions))
        guard case .reserve(let below)? = actions.only else {
            Issue.record("\(actions)")
            return
        }
        expectComparison(below, >, reserved)
        let first = answers(oracle.reserved(below: below, now: now))[1]
        expectEqual(first.map { $0 > reserved && $0 < below }, true)
    }

    @Test mutating func aRequestThatArrivesDuringARoundIsServedAfterTheNextOne() {
        open(at: .zero)
        expectEqual(sendRequest(1), [.confirm])
        expectEqual(sendRequest(2), [])
        let first = oracle.roundEnded(reserved: .zero, now: now)
        expectEqual(answers(first).keys.sorted(), [1])
        expectContains(first, .confirm)
        expectEqual(answers(oracle.roundEnded(reserved: .zero, now: now)).keys.sorted(), [2])
    }

    @Test mutating func aRequestThatConfirmsLeadershipIsServedImmediatelyAndOthersWaitForTheirRound() {
        expectEqual(sendRequest(1, isConfirmed: true), [.confirm], "the limit is not known yet")
        for case .reserve(let below) in oracle.roundEnded(reserved: .zero, now: now) {
            expectEqual(answers(oracle.reserved(below: below, now: now)).keys.sorted(), [1])
        }
        expectEqual(sendRequest(2), [.confirm])
        expectEqual(answers(sendRequest(3, isConfirmed: true)).keys.sorted(), [3])
        expectEqual(answers(oracle.roundEnded(reserved: .zero, now: now)).keys.sorted(), [2])
    }

    @Test mutating func aFailedRoundServesNoWaitingRequestAndReturnsThemAll() {
        open(at: .zero)
        _ = sendRequest(1)
        _ = sendRequest(2)
        expectEqual(oracle.roundFailed(), [1, 2])
        expectEqual(sendRequest(3), [.confirm])
    }

    @Test mutating func batchesDoNotOverlapWhateverTheirLengths() {
        open(at: .zero)
        _ = sendRequest(1, count: 10)
        _ = oracle.roundEnded(reserved: .zero, now: now)
        var last = Timestamp.zero
        for number in UInt64(2)...50 {
            let count = Int(number * 7 % 13) + 1
            _ = sendRequest(number, count: count)
            guard let first = answers(oracle.roundEnded(reserved: .zero, now: now))[number] else {
                Issue.record("\(number) got no response")
                return
            }
            expectComparison(first, >, last)
            last = Timestamp(first.rawValue + UInt64(count - 1))
        }
    }

    @Test mutating func noTimestampAtOrAboveTheLimitIsIssuedBeforeANewLimitIsLogged() {
        open(at: .zero)
        var waiting: UInt64 = 1
        var reservation: Timestamp?
        while reservation == nil {
            _ = sendRequest(waiting, count: TimestampOracle.maxTimestamps)
            let actions = oracle.roundEnded(reserved: .zero, now: now)
            for case .reserve(let below) in actions { reservation = below }
            if answers(actions)[waiting] == nil { break }
            waiting += 1
        }
        guard let reservation else {
            Issue.record("the window has no end")
            return
        }
        expectAll(answers(oracle.reserved(below: reservation, now: now))) { $0.value < reservation }
    }

    @Test mutating func timeRunsAtMostATenthFasterThanTheSteadyClockHoweverFarTheNodesClocksAreAhead() {
        open(at: Timestamp(milliseconds: 1_000))
        let begin = Timestamp(milliseconds: 1_000)
        for node in UInt64(1)...3 { _ = sendRequest(node, node: node, clock: 9_000_000_000) }
        _ = oracle.roundEnded(reserved: .zero, now: now)
        _ = oracle.roundEnded(reserved: .zero, now: now)
        now = now + .seconds(1)
        _ = sendRequest(9)
        let first = answers(oracle.roundEnded(reserved: .zero, now: now))[9] ?? .zero
        expect(
            (begin.milliseconds + 900...begin.milliseconds + 1_100).contains(first.milliseconds),
            "\(first.milliseconds)"
        )
    }

    @Test mutating func afterAFullStopItStepsForwardToTheMedianOfTheNodesClocks() {
        let clock: UInt64 = 1_700_000_000_000
        _ = sendRequest(1, node: 1, clock: clock, hasTime: false)
        _ = sendRequest(2, node: 2, clock: clock + 5, hasTime: false)
        var actions = oracle.roundEnded(reserved: .zero, now: now)
        actions += oracle.roundEnded(reserved: .zero, now: now)
        for case .reserve(let below) in actions { actions += oracle.reserved(below: below, now: now) }
        expectEqual(answers(actions)[1].map { $0.milliseconds }, clock)
    }

    @Test mutating func timeDoesNotStepWhileAnyNodeKnowsTheClusterTime() {
        _ = sendRequest(1, node: 1, clock: 1_700_000_000_000, hasTime: false)
        _ = sendRequest(2, node: 2, clock: 1_700_000_000_000, hasTime: true)
        var actions = oracle.roundEnded(reserved: Timestamp(milliseconds: 77), now: now)
        actions += oracle.roundEnded(reserved: .zero, now: now)
        for case .reserve(let below) in actions { actions += oracle.reserved(below: below, now: now) }
        expectEqual(answers(actions)[1].map { $0.milliseconds }, 77)
    }
}

@Suite struct TimestampBatcherTests {
    @Test func callersShareARequestUntilItIsSentAndLaterOnesWaitForTheNext() {
        var batcher = TimestampBatcher<UInt64>()
        batcher.want(1)
        batcher.want(2)
        expectEqual(batcher.send(), .init(batch: 1, count: 2))
        batcher.want(3)
        expectEqual(batcher.given(40, to: 1), [.init(caller: 1, timestamp: 40), .init(caller: 2, timestamp: 41)])
        expectEqual(batcher.send(), .init(batch: 2, count: 1))
        expectEqual(batcher.given(50, to: 2), [.init(caller: 3, timestamp: 50)])
        expect(batcher.isIdle)
        expectNil(batcher.send())
    }

    @Test func aCallerGetsAllItsTimestampsFromOneBatch() {
        var batcher = TimestampBatcher<UInt64>()
        batcher.want(1, count: 3)
        batcher.want(2)
        batcher.want(3, count: TimestampOracle.maxTimestamps - 3)
        expectEqual(batcher.send(), .init(batch: 1, count: 4))
        expectEqual(batcher.given(40, to: 1), [.init(caller: 1, timestamp: 40), .init(caller: 2, timestamp: 43)])
        expectEqual(batcher.send(), .init(batch: 2, count: TimestampOracle.maxTimestamps - 3))
    }

    @Test func aBatchWithoutAResponseIsRetriedAndALateResponseIsIgnored() {
        var batcher = TimestampBatcher<UInt64>()
        batcher.want(1)
        _ = batcher.send()
        batcher.want(2)
        batcher.failed(1)
        expectEqual(batcher.given(40, to: 1), [])
        expectEqual(batcher.send(), .init(batch: 2, count: 2))
        expectEqual(batcher.given(50, to: 2).map(\.caller), [1, 2])
    }

    @Test func anImpossibleTimestampIsRejectedAndCountingFromTheLargestValidOneDoesNotOverflow() throws {
        for first in [Timestamp.mintedEnd, .max] {
            let response = PartitionResponse.timestamps(first: first).encoded
            expectThrows(FieldError.self) { try PartitionResponse(encoded: response) }
        }
        let first = Timestamp(Timestamp.mintedEnd.rawValue - 1)
        let response = PartitionResponse.timestamps(first: first)
        try expectEqual(PartitionResponse(encoded: response.encoded), response)
        var batcher = TimestampBatcher<UInt64>()
        for caller in 0..<UInt64(TimestampOracle.maxTimestamps) { batcher.want(caller) }
        let sent = batcher.send()
        let given = batcher.given(first, to: try require(sent).batch)
        let last = try require(given.last).timestamp
        expectEqual(last.rawValue, first.rawValue + UInt64(TimestampOracle.maxTimestamps) - 1)
        var clock = ClusterClock()
        clock.observe(last, at: .zero)
        expectComparison(clock.now(.zero + .seconds(9_000_000_000)), >, last)
    }
}

@Suite struct ClusterClockTests {
    @Test func theClockAdvancesFromItsLastObservationAndIgnoresSmallStepsBack() {
        var clock = ClusterClock()
        expect(!clock.isSet)
        expectEqual(clock.now(.zero), .zero)
        clock.observe(Timestamp(milliseconds: 1_000), at: .zero)
        let later = MonotonicTime.zero + .milliseconds(30)
        expectEqual(clock.now(later).milliseconds, 1_030)
        clock.observe(Timestamp(milliseconds: 1_020), at: later)
        expectEqual(clock.now(later).milliseconds, 1_030)
        clock.observe(Timestamp(milliseconds: 2_000), at: later)
        expectEqual(clock.now(later).milliseconds, 2_000)
    }

    @Test func aSafePointDerivesFromIssuedTimestampsHoweverFarTheLocalEstimateIsAhead() {
        var clock = ClusterClock()
        clock.observe(Timestamp(milliseconds: 1_000), at: .zero)
        let later = MonotonicTime.zero + .seconds(60)
        expectEqual(clock.now(later).milliseconds, 61_000)
        expectEqual(clock.greatest, Timestamp(milliseconds: 1_000))
        clock.observe(Timestamp(milliseconds: 1_500), at: later)
        clock.observe(Timestamp(milliseconds: 1_200), at: later)
        expectEqual(clock.greatest, Timestamp(milliseconds: 1_500))
    }

    @Test func theClockStepsBackToAnOracleThatStartsFarBelowItsEstimate() {
        var clock = ClusterClock()
        clock.observe(Timestamp(milliseconds: 1_000), at: .zero)
        let later = MonotonicTime.zero + .seconds(1_800)
        // A stale response is ignored.
        clock.observe(Timestamp(milliseconds: 900), at: later)
        expectEqual(clock.now(later).milliseconds, 1_801_000)
        clock.observe(Timestamp(milliseconds: 2_000), at: later)
        expectEqual(clock.now(later).milliseconds, 2_000)
        clock.observe(Timestamp(milliseconds: 2_010), at: later + .seconds(1))
        expectEqual(clock.now(later + .seconds(1)).milliseconds, 3_000)
    }
}
