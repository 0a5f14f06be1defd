import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite("Transactions: garbage-collection schedule")
struct GarbageCollectionScheduleTests {
    private let options: GarbageCollectionOptions = {
        var options = GarbageCollectionOptions()
        options.waitTicks = 100
        options.longestWaitTicks = 350
        options.stepTicks = 5
        return options
    }()

    @Test("Batches of a pass run back to back, with a delay between passes")
    func passes() {
        var schedule = GarbageCollectionSchedule(options, at: 10)
        let early = schedule.isDue(at: 109)
        expect(!early)
        let first = schedule.isDue(at: 110)
        let again = schedule.isDue(at: 111)
        #expect(first && !again, "one piece at a time")
        schedule.done(options, at: 112, index: LogIndex(40), isEnd: false)
        let soon = (schedule.isDue(at: 116), schedule.isDue(at: 117))
        #expect(soon == (false, true))
        schedule.done(options, at: 120, index: LogIndex(43), isEnd: true)
        let next = (schedule.isDue(at: 219), schedule.isDue(at: 220))
        #expect(next == (false, true))
    }

    @Test("Passes back off up to a limit only while nothing is written")
    func quiet() {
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

    @Test("A large pass is repeated early only after enough writes", arguments: [(1, 300), (1_000, 100)])
    func largePass(writes: Int, rest: Int) {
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
        #expect(next == (false, true))
    }

    @Test("A failed batch is retried after a delay")
    func failure() {
        var schedule = GarbageCollectionSchedule(options, at: 0)
        let first = schedule.isDue(at: 100)
        schedule.failed(options, at: 130)
        let next = (schedule.isDue(at: 229), schedule.isDue(at: 230))
        expect(first)
        #expect(next == (false, true))
    }
}
