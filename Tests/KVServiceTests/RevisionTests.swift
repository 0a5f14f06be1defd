import KVStore
import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import KVService

/// Revisions, compaction and progress.
@Suite(.timeLimit(.minutes(1)))
struct RevisionTests {
    private func make() async throws -> (World, NamespaceView) {
        let world = World(ModelBackend())
        _ = try await world.service.create("shop", quotaBytes: 1 << 20, hasKeyMetadata: true)
        return (world, try await world.shop)
    }

    @Test func onlyWritesAdvanceTheRevision() async throws {
        let (_, shop) = try await make()
        let put = try await shop.put("a")
        _ = try await shop.renewLease(shop.grant())
        try await shop.keys.delete(b("absent"))
        try await expectEqual(shop.compact(to: put), put)
        try await expectEqual(shop.present().revision, put)
        let deleted = try await shop.keys.delete(KeySelection()).timestamp
        try await expectEqual(shop.present().revision, deleted)
    }

    /// Returns nil if the read cannot begin without a task.
    private func recordWithoutTask(of key: String, _ view: NamespaceView) throws -> CurrentRecord? {
        let result = Mutex<Result<CurrentRecord, any Error>?>(nil)
        _ = view.beginRecordRead(of: b(key)) { found in result.withLock { $0 = found } }
        return try result.withLock { $0 }?.get()
    }

    @Test func aReadWithoutATaskHasTheRevisionOnceTheNodeKnowsTheHistory() async throws {
        let (earlier, created) = try await make()
        let written = try await created.put("a")
        let last = try await created.put("b")
        let world = World(earlier.model)
        let shop = try await world.shop
        try expectNil(recordWithoutTask(of: "a", shop))
        try await expectEqual(shop.record(of: b("a")).revision, last)
        let found = try require(try recordWithoutTask(of: "a", shop))
        expectEqual(found.record?.modified, written)
        expectEqual(found.revision, last)
        try expectNil(recordWithoutTask(of: "a", shop.limited(to: b("b"))))
        try await world.service.delete("shop")
        expectThrows(ServiceError(.namespaceNotFound)) { try recordWithoutTask(of: "a", shop) }
    }

    /// Returns a namespace without its ``HistoryRecord``, as stored below level 6, on a node that has just started.
    private func makeWithoutHistoryRecord() async throws -> (World, NamespaceView) {
        let (earlier, shop) = try await make()
        _ = try await earlier.service.database.transact { $0.delete(shop.layout.key(.history)) }
        let world = World(earlier.model)
        return (world, try await world.shop)
    }

    @Test func compactionCreatesAMissingHistoryRecord() async throws {
        let (world, shop) = try await makeWithoutHistoryRecord()
        let put = try await shop.put("a")
        _ = try await shop.compact(to: put)
        try await expectEqual(shop.floor(in: world.service.database.snapshot()), put)
    }

    @Test func creatingTheHistoryRecordNeverTakesTheRevisionBack() async throws {
        let (world, shop) = try await makeWithoutHistoryRecord()
        let put = try await shop.put("a")
        let before = try await shop.present().revision
        try await shop.prepareHistory()
        let after = try await shop.present().revision
        expectComparison(put, <, before)
        expectComparison(before, <, after)
        try await expectEqual(World(world.model).shop.present().revision, after)
    }

    @Test(arguments: World.Break.allCases)
    func aNewEpochHasANewRevision(kind: World.Break) async throws {
        let (world, old) = try await make()
        let put = try await old.put("a")
        let shop = try await world.after(kind).shop
        let revision = try await shop.present().revision
        expectComparison(revision, >, put)
        try await expectEqual(shop.record(of: b("a")).revision, revision)
        await expectThrows(CompactedError(floor: revision)) { try await shop.value(at: put) }
        try await shop.put("a", "2")
        try await expectEqual(shop.value(at: revision), "1")
        try await expectEqual(shop.events(from: revision), [[.put(key: "a", value: "2")]])
    }

    @Test func aRevisionFromBeforeTheNamespaceIsCompacted() async throws {
        let (_, shop) = try await make()
        let put = try await shop.put("a")
        for foreign in [Timestamp(2), Timestamp(shop.namespace.id.rawValue - 1)] {
            await expectThrows(CompactedError(floor: put)) { try await shop.value(at: foreign) }
            await expectThrows(CompactedError(floor: put)) { try await shop.events(from: foreign) }
        }
        try await expectNil(shop.value(at: Timestamp(1)))
        try await expectEqual(shop.events(from: Timestamp(1)), [[.put(key: "a", value: "1")]])
    }

    @Test func anOldRevisionLastsForTheRetentionAfterTheNextCommit() async throws {
        let (world, shop) = try await make()
        try await shop.put("gone")
        let old = try await shop.run { $0.writes = [.init(key: b("a"), .put([49])), .init(key: b("gone"), .delete)] }
            .timestamp
        world.model.advance(by: .seconds(7_200))
        world.model.forget(before: try await world.now)
        let next = try await shop.put("a", "2")
        try await expectEqual(shop.value(at: old), "1")
        try await expectEqual(
            shop.events(from: old),
            [[.put(key: "a", value: "1"), .delete(key: "gone")], [.put(key: "a", value: "2")]]
        )
        try await expectEqual(shop.events(from: Timestamp(old.rawValue + 1)), [[.put(key: "a", value: "2")]])
        world.model.forget(before: next)
        await expectThrows(TransactionError.snapshotTooOld) { try await shop.value(at: old) }
        try await expectEqual(code { try await shop.events(from: old) }, .cursorExpired)
        try await expectEqual(shop.compactRevision(after: old), next)
    }

