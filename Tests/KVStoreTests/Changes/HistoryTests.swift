import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Changes: every write.
@Suite struct HistoryTests {
    private static let a = [KeySpace.namespaces, 1]
    private static let b = [KeySpace.domain, 0x80, 0x00, 1]

    /// Reads all pages up to 100, each as its writes.
    private func pages(of machine: StateMachine, limit: ScanLimit) throws -> [[ReadEntry]] {
        var request = ChangesRequest(range: KeyRange(bytes("a"), bytes("z")), after: .zero, through: 100, limit: limit)
        request.includesEveryWrite = true
        var pages: [[ReadEntry]] = []
        while request.after < 100 {
            let page = try machine.changes(request)
            pages.append(page.entries.map { ReadEntry($0) })
            request.from = page.isWhole ? nil : page.entries.last.map { .init(timestamp: $0.timestamp, key: $0.key) }
            (request.after, request.through) = page.isWhole ? (page.through, 100) : (request.after, page.through)
        }
        return pages
    }

    private func history(
        _ started: StartedCluster,
        after cursor: Timestamp,
        in range: KeyRange = KeySpace.everything,
        limit: Int = 100,
        at node: UInt64 = 1,
        wait: Duration = .zero,
        meanwhile: () throws -> Void = {}
    ) throws -> Changes {
        var response: Result<Changes, TransactionError>?
        started.cluster.loop(node).history(in: range, after: cursor, limit: limit, wait: wait, ticket: .init()) {
            response = $0
        }
        try meanwhile()
        started.cluster.run(milliseconds: 20_000) { response != nil }
        return try require(response).get()
    }

    @Test func pagesHaveWholeCommitsWithEachWritesOwnValue() throws {
        let machine = try open(EngineFixture(.memory).engine)
        try machine.step(once(at: 10, draft(.put("a", "1"), .put("b", "1"), .put("c", "1"))))
        try machine.step(once(at: 20, draft(.put("a", "2"), .delete("never"))))
        try machine.step(once(at: 30, draft(.delete("a"))))
        try machine.step(once(at: 40, draft(.put("a", "4"), .delete("b"))))
        try machine.step(once(at: 101, draft(.put("a", "5"))))
        let commits: [[ReadEntry]] = [
            [
                ReadEntry(key: "a", value: "1", version: 10),
                ReadEntry(key: "b", value: "1", version: 10),
                ReadEntry(key: "c", value: "1", version: 10),
            ],
            [ReadEntry(key: "a", value: "2", version: 20)],
            [ReadEntry(key: "a", value: nil, version: 30)],
            [ReadEntry(key: "a", value: "4", version: 40), ReadEntry(key: "b", value: nil, version: 40)],
        ]
        try expectEqual(pages(of: machine, limit: ScanLimit(entries: 1)), commits)
        try expectEqual(
            pages(of: machine, limit: ScanLimit(entries: 3)),
            [commits[0], commits[1] + commits[2], commits[3]]
        )
        let all = Array(commits.joined())
        try expectEqual(pages(of: machine, limit: ScanLimit()), [all])
        try expectEqual(pages(of: machine, limit: ScanLimit(bytes: 1)), all.map { [$0] })
    }

    @Test(arguments: EngineKind.allCases)
    func aCounterIsReportedWithItsSumAfterEachAddition(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let machine = try open(fixture.engine)
        let drafts = [
            draft(.add("n", 5)), draft(.add("n", 0)), draft(.add("n", -7)), draft(.delete("n")), draft(.put("n", "x")),
            draft(.delete("n")), draft(.add("n", 1)), draft(.add("n", 1)),
        ]
        for (timestamp, draft) in zip(UInt64(1)..., drafts) { try machine.step(once(at: timestamp, draft)) }
        try machine.step(once(at: 101, draft(.add("n", 9))))
        let expected = [
            ReadEntry(key: "n", value: "5", version: 1),
            ReadEntry(key: "n", value: "5", version: 2),
            ReadEntry(key: "n", value: "-2", version: 3),
            ReadEntry(key: "n", value: nil, version: 4),
            ReadEntry(key: "n", value: "x", version: 5),
            ReadEntry(key: "n", value: nil, version: 6),
            ReadEntry(key: "n", value: "1", version: 7),
            ReadEntry(key: "n", value: "2", version: 8),
        ]
        for limit in [1, 2, 100] {
            let writes = try pages(of: machine, limit: ScanLimit(entries: limit)).flatMap { $0 }
            expectEqual(writes, expected)
        }
        withExtendedLifetime(fixture) {}
    }

