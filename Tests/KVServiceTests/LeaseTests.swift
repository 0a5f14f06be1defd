import ModelStore
import TestAssertions
import Testing

@testable import KVService
@testable import KVStore

@Suite(.timeLimit(.minutes(5))) struct LeaseTests {
    @Test func aNamespaceCanAllowLeasesOfAWeek() async throws {
        let (world, _) = try await World.make()
        _ = try await world.service.change("shop", quotaBytes: nil, maxLeaseSeconds: 604_860)
        try await expectEqual(world.shop.grantLease(ttlSeconds: 604_860).ttlSeconds, 604_860)
    }

    @Test func aLeaseEndsSoonAfterItsTTLWithItsKeysInOneCommit() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(10)
        for key in ["a", "b"] { try await shop.put(key, "1", .lease(lease)) }
        var worker = try await world.worker()
        var watch = try await shop.watch(KeySelection(), after: nil)
        try await world.pass(seconds: 8, &worker)
        _ = try await shop.renewLease(lease)
        try await world.pass(seconds: 10.5, &worker)
        try await expectEqual(shop.lease(lease).keys, [b("a"), b("b")])
        try await world.pass(seconds: 0.5, &worker)
        try await expectEqual(watch.next(wait: .zero).plainCommits, [[.delete(key: "a"), .delete(key: "b")]])
        try await expectEqual(code { try await shop.renewLease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await shop.put("a", "1", .lease(lease)) }, .leaseNotFound)
        expectEqual(world.model.contents.compactMap { shop.layout.table(of: $0.key) }, [.leaseCount, .leaseAges])
    }

    @Test func aRenewalThatTheExpiringNodeHasNotSeenSavesTheLease() async throws {
        let (world, shop) = try await World.make()
        let renewed = try await shop.grantLease(ttlSeconds: 1)
        let dead = try await shop.grantLease(ttlSeconds: 1)
        _ = try await shop.renewLease(renewed.id)
        let removal = LeaseRemoval(world.service.database, shop.layout)
        try await expectEqual(removal.expire(removal.close([renewed, dead])).ended, 1)
        try await expectEqual(shop.leases(after: nil, limit: 9).leases.map(\.id), [renewed.id])
    }

    @Test func aKeyEndsOnlyWithTheLifetimeOfItsLastWrite() async throws {
        let (world, shop) = try await World.make()
        let short = try await shop.grant(1)
        let long = try await shop.grant(30)
        for key in ["a", "b", "c"] { try await shop.put(key, "1", .lease(short)) }
        for key in ["d", "e", "f"] { try await shop.put(key, "1", .seconds(1)) }
        let reads = world.model.reads
        for key in ["a", "d"] { try await shop.put(key, "2") }
        expectEqual(world.model.reads, reads)
        try await shop.put("b", "2", .lease(long))
        try await shop.put("e", "2", .seconds(3_600))
        var worker = try await world.worker()
        try await world.pass(seconds: 1, &worker)
        try await expectEqual(shop.contents, ["a": "2", "b": "2", "c": "1", "d": "2", "e": "2", "f": "1"])
        try await world.pass(seconds: 1.5, &worker)
        try await expectEqual(shop.contents, ["a": "2", "b": "2", "d": "2", "e": "2"])
        try await expectEqual(world.breaches, [])
    }

    @Test func renewalsAndExpiryUseTheReserveOfAFullDisk() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(1)
        try await shop.put("a", "1", .lease(lease))
        try await shop.put("b", "1", .seconds(1))
        var worker = try await world.worker()
        world.model.fillDisk { DraftParts($0).fitsReserve }
        await expectThrows(TransactionError.diskFull) { try await shop.put("c") }
        _ = try await shop.renewLease(lease)
        try await world.pass(seconds: 3, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test func aLeaseWithSmallValuesEndsInStepsIfAFullDiskRefusesItWhole() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(1)
        try await shop.put(count: 40, prefix: "k", .lease(lease))
        var worker = try await world.worker()
        world.model.fillDisk { DraftParts($0).fitsReserve && $0.changes.count < 20 }
        try await world.pass(seconds: 3, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test func oneTransactionDeletesAClosedLeaseWithTheLongestKeys() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(1)
        let prefix = String(repeating: "k", count: KeyValueLimits.keyBytes - 3)
        try await shop.put(count: ServiceLimits.atomicAttachments, prefix: prefix, .lease(lease))
        var worker = try await world.worker()
        try await expectEqual(world.model.commitSpans { try await world.pass(seconds: 1.5, &worker) }.count, 2)
        try await expectEqual(shop.contents, [:])
    }

    @Test func theNumberOfLeasesIsLimited() async throws {
        let (world, shop) = try await World.make()
        world.model.damage(shop.layout.key(.leaseCount), .counter(Int64(ServiceLimits.leases)))
        try await expectEqual(code { try await shop.grant() }, .limitExceeded)
    }

    @Test func concurrentRenewalsGetTheirOwnResultsAndExpiriesShareTheirCommits() async throws {
        let (world, shop) = try await World.make()
        var leases: [LeaseID] = []
        for _ in 0..<50 { leases.append(try await shop.grant(1)) }
        try await shop.revokeLease(leases[7])
        let renewals = leases.map { lease in Task { try await code { try await shop.renewLease(lease) } } }
        for (index, renewal) in renewals.enumerated() {
            try await expectEqual(renewal.value, index == 7 ? .leaseNotFound : nil)
        }
        var worker = try await world.worker()
        try await expectEqual(world.model.commitSpans { try await world.pass(seconds: 1.5, &worker) }.count, 2)
        expectEqual(shop.load.expiredLeases, 49)
    }

    // MARK: Clocks and outages

    @Test func theTTLPassesOnTheNodesClockAlone() {
        let lease = Lease(id: LeaseID(rawValue: 2), ttlSeconds: 10, prefix: [], renewedAt: Timestamp(3))
        var timers = LeaseTimers(epoch: Timestamp(1))
        timers.observe(lease, at: .zero)
        let due = [10, 11, 12].map { timers.takeDue(at: .zero + .seconds($0)) }
        expectEqual(due, [[], [lease], []])
    }

    @Test func anOutageGrantsOneBoundedGrace() async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a", "1", .lease(shop.grant(10)))
        var worker = try await world.worker()
        // It has held up the worker between two polls.
        world.model.advance(by: .seconds(60))
        try await world.pass(seconds: 4.5, &worker)
        try await expectEqual(shop.contents, ["a": "1"])
        world.model.failures.noLeader = 1_000
        try? await worker.follow(wait: .zero)
        world.model.failures = .none
        try await world.pass(seconds: 1, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test(arguments: [2.0, 7, 12]) func restartsNeitherKeepALeaseAliveNorEndItEarly(uptime: Double) async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a", "1", .lease(shop.grant(20)))
        var seconds = 0.0
        while try await !shop.contents.isEmpty {
            try requireComparison(seconds, <, 60)
            // An outage counts for nothing.
            world.model.advance(by: .seconds(3_600))
            var worker = try await world.worker()
            for _ in 0..<Int(2 * uptime) where try await !shop.contents.isEmpty {
                try await world.pass(seconds: 0.5, &worker)
                seconds += 0.5
            }
        }
        expectComparison(seconds, >=, 20)
    }

    @Test func aStoredAgeDoesNotApplyToALaterRenewal() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant(20)
        try await shop.put("a", "1", .lease(lease))
        var worker = try await world.worker()
        try await world.pass(seconds: 19, &worker)
        _ = try await shop.renewLease(lease)
        worker = try await world.worker()
        try await world.pass(seconds: 20, &worker)
        try await expectEqual(shop.contents, ["a": "1"])
        try await world.pass(seconds: 2, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test func aNodeThatStartsAfterAnOutageGrantsTheGraceToo() async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a", "1", .lease(shop.grant(6)))
        var survivor = try await world.worker()
        world.model.advance(by: .seconds(60))
        try await world.pass(seconds: 1.5, &survivor)
        var restarted = try await world.worker()
        try await world.pass(seconds: 3, &restarted)
        try await expectEqual(shop.contents, ["a": "1"])
    }

    @Test func aHolderThatRenewsInTimeCausesNoFurtherWrite() async throws {
        let (world, shop) = try await World.make()
        var worker = try await world.worker()
        let lease = try await shop.grant(15)
        for _ in 0..<4 {
            try await world.pass(seconds: 5, &worker)
            _ = try await shop.renewLease(lease)
        }
        try await expectNil(world.service.database.snapshot().get(shop.layout.key(.leaseAges)))
    }

    @Test func aNewLeaderDoesNotRestartTheTimers() async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a", "1", .lease(shop.grant(10)))
        var worker = try await world.worker()
        world.model.lead { _ in false }
        try await world.pass(seconds: 12, &worker)
        try await expectEqual(shop.contents, ["a": "1"])
        world.model.lead { _ in true }
        try await world.pass(seconds: 0.5, &worker)
        try await expectEqual(shop.contents, [:])
    }

    @Test(arguments: World.Break.allCases)
    func afterARestoreOrRecoveryNothingIsGrantedOrExpiredForTheMaximumTTL(kind: World.Break) async throws {
        let (before, old) = try await World.make()
        let lease = try await old.grant(1)
        try await old.put("a", "1", .lease(lease))
        let token = try await old.take("job", lease)
        let world = try await before.after(kind)
        var shop = try await world.shop
        var worker = try await world.worker()
        try await expectEqual(code { try await shop.renewLease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await shop.put("b", "1", .lease(lease)) }, .leaseNotFound)
        try await expectEqual(code { try await shop.write(fencedBy: token) }, .staleToken)
        try await world.pass(seconds: 31, &worker)
        shop = try await world.shop
        try await expectEqual(code { try await shop.grant() }, .namespaceWaiting)
        try await expectEqual(code { try await shop.take("other", lease) }, .namespaceWaiting)
        try await expectEqual(shop.contents, ["a": "1"])
        try await world.pass(seconds: 2, &worker)
        shop = try await world.shop
        try await expectEqual(shop.contents, [:])
        try await expectComparison(shop.take("job", shop.grant()), >, token)
        try await expectEqual(world.breaches, [])
    }

    @Test func aRequestThatBeganBeforeARecoveryCannotUseItsLeaseOrToken() async throws {
        let (world, shop) = try await World.make()
        let lease = try await shop.grant()
        let token = try await shop.take("job", lease)
        _ = try await world.after(.recovery)
        try await expectEqual(code { try await shop.write(fencedBy: token) }, .staleToken)
        try await expectEqual(code { try await shop.put("a", "1", .lease(lease)) }, .leaseNotFound)
        try await expectEqual(code { try await shop.renewLease(lease) }, .leaseNotFound)
        try await expectEqual(code { try await shop.take("job", lease) }, .leaseNotFound)
    }

    @Test func theWaitOutlastsALoweredMaximumUnlessAnOperatorEndsIt() async throws {
        let (before, old) = try await World.make()
        try await old.put("a", "1", .lease(old.grant(30)))
        _ = try await before.service.change("shop", quotaBytes: nil, maxLeaseSeconds: 1)
        let world = try await before.after(.restore)
        var worker = try await world.worker()
        try await world.pass(seconds: 5, &worker)
        expect(try await world.shop.namespace.isWaiting)
        try await expectNil(world.service.resume("shop").waitsUntil)
        _ = try await world.shop.grant(1)
        try await world.pass(seconds: 0.5, &worker)
        try await expectEqual(world.shop.contents, [:])
    }
}
