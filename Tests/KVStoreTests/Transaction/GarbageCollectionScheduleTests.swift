import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct GarbageCollectionScheduleTests {
    private let options: GarbageCollectionOptions = {
        var options = GarbageCollectionOptions()
        options.waitTicks = 100
        options.longestWaitTicks = 350
        options.stepTicks = 5
        return options
    }()

    @Test func batchesOfAPassRunBackToBackWithADelayBetweenPasses() {
        var schedule = GarbageCollectionSchedule(options, at: 10)
        let early = schedule.isDue(at: 109)
        expect(!early)
        let first = schedule.isDue(at: 110)
        let again = schedule.isDue(at: 111)
        expect(first, "one piece at a time")
        expect(!again, "one piece at a time")
        schedule.done(options, at: 112, index: LogIndex(40), isEnd: false)
        let soon = (schedule.isDue(at: 116), schedule.isDue(at: 117))
        expectComparison(soon, ==, (false, true))
        schedule.done(options, at: 120, index: LogIndex(43), isEnd: true)
        let next = (schedule.isDue(at: 219), schedule.isDue(at: 220))
        expectComparison(next, ==, (false, true))
    }

    @Test func passesBackOffUpToALimitOnlyWhileNothingIsWritten() {
        var schedule = GarbageCollectionSchedule(options, at: 0)
        var tick = 0
        var index: UInt64 = 7
        func pass(writes: UInt64) -> Int {
            let start = tick
            while !schedule.isDue(at: tick) { tick += 1 }
            index += writes + 1
            schedule.done(options, at: tick, index: LogIndex(index), isEnd: true)
            return tick - start
        }
        expectEqual([0, 0, 0, 0, 0].map { pass(writes: $0) }, [100, 100, 200, 350, 350])
        expectEqual(pass(writes: 1), 350)
        expectEqual(pass(writes: 0), 100)
    }

    @Test(arguments: [(1, 300), (1_000, 100)])
    func aLargePassIsRepeatedEarlyOnlyAfterEnoughWrites(writes: Int, rest: Int) {
        var schedule = GarbageCollectionSchedule(options, at: 0, maxRestTicks: 300)
        var tick = 0
        for batch in 1...100 as ClosedRange<UInt64> {
            while !schedule.isDue(at: tick) { tick += 1 }
            _ = schedule.takeRows(options)
            schedule.done(options, at: tick, index: LogIndex(batch), isEnd: batch == 100)
        }
        schedule.wrote(writes, options)
        var shortOfSpace = schedule
        shortOfSpace.hurry(toWait: 10)
        let isHurried = shortOfSpace.isDue(at: tick + 10)
        expect(isHurried)
        let next = (schedule.isDue(at: tick + rest - 1), schedule.isDue(at: tick + rest))
        expectComparison(next, ==, (false, true))
    }

    @Test func aFailedBatchIsRetriedAfterADelay() {
        var schedule = GarbageCollectionSchedule(options, at: 0)
        let first = schedule.isDue(at: 100)
        schedule.failed(options, at: 130)
        let next = (schedule.isDue(at: 229), schedule.isDue(at: 230))
        expect(first)
        expectComparison(next, ==, (false, true))
    }
}
