import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Changes: response contents.
@Suite struct ChangeListTests {
    /// As `b21 a30`; up to 50.
    private func page(_ writes: String, limit: Int) -> String {
        let writes = writes.split(separator: " ").map { word in
            ChangesRequest.Position(
                timestamp: Timestamp(UInt64(word.dropFirst()) ?? 0),
                key: Array(word.prefix(1).utf8)
            )
        }
        let page = ChangeList(writes: writes[...], through: Timestamp(50)).page(limit: limit)
        let reported = page.writes.map { "\(String(decoding: $0.key, as: UTF8.self))\($0.timestamp)" }
        return (reported + ["up to \(page.through)"]).joined(separator: " ")
    }

    @Test(arguments: [
        (1, "a21 b21 up to 21"), (2, "b21 a30 up to 30"), (4, "b21 a30 up to 30"),
        (5, "b21 a30 c41 d41 e41 up to 50"),
    ])
    func aPageHasAtLeastOneWholeCommitAndTheLastWriteOfEachKey(limit: Int, expected: String) {
        expectEqual(page("a21 b21 a30 c41 d41 e41", limit: limit), expected)
    }

    @Test func writesToOneKeyCountOnceAgainstTheLimit() {
        expectEqual(page("a1 a2 a3 a4", limit: 1), "a4 up to 50")
        expectEqual(page("", limit: 1), "up to 50")
    }
}

/// Changes: scanning a partition.
@Suite struct ChangeScanTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    private func request(after: UInt64, limit: ScanLimit = ScanLimit()) -> ChangesRequest {
        ChangesRequest(range: KeyRange(bytes("a"), bytes("z")), after: Timestamp(after), through: 100, limit: limit)
    }

    private func reported(_ page: ChangesPage) -> [String] {
        page.entries.map { change in
            String(decoding: change.key, as: UTF8.self) + "=" + (change.entry?.text ?? "gone@\(change.timestamp)")
        }
    }

    @Test func deletionsAreReportedAndLaterWritesAreNot() throws {
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("b", "1"), .add("n", 1))))
        try machine.step(once(at: 20, draft(.delete("b"), .delete("never"), .add("n", 1))))
        try machine.step(once(at: 30, draft(.put("c", "1"))))
        try machine.step(once(at: 101, draft(.put("a", "2"), .add("n", 5))))
        expectEqual(reported(try machine.changes(request(after: 0))), ["a=1@10", "b=gone@20", "n=2@20", "c=1@30"])
        expectEqual(reported(try machine.changes(request(after: 20))), ["c=1@30"])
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
        expectEqual(reported(second), ["c=\(value)@10"])
        expect(second.isWhole)
        expectEqual(second.through, 10)
        expectEqual(reported(try machine.changes(self.request(after: 10))), ["b=later@20"])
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
