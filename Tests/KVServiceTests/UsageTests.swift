import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

@testable import KVService

@Suite struct UsageTests {
    private let month = KeyLifetime.seconds(30 * 86_400)

    /// Stores keys with a TTL of a month as levels below 7 did: their marks do not say when they are due.
    private func putWithUndatedMarks(_ keys: [String], _ value: String, in shop: NamespaceView) async throws {
        _ = try await shop.database.transact { transaction in
            for key in keys {
                let row = try shop.scope.stored(b(key))
                try shop.scope.write(.put(b(value)), at: row, in: transaction)
                try await shop.setExpiry(of: row, seconds: 30 * 86_400, in: transaction)
                transaction.put([], at: shop.layout.key(.marks, b(key)))
            }
        }
    }

    @Test(arguments: 0..<6 as Range<UInt64>)
    func afterAnyWorkloadItEqualsAScanAndDeletingEverythingFreesIt(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let world = World(ModelBackend())
        _ = try await world.service.create("shop", hasKeyMetadata: seed.isMultiple(of: 2))
        let shop = try await world.shop
        var lease = try await shop.grant()
        for step in 0..<400 {
            let key = "k\(Int.random(in: 0..<30, using: &random))"
            let value = String(repeating: "x", count: Int.random(in: 0..<200, using: &random))
            switch Int.random(in: 0..<14, using: &random) {
            case 0: try await shop.put(key, value)
            case 1 where step < 200: try await putWithUndatedMarks([key], value, in: shop)
            case 1, 2: try await shop.put(key, value, month)
            case 3: try await shop.put(key, value, .lease(lease))
            case 4: try await shop.keys.delete(b(key))
            case 5: _ = try await shop.keys.delete(KeySelection(prefix: b(key)))
            case 6: _ = try await code { try await shop.add(1, to: key + "n") }
            case 7: try await shop.take(key, lease)
            case 8: try await shop.run(id: "t\(step)") { $0.writes = [.init(key: b(key), .put(b(value)))] }
            case 9:
                try await shop.revokeLease(lease)
                lease = try await shop.grant()
            case 10: world.model.advance(by: .seconds(value.count * 10))
            case 11 where value.count < 40: try await world.forgetHistory()
            default: try await world.exactUsage()
            }
        }
        try await shop.revokeLease(lease)
        _ = try await shop.keys.delete(KeySelection())
        try await world.exactUsage()
        world.model.advance(by: .seconds(49 * 3_600))
        let usage = try await world.exactUsage()
        expectEqual(usage.keys, 0)
        expectComparison(usage.bytes, <, 100)
        expectEqual(usage.outcomeBytes, 0)
        try await expectEqual(world.breaches, [])
    }