    @Test func everyNodeReportsTheWritesOfSeveralPartitionsInCommitOrder() throws {
        let started = try StartedCluster()
        let start = try started.timestamp()
        var expected: [Changes.Change] = []
        for (value, keys) in zip(UInt8(0)..., [[Self.a], [Self.a, Self.b], [Self.b], [Self.a], [Self.a]]) {
            let version = try started.committed(keys.map { .init(key: $0, .put([value])) })
            expected += keys.map { .init(key: $0, timestamp: version, entry: .init(.bytes([value]), version: version)) }
        }
        for (node, limit) in [(UInt64(1), 100), (2, 1), (3, 12)] {
            var pages = [try history(started, after: start, limit: limit, at: node)]
            while let last = pages.last, !last.isComplete {
                pages.append(try history(started, after: last.next, limit: limit, at: node))
            }
            expectEqual(pages.flatMap(\.entries), expected)
        }
        started.cluster.end()
    }

    @Test func aWaitingSubscriberIsNotLimitedToTenResponsesPerSecond() throws {
        let started = try StartedCluster()
        var cursor = try started.timestamp()
        for round in 0..<5 as Range<UInt8> {
            var committedAt: UInt64 = 0
            let changes = try history(started, after: cursor, in: KeyRange(Self.a, Self.a + [0]), wait: .seconds(9)) {
                started.cluster.run(milliseconds: 20)
                _ = try started.committed([.init(key: Self.a, .put([round]))])
                committedAt = started.cluster.nanoseconds
            }
            expectEqual(changes.entries.count, 1)
            expectComparison(started.cluster.nanoseconds - committedAt, <, 30_000_000)
            cursor = changes.next
        }
        started.cluster.end()
    }

    @Test func aCursorBelowTheSafePointIsRefusedAlthoughItsWritesAreInMemory() throws {
        var options = StoreLoopOptions()
        options.transactions.collection.waitTicks = 50
        options.transactions.collection.retention = .seconds(2)
        let started = try StartedCluster(options: options)
        let start = try started.timestamp()
        let range = KeyRange(Self.a, Self.a + [0])
        for value in 0..<2 as Range<UInt8> { _ = try started.committed([.init(key: Self.a, .put([value]))]) }
        try expectEqual(history(started, after: start, in: range).entries.count, 2)
        started.cluster.run(milliseconds: 15_000)
        expectThrows(TransactionError.snapshotTooOld) { try history(started, after: start, in: range) }
        started.cluster.end()
    }

    /// An older program must refuse these requests, and not mistake them for the plain ones.
    @Test func historyAndReverseScansHaveTagsOfTheirOwn() throws {
        let range = KeyRange([1], [9])
        var limit = ScanLimit()
        var changes = ChangesRequest(range: range, after: 7, through: 9, limit: limit)
        let plain: [PartitionRequest] = [.changes(changes), .scan(range, at: 8, limit: limit)]
        changes.includesEveryWrite = true
        limit.isReversed = true
        for (old, new) in zip(plain, [PartitionRequest.changes(changes), .scan(range, at: 8, limit: limit)]) {
            try expectEqual(PartitionRequest(encoded: new.encoded()), new)
            let differences = try zip(old.encoded(), new.encoded()).filter { $0 != $1 }
            try requireComparison(differences.count, ==, 1)
            expectComparison(differences[0].1, >, 12)
        }
    }
}
