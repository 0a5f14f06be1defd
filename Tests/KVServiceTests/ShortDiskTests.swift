import ModelStore
import TestAssertions
import Testing

@testable import KVService
@testable import KVStore

/// The service's own deletions, on disks that can copy only three values at once.
@Suite(.timeLimit(.minutes(5))) struct ShortDiskTests {
    private func shortenDisks(of world: World, _ layout: NamespaceKeys) {
        world.model.fillDisk { draft in draft.changes.count { layout.table(of: $0.key) == .data } <= 3 }
    }

    @Test(arguments: [false, true])
    func aLeaseEndsInBatches(isRevoked: Bool) async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(1)
        try await shop.take("job", lease)
        for number in 0..<20 { try await shop.put("k\(number)", String(repeating: "v", count: 20_000), .lease(lease)) }
        var worker = try await world.worker()
        shortenDisks(of: world, shop.layout)
        var watch = try await shop.watch(KeySelection(), after: nil)
        if isRevoked { try await shop.revokeLease(lease) } else { try await world.pass(seconds: 1.5, &worker) }
        try await expectComparison(watch.next(wait: .zero).plainCommits.count, >=, 7)
        try await expectEqual(shop.contents, [:])
        try await expectNil(shop.lockState(b("job")))
        try await expectEqual(shop.leases(after: nil, limit: 9).leases, [])
        try await expectEqual(world.breaches, [])
    }

    @Test func keysWithATTLExpireInSmallerBatches() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 20, prefix: "k", .seconds(1))
        var worker = try await world.worker()
        shortenDisks(of: world, shop.layout)
        try await world.pass(seconds: 4, &worker)
        try await expectEqual(shop.contents, [:])
    }
}
