import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Transactions: reverse scans.
@Suite struct ReverseScanTests {
    private func all(
        in range: KeyRange,
        entries: Int,
        _ scan: (KeyRange, ScanLimit) throws -> EntryPage
    ) rethrows -> [EntryPage.Entry] {
        var limit = ScanLimit(entries: entries)
        limit.isReversed = true
        var found: [EntryPage.Entry] = []
        var end: [UInt8]? = range.upper
        while let upper = end {
            let page = try scan(KeyRange(range.lower, upper), limit)
            expectComparison(page.entries.count, <=, entries)
            found = found + page.entries
            end = page.next
        }
        return found
    }

    @Test(arguments: EngineKind.allCases)
    func pagesEqualTheForwardScanAtEveryTimestamp(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let machine = try open(fixture.engine)
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("b", "1"), .put("b\0", "1"), .add("n", 1))))
        // More keys without a value than a page skips.
        let many = (0..<300).map { TransactionDraft.Change(key: bytes("c\($0)"), .put([1])) }
        try machine.step(once(at: 20, TransactionDraft(changes: many)))
        try machine.step(once(at: 30, TransactionDraft(changes: many.map { .init(key: $0.key, .delete) })))
        try machine.step(once(at: 40, draft(.put("a", "2"), .delete("b"), .add("n", 1), .put("z", "1"))))
        let scans: [(KeyRange, Timestamp, ScanLimit) throws -> EntryPage] = [
            { try machine.entries(in: $0, at: $1, limit: $2) },
            { try machine.reader.entries(in: $0, at: $1, limit: $2) },
        ]
        for (lower, upper) in [("a", "z"), ("b", "n"), ("0", "zz"), ("0", "a")] {
            let range = KeyRange(bytes(lower), bytes(upper))
            for (timestamp, entries) in [(Timestamp(10), 1), (20, 100), (30, 2), (40, 1)] {
                let forward = try machine.reader.entries(in: range, at: timestamp, limit: ScanLimit(entries: 1_000))
                for scan in scans {
                    let found = try all(in: range, entries: entries) { try scan($0, timestamp, $1) }
                    expectEqual(found, forward.entries.reversed())
                }
            }
        }
        withExtendedLifetime(fixture) {}
    }

    @Test func aScanCrossesPartitionsBackwards() throws {
        let started = try StartedCluster()
        let keys = stride(from: UInt8(0), to: 255, by: 20).map { [KeySpace.domain, $0, 0] }
        let version = try started.committed(keys.map { .init(key: $0, .put([1])) })
        // The largest limit is one whose forward scans leave the loop.
        for (node, entries) in [(UInt64(1), 1), (2, 3), (3, 10_000)] {
            let found = try all(in: KeySpace.domainKeys, entries: entries) { range, limit in
                var page: Result<EntryPage, TransactionError>?
                started.cluster.loop(node).scan(range, at: version, limit: limit, patience: .seconds(5)) { page = $0 }
                started.cluster.run(milliseconds: 20_000) { page != nil }
                return try require(page).get()
            }
            expectEqual(found.map(\.key), keys.reversed())
        }
        started.cluster.end()
    }
}
