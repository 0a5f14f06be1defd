import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Transactions: garbage collection.
@Suite struct GarbageCollectionTests {
    let fixture: EngineFixture
    let machine: StateMachine

    init() throws {
        fixture = try EngineFixture(.memory)
        machine = try open(fixture.engine)
    }

    private func rows(_ space: UInt8) throws -> Int {
        try fixture.engine.contents().filter { $0.key[9] == space }.count
    }

    @Test func theVersionVisibleAtTheSafePointIsKeptAndOlderOnesAreRemoved() throws {
        for timestamp in [20, 25, 30, 40] as [UInt64] {
            try machine.step(once(at: timestamp, draft(.put("a", "\(timestamp)"), .add("n", 1))))
        }
        try machine.step(once(at: 41, draft(.put("b", "1"))))
        try machine.step(once(at: 42, draft(.delete("b"))))
        try expectEqual(rows(5), 3 + 4 + 1)
        try expectEqual(machine.step(collect(27)), .done)
        try expectEqual(rows(5), 2 + 3 + 1)
        try expectEqual(machine.at(27, "a"), ReadValue(value: "25", version: 25))
        try expectEqual(machine.at(27, "n"), ReadValue(value: "2", version: 25))
        try expectEqual(machine.step(collect(50)), .done)
        // A counter keeps its last addition.
        try expectEqual(rows(5), 1)
        try expectEqual(rows(4), 2)
        try machine.step(once(at: 60, draft(.add("n", 1), .put("b", "2"))))
        try expectEqual(
            machine.range("a", "z", at: 59),
            [ReadEntry(key: "a", value: "40", version: 40), ReadEntry(key: "n", value: "4", version: 40)]
        )
        try expectEqual(
            machine.range("a", "z", at: 60),
            [
                ReadEntry(key: "a", value: "40", version: 40),
                ReadEntry(key: "b", value: "2", version: 60),
                ReadEntry(key: "n", value: "5", version: 60),
            ]
        )
    }

    @Test func expiredUnsettledCommitsAreFoundAFewRecordsAtATime() throws {
        try machine.step(once(at: 5, draft(.put("b", "0"))))
        try machine.step(prepare(70, primary: "a", deadline: 30, draft(.put("a", "1"))))
        try machine.step(commit(70, primary: "a", at: 20, participants: ["x", "y"]))
        try machine.step(prepare(71, primary: "c", deadline: 30, draft(.put("c", "1"))))
        try machine.step(prepare(72, primary: "d", deadline: 30, draft(.put("d", "1"))))
        try machine.step(decide(72, primary: "d", now: 2_000, mustEnd: true))
        let whole = GarbageCollectionCursor(key: [])
        try expectEqual(machine.reader.unsettled(from: whole, before: 30, limit: 100).found, [])
        let commit = UnsettledCommit(
            id: 70,
            primary: bytes("a"),
            timestamp: 20,
            participants: [bytes("x"), bytes("y")]
        )
        try expectEqual(
            machine.reader.unsettled(from: whole, before: 31, limit: 100),
            .init(found: [commit], next: nil)
        )
        var found: [UnsettledCommit] = []
        var position: GarbageCollectionCursor? = whole
        var pages = 0
        while let start = position {
            let page = try machine.reader.unsettled(from: start, before: 31, limit: 1)
            found += page.found
            position = page.next
            pages += 1
        }
        expectEqual(found, [commit])
        expectEqual(pages, 4)
        try machine.step(settle(70, primary: "a"))
        try expectEqual(machine.reader.unsettled(from: whole, before: 31, limit: 100).found, [])
    }

    @Test func aTombstoneIsKeptWhileItHidesAnOlderVersion() throws {
        try machine.step(once(at: 5, draft(.put("a", "0"))))
        try machine.step(once(at: 10, draft(.put("a", "1"))))
        try machine.step(once(at: 20, draft(.delete("a"))))
        try machine.step(once(at: 30, draft(.put("a", "2"))))
        try machine.step(collect(7))
        try expectEqual(rows(5), 3)
        try expectNil(machine.at(25, "a"))
        // The smallest possible batches.
        try expectEqual(machine.step(collect(25, limit: 1)), .done)
        try expectNil(machine.at(25, "a"))
        try machine.step(collect(25, from: machine.facts.sweep ?? [], limit: 1))
        try expectNil(machine.at(25, "a"))
        try expectEqual(machine.at(30, "a"), ReadValue(value: "2", version: 30))
        try machine.step(collect(25))
        try expectEqual(rows(5), 0)
    }

