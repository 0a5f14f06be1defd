import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Changes: response contents.
@Suite struct ChangeListTests {
    private func expectPage(
        of writes: [ChangeList.Write],
        limit: Int,
        has expected: [ChangeList.Write],
        through: Timestamp
    ) {
        let page = ChangeList(writes: writes[...], through: Timestamp(50)).page(limit: limit)
        expectEqual(Array(page.writes), expected, "limit \(limit)")
        expectEqual(page.through, through, "limit \(limit)")
    }

    @Test func aPageHasAtLeastOneWholeCommitAndTheLastWriteOfEachKey() {
        let writes: [ChangeList.Write] = [
            .write("a", at: 21), .write("b", at: 21), .write("a", at: 30), .write("c", at: 41), .write("d", at: 41),
            .write("e", at: 41),
        ]
        expectPage(of: writes, limit: 1, has: [.write("a", at: 21), .write("b", at: 21)], through: 21)
        for limit in [2, 4] {
            expectPage(of: writes, limit: limit, has: [.write("b", at: 21), .write("a", at: 30)], through: 30)
        }
        expectPage(
            of: writes,
            limit: 5,
            has: [
                .write("b", at: 21), .write("a", at: 30), .write("c", at: 41), .write("d", at: 41), .write("e", at: 41),
            ],
            through: 50
        )
    }

    @Test func writesToOneKeyCountOnceAgainstTheLimit() {
        let writes: [ChangeList.Write] = [
            .write("a", at: 1), .write("a", at: 2), .write("a", at: 3), .write("a", at: 4),
        ]
        expectPage(of: writes, limit: 1, has: [.write("a", at: 4)], through: 50)
        expectPage(of: [], limit: 1, has: [], through: 50)
    }
}

extension ChangesRequest.Position {
    static func write(_ key: String, at timestamp: Timestamp) -> Self { Self(timestamp: timestamp, key: bytes(key)) }
}

/// Changes: scanning a partition.
@Suite struct ChangeScanTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    private func request(after: UInt64, limit: ScanLimit = ScanLimit()) -> ChangesRequest {
        ChangesRequest(range: KeyRange(bytes("a"), bytes("z")), after: Timestamp(after), through: 100, limit: limit)
    }

    private func reported(_ page: ChangesPage) -> [ReadEntry] { page.entries.map { ReadEntry($0) } }

    @Test func deletionsAreReportedAndLaterWritesAreNot() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("b", "1"), .add("n", 1))))
        try machine.step(once(at: 20, draft(.delete("b"), .delete("never"), .add("n", 1))))
        try machine.step(once(at: 30, draft(.put("c", "1"))))
        try machine.step(once(at: 101, draft(.put("a", "2"), .add("n", 5))))
        expectEqual(
            reported(try machine.changes(request(after: 0))),
            [
                ReadEntry(key: "a", value: "1", version: 10),
                ReadEntry(key: "b", value: nil, version: 20),
                ReadEntry(key: "n", value: "2", version: 20),
                ReadEntry(key: "c", value: "1", version: 30),
            ]
        )
        expectEqual(reported(try machine.changes(request(after: 20))), [ReadEntry(key: "c", value: "1", version: 30)])
        expectEqual(reported(try machine.changes(request(after: 30))), [])
    }

    @Test func aCommitTooLargeForOneResponseIsContinuedBeforeLaterCommits() throws {
        let value = String(repeating: "x", count: 100)
        try machine.step(once(at: 10, draft(.put("a", value), .put("b", value), .put("c", value))))
        try machine.step(once(at: 20, draft(.put("b", "later"))))
        var request = request(after: 0, limit: ScanLimit(bytes: 150))
        let first = try machine.changes(request)
        expectEqual(first.entries.map(\.key), [bytes("a"), bytes("b")])
        expect(!first.isWhole)
        expectEqual(first.through, 10)
        request.through = first.through
        request.from = .init(timestamp: 10, key: bytes("b"))
        let second = try machine.changes(request)
        expectEqual(reported(second), [ReadEntry(key: "c", value: value, version: 10)])
        expect(second.isWhole)
        expectEqual(second.through, 10)
        expectEqual(
            reported(try machine.changes(self.request(after: 10))),
            [ReadEntry(key: "b", value: "later", version: 20)]
        )
    }

    @Test(arguments: [1, 4, 7])
    func aboveTheLimitTheEarliestWritesAreKeptUpToACommitBoundary(most: Int) throws {
        for timestamp in 1...40 as ClosedRange<UInt64> {
            try machine.step(once(at: timestamp, draft(.put("k\(timestamp % 7)", "x"), .add("n", 1))))
        }
        var scan = try machine.scanChanges(in: KeyRange(bytes("a"), bytes("z")), after: 10, maxWrites: most)
        let list = try scan.run()
        let commits = UInt64(most + 1) / 2
        expectEqual(list.through, Timestamp(10 + commits))
        expectEqual(list.writes.map(\.timestamp.rawValue), (11...10 + commits).flatMap { [$0, $0] })
    }

    @Test func theRangesKeysPossiblyAMillionTimersBypassTheCache() throws {
        let snapshot = WatchedSnapshot(try EngineFixture(.memory).engine.snapshot())
        let keys = PartitionKeys(PartitionID(1))
        var scan = try ChangeScan(keys, snapshot, in: KeyRange(bytes("a"), bytes("z")), after: 10, maxWrites: 100)
        _ = try scan.run()
        expectAll(snapshot.cached) { $0 == keys.all(PartitionKeys.Space.history) }
    }
}

/// Records reads that go through the cache. Used by one thread.
private final class WatchedSnapshot: EngineSnapshot, @unchecked Sendable {
    private let snapshot: any EngineSnapshot
    private(set) var cached: [KeyRange?] = []

    init(_ snapshot: any EngineSnapshot) { self.snapshot = snapshot }

    func withValue<R>(of key: [UInt8], _ body: (Span<UInt8>) -> R) throws(EngineError) -> R? {
        try snapshot.withValue(of: key, body)
    }

    func iterator(over range: KeyRange?, caching: CacheUse) throws(EngineError) -> any EngineIterator {
        if case .fill = caching { cached.append(range) }
        return try snapshot.iterator(over: range, caching: caching)
    }
}