    @Test func aMeasurementReadsNoUnchangedRows() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 400, prefix: "k", month)
        for number in 0..<400 { try await shop.run(id: "t\(number)") { $0.reads = [[1]] } }
        try await world.exactUsage()
        try await shop.put("k0")
        try await shop.put(count: 200, prefix: "k", month)
        try await expectComparison(world.rowsReadByMeasuring(), <, 50)
        world.model.advance(by: .seconds(49 * 3_600))
        try await expectEqual(world.exactUsage().outcomeBytes, 0)
    }

    @Test func keysAreNotScannedAfterIdlingForLongerThanTheHistory() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 200, prefix: "k")
        try await world.exactUsage()
        try await world.forgetHistory()
        try await expectComparison(world.rowsReadByMeasuring(), <, 50)
        try await shop.put("new")
        try await world.forgetHistory()
        try await expectEqual(world.exactUsage().keys, 201)
    }

    @Test func theFirstScanOutlastsTheHistory() async throws {
        let (world, shop) = try await World.make()
        let count = 2 * UsageLedger.pageEntries + 10
        try await shop.put(count: count, prefix: "k")
        for (step, backlog) in [MeasurementBacklog.urgent, .urgent, .empty].enumerated() {
            for side in ["a", "z"] { try await shop.put("\(side)\(step)") }
            let began = try await world.now
            try await expectEqual(world.service.measure(shop.namespace.id, timeSlice: .zero), backlog)
            world.model.forget(before: began)
        }
        try await expectEqual(world.shop.namespace.usage.keys, Int64(count + 6))
    }

    @Test(arguments: World.Break.allCases) func rowsAreCountedAgainInANewEpoch(kind: World.Break) async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a")
        try await world.exactUsage()
        try await shop.put("a", "longer")
        try await world.after(kind).exactUsage()
    }

    // MARK: Rows that requests leave

    @Test func aKeyHasOneExpiryAndItsDeletionFreesIt() async throws {
        let (world, shop) = try await World.make()
        for _ in 0..<5 { try await shop.put(count: 10, prefix: "k", month) }
        expectEqual(world.expiries(of: shop), 10)
        try await world.exactUsage()
        try await shop.keys.delete(b("k0"))
        try await shop.put("k1")
        try await world.exactUsage()
        expectEqual(world.expiries(of: shop), 8)
    }

    @Test func aUsageFromLevel5IsReadAndMeasuredAgain() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 3, prefix: "k")
        let id = shop.namespace.id
        let row = Row([try await world.now.rawValue, 2, 70, 0, 0, 0, 0], id.createdAt.rawValue.bytes + UInt64(0).bytes)
        _ = try await world.service.database.transact { $0.put(row.encoded, at: Catalog.key(.usage, id)) }
        try await expectEqual(world.shop.namespace.usage.liveBytes, 70)
        try await expectEqual(world.exactUsage().keys, 3)
    }

    @Test func expiriesFromLevel6AreCollected() async throws {
        let (world, shop) = try await World.make()
        for _ in 0..<3 { try await putWithUndatedMarks((0..<100).map { "k\($0)" }, "1", in: shop) }
        try await shop.put(count: 300, prefix: "permanent")
        expectEqual(world.expiries(of: shop), 300)
        try await expectEqual(world.exactUsage().keys, 400)
        expectEqual(world.expiries(of: shop), 100)
    }

    @Test func theLargestTransactionCanStillReplaceItsTTLs() async throws {
        let (world, shop) = try await World.make()
        for _ in 0..<2 {
            try await shop.run { $0.writes = (0..<333).map { .init(key: b("k\($0)"), .put([]), lifetime: month) } }
            try await world.exactUsage()
        }
        expectEqual(world.expiries(of: shop), 333)
    }

    @Test func overTheQuotaDeletingAnAbsentKeyCommitsNothing() async throws {
        let (world, shop) = try await World.make(quotaBytes: 1_024)
        try await shop.put("a", String(repeating: "x", count: 2_000))
        let full = try await world.measured()
        let commits = world.model.commits
        let absent = [UInt8](repeating: 1, count: 4_096)
        try await full.keys.delete(absent)
        try await full.keys.delete(absent, if: .isAbsent)
        expectEqual(world.model.commits, commits)
        try await expectEqual(code { try await full.keys.delete(absent, if: .exists) }, .checkFailed)
        try await expectEqual(world.exactUsage().bytes, full.namespace.usage.bytes)
        try await full.run(id: "t") { $0.checks = [.init(key: absent, .isAbsent)] }
        try await expectComparison(world.exactUsage().outcomeBytes, >, 4_096)
        try await full.keys.delete(b("a"))
        try await expectEqual(full.contents, [:])
    }
}

extension World {
    /// Measures the namespace, and compares the result with a scan.
    @discardableResult
    fileprivate func exactUsage() async throws -> NamespaceUsage {
        let namespace = try await measured().namespace
        let mismatch = try await namespace.usageMismatch(in: service.database)
        try require(mismatch == nil)
        return namespace.usage
    }

    fileprivate func rowsReadByMeasuring() async throws -> Int {
        let before = model.rowsRead
        _ = try await measured()
        return model.rowsRead - before
    }

    fileprivate func forgetHistory() async throws { model.forget(before: try await now) }

    fileprivate func expiries(of view: NamespaceView) -> Int {
        model.contents.count { view.layout.table(of: $0.key) == .expiries }
    }
}
