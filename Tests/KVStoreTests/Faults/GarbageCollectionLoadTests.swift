import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct GarbageCollectionLoadTests {
    private static let key = FaultCluster.keys[1]

    /// The clients write eight times as many versions as the minimum pace could visit.
    @Test func theBacklogLevelsOffUnderLoad() throws {
        let nodes = try FaultCluster { options in
            options.transactions.collection.retention = .seconds(1)
            options.transactions.collection.waitTicks = 100
            options.transactions.collection.pieceRows = 5
        }
        var backlogs: [Int] = []
        var stored: [Int] = []
        for round in 0..<300 {
            let changes: [TransactionDraft.Change] = (0..<10).map { number in
                .init(key: Self.key + [number], number < 5 ? .add(.init(1)) : .put([number]))
            }
            try expectNil(nodes.commit(changes))
            nodes.cluster.run(milliseconds: 45)
            guard round % 10 == 9 else { continue }
            backlogs.append(nodes.loops.reduce(0) { $0 + $1.collectionBacklog })
            stored.append(try nodes.rows(PartitionKeys.Space.history, near: Self.key))
        }
        expectAll(stored, "\(stored) of 3,000") { $0 < 900 }
        expectAll(backlogs, "\(backlogs)") { $0 < 900 }
        expect(backlogs.contains { $0 > 100 }, "\(backlogs)")
        try expectEqual(nodes.rows(PartitionKeys.Space.records, near: Self.key), 300)
        nodes.run(seconds: 20)
        expectEqual(nodes.loops.map(\.collectionBacklog), [0, 0, 0])
        try expectEqual(nodes.rows(PartitionKeys.Space.history, near: Self.key), 5)
    }

    /// A model of one partition at the production settings, for two hours: 4,000 donations a second with 6 versions
    /// each, of which removing one costs two rows, and batches that take 30 ms.
    @Test func theDefaultsKeepUpWithFourThousandDonationsOnFourPartitions() {
        let options = GarbageCollectionOptions()
        let perTick = 4_000 * 6 / 100 / 4
        var schedule = GarbageCollectionSchedule(options, at: 0)
        var left = 0
        var waiting = 0
        var longest = 0
        var batch: (rows: Int, endTick: Int)?
        for tick in 0..<720_000 {
            schedule.wrote(perTick, options)
            waiting += perTick
            if let running = batch, tick >= running.endTick {
                left = max(0, left - running.rows)
                schedule.done(options, at: tick, index: LogIndex(UInt64(tick) * 10), isEnd: left == 0)
                batch = nil
            }
            if schedule.isDue(at: tick) {
                // A pass also visits the minute of versions that are retained.
                if left == 0 {
                    left = 2 * waiting + 6_000 * perTick
                    waiting = 0
                }
                batch = (schedule.takeRows(options), tick + 3)
            }
            longest = max(longest, waiting)
        }
        expectComparison(longest, <, 5 * 6_000 * perTick)
    }

    // MARK: Passes

    private func cursor(_ scope: GarbageCollectionCursor.Scope) -> [UInt8] {
        GarbageCollectionCursor(key: [], scope: scope).encoded
    }

    private func rows(_ space: UInt8, _ fixture: EngineFixture) throws -> Int {
        try fixture.engine.contents().filter { $0.key[9] == space }.count
    }

    @Test func versionsAndRecordsHaveSeparatePasses() throws {
        let fixture = try EngineFixture(.memory)
        let machine = try open(fixture.engine)
        for timestamp in UInt64(10)..<30 { try machine.step(once(at: timestamp, draft(.put("k\(timestamp)", "1")))) }
        try machine.step(once(at: 30, draft(.put("k29", "2"))))
        try machine.step(collect(40, records: .max / 4, from: cursor(.records), limit: 5))
        try expectEqual([rows(5, fixture), rows(6, fixture)], [1, 16])
        try machine.step(collect(40, from: cursor(.versions), limit: 5))
        try expectEqual([rows(5, fixture), rows(6, fixture)], [0, 16])
        expectNil(machine.facts.sweep)
        let stored = try require(try open(fixture.engine).facts.recordSweep)
        try machine.step(collect(40, from: stored))
        try expectEqual(rows(6, fixture), 0)
        expectNil(machine.facts.recordSweep)
    }

    @Test func aPassGetsBeyondAKeyWhoseVersionsExpireAsFastAsTheyAreRemoved() throws {
        let fixture = try EngineFixture(.memory)
        let machine = try open(fixture.engine)
        var now: UInt64 = 10
        func add(_ count: Int) throws {
            for _ in 0..<count {
                now += 1
                try machine.step(once(at: now, draft(.add("hot", 1))))
            }
        }
        try add(10)
        var batches = 0
        repeat {
            try machine.step(collect(now, from: machine.facts.sweep ?? cursor(.versions), limit: 2))
            try add(2)
            batches += 1
        } while machine.facts.sweep != nil && batches < 20
        expectEqual(batches, 5)
        try expectEqual(machine.at(now - 1, "hot"), ReadValue(value: "19", version: now - 1))
    }

    @Test(arguments: [false, true]) func aResumedHistoryEndsWithItsTombstone(isDeletedLate: Bool) throws {
        let fixture = try EngineFixture(.memory)
        let machine = try open(fixture.engine)
        for timestamp in UInt64(10)..<16 { try machine.step(once(at: timestamp, draft(.put("a", "1")))) }
        if !isDeletedLate { try machine.step(once(at: 20, draft(.delete("a")))) }
        try machine.step(collect(25, from: cursor(.versions), limit: 2))
        if isDeletedLate { try machine.step(once(at: 30, draft(.delete("a")))) }
        try machine.step(collect(35, from: try require(machine.facts.sweep)))
        // A version that was added behind the cursor must not be uncovered.
        try expectEqual([rows(4, fixture), rows(5, fixture)], isDeletedLate ? [1, 1] : [0, 0])
        try expectNil(machine.at(35, "a"))
        try machine.step(collect(35, from: cursor(.versions)))
        try expectEqual([rows(4, fixture), rows(5, fixture)], [0, 0])
    }

    @Test func everyCursorThatIsReadIsWrittenAsItWas() {
        var random = SeededGenerator(seed: 1)
        var accepted = 0
        for _ in 0..<3_000 {
            let key: [UInt8] = Bool.random(using: &random) ? [] : [7]
            let rest = (0..<Int.random(in: 0...18, using: &random)).map { _ in UInt8.random(in: 0...3, using: &random) }
            guard let cursor = try? GarbageCollectionCursor(key + [0, 1] + rest) else { continue }
            expectEqual(cursor.encoded, key + [0, 1] + rest)
            accepted += 1
        }
        expectComparison(accepted, >, 100)
    }
}
