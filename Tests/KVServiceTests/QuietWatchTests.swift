import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

/// Resuming a watch from the expired history.
@Suite(.timeLimit(.minutes(1)))
struct QuietWatchTests {
    enum Write: CaseIterable { case put, deletion, putAndDeletion, leaseExpiry, revert }

    private let world = World(ModelBackend())
    private let shop: NamespaceView
    private let quiet = KeySelection(prefix: b("q/"))

    init() async throws {
        _ = try await world.service.create("shop", hasKeyMetadata: true)
        shop = try await world.shop
    }

    @Test func itResumesOnAnotherNodeAtOrAfterItsCreation() async throws {
        try await shop.put("q/gone")
        let created = try await shop.run {
            $0.writes = [.init(key: b("q/a"), .put([49])), .init(key: b("q/gone"), .delete)]
        }.timestamp
        try await pass(minutes: 180, watching: open())
        try await shop.put("q/a", "2")
        // Another client's later period does not replace the first.
        try await pass(minutes: 30, watching: open())
        try await expectEqual(
            events(from: created),
            [[.put(key: "q/a", value: "1"), .delete(key: "q/gone")], [.put(key: "q/a", value: "2")]]
        )
        try await expectEqual(events(from: created.next), [[.put(key: "q/a", value: "2")]])
        try await expectNil(events(from: Timestamp(created.rawValue - 1)))
        try await expectNil(events(of: KeySelection(prefix: b("q")), from: created))
    }

    @Test func aClientThatKeepsReconnectingExtendsItsPeriod() async throws {
        let start = try await shop.put("q/a").next
        for _ in 0..<12 { try await pass(minutes: 10, watching: open(from: start)) }
        try await expectEqual(events(from: start), [])
    }

    @Test(arguments: Write.allCases, [true, false])
    func itNeverSkipsAWrite(write: Write, isSeenByAnotherWatch: Bool) async throws {
        let empty = try await shop.put("other")
        try await shop.put("q/permanent")
        let start = try await shop.put("q/a", "1", .lease(shop.grant(2))).next
        let watch = try await pass(minutes: 20, watching: open(from: start))
        switch write {
        case .put: try await shop.put("q/a", "2")
        case .deletion: try await shop.keys.delete(b("q/a"))
        case .putAndDeletion:
            try await shop.put("q/b")
            try await shop.keys.delete(b("q/b"))
        case .leaseExpiry:
            var worker = try await world.worker()
            try await world.pass(seconds: 10, &worker)
        case .revert: _ = try await shop.revert(quiet, to: empty, cursor: nil, isPreview: false)
        }
        let written = try await shop.present().revision
        try await expectEqual(events(from: start)?.isEmpty, false)
        try await pass(minutes: 90, watching: isSeenByAnotherWatch ? watch : open())
        try await expectNil(events(from: start))
        try await expectEqual(events(from: written)?.count, 1)
        try await expectEqual(events(from: written.next), [])
    }

    @Test func aKeyThatExistsNeedsNoRecord() async throws {
        let key = KeySelection(key: b("q/a"))
        let put = try await shop.put("q/a")
        try await pass(minutes: 90, watching: nil)
        try await expectEqual(recordCount, 0)
        try await expectEqual(events(of: key, from: put), [[.put(key: "q/a", value: "1")]])
        try await expectNil(events(of: KeySelection(key: b("q/absent")), from: put))
        try await shop.put("q/a", "2")
        try await expectEqual(events(of: key, from: put.next), [[.put(key: "q/a", value: "2")]])
        try await pass(minutes: 90, watching: nil)
        try await expectNil(events(of: key, from: put.next))
    }

    @Test(arguments: [40, 80])
    func aLargeFirstCommitIsRepeatedWholeOrNotAtAll(keys: Int) async throws {
        try await shop.put(count: keys, prefix: "q/" + String(repeating: "k", count: 1_000))
        let deleted = try await shop.keys.delete(quiet).timestamp
        try await pass(minutes: 80, watching: open())
        let repeated = try await events(from: deleted)?.first?.count { if case .delete = $0 { true } else { false } }
        expectEqual(repeated, keys == 40 ? keys : nil)
        try await expectEqual(events(from: deleted.next), [])
    }

    @Test(arguments: [World.Break.restore, .recovery, nil])
    func aNewEpochOrACompactionEndsIt(kind: World.Break?) async throws {
        let start = try await shop.put("q/a")
        try await pass(minutes: 20, watching: open())
        if kind == nil { _ = try await shop.compact(to: shop.present().revision) }
        let next = if let kind { try await world.after(kind).shop } else { shop }
        await expectThrows(CompactedError.self) { try await next.watch(quiet, from: start, next.present(), in: nil) }
    }

    @Test func recordsUseNoQuotaAndExpire() async throws {
        try await shop.put("other")
        let bytes = try await world.measured().namespace.usage.liveBytes
        try await pass(minutes: 20, watching: open())
        try await expectEqual(recordCount, 1)
        try await expectEqual(world.measured().namespace.usage.liveBytes, bytes)
        try await expectEqual(world.breaches, [])
        try await pass(minutes: 70, watching: nil)
        try await expectEqual(recordCount, 0)
    }

    private var recordCount: Int {
        get async throws { try await shop.database.snapshot().entries(in: shop.layout.range(.quietRanges)).count }
    }

    private func open(from start: Timestamp? = nil) async throws -> Watch {
        try await shop.watch(quiet, from: start, shop.present(), in: nil)
    }

    /// Writes another key, collects the history, and does the node's rounds.
    @discardableResult
    private func pass(minutes: Int, watching watch: Watch?) async throws -> Watch? {
        var watch = watch
        for _ in 0..<minutes / 10 {
            try await shop.put("other")
            world.model.advance(by: .seconds(600))
            _ = try await watch?.next(wait: .zero)
            var recorder = QuietRecorder(shop)
            try await recorder.store()
            try await recorder.sweep()
            world.model.forget(before: try await world.now.retreated(by: .seconds(3_600)))
        }
        return watch
    }

    /// Watches on a new node. Returns nil if the revision has expired.
    private func events(of selection: KeySelection? = nil, from start: Timestamp) async throws -> [[PlainEvent]]? {
        let view = try await World(world.model).shop
        var watch = try await view.watch(selection ?? quiet, from: start, view.present(), in: nil)
        do {
            return try await watch.next(wait: .zero).plainCommits + watch.next(wait: .zero).plainCommits
        } catch let error as ServiceError where error.code == .cursorExpired {
            return nil
        }
    }
}
