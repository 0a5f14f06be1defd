import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct TransactionTests {
    @Test func aRepeatedIDReturnsTheOriginalReadsWhileTheHistoryHasThem() async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a", "old")
        func send() async throws -> TransactionResult {
            try await shop.run(id: "t") { request in
                request.reads = [b("a")]
                request.rangeReads = [(KeySelection(), 9)]
                request.rangeDeletions = [KeySelection(prefix: b("a"))]
                request.writes = [.init(key: b("n"), .add(.init(1)))]
            }
        }
        world.model.failures.unknownWithEffect = 1_000
        await expectThrows(TransactionError.unknown) { try await send() }
        world.model.failures = .none
        try await shop.put("a", "new")
        let again = try await send()
        expectEqual(again.reads?.entries.map { $0?.plainValue }, ["old"])
        expectEqual(again.reads?.deleted, [1])
        expectEqual(again.reads?.ranges.first?.items.count, 1)
        world.model.forget(before: try await world.now)
        let late = try await send()
        expectEqual(late.timestamp, again.timestamp)
        expectNil(late.reads)
        try await expectEqual(shop.contents, ["a": "new", "n": .counter(1)])
    }

    @Test func aRejectionIsFinalUntilItsRecordExpires() async throws {
        let (world, shop) = try await World.make()
        func send() async throws { try await shop.run(id: "t") { $0.checks = [.init(key: b("a"), .exists)] } }
        try await expectEqual(code(send), .checkFailed)
        try await shop.put("a")
        try await expectEqual(code(send), .checkFailed)
        let other = TransactionRequest.Identity(id: "t", digest: [UInt8](repeating: 1, count: 32))
        try await expectEqual(code { try await shop.run { $0.identity = other } }, .idReused)
        world.model.advance(by: .seconds(49 * 3_600))
        try await expectNil(world.measured().keys.outcome(of: "t"))
    }

    @Test func rangeChecksNoticeInsertionsUpdatesAndDeletions() async throws {
        let (world, shop) = try await World.make()
        func check(_ condition: TransactionRequest.RangeCondition) async throws -> ServiceError.Code? {
            try await code { try await shop.run { $0.rangeChecks = [(KeySelection(prefix: b("a")), condition)] } }
        }
        for kind in [TransactionDraft.Change.Kind.put([1]), .put([1]), .delete] {
            let before = try await shop.put("b")
            try await expectNil(check(.isUnchanged(since: before)))
            try await shop.run { $0.writes = [.init(key: b("a1"), kind)] }
            try await expectEqual(check(.isUnchanged(since: before)), .checkFailed)
            try await expectEqual(check(.isEmpty), kind == .delete ? nil : .checkFailed)
        }
        let old = try await world.now
        world.model.forget(before: try await world.now)
        try await expectEqual(check(.isUnchanged(since: old)), .cursorExpired)
    }

    @Test func aRangeDeletionIsAtomicUpToTheLimitAndRefusedBeyondIt() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 1_001, prefix: "a")
        let before = try await world.now
        let commits = world.model.commits
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await expectEqual(code { try await shop.keys.delete(KeySelection()) }, .limitExceeded)
        expectEqual(world.model.commits, commits)
        try await expectEqual(shop.keys.delete(KeySelection(start: b("a1"), end: b("a9"))).reads?.deleted, [889])
        try await expectEqual(watch.next(wait: .zero).commits.map(\.events.count), [889])
        expect(try await shop.keys.get(b("a1"), at: before) != nil)
    }

    @Test func aWriteFollowsTheDeletionOfItsRange() async throws {
        let (_, shop) = try await World.make()
        try await shop.add(100, to: "c/n")
        try await shop.put("c/v")
        let result = try await shop.run { request in
            request.rangeDeletions = [KeySelection(prefix: b("c/"))]
            request.writes = [.init(key: b("c/n"), .add(.init(1, ceiling: 1))), .init(key: b("c/v"), .insert(b("2")))]
        }
        expectEqual(result.reads?.deleted, [2])
        try await expectEqual(shop.contents, ["c/n": .counter(1), "c/v": "2"])
    }

    @Test(arguments: [false, true]) func roundTripsDoNotGrowWithTheOperations(hasKeyMetadata: Bool) async throws {
        let world = World(ModelBackend())
        _ = try await world.service.create("shop", hasKeyMetadata: hasKeyMetadata)
        let shop = try await world.shop
        try await shop.put(count: 50, prefix: "a")
        let lease = try await shop.grant()
        let since = try await world.now
        func trips(_ count: Int) async throws -> Int {
            func ranges(_ prefix: String) -> [KeySelection] {
                (0..<count).map { KeySelection(key: b("\(prefix)\($0)")) }
            }
            return try await world.model.trips {
                try await shop.run { request in
                    request.reads = (0..<count).map { b("a\($0)") }
                    request.rangeReads = ranges("a").map { ($0, 9) }
                    request.rangeChecks = ranges("a").map { ($0, .isUnchanged(since: since)) }
                    request.rangeChecks += ranges("b").map { ($0, .isEmpty) }
                    request.rangeDeletions = ranges("c")
                    request.writes = (0..<count).map { .init(key: b("d\($0)"), .put([]), lifetime: .lease(lease)) }
                }
            }.count
        }
        let few = try await trips(5)
        let many = try await trips(50)
        expectComparison(many, <=, few)
    }

    @Test func largeValuesAmongManyReadsAreWholeUpToTheLimit() async throws {
        let (_, shop) = try await World.make()
        let value = [UInt8](repeating: 1, count: 100_000)
        try await shop.keys.put(value, at: b("7"))
        let keys = (0..<99).map { b("\($0)") }
        let reads = try await shop.run {
            $0.reads = keys
            $0.rangeReads = keys.map { (KeySelection(key: $0), 1) }
        }
        .reads
        expectEqual(reads?.entries[7]?.content, .bytes(value))
        expectEqual(reads?.ranges[7].items.map(\.entry.content), [.bytes(value)])
        try await expectEqual(code { try await shop.run { $0.reads = keys.map { _ in b("7") } } }, .tooMuchRead)
    }

    // MARK: Export, import and revert

    @Test func anExportOmitsTemporaryKeysAndAnImportKeepsTypes() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant()
        for key in ["detached", "leased"] { try await shop.put(key, "1", .lease(lease)) }
        try await shop.put("detached")
        try await shop.put("ttl", "1", .seconds(5))
        try await shop.add(.min, to: "n")
        try await shop.add(0, to: "zero")
        let export = try await shop.export(KeySelection(), at: nil, cursor: nil)
        let page = export.permanent
        expectEqual(export.expiring.map(\.item.key), [b("ttl")])
        expectEqual(export.omitted, 1)
        expectEqual(page.contents, ["detached": "1", "n": .counter(.min), "zero": .counter(0)])
        _ = try await world.service.create("copy")
        let copy = try await world.service.open("copy")
        try await copy.add(1, to: "detached")
        try await copy.add(.max, to: "n")
        try await copy.put("zero")
        let items = page.items.map { ($0.key, $0.entry.content) }
        try await expectEqual(copy.import(items).map(\.action), [.put, .put, .put])
        try await expectEqual(copy.contents, page.contents)
        try await expectEqual(copy.import(items), [])
        try await expectEqual(shop.import([(b("leased"), .bytes([]))]).map(\.action), [.skip])
        try await expectEqual(code { try await copy.limited(to: b("n")).import(items) }, .outsidePrefix)
    }

    @Test func aFullImportOfKeysWithATTLExpires() async throws {
        let (world, shop) = try await World.make()
        let names = (0..<ServiceLimits.transferKeys).map { b("k\($0)") }
        let ttls = Dictionary(uniqueKeysWithValues: names.map { ($0, Int64(20)) })
        _ = try await shop.import(names.map { ($0, .bytes([1])) }, ttlSeconds: ttls)
        var worker = try await world.worker()
        try await world.pass(seconds: 10, &worker)
        let expiring = try await shop.export(KeySelection(), at: nil, cursor: nil, limit: 1_000).expiring
        expectEqual(expiring.count, names.count)
        expectAll(expiring) { (9...11).contains($0.seconds) }
        try await world.pass(seconds: 15, &worker)
        try await expectEqual(shop.contents, [:])
        try await expectEqual(world.breaches, [])
    }

    @Test func aRevertRefusesWhatHasChangedSinceItsPreview() async throws {
        let (_, shop) = try await World.make()
        for key in ["deleted", "seen"] { try await shop.put(key) }
        let past = try await shop.put("written")
        try await shop.put("seen", "2")
        let preview = try await shop.revert(KeySelection(), to: past, cursor: nil, isPreview: true)
        try await shop.put("created")
        try await shop.put("written", "2")
        try await shop.keys.delete(b("deleted"))
        let done = try await shop.revert(
            KeySelection(),
            to: past,
            cursor: nil,
            isPreview: false,
            previewedAt: preview.readAt
        )
        expectEqual(done.transfers.map(\.action), [.put, .refuse, .refuse, .refuse])
        try await expectEqual(shop.contents, ["created": "1", "seen": "1", "written": "2"])
    }

    @Test func aRevertPreviewsThenWritesNewVersionsAndLeavesLeasedKeys() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant()
        for key in ["changed", "deleted", "same"] { try await shop.put(key) }
        try await shop.add(5, to: "n")
        let past = try await shop.put("was-leased", "1", .lease(lease))
        try await shop.put(count: 300, prefix: "added")
        try await shop.put("changed", "2")
        try await shop.add(2, to: "n")
        for key in ["deleted", "was-leased"] { try await shop.keys.delete(b(key)) }
        let last = try await shop.put("leased", "1", .lease(lease))
        for isPreview in [true, false] {
            let commits = world.model.commits
            var actions: [KeyTransfer.Action] = []
            var cursor: [UInt8]? = nil
            repeat {
                let page = try await shop.revert(KeySelection(), to: past, cursor: cursor, isPreview: isPreview)
                actions = actions + page.transfers.map(\.action)
                cursor = page.next
            } while cursor != nil
            expectEqual(actions, Array(repeating: .delete, count: 300) + [.put, .put, .skip, .put, .skip])
            expectEqual(world.model.commits == commits, isPreview)
        }
        try await expectEqual(
            shop.contents,
            ["changed": "1", "deleted": "1", "leased": "1", "n": .counter(5), "same": "1"]
        )
        try expectComparison(require(await shop.keys.get(b("changed"))).version, >, last)
        world.model.forget(before: last)
        await expectThrows(TransactionError.snapshotTooOld) {
            try await shop.revert(KeySelection(), to: past, cursor: nil, isPreview: false)
        }
    }
}
