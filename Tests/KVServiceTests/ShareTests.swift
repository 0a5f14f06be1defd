import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct ShareTests {
    private let first = NamespaceID(1)
    private let second = NamespaceID(2)

    private func takeAll(of pool: SharedPool, for owner: NamespaceID) -> [Share] {
        Array(AnyIterator { pool.take(1, for: owner) })
    }

    @Test func eachNamespaceLeavesAQuarterOfWhatItFinds() {
        let pool = SharedPool(maxShare: 192)
        let shares = (1...4).map { takeAll(of: pool, for: NamespaceID($0)) }
        expectEqual(shares.map(\.count), [192, 48, 12, 3])
    }

    @Test func theSharesOfBusyNamespacesConverge() {
        let pool = SharedPool(maxShare: 210)
        var early = takeAll(of: pool, for: first)
        var late = [Share]()
        for _ in 0..<200 {
            early.removeLast()
            early += takeAll(of: pool, for: first)
            late += takeAll(of: pool, for: second)
        }
        expectEqual(early.count, 120)
        expectEqual(late.count, 120)
    }

    @Test func aReadWaitsForMemoryBeforeItBeginsAndDelaysNoOtherNamespace() async throws {
        let (world, shop) = try await World.make()
        _ = try await world.service.create("other")
        try await shop.put("a")
        let pool = world.service.shared.pools.reads
        let id = shop.namespace.id
        var held = [try require(pool.take(pool.maxShare, for: id))]
        let rows = world.model.rowsRead
        async let contents = shop.contents
        await until { pool.take(0, for: id) == nil }
        expectEqual(world.model.rowsRead, rows)
        expectNil(shop.beginRead(of: b("a"), trace: "") { _ in })
        try await expectEqual(world.service.open("other").contents, [:])
        held.removeAll()
        let read = try await contents
        expectEqual(read, ["a": "1"])
        expectEqual(pool.held(by: id), 0)
    }

    @Test func aTransactionReturnsTheMemoryOfItsReadsBeforeItCommits() async throws {
        let (world, shop) = try await World.make()
        var request = TransactionRequest()
        request.rangeReads = [(KeySelection(), 1)]
        var held: [Int] = []
        _ = try await shop.keys.execute(request) { _ in
            held.append(world.service.shared.pools.reads.held(by: shop.namespace.id))
        }
        expectEqual(held, [0])
    }

    @Test func oneNamespacesWatchesLeaveWaitersForOthers() async throws {
        let (world, shop) = try await World.make { $0.maxWaiters = 9 }
        _ = try await world.service.create("other")
        var watches: [Watch] = []
        for _ in 0..<9 { watches.append(try await shop.watch(KeySelection(), after: nil)) }
        let error = await expectThrows(ServiceError.self) { try await shop.watch(KeySelection(), after: nil) }
        expectEqual(error?.detail.contains("watches and waits for locks: at most 9"), true)
        let other = try await world.service.open("other")
        watches.append(try await other.watch(KeySelection(), after: nil))
        try await other.take("job", other.grant())
        withExtendedLifetime(watches) {
            expectEqual(shop.load.waiters, 9)
            expectEqual(other.load.waiters, 1)
        }
    }

    @Test func aConnectionCountsOnceForTheNamespaceThatUsedItLast() async throws {
        let (world, shop) = try await World.make { $0.maxConnections = 6 }
        _ = try await world.service.create("other")
        let other = try await world.service.open("other")
        let connection = ObjectIdentifier(world)
        try expectEqual([shop, shop, other].map { try $0.shares.admit(connection: connection) }, [true, false, false])
        expectEqual(shop.load.connections, 0)
        expectEqual(other.load.connections, 1)
        shop.shares.release(connection: connection)
        expectEqual(other.load.connections, 0)
    }

    @Test func watchersOfTheSameEventsAreChargedOnce() async throws {
        let (world, shop) = try await World.make { $0.maxHeldBytes = 250_000 }
        let cursor = shop.cursor(at: try await world.now)
        func hold(_ prefix: String) async throws -> SharedCommits {
            var watch = try await shop.watch(KeySelection(prefix: b(prefix)), after: cursor)
            return try shop.shares.share(await watch.nextEnvelopes(wait: .zero).commits)
        }
        for key in ["a", "b", "c"] { try await shop.keys.put([UInt8](repeating: 1, count: 100_000), at: b(key)) }
        var held: [SharedCommits] = []
        for _ in 0..<20 { held.append(try await hold("a")) }
        try await expectEqual(code { try await hold("") }, .overloaded)
        expect((100_000..<101_000).contains(shop.load.heldBytes), "\(shop.load.heldBytes)")
        held.removeAll()
        expectEqual(shop.load.heldBytes, 0)
    }
}
