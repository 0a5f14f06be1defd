import ModelStore
import TestAssertions
import Testing

@testable import KVService
@testable import KVStore

@Suite(.timeLimit(.minutes(5))) struct LockTests {
    @Test func locksAreGrantedInOrderOfArrivalWithRisingTokens() async throws {
        let (_, shop) = try await World.make()
        // The later a request, the older its lease.
        let third = try await shop.grant()
        let second = try await shop.grant()
        let first = try await shop.grant()
        var token = try await shop.take("job", first)
        let waiters = [try await shop.queue(for: "job", second), try await shop.queue(for: "job", third)]
        try await expectEqual(shop.locks(after: nil, limit: 9).locks.map(\.holder.lease), [first])
        for waiter in waiters {
            expect(try await shop.unlock(b("job"), token: token))
            let next = try await waiter.value
            expectComparison(next, >, token)
            expect(try await !shop.unlock(b("job"), token: token), "a repeated release leaves the next holder")
            token = next
        }
    }

    @Test func theHoldersRepeatedRequestReturnsTheSameTokenAndOthersLeaveTheQueue() async throws {
        let (_, shop) = try await World.make()
        let lease = try await shop.grant()
        let other = try await shop.grant()
        let token = try await shop.take("job", lease)
        try await expectEqual(shop.take("job", lease), token)
        try await expectEqual(code { try await shop.take("job", other) }, .lockHeld)
        let waiter = try await shop.queue(for: "job", other)
        waiter.cancel()
        try await expectEqual(code { try await waiter.value }, .lockHeld)
        try await expectEqual(shop.lockState(b("job"))?.waiters, 0)
        try await shop.take("job/2", other)
    }

    @Test(arguments: [ServiceError.Code.leaseNotFound, .lockHeld])
    func aWaiterWhoseLeaseEndedOrThatWasReleasedNeverWins(outcome: ServiceError.Code) async throws {
        let (_, shop) = try await World.make()
        let holder = try await shop.grant()
        let lease = try await shop.grant()
        try await shop.take("job", holder)
        let waiter = try await shop.queue(for: "job", lease)
        if outcome == .lockHeld {
            try await shop.unlock(b("job"), lease: lease)
        } else {
            try await shop.revokeLease(lease)
        }
        try await shop.revokeLease(holder)
        try await expectEqual(code { try await waiter.value }, outcome)
        try await expectNil(shop.lockState(b("job")))
    }

    @Test func onlyTheHoldersTokenCommits() async throws {
        let (world, shop) = try await World.make()
        let first = try await shop.grant()
        let second = try await shop.grant()
        let token = try await shop.take("job", first)
        let waiter = try await shop.queue(for: "job", second)
        let queued = try require(
            world.model.contents.filter { shop.layout.table(of: $0.key) == .locks }.map(\.entry.version).max()
        )
        try await expectEqual(code { try await shop.write(fencedBy: queued) }, .staleToken)
        try await shop.write(fencedBy: token)
        // The lock is lost between the transaction's snapshot and its commit.
        await expectThrows(TransactionError.self) {
            try await world.service.database.transact { transaction in
                try await shop.require(token, holds: b("job"), transaction)
                try await shop.revokeLease(first)
            }
        }
        try await expectEqual(code { try await shop.write(fencedBy: token) }, .staleToken)
        try await shop.write(fencedBy: waiter.value)
    }

    @Test func aFreeLockNeedsNoWaiterAndARefusedWaiterIsNotQueued() async throws {
        let (_, shop) = try await World.make { $0.maxWaiters = 1 }
        let watch = try await shop.watch(KeySelection(), after: nil)
        defer { withExtendedLifetime(watch) {} }
        try await shop.take("job", shop.grant(), wait: .seconds(60))
        try await expectEqual(code { try await shop.take("job", shop.grant(), wait: .seconds(60)) }, .overloaded)
        try await expectEqual(shop.lockState(b("job"))?.waiters, 0)
    }

    @Test func anUncontendedLockIsTakenUsedAndReleasedWithoutARead() async throws {
        let (world, shop) = try await World.make()
        let first = try await shop.grant()
        let second = try await shop.grant()
        for (lease, reads) in [(first, 1), (first, 0), (second, 0), (first, 0)] {
            let trips = try await world.model.trips {
                let token = try await shop.take("job", lease)
                try await shop.write(fencedBy: token)
                try await shop.unlock(b("job"), token: token)
            }
            expectEqual(trips.count, reads + 3)
        }
        try await expectEqual(world.breaches, [])
    }

    @Test(arguments: 1...4)
    func aLockThatWasFreeIsNotGrantedPastTheRequestsOfAnotherNode(requests: Int) async throws {
        let (world, shop) = try await World.make()
        let other = try await World(world.model).shop
        let lease = try await shop.grant()
        try await shop.unlock(b("job"), token: shop.take("job", lease))
        var holder = try await other.grant()
        try await other.take("job", holder)
        for _ in 1..<requests {
            let next = try await other.grant()
            _ = try await other.stayQueued(next)
            try await other.revokeLease(holder)
            holder = next
        }
        try await expectEqual(code { try await shop.take("job", lease) }, .lockHeld)
        try await expectEqual(shop.lockState(b("job"))?.holder.lease, holder)
    }

    @Test func neitherAnIdleWaiterNorItsRepeatedRequestReadsTheQueue() async throws {
        let (world, shop) = try await World.make()
        for _ in 0..<20 { _ = try await shop.stayQueued(shop.grant()) }
        let lease = try await shop.grant()
        _ = try await shop.stayQueued(lease)
        let clock = Task {
            while !Task.isCancelled {
                world.model.advance(by: .milliseconds(50))
                await Task.yield()
            }
        }
        defer { clock.cancel() }
        let trips = try await world.model.trips {
            try await expectEqual(shop.stayQueued(lease, wait: .seconds(60)), .lockHeld)
        }
        expectAll(trips) { if case .read(let keys) = $0 { keys.count <= 3 } else { false } }
    }
}
