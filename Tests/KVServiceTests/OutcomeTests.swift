import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct OutcomeTests {
    private func write(
        _ kind: TransactionDraft.Change.Kind = .put([1]),
        id: String,
        seconds: Int64? = nil,
        in view: NamespaceView
    ) async throws {
        try await view.run(id: id) { request in
            request.identity?.keptSeconds = seconds
            request.writes = [.init(key: b("a"), kind)]
        }
    }

    /// Stores a little more than 1 MiB of rejections.
    private func fill(_ name: String, _ view: NamespaceView) async throws {
        let check = TransactionDraft.Check(key: [UInt8](repeating: 1, count: 4_096), .exists)
        for number in 0..<256 {
            _ = try await code { try await view.run(id: "\(name)\(number)") { $0.checks = [check] } }
        }
    }

    @Test func outcomesHaveAnAllowanceOfTheirOwnWithAReserve() async throws {
        let (world, shop) = try await World.make(quotaBytes: 10_000)
        try await write(id: "first", in: shop)
        try await fill("a", shop)
        try await world.service.flushUsage()
        let full = try await world.shop
        let error = await expectThrows(ServiceError.self) { try await write(id: "long", in: full) }
        expectEqual(error?.code, .quotaExceeded)
        expectEqual(error?.detail.contains("outcomes"), true)
        try await write(id: "first", in: full)
        try await write(id: "short", seconds: 600, in: full)
        try await write(.delete, id: "deletion", in: full)
        try await full.put("b")
        try await full.take("job", full.grant())
        try await fill("b", shop)
        try await expectEqual(code { try await write(id: "more", seconds: 600, in: world.measured()) }, .quotaExceeded)
        world.model.advance(by: .seconds(49 * 3_600))
        try await expectEqual(world.measured().namespace.usage.outcomeBytes, 0)
    }

    @Test func anIDIsKeptAtLeastAsLongAsItAsks() async throws {
        let (world, shop) = try await World.make()
        try await write(id: "short", seconds: 600, in: shop)
        try await write(id: "long", in: shop)
        world.model.advance(by: .seconds(599))
        expect(try await world.measured().keys.outcome(of: "short") != nil)
        world.model.advance(by: .seconds(2))
        try await expectNil(world.measured().keys.outcome(of: "short"))
        expect(try await shop.keys.outcome(of: "long") != nil)
    }

    /// One write in ten seconds, with a quota that is as much smaller than the default.
    @Test func twoHundredShortLivedOverwritesASecondReachASteadyState() async throws {
        let (world, _) = try await World.make(quotaBytes: (1 << 30) / 2_000)
        var usages: [NamespaceUsage] = []
        for round in 0..<20 {
            let shop = try await world.measured()
            usages.append(shop.namespace.usage)
            for number in 0..<60 {
                let id = String(repeating: "x", count: 32) + "\(1_000 + 60 * round + number)"
                try await write(.put([UInt8](repeating: 1, count: 1_000)), id: id, seconds: 600, in: shop)
                world.model.advance(by: .seconds(10))
            }
        }
        expectEqual(usages[19].bytes, usages[10].bytes)
        expectEqual(usages[19].outcomeBytes, usages[10].outcomeBytes)
        expect((1..<(1 << 30) / 2_000).contains(usages[19].outcomeBytes), "\(usages[19].outcomeBytes)")
    }

    @Test func theUsageNamesEachKind() async throws {
        let (world, shop) = try await World.make()
        for id in ["1", "2"] { try await write(id: id, in: shop) }
        let before = try await world.measured().namespace.usage
        expectEqual([before.keyBytes, before.historyBytes, before.outcomeBytes], [34, 34, 136])
        try await shop.take("job", shop.grant())
        let after = try await world.measured().namespace.usage
        expectEqual(after.keyBytes, 34)
        expectComparison(after.leaseBytes, >, 0)
        expectComparison(after.lockBytes, >, 0)
    }
}