    @Test func readsBelowTheSafePointFailAndTheSafePointNeverDecreases() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"))))
        try machine.step(once(at: 20, draft(.put("a", "2"))))
        try machine.step(collect(15))
        try machine.step(collect(12))
        expectEqual(machine.facts.safePoint, Timestamp(15))
        let error = StateMachineError.belowSafePoint(Timestamp(15))
        expectThrows(error) { try machine.at(14, "a") }
        expectThrows(error) { try machine.at(14, "b") }
        expectThrows(error) { try machine.range("a", "b", at: 14) }
        try expectEqual(machine.at(15, "a"), ReadValue(value: "1", version: 10))
        let query = ReadQuery.entries([bytes("a")], at: Timestamp(14))
        try expectEqual(query.evaluate(from: machine), .tooOld(safePoint: Timestamp(15)))
        // Garbage collection sees earlier writes of its own batch.
        try expectEqual(
            machine.steps(once(at: 30, draft(.delete("a"))), collect(40), once(at: 50, draft(.put("c", "1")))),
            [committed(30), .done, committed(50)]
        )
        try expectEqual(rows(4), 1)
        try expectEqual(rows(5), 0)
    }

    @Test func recordsAreRemovedOnceAllParticipantsAreNotifiedAndNoStepCanStillArrive() throws {
        try machine.step(once(at: 10, deadline: 100, draft(.put("a", "1"))), id: 1)
        try machine.step(prepare(2, primary: "b", deadline: 100, draft(.put("b", "1"))))
        try machine.step(commit(2, primary: "b", at: 20, participants: ["z"]))
        try machine.step(prepare(3, primary: "c", deadline: 100, draft(.put("c", "1"))))
        try machine.step(prepare(4, primary: "d", deadline: 100, draft(.put("d", "1"))))
        try machine.step(decide(4, primary: "d", mustEnd: true))
        try machine.step(prepare(5, primary: "e", deadline: 100, draft(.put("e", "1"))))
        try machine.step(commit(5, primary: "e", at: 30))
        try expectEqual(rows(6), 5)
        try machine.step(collect(0, records: 100))
        try expectEqual(rows(6), 5)
        try machine.step(collect(0, records: 101))
        // Transaction 2 is unsettled and 3 is undecided.
        try expectEqual(rows(6), 2)
        try expectEqual(machine.step(decide(2, primary: "b", mustEnd: true)), committed(20))
        try expectEqual(machine.step(settle(2, primary: "b")), .done)
        try machine.step(collect(0, records: 101))
        try expectEqual(rows(6), 1)
        // The steps that these records barred are now past their deadline.
        try expectEqual(machine.step(prepare(4, primary: "d", deadline: 100, draft(.put("d", "1")))), .tooLate)
        try expectEqual(machine.step(once(at: 50, deadline: 100, draft(.put("a", "2"))), id: 9), .tooLate)
        try expectEqual(machine.step(commit(3, primary: "c", at: 90)), committed(90))
    }

    @Test(arguments: [1, 2, 3, 7])
    func manySmallGarbageCollectionsEqualOneLargeOne(limit: Int) throws {
        let otherFixture = try EngineFixture(.memory)
        let other = try open(otherFixture.engine)
        for machine in [machine, other] {
            for timestamp in 1...40 as ClosedRange<UInt64> {
                let key = ["a", "b\u{0}", "b", "c"][Int(timestamp % 4)]
                try machine.step(once(at: timestamp, deadline: 90, draft(.put(key, "x"), .add("n", 1))))
            }
            try machine.step(once(at: 50, draft(.delete("a"), .delete("n"))))
        }
        try other.step(collect(60, records: 95))
        var count = 0
        repeat {
            try machine.step(collect(60, records: 95, from: machine.facts.sweep ?? [], limit: limit))
            count += 1
            try expectEqual(machine.range("a", "z", at: 60), other.range("a", "z", at: 60))
        } while machine.facts.sweep != nil
        expectComparison(count, >=, 100 / limit)
        let kept = { (fixture: EngineFixture) in try fixture.engine.contents().filter { (4...8).contains($0.key[9]) } }
        try expectEqual(kept(fixture), kept(otherFixture))
        try expectEqual(rows(5), 0)
        // Only the deletion's record remains, because its deadline is far away.
        try expectEqual(rows(6), 1)
    }

    @Test(arguments: [[0, 0], [5, 9, 9, 9, 9]])
    func garbageCollectionHasTheSameResultInOneBatchAndInSeveral(safePoints: [UInt64]) throws {
        let other = try open(EngineFixture(.memory).engine)
        // All but the last cover only part of the data.
        let sweeps = safePoints.enumerated().map { number, safePoint in
            collect(safePoint, limit: number + 1 < safePoints.count ? number + 1 : 1_000)
        }
        for machine in [machine, other] {
            for timestamp in 1...8 as ClosedRange<UInt64> {
                try machine.step(once(at: timestamp, draft(.put("a", "x"))))
            }
        }
        for sweep in sweeps { try machine.step(sweep) }
        let first = other.state.position.index.next.rawValue
        _ = try other.apply(try sweeps.enumerated().map { try Entry(first + UInt64($0.offset), $0.element) })
        try expectEqual(other.checksum(), machine.checksum())
    }

    @Test func pagesResumeAtTheirCursorEvenAcrossAbsentKeys() throws {
        for number in 0..<100 { try machine.step(once(at: 10, draft(.put("k\(100 + number)", "\(number)")))) }
        for number in 0..<98 { try machine.step(once(at: 20, draft(.delete("k\(100 + number)")))) }
        let range = KeyRange(bytes("k"), bytes("l"))
        func all(at timestamp: UInt64, _ limit: ScanLimit) throws -> [String] {
            var found: [String] = []
            var from = range.lower
            for _ in 0..<200 {
                let page = try machine.reader.entries(
                    in: KeyRange(from, range.upper),
                    at: Timestamp(timestamp),
                    limit: limit
                )
                expectComparison(page.entries.count, <=, limit.entries)
                found += page.entries.map { String(decoding: $0.key, as: UTF8.self) }
                guard let next = page.next else { return found }
                from = next
            }
            return found
        }
        for limit in [ScanLimit(entries: 1), ScanLimit(entries: 7), ScanLimit(bytes: 10), ScanLimit()] {
            try expectEqual(all(at: 15, limit), (0..<100).map { "k\(100 + $0)" })
            try expectEqual(all(at: 25, limit), ["k198", "k199"])
            try expectEqual(all(at: 5, limit), [])
        }
        expectThrows(StateMachineError.self) {
            try machine.reader.entries(in: range, at: .max, limit: .init(entries: 0))
        }
    }
}
