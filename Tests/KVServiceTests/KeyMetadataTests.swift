import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct KeyMetadataTests {
    private func make() async throws -> (World, NamespaceView) {
        let world = World(ModelBackend())
        _ = try await world.service.create("shop", maxLeaseSeconds: 30, hasKeyMetadata: true)
        return (world, try await world.shop)
    }

    private func record(_ key: String, _ view: NamespaceView) async throws -> KeyRecord {
        try require(try await view.transact(bytes: 0) { try await $0.get(b(key)) }.value)
    }

    @Test func aKeyThatIsWrittenIntoADeletedRangeIsNew() async throws {
        let (_, shop) = try await make()
        try await shop.put(count: 2, prefix: "c/")
        let result = try await shop.run { request in
            request.rangeDeletions = [KeySelection(prefix: b("c/"))]
            request.writes = [.init(key: b("c/0"), .put([1])), .init(key: b("c/1"), .insert([1]))]
        }
        for key in ["c/0", "c/1"] {
            let found = try await record(key, shop)
            expectEqual(found.created, result.timestamp)
            expectEqual(found.writes, 1)
        }
    }

    @Test func everyKindOfPutCountsUntilTheKeyIsDeleted() async throws {
        let (world, shop) = try await make()
        let first = try await shop.put("a", "1")
        let lease = try await shop.grant()
        _ = try await shop.putWithoutReading(b("2"), at: b("a"))
        _ = try await shop.import([(b("a"), .bytes(b("3")))])
        _ = try await shop.revert(KeySelection(), to: first, cursor: nil, isPreview: false)
        let last = try await shop.put("a", "5", .lease(lease))
        let found = try await record("a", shop)
        expectEqual(found.created, first)
        expectEqual(found.modified, last)
        expectEqual(found.writes, 5)
        expectEqual(found.lease, lease)
        try await shop.revokeLease(lease)
        let again = try await shop.put("a")
        let new = try await record("a", shop)
        expectEqual(new.created, again)
        expectEqual(new.writes, 1)
        expectNil(new.lease)
        expect(try await world.breaches.isEmpty)
    }

    @Test func nativeReadsSeePlainValues() async throws {
        let (_, shop) = try await make()
        var watch = try await shop.watch(KeySelection(), after: nil)
        let written = try await shop.putWithoutReading(b("1"), at: b("a"))
        try await expectEqual(shop.keys.get(b("a"))?.plainValue, "1")
        try await expectEqual(shop.keys.get(b("a"), at: written)?.plainValue, "1")
        try await expectEqual(shop.export(KeySelection(), at: nil, cursor: nil).permanent.contents, ["a": "1"])
        try await expectEqual(watch.next(wait: .zero).plainCommits, [[.put(key: "a", value: "1")]])
        let reads = try await shop.run {
            $0.reads = [b("a")]
            $0.rangeReads = [(KeySelection(), 1)]
        }.reads
        expectEqual(reads?.entries.first??.plainValue, "1")
        expectEqual(reads?.ranges.first?.items.first?.entry.plainValue, "1")
        expect(try await shop.import([(b("a"), .bytes(b("1")))]).isEmpty)
        expectNil(shop.beginRead(of: b("a"), trace: "") { _ in })
    }

    @Test func aPutWithoutATaskIsCounted() async throws {
        let (_, shop) = try await make()
        let created = try await shop.putWithoutReading(b("1"), at: b("a"))
        let version = try await withCheckedThrowingContinuation { continuation in
            let permit = shop.beginPut(b("2"), at: b("a"), timeout: .seconds(1), trace: "") {
                continuation.resume(with: $0)
            }
            if permit == nil { continuation.resume(throwing: KeyValueError.overloaded) }
        }
        let found = try await record("a", shop)
        expectEqual(found.value, b("2"))
        expectEqual(found.writes, 2)
        expectEqual(found.created, created)
        expectEqual(found.modified, version.timestamp)
        let tooLong = [UInt8](repeating: 0, count: shop.maxValueBytes + 1)
        expectNil(shop.beginPut(tooLong, at: b("a"), timeout: .seconds(1), trace: "") { _ in })
    }

    @Test func concurrentPutsAreAllCounted() async throws {
        let (_, shop) = try await make()
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<3 { group.addTask { _ = try await shop.putWithoutReading([], at: b("a")) } }
        }
        try await expectEqual(record("a", shop).writes, 3)
    }

    @Test func countersAndValuesBeyondTheLimitAreRefused() async throws {
        let (_, shop) = try await make()
        try await shop.put("a")
        try await expectEqual(code { try await shop.add(1, to: "b") }, .wrongType)
        try await expectEqual(code { try await shop.import([(b("a"), .counter(1))]) }, .wrongType)
        let largest = [UInt8](repeating: 0, count: 3 << 19)
        try await expectEqual(code { try await shop.keys.put(largest + [0], at: b("a")) }, .invalid)
        try await expectEqual(shop.contents, ["a": "1"])
        try await shop.keys.put(largest, at: b("a"))
    }

    @Test func theDefaultsAllowTheLeasesOfKubernetesEvents() async throws {
        let world = World(ModelBackend())
        try await expectEqual(world.service.create("shop", hasKeyMetadata: true).quotaBytes, 1 << 30)
        try await expectEqual(world.shop.grantLease(ttlSeconds: 3_660).ttlSeconds, 3_660)
        try await expectEqual(world.service.create("plain").maxLeaseSeconds, 3_600)
    }

    @Test(arguments: World.Break.allCases) func theOptionOutlastsTheHistory(_ kind: World.Break) async throws {
        let (world, shop) = try await make()
        let written = try await shop.put("a")
        _ = try await world.service.change("shop", quotaBytes: 1 << 20, maxLeaseSeconds: nil)
        let later = try await world.after(kind).shop
        try await expectEqual(record("a", later).created, written)
        await expectThrows(TransactionError.snapshotTooOld) { try await later.keys.get(b("a"), at: written) }
    }
}
