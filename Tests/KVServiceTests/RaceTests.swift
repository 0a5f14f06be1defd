import KVStore
import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import KVService

/// Imports, reverts and purges, beside requests that they must not disturb.
@Suite(.timeLimit(.minutes(5))) struct RaceTests {
    enum Transfer: CaseIterable { case importValue, importCounter, revertToValue, revertToAbsence }

    @Test(arguments: Transfer.allCases)
    func aTransferSkipsAKeyThatGetsALeaseAtAnyOfItsSteps(transfer: Transfer) async throws {
        for step in 1... {
            let (world, shop) = try await World.make()
            let lease = try await shop.grant()
            let absent = try await world.now
            let old = try await shop.put("a", "old")
            try await shop.put("a", "new")
            let steps = Atomic(0)
            let race: @Sendable () async -> Void = {
                guard steps.add(1, ordering: .relaxed).newValue == step else { return }
                _ = try? await shop.put("a", "leased", .lease(lease))
            }
            let transfers = try await ModelBackend.$beforeTimestamp.withValue(race) {
                let past = transfer == .revertToValue ? old : absent
                return switch transfer {
                case .importValue: try await shop.import([(b("a"), .bytes([49]))])
                case .importCounter: try await shop.import([(b("a"), .counter(1))])
                default: try await shop.revert(KeySelection(), to: past, cursor: nil, isPreview: false).transfers
                }
            }
            guard steps.load(ordering: .relaxed) >= step else {
                expectComparison(step, >, 2, "a put has come between the read and the write")
                return
            }
            expectEqual(transfers.map(\.action), [.skip])
            try await expectEqual(shop.lease(lease).keys, [b("a")])
        }
    }

    @Test func aPausedNodeDoesNotMistakeAPurgeForDeletions() async throws {
        let (world, _) = try await World.make()
        let paused = try await World(world.model).shop
        let waiter = try await paused.grant()
        try await paused.put("a")
        try await paused.take("job", paused.grant())
        _ = try await paused.stayQueued(waiter)
        var watch = try await paused.watch(KeySelection(), after: nil)
        try await world.service.delete("shop")
        world.model.advance(by: NamespaceService.purgeDelay)
        let trips = try await world.model.trips { try await world.service.purge(world.service.lastCatalog.deleted[0]) }
        let first = trips.compactMap { if case .commit(let keys) = $0 { keys } else { nil } }.first
        expectEqual(first?.map { paused.layout.table(of: $0) }, [.leases, .leases])
        try await expectEqual(code { try await watch.next(wait: .zero) }, .namespaceNotFound)
        try await expectEqual(code { try await paused.contents }, .namespaceNotFound)
        try await expectEqual(paused.stayQueued(waiter), .leaseNotFound)
    }
}
