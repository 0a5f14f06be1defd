import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite(.timeLimit(.minutes(2))) struct QueueingTests {
    private let owner = NamespaceID(1)

    @Test func aQueueIsOrderedAndBoundedAndACancelledRequestLeavesIt() async throws {
        let pool = SharedPool(maxShare: 9)
        let held = try require(pool.take(8, for: owner))
        let large = Task { try await pool.wait(for: 5, as: owner, maxQueued: 2) }
        await until { pool.queued(by: owner) == 1 }
        let small = Task { try await pool.wait(for: 1, as: owner, maxQueued: 2) }
        await until { pool.queued(by: owner) == 2 }
        try await expectNil(pool.wait(for: 1, as: owner, maxQueued: 2))
        large.cancel()
        await expectThrows(CancellationError.self) { try await large.value }
        let admitted = try await small.value
        held.shrink(to: 3)
        withExtendedLifetime((held, admitted)) {
            expectEqual(pool.held(by: owner), 4)
            expectEqual(pool.queued(by: owner), 0)
        }
    }

    @Test func anotherNamespaceGetsCreditForOneLargeRequest() {
        let pool = SharedPool(maxShare: 9, guaranteesOneRequest: true)
        let shares = [pool.take(9, for: owner), pool.take(6, for: NamespaceID(2)), pool.take(1, for: NamespaceID(2))]
        expectEqual(shares.map { $0 != nil }, [true, true, false])
    }

    @Test func aRequestWaitsForAdmissionAndDelaysNoOtherNamespace() async throws {
        let code = try await outcomeOfQueuedPut { world, shop in
            _ = try await world.service.create("other")
            try await world.service.open("other").queueing().put("a")
            world.model.advance(by: .seconds(60))
            shop.runtime.noteSuccess()
        }
        expectNil(code)
    }

    @Test func waitsDoNotAddUpWhileNoRequestSucceeds() async throws {
        try await expectEqual(outcomeOfQueuedPut { world, _ in world.model.advance(by: .seconds(60)) }, .overloaded)
    }

    @Test(arguments: ["put", "delete"])
    func aWriteWithoutATaskKeepsAQueuedReadFromBeingShed(write: String) async throws {
        let (world, shop) = try await World.make()
        try await shop.put("a")
        let reads = shop.runtime.shared.pools.reads
        let held = try require(reads.take(reads.maxShare, for: shop.namespace.id))
        let get = Task { try await shop.queueing().keys.get(b("a")) }
        await until { shop.load.queuedRequests == 1 }
        world.model.advance(by: .seconds(60))
        let permit: Permit? =
            write == "put"
            ? shop.beginPut([], at: b("a"), timeout: .seconds(1), trace: "") { _ in }
            : shop.beginDelete(b("a"), trace: "") { _ in }
        expect(permit != nil)
        held.shrink(to: 0)
        try await expectNil(code { try await get.value })
    }

    @Test func aRequestThatOutwaitsItsNamespaceWritesNothing() async throws {
        let code = try await outcomeOfQueuedPut { world, _ in
            _ = try await world.service.delete("shop")
            try await world.service.refresh()
        }
        expectEqual(code, .namespaceNotFound)
    }

    @Test func aThrottledRequestOrWatchWaitsForItsTurn() async throws {
        let (world, shop) = try await World.make()
        world.service.shared.throttle.slowDown(from: 1)
        _ = try await shop.runtime.admit(bytes: 4 << 20)
        try await shop.queueing().put("a")
        _ = try await shop.runtime.admit(bytes: 4 << 20)
        _ = try await shop.queueing().watch(KeySelection(), after: nil)
        expectEqual(shop.load.shedRequests, 0)
        expectComparison(shop.load.delayedRequests, >=, 2)
    }

    @Test func scansWaitOnTheirNodeWhileKeysAreRead() async throws {
        let view = try await World.make().1.queueing()
        var held: [Share] = []
        for _ in 0..<ServiceLimits.concurrentScans { held.append(try await view.shares.waitForScan()) }
        let page = Task {
            try await view.read(at: nil) { source, _ in try await source.page(KeySelection(), .values, limit: 1) }
        }
        await until { view.load.queuedRequests == 1 }
        try await expectNil(view.record(of: b("a")).record)
        held.removeAll()
        expect(try await page.value.records.isEmpty)
    }

    private func outcomeOfQueuedPut(
        meanwhile: (World, NamespaceView) async throws -> Void
    ) async throws -> ServiceError.Code? {
        let (world, shop) = try await World.make()
        let held = try require(shop.shares.takeInFlight(bytes: ServiceLimits.bytesInFlight))
        let put = Task { try await shop.queueing().limited(to: b("a")).put("a") }
        await until { shop.load.queuedRequests == 1 }
        try await meanwhile(world, shop)
        held.shrink(to: 0)
        return try await code { try await put.value }
    }
}
