import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct NamespaceTests {
    @Test func aDeletedNamespacesIDAndDataNeverReturn() async throws {
        let (world, old) = try await World.make()
        try await old.put("a", "1", .lease(old.grant()))
        var watch = try await old.watch(KeySelection(), after: nil)
        try await world.service.delete("shop")
        try await expectEqual(code { try await world.shop }, .namespaceNotFound)
        try await expectEqual(code { try await watch.next(wait: .zero) }, .namespaceNotFound)
        try await expectComparison(world.service.create("shop").id, >, old.namespace.id)
        try await expectEqual(world.shop.contents, [:])
        try await expectEqual(code { try await world.shop.watch(KeySelection(), after: watch.cursor) }, .cursorExpired)
        try await expectEqual(world.breaches, [])
        world.model.advance(by: .seconds(200))
        try await world.service.purge(try require(world.service.lastCatalog.deleted.first))
        expectEqual(world.model.contents.count, 2, "only the epoch and the new namespace remain")
    }

    @Test func namesAndLimitsAreChecked() async throws {
        let (world, shop) = try await World.make()
        let service = world.service
        for name in ["", "-a", "A", "a/b", "é", String(repeating: "a", count: 64)] {
            try await expectEqual(code { try await service.create(name) }, .invalid)
        }
        try await expectEqual(code { try await service.create("shop") }, .namespaceExists)
        try await expectEqual(code { try await service.create("a", quotaBytes: -1) }, .invalid)
        try await expectEqual(code { try await service.create("a", maxLeaseSeconds: .max) }, .invalid)
        for seconds in [0, 31, Int64.max] { try await expectEqual(code { try await shop.grant(seconds) }, .invalid) }
        try await expectEqual(code { try await shop.put("a", "1", .seconds(.max)) }, .invalid)
        try await expectEqual(code { try await shop.put("") }, .invalid)
        try await expectEqual(code { try await shop.keys.list(KeySelection(start: [2], end: [1])) }, .invalid)
        try await expectEqual(code { try await shop.keys.get([1], at: .max) }, .invalid)
    }

    @Test func aSmallNamespaceCommitsInOneLogEntry() async throws {
        let (world, shop) = try await World.make()
        let spans = try await world.model.commitSpans {
            let lease = try await shop.grant()
            let token = try await shop.take("job", lease)
            try await shop.run(id: "t") { request in
                request.lockChecks = [(b("job"), token)]
                request.writes = [.init(key: [1], .put([]), lifetime: .lease(lease))]
            }
            try await shop.revokeLease(lease)
        }
        expectEqual(spans, [1, 1, 1, 1])
    }

    @Test func keyOperationsCannotReachTheServicesRowsOrOtherNamespaces() async throws {
        let (world, shop) = try await World.make()
        _ = try await world.service.create("other")
        try await world.service.open("other").put("a")
        var watch = try await shop.watch(KeySelection(), after: nil)
        let before = try await world.now
        let lease = try await shop.grant()
        try await shop.take("job", lease)
        try await shop.run(id: "t") { $0.reads = [[1]] }
        let rows = world.model.contents
        for selection in [KeySelection(), KeySelection(prefix: [255]), KeySelection(start: [], end: [255, 255])] {
            try await expectEqual(shop.keys.list(selection, isReversed: true).plainItems, [])
            try await expectEqual(shop.export(selection, at: nil, cursor: nil).permanent.plainItems, [])
            try await expectEqual(shop.revert(selection, to: before, cursor: nil, isPreview: false).transfers, [])
            try await expectEqual(shop.keys.delete(selection).reads?.deleted, [0])
        }
        try await expectEqual(watch.next(wait: .zero).plainCommits, [])
        expectEqual(world.model.contents, rows)
    }

    @Test(arguments: [false, true])
    func rangesAndCursorsAreClampedToThePrefix(isReversed: Bool) async throws {
        let (_, shop) = try await World.make()
        for key in ["a", "b", "b/1", "b/2", "b0", "c"] { try await shop.put(key) }
        let keys = shop.limited(to: b("b/")).keys
        let all = (isReversed ? ["b/2", "b/1"] : ["b/1", "b/2"]).map { PlainItem(key: $0, value: "1") }
        for selection in [KeySelection(), KeySelection(prefix: b("b")), KeySelection(start: b("a"), end: b("z"))] {
            try await expectEqual(
                keys.list(selection, cursor: b(isReversed ? "z" : ""), isReversed: isReversed).plainItems,
                all
            )
            try await expectEqual(
                keys.list(selection, cursor: b(isReversed ? "b" : "b0"), isReversed: isReversed).plainItems,
                []
            )
        }
        let first = try await keys.list(KeySelection(), isReversed: isReversed, limit: 1)
        try await shop.put("b/15")
        let second = try await keys.list(KeySelection(), at: first.at, cursor: first.next, isReversed: isReversed)
        expectEqual([first.plainItems, second.plainItems], [[all[0]], [all[1]]])
        expectNil(second.next)
        try await expectEqual(keys.list(KeySelection(prefix: b("c")), isReversed: isReversed).plainItems, [])
        try await expectEqual(code { try await keys.get(b("b")) }, .outsidePrefix)
        try await expectEqual(keys.delete(KeySelection()).reads?.deleted, [3])
        try await expectEqual(shop.contents, ["a": "1", "b": "1", "b0": "1", "c": "1"])
    }

    @Test func aPrefixLimitsLeasesLocksAndOutcomesAndARotatedKeyKeepsThem() async throws {
        let (_, shop) = try await World.make()
        let own = shop.limited(to: b("a/"))
        let other = shop.limited(to: b("b/"))
        let rotated = shop.limited(to: b("a/"))
        let lease = try await own.grant()
        let token = try await own.take("a/job", lease)
        try await own.run(id: "t") { $0.reads = [b("a/1")] }
        try await expectEqual(code { try await other.renewLease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await other.revokeLease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await other.lease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await other.put("b/1", "1", .lease(lease)) }, .leaseNotFound)
        try await expectEqual(code { try await other.take("b/job", lease) }, .leaseNotFound)
        try await expectEqual(code { try await other.unlock(b("a/job"), token: token) }, .outsidePrefix)
        try await expectEqual(code { try await other.write(fencedBy: token, of: "a/job") }, .outsidePrefix)
        try await expectEqual(code { try await shop.put("b/1", "1", .lease(lease)) }, .outsidePrefix)
        try await expectEqual(other.leases(after: nil, limit: 9).leases, [])
        try await expectEqual(other.locks(after: [], limit: 9).locks, [])
        try await expectNil(other.keys.outcome(of: "t"))
        expect(try await rotated.keys.outcome(of: "t") != nil)
        try await expectEqual(rotated.renewLease(lease).id, lease)
        try await expectEqual(rotated.take("a/job", lease), token)
    }

    // MARK: Space

    @Test func historyCountsTowardsTheQuotaUntilItExpires() async throws {
        let (world, shop) = try await World.make(quotaBytes: 5_000)
        for _ in 0..<6 { try await shop.put("a", String(repeating: "x", count: 1_000)) }
        let full = try await world.measured()
        expectEqual(full.namespace.usage.keys, 1)
        expectComparison(full.namespace.usage.liveBytes, <, 1_100)
        try await expectEqual(code { try await full.put("b") }, .quotaExceeded)
        world.model.advance(by: .seconds(3_601))
        let later = try await world.measured()
        expectEqual(later.namespace.usage.bytes, later.namespace.usage.liveBytes)
        try await later.put("b")
    }

    @Test func overTheQuotaDeletionsRenewalsAndRetriesStillWork() async throws {
        let (world, shop) = try await World.make(quotaBytes: 1_024)
        let lease = try await shop.grant()
        let write = TransactionRequest.Write(key: b("a"), .put([UInt8](repeating: 0, count: 2_000)))
        let first = try await shop.run(id: "t") { $0.writes = [write] }
        // Without a scan.
        try await world.service.flushUsage()
        let full = try await world.shop
        try await expectEqual(code { try await full.add(1, to: "n") }, .quotaExceeded)
        try await expectEqual(code { try await full.grant() }, .quotaExceeded)
        try await expectEqual(code { try await full.import([(b("b"), .bytes([]))]) }, .quotaExceeded)
        expectNil(full.beginPut([], at: [1], timeout: .seconds(1), trace: "") { _ in })
        try await expectEqual(full.run(id: "t") { $0.writes = [write] }.timestamp, first.timestamp)
        _ = try await full.renewLease(lease)
        try await full.keys.delete(b("a"))
        try await full.revokeLease(lease)
    }

    @Test func aTightDiskRefusesNewDataButNotDeletionsOrRenewals() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant()
        try await shop.put("a")
        world.model.pressure = NodePressure(tightRanges: [KeyRange([0x00], [0xFF])])
        await expectThrows(TransactionError.diskFull) { try await shop.put("b") }
        _ = try await shop.renewLease(lease)
        try await shop.keys.delete(b("a"))
        try await KeyStore(operatorsOf: world.service.database).put([1], at: [1])
    }

    // MARK: Load

    @Test func bytesInFlightAndWaitersAreLimitedUntilTheyAreReleased() async throws {
        let (world, shop) = try await World.make { $0.maxWaiters = 1 }
        _ = try await world.service.create("other")
        let lease = try await shop.grant()
        do {
            let held = (
                try await shop.runtime.admit(bytes: ServiceLimits.bytesInFlight),
                try await shop.watch(KeySelection(), after: nil)
            )
            try await expectEqual(code { try await shop.put("a") }, .overloaded)
            try await expectEqual(code { try await shop.watch(KeySelection(), after: nil) }, .overloaded)
            _ = try await shop.renewLease(lease)
            try await world.service.open("other").put("a")
            withExtendedLifetime(held) {}
        }
        expectEqual(shop.load.bytesInFlight, 0)
        expectEqual(shop.load.waiters, 0)
        expectEqual(shop.load.shedRequests, 2)
    }

    @Test func aThrottledNamespaceIsShedBySizeExceptForRenewals() async throws {
        let (world, shop) = try await World.make()
        _ = try await world.service.create("other")
        let lease = try await shop.grant()
        world.service.shared.throttle.slowDown(from: 1)
        _ = try await shop.runtime.admit(bytes: 4 << 20)
        _ = try await shop.renewLease(lease)
        try await world.service.open("other").put("a")
        expectNil(shop.beginRead(of: [1], trace: "") { _ in })
        try await expectEqual(code { try await shop.put("a") }, .overloaded)
        world.model.advance(by: .seconds(1))
        try await shop.put("a")
        expectEqual(shop.load.shedRequests, 1)
        expectEqual(shop.load.delayedRequests, 1)
    }

    // MARK: Verification

    @Test(
        arguments: [
            (NamespaceKeys.Table.leaseCount, "1 leases are counted as 0"), (.leases, "has attachments"),
            (.attachmentCounts, "are miscounted"), (.attachments, "1 locks or temporary keys would never be deleted"),
            (.expiries, "1 locks or temporary keys would never be deleted"), (nil, "rows of the unknown namespace"),
        ] as [(NamespaceKeys.Table?, String)]
    )
    func verificationFindsALostRow(table: NamespaceKeys.Table?, breach: String) async throws {
        let (world, shop) = try await World.make()
        try await shop.take("job", shop.grant())
        try await shop.put("a", "1", .seconds(5))
        try await expectEqual(world.breaches, [])
        let row = world.model.contents.first { table != nil && shop.layout.table(of: $0.key) == table }
        world.model.damage(row?.key ?? Catalog.key(of: "shop"), nil)
        expect(try await world.breaches.contains { $0.contains(breach) })
    }
}