    @Test func everyNodeRefusesWhatIsBelowTheFloorButBackupsCanReadIt() async throws {
        let (world, first) = try await make()
        let shop = try await World(world.model).shop
        let old = try await shop.put("a")
        let floor = try await shop.put("a", "2")
        let last = try await shop.put("a", "3")
        try await expectEqual(code { try await first.limited(to: b("a")).compact(to: floor) }, .outsidePrefix)
        await expectThrows(FutureRevisionError()) { try await first.compact(to: Timestamp(last.rawValue + 1)) }
        try await expectEqual(first.compact(to: floor), last)
        await expectThrows(CompactedError(floor: floor)) { try await shop.compact(to: floor) }
        await expectThrows(CompactedError(floor: floor)) { try await shop.value(at: old) }
        await expectThrows(CompactedError(floor: floor)) { try await shop.events(from: old) }
        await expectThrows(TransactionError.snapshotTooOld) { try await shop.keys.get(b("a"), at: old) }
        await expectThrows(TransactionError.snapshotTooOld) {
            try await shop.revert(KeySelection(), to: old, cursor: nil, isPreview: false)
        }
        try await expectEqual(
            code { try await shop.watch(KeySelection(), after: shop.cursor(at: old)) },
            .cursorExpired
        )
        try await expectEqual(shop.value(at: floor), "2")
        try await expectEqual(shop.events(from: floor), [[.put(key: "a", value: "2")], [.put(key: "a", value: "3")]])
        try await expectEqual(world.service.database.snapshot(at: old).get(shop.scope.stored(b("a")))?.version, old)
    }

    @Test func compactionFreesTheQuotaUpToALimit() async throws {
        let (world, shop) = try await make()
        let value = String(repeating: "x", count: 100_000)
        for _ in 0..<11 { try await shop.put("a", value) }
        expect(try await world.measured().namespace.isOverQuota)
        let floor = try await shop.put("b")
        try await shop.put("a", value)
        _ = try await shop.compact(to: floor)
        for _ in 0..<2 { expect(try await 200_000..<210_000 ~= world.measured().namespace.usage.bytes) }
        _ = try await shop.compact(to: shop.present().revision)
        expect(try await 100_000..<110_000 ~= world.measured().namespace.usage.bytes)
        shop.runtime.countWritten(rows: 0, bytes: 257 << 20)
        expect(try await world.measured().namespace.isOverQuota)
    }

    @Test func previousRecordsTakeOneReadAndAreLimitedInSize() async throws {
        let (world, shop) = try await make()
        try await shop.put("a", "0")
        for key in 0..<6 { try await shop.put("large\(key)", String(repeating: "x", count: 1_000_000)) }
        var watch = try await shop.watch(KeySelection(), from: nil, shop.present(), in: nil)
        for (key, value) in [("a", "1"), ("b", "2"), ("a", "3"), ("b", "4")] { try await shop.put(key, value) }
        for key in 0..<6 { try await shop.keys.delete(b("large\(key)")) }
        let commits = try await watch.nextEnvelopes(wait: .zero).commits
        let trips = try await world.model.trips {
            let previous = try await shop.previousRecords(of: commits[..<4]) { _ in }
            expectEqual(previous.map { $0[0].map { text($0.value) } }, ["0", nil, "1", "2"])
        }
        expectEqual(trips.count, 1)
        var reserved = 0
        let large = try await shop.previousRecords(of: commits[4...]) { reserved += $0 }
        expectEqual(large.map { $0[0]?.value.count }, Array(repeating: 1_000_000, count: 4))
        expectComparison(reserved, >, 4_000_000)
    }

    /// The model's clock stands still, so no wait ends by itself.
    @Test func progressFollowsTheEventsAndWakesIdleWatches() async throws {
        let (_, shop) = try await make()
        let group = WatchGroup()
        let log = Log()
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for key in ["a", "idle", "other"] {
                let opened = try await shop.watch(KeySelection(key: b(key)), from: nil, shop.present(), in: group)
                tasks.addTask {
                    var watch = opened
                    while !Task.isCancelled {
                        let commits = try await watch.next(wait: .seconds(30)).plainCommits
                        log.commits.withLock { $0 += commits }
                    }
                }
            }
            var latest = try await shop.put("a", "0")
            for round in 0..<20 {
                try await group.reportProgress(of: shop) { revision in
                    expectEqual(revision, latest)
                    latest = try await shop.put("a", "\(round + 1)")
                    for _ in 0..<20 { await Task.yield() }
                    expectEqual(log.commits.withLock { $0.last }, [.put(key: "a", value: "\(round)")])
                }
            }
            tasks.cancelAll()
        }
    }

    private final class Log: Sendable {
        let commits = Mutex<[[PlainEvent]]>([])
    }
}

extension NamespaceView {
    fileprivate func value(at revision: Timestamp) async throws -> PlainValue? {
        try await snapshot(atRevision: revision, present()).get(scope.stored(b("a"))).map(scope.plain)?.plainValue
    }

    fileprivate func events(from revision: Timestamp) async throws -> [[PlainEvent]] {
        var watch = try await watch(KeySelection(), from: revision, present(), in: nil)
        return try await watch.next(wait: .zero).plainCommits + watch.next(wait: .zero).plainCommits
    }
}
