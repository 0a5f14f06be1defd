import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct DeletedRangesTests {
    /// A replica with numbered keys, whose commits have consecutive timestamps.
    private final class Queue {
        static let range = KeyRange([KeySpace.namespaces], [KeySpace.namespaces + 1])

        let machine: StateMachine
        private(set) var now: UInt64 = 0

        init(_ engine: any Engine, hasJournal: Bool = true) throws {
            let journal = hasJournal ? ChangeJournal(limitBytes: 1 << 20) : nil
            let initial = Configuration(voters: [NodeID(1)])
            machine = try StateMachine(
                partition,
                in: engine,
                initial: initial,
                versions: VersionCache(),
                journal: journal
            )
            journal?.setFloors(.zero, requestedAfter: .max)
        }

        static func key(_ number: Int) -> [UInt8] { [KeySpace.namespaces, UInt8(number >> 8), UInt8(number & 255)] }

        func write(_ kind: TransactionDraft.Change.Kind, _ numbers: some Sequence<Int>) throws {
            now += 1
            let draft = TransactionDraft(changes: numbers.map { .init(key: Self.key($0), kind) })
            try expectEqual(machine.step(once(at: now, draft)), committed(now))
        }

        func putAndDelete(_ numbers: Range<Int>) throws {
            try write(.put([1]), numbers)
            try write(.delete, numbers)
        }

        func isUnchanged(_ range: KeyRange = Queue.range, since start: UInt64) throws -> Bool {
            now += 1
            let draft = TransactionDraft(start: Timestamp(start), ranges: [range])
            return try machine.step(once(at: now, draft)) == committed(now)
        }

        /// Scans as the store loop does.
        func head(at time: UInt64? = nil, isReversed: Bool = false) throws -> EntryPage {
            let limit = ScanLimit(entries: 1, valueBytes: nil, isReversed: isReversed)
            let budget = ReadBudget.loop(for: limit, maxEntries: 2_000)
            return try machine.entries(in: Self.range, at: Timestamp(time ?? now), limit: limit, budget: budget)
        }

        /// Scans as the reader thread does.
        func survey(isReversed: Bool = false, meanwhile: () throws -> Void = {}) throws {
            var walk = try machine.walk(
                over: Self.range,
                at: Timestamp(now),
                isReversed: isReversed,
                budget: .unlimited
            )
            walk.beginsWithGap = true
            let survey = machine.updateEmptyRanges { $0.deleted.beginSurvey(of: Self.range) }
            let snapshot = try machine.engine.snapshot()
            try meanwhile()
            _ = try walk.page(of: snapshot, limit: ScanLimit(entries: 1))
            machine.updateEmptyRanges { $0.deleted.finish(survey, found: walk.found) }
        }
    }

    private let engine: FailingEngine

    init() throws { engine = FailingEngine(try EngineFixture(.memory).engine) }

    private func rows(_ body: () throws -> Void) rethrows -> Int {
        engine.rows.count = 0
        try body()
        return engine.rows.count
    }

    @Test(arguments: [false, true])
    func theHeadOfAQueueCostsAFewRowsEvenForALateReader(isReversed: Bool) throws {
        let queue = try Queue(engine)
        let jobs = isReversed ? [9, 8, 7] : [600, 601, 602]
        try queue.putAndDelete(10..<600)
        try queue.write(.put([1]), jobs)
        _ = try queue.head(isReversed: isReversed)
        let before = queue.now
        try queue.write(.delete, [jobs[0]])
        for (time, job) in [(queue.now, jobs[1]), (before, jobs[0])] {
            let cost = try rows {
                try expectEqual(queue.head(at: time, isReversed: isReversed).entries.map(\.key), [Queue.key(job)])
            }
            expectComparison(cost, <, 8)
        }
    }

    @Test(arguments: [false, true])
    func validationDoesNotPassDeletedKeysAgain(hasJournal: Bool) throws {
        let queue = try Queue(engine, hasJournal: hasJournal)
        try queue.putAndDelete(0..<600)
        let before = queue.now
        try queue.putAndDelete(600..<601)
        if !hasJournal { expect(try queue.isUnchanged(since: queue.now)) }
        try expectComparison(rows { expect(try queue.isUnchanged(since: queue.now)) }, <, 8)
        try expectComparison(rows { expect(try !queue.isUnchanged(since: before)) }, <, 8)
    }

    @Test(arguments: [false, true], [false, true])
    func theEnginesTombstonesInterruptAScanOnlyOnce(isFlushed: Bool, isReversed: Bool) throws {
        let fixture = try EngineFixture(.rocks)
        let queue = try Queue(fixture.engine)
        let job = isReversed ? 0 : 500
        try queue.putAndDelete(1..<400)
        try queue.write(.put([1]), [job])
        try queue.machine.step(collect(queue.now))
        if isFlushed { try fixture.engine.flush() }
        try expectEqual(queue.head(isReversed: isReversed).interruption, .tooManySkipped)
        try queue.survey(isReversed: isReversed)
        let page = try queue.head(isReversed: isReversed)
        expectNil(page.interruption)
        expectEqual(page.entries.map(\.key), [Queue.key(job)])
        withExtendedLifetime(fixture) {}
    }

    @Test func aGapOutlivesGarbageCollection() throws {
        let fixture = try EngineFixture(.rocks)
        let queue = try Queue(fixture.engine)
        try queue.putAndDelete(0..<400)
        _ = try queue.head()
        try queue.machine.step(collect(queue.now))
        try expectEqual(queue.head(), EntryPage(entries: [], next: nil))
        withExtendedLifetime(fixture) {}
    }

    @Test func aKeyThatIsWrittenDuringALongScanIsFoundAfterwards() throws {
        let queue = try Queue(engine)
        try queue.putAndDelete(0..<100)
        try queue.survey { try queue.write(.put([2]), [50]) }
        expectEqual(queue.machine.emptyRanges.deleted.gaps.count, 2)
        try expectEqual(queue.head().entries.map(\.key), [Queue.key(50)])
    }

    @Test func aSnapshotVoidsGapsAndLongScans() throws {
        let queue = try Queue(engine)
        let other = try Queue(EngineFixture(.memory).engine)
        for replica in [queue, other] { try replica.putAndDelete(0..<100) }
        try other.write(.put([2]), [50])
        _ = try queue.head()
        try queue.survey {
            let receiver = queue.machine.receiveSnapshot()
            for chunk in try chunks(of: other.machine, chunkBytes: 10_000) { try receiver.receive(chunk) }
            try queue.machine.install(receiver)
        }
        try expectEqual(queue.head(at: other.now).entries.map(\.key), [Queue.key(50)])
    }

    @Test func aRepeatedCountReadsOnlyTheWrittenKeys() throws {
        let queue = try Queue(engine)
        func size(at time: UInt64) throws -> [Int] {
            let size = try queue.machine.entries(in: Queue.range, at: Timestamp(time), limit: .counting).counted
            return [size.keys, size.valueBytes]
        }
        try queue.write(.put([1]), 0..<100)
        try expectEqual(size(at: 1), [100, 100])
        try queue.write(.put([1, 2, 3]), [0, 1, 100])
        try queue.write(.delete, [1, 2])
        for (time, expected) in [(3 as UInt64, [99, 103]), (1, [100, 100]), (2, [101, 107])] {
            try expectComparison(rows { try expectEqual(size(at: time), expected) }, <, 20)
        }
        try queue.machine.step(collect(3))
        try expectEqual(size(at: 3), [99, 103])
    }

    @Test func anOldTransactionSeesAWriteAtTheEndOfAShortOrALongRange() throws {
        let queue = try Queue(engine)
        for batch in [0..<600, 600..<1_200] { try queue.write(.put([1]), batch) }
        let start = queue.now
        let longKeys = (0..<400).map { [UInt8](repeating: 1, count: 900) + Queue.key($0) }
        try queue.machine.step(
            once(at: start + 1, TransactionDraft(changes: longKeys.map { .init(key: $0, .put([])) }))
        )
        let ranges = [Queue.range, KeyRange(Queue.key(1_190), Queue.range.upper)]
        for range in ranges { expect(try queue.isUnchanged(range, since: start)) }
        try queue.write(.delete, [1_199])
        for range in ranges { expect(try !queue.isUnchanged(range, since: start)) }
    }

    @Test func fillingAGapLeavesNoFragments() throws {
        let queue = try Queue(engine)
        try queue.putAndDelete(0..<200)
        _ = try queue.head()
        try queue.write(.put([2]), 0..<100)
        expectEqual(queue.machine.emptyRanges.deleted.gaps.map(\.range.lower), [Queue.key(99) + [0]])
    }

    @Test func theLeastRecentlyUsedGapIsEvicted() {
        let gaps = (0...DeletedRanges.limit).map {
            DeletedRanges.Gap(range: KeyRange(Queue.key($0), Queue.key($0) + [1]), newest: .zero)
        }
        var known = DeletedRanges()
        for gap in gaps.dropLast() + [gaps[0], gaps[DeletedRanges.limit]] { known.insert(gap) }
        expectEqual(known.gaps, [gaps[0]] + gaps[2...])
    }

    @Test(arguments: [false, true])
    func aReaderBeforeManyDeletionsFindsAllKeys(isReversed: Bool) throws {
        let queue = try Queue(engine)
        let batches = [0..<800, 800..<1_600, 1_600..<2_100]
        for batch in batches { try queue.write(.put([1]), batch) }
        let before = Timestamp(queue.now)
        for batch in batches { try queue.write(.delete, batch) }
        _ = try queue.head()
        let limit = ScanLimit(entries: .max, valueBytes: 0, isReversed: isReversed)
        try expectEqual(queue.machine.entries(in: Queue.range, at: before, limit: limit).entries.count, 2_100)
    }

    @Test(arguments: 1...4)
    func scansCountsAndValidationsEqualAModel(seed: Int) throws {
        var random = SplitMix(seed: UInt64(seed))
        let queue = try Queue(engine, hasJournal: seed % 2 == 0)
        try queue.putAndDelete(0..<200)
        var live: Set<Int> = []
        var states = [(time: queue.now, live: live, written: Set<Int>())]
        for round in 0..<200 {
            let isPut = live.count < Int.random(in: 1...5, using: &random)
            let number = isPut ? Int.random(in: 0..<200, using: &random) : live.sorted()[round % live.count]
            try queue.write(isPut ? .put([1, 2]) : .delete, [number])
            if isPut { live.insert(number) } else { live.remove(number) }
            for index in states.indices { states[index].written.insert(number) }
            states.append((queue.now, live, []))
            if states.count > 5 { states.removeFirst() }
            if round == 150 { try queue.machine.step(collect(states[0].time)) }

            let state = states[Int.random(in: states.indices, using: &random)]
            let numbers = Int.random(in: 0..<100, using: &random)..<Int.random(in: 100...200, using: &random)
            let range = KeyRange(Queue.key(numbers.lowerBound), Queue.key(numbers.upperBound))
            let expected = numbers.filter(state.live.contains).map(Queue.key)
            let limit = ScanLimit(entries: 2, valueBytes: 1, isReversed: Bool.random(using: &random))
            let found = try allPages(of: range, at: state.time, limit, queue).entries.map(\.key)
            expectEqual(found, limit.isReversed ? expected.reversed() : expected)
            try expectEqual(
                allPages(of: range, at: state.time, .counting, queue).counted.valueBytes,
                2 * expected.count
            )
            try expectEqual(queue.isUnchanged(range, since: state.time), state.written.isDisjoint(with: numbers))
        }
    }

    private func allPages(of range: KeyRange, at time: UInt64, _ limit: ScanLimit, _ queue: Queue) throws -> EntryPage {
        var all = EntryPage(entries: [], next: limit.isReversed ? range.upper : range.lower)
        while let next = all.next {
            let rest = limit.isReversed ? KeyRange(range.lower, next) : KeyRange(next, range.upper)
            let page = try queue.machine.entries(
                in: rest,
                at: Timestamp(time),
                limit: limit,
                budget: ReadBudget(rows: 90)
            )
            all = all.followed(by: page)
        }
        return all
    }
}
