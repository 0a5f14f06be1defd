import ModelStore
import Synchronization
import TestAssertions
import Testing

@testable import KVService
@testable import KVStore

/// Closing, large leases, and the independence of expiries.
@Suite(.timeLimit(.minutes(5))) struct LeaseEndTests {
    @Test func aClosedLeaseAcceptsNothingAndAnyNodeFinishesIt() async throws {
        let (world, shop) = try await World.make()
        let holder = try await shop.grant(30)
        let lease = try await shop.grantLease(ttlSeconds: 30)
        try await shop.put("a", "1", .lease(lease.id))
        try await shop.unlock(b("free"), token: shop.take("free", lease.id))
        try await shop.take("job", holder)
        let waiter = try await shop.queue(for: "job", lease.id)
        _ = try await LeaseRemoval(world.service.database, shop.layout).close([lease])
        try await shop.revokeLease(holder)
        try await expectEqual(code { try await waiter.value }, .leaseNotFound)
        try await expectEqual(code { try await shop.take("free", lease.id) }, .leaseNotFound)
        try await expectEqual(code { try await shop.put("b", "1", .lease(lease.id)) }, .leaseNotFound)
        try await expectEqual(code { try await shop.renewLease(lease.id) }, .leaseNotFound)
        try await expectEqual(shop.lease(lease.id).keys, [b("a")])
        try await expectEqual(shop.leases(after: nil, limit: 9).leases.map(\.expiresAt), [lease.expiresAt])
        try await expectEqual(shop.leases(after: lease.id, limit: 9).leases, [])
        try await expectEqual(world.breaches, [])

        let other = World(world.model)
        var worker = try await other.worker()
        try await other.pass(seconds: 1, &worker)
        expectEqual(world.model.contents.compactMap { shop.layout.table(of: $0.key) }, [.leaseCount])
    }

    @Test func aRevocationTakesAlongAKeyThatWasAttachedAfterItsRead() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grantLease(ttlSeconds: 30)
        let snapshot = try await world.service.database.snapshot()
        try await shop.put("late", "1", .lease(lease.id))
        let commits = try await world.commits {
            _ = try await LeaseRemoval(world.service.database, shop.layout).revoke(lease, in: snapshot)
        }
        expect(commits.joined().contains(shop.layout.closedLease(lease.id)))
        expectEqual(world.model.contents.compactMap { shop.layout.table(of: $0.key) }, [.leaseCount])
    }

    @Test(arguments: [false, true])
    func aLargeLeaseEndsInBatchesWithItsLocksLast(isRevoked: Bool) async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(1)
        try await shop.take("job", lease)
        try await shop.put(count: 600, prefix: "k", .lease(lease))
        try await expectEqual(shop.lease(lease).keys.count, 600)
        var worker = try await world.worker()
        let commits = try await world.commits {
            if isRevoked { try await shop.revokeLease(lease) } else { try await world.pass(seconds: 1.5, &worker) }
        }
        expectEqual(commits.map { $0.count { shop.layout.table(of: $0) == .data } }, [0, 240, 240, 120])
        expectEqual(commits.map { $0.count { shop.layout.table(of: $0) == .locks } }, [0, 0, 0, 1])
        expectEqual(world.model.contents.compactMap { shop.layout.table(of: $0.key) }, [.leaseCount])
    }

    @Test func formerKeysDoNotMakeALeaseEndInBatches() async throws {
        let (_, shop) = try await World.make()
        let lease = try await shop.grant()
        for key in ["a", "z"] { try await shop.put(key, "1", .lease(lease)) }
        try await shop.put(count: 300, prefix: "k", .lease(lease))
        _ = try await shop.keys.delete(KeySelection(prefix: b("k")))
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await shop.revokeLease(lease)
        try await expectEqual(watch.next(wait: .zero).plainCommits, [[.delete(key: "a"), .delete(key: "z")]])
    }

    @Test func theAttachmentsOfFormerKeysArePrunedInTheBackground() async throws {
        let (world, shop) = try await World.make()
        try await shop.put(count: 100, prefix: "k", .lease(shop.grant()))
        _ = try await shop.keys.delete(KeySelection())
        var worker = try await world.worker()
        try await world.pass(seconds: 0.5, &worker)
        expect(!world.model.contents.contains { shop.layout.table(of: $0.key) == .attachments })
        try await expectEqual(world.breaches, [])
    }

    @Test func aTransactionPrunesEachOfItsFullLeases() async throws {
        let (world, shop) = try await World.make()
        let leases = [try await shop.grant(), try await shop.grant(), try await shop.grant()]
        for lease in leases {
            try await shop.put("former", "1", .lease(lease))
            world.model.damage(shop.layout.key(.attachmentCounts, lease), .counter(Int64(ServiceLimits.attachments)))
        }
        try await shop.keys.delete(b("former"))
        try await shop.run { $0.writes = leases.map { .init(key: b("\($0)"), .put([]), lifetime: .lease($0)) } }
        try await expectEqual(code { try await shop.put("more", "1", .lease(leases[0])) }, .limitExceeded)
    }

    @Test func concurrentKeysOfOneLeaseCostOneReadAndOneCommitEach() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant()
        let trips = try await world.model.trips {
            let puts = (0..<1_000).map { number in Task { try await shop.put("k\(number)", "1", .lease(lease)) } }
            for put in puts { _ = try await put.value }
        }
        expectEqual(trips.count, 2_000)
    }

    @Test func aLeaseThatCannotBeRemovedDelaysNoOtherLeaseOrKey() async throws {
        let (world, shop) = try await World.make()
        for number in 0..<20 { try await shop.put("k\(number)", "1", .lease(shop.grant(1))) }
        try await shop.put("ttl", "1", .seconds(1))
        var worker = try await world.worker()
        let stuck = shop.layout.key(.data, b("k0"))
        world.model.fillDisk { !$0.changes.contains { $0.key == stuck } }
        try await world.pass(seconds: 1.5, &worker)
        try await expectEqual(shop.contents, ["k0": "1", "ttl": "1"])
        try await world.pass(seconds: 1, &worker)
        try await expectEqual(shop.contents, ["k0": "1"])
        world.model.fillDisk { _ in true }
        // The pause after a refusal.
        try await world.pass(seconds: 2, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test(arguments: [true, false]) func aDeletionThatTheDisksRefuseIsNotRepeatedAtOnce(isLeased: Bool) async throws {
        let (world, shop) = try await World.make()
        try await shop.put("k", "1", isLeased ? .lease(shop.grant(1)) : .seconds(1))
        var worker = try await world.worker()
        let stuck = shop.layout.key(.data, b("k"))
        let refusals = Atomic(0)
        world.model.fillDisk { draft in
            guard draft.changes.contains(where: { $0.key == stuck }) else { return true }
            refusals.add(1, ordering: .relaxed)
            return false
        }
        try await world.pass(seconds: 10, &worker)
        expect((1...12).contains(refusals.load(ordering: .relaxed)))
    }

    @Test func aNamespacesBacklogIsLimitedToItsOwnJobs() async throws {
        let (world, shop) = try await World.make()
        _ = try await world.service.create("flood")
        let flood = try await world.service.open("flood")
        let flooded = ExpiryWorker(world.service, flood)
        var worker = try await world.worker()
        var hangingJobs = 0
        for _ in 0..<16 {
            _ = try await flood.grant(1)
            try await flooded.follow(wait: .zero)
            if flooded.startJob(in: .due) != nil { hangingJobs += 1 }
            try await world.pass(seconds: 0.5, &worker)
        }
        expectEqual(hangingJobs, 8)
        try await shop.put("a", "1", .lease(shop.grant(1)))
        try await world.pass(seconds: 1.5, &worker)
        try await expectEqual(shop.contents, [:])
    }
}

extension World {
    /// Returns the keys that each commit of `body` changes.
    fileprivate func commits(_ body: () async throws -> Void) async throws -> [[[UInt8]]] {
        try await model.trips(body).compactMap { if case .commit(let keys) = $0 { keys } else { nil } }
    }
}
