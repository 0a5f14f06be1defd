import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct PinTests {
    private static let key = [KeySpace.domain, 0x20, 0x00, 1]

    private static func time(_ seconds: UInt64) -> Timestamp { Timestamp(milliseconds: seconds * 1_000) }

    @Test func theSafePointStaysAtTheOldestPinInForce() {
        let pins = [(100, 999), (200, 1_500), (300, 1_500)].map { PinRecord(Self.time($0), expiry: Self.time($1)) }
        let view = PinView(pins: pins, date: Self.time(1_003))
        expectEqual(view.safePoint(at: Self.time(1_000), retention: .seconds(60)), Self.time(200))
        expectEqual(view.safePoint(at: Self.time(1_000), retention: .seconds(900)), Self.time(100))
    }

    @Test func aStaleViewLimitsGarbageCollectionToItsOwnTimestamp() {
        let date = Self.time(1_000)
        let empty = PinView(pins: [], date: date)
        expectEqual(empty.safePoint(at: Self.time(1_500), retention: .seconds(60)), Self.time(940))
        expectNil(empty.safePoint(at: Self.time(1_601), retention: .seconds(60)))
        // The pin may have been renewed.
        let view = PinView(pins: [PinRecord(Self.time(500), expiry: Self.time(1_100))], date: date)
        expectEqual(view.safePoint(at: Self.time(1_500), retention: .seconds(60)), Self.time(500))
    }

    @Test func nothingIsCollectedJustAfterARecovery() {
        let view = PinView(pins: [], date: Self.time(1_003), resumes: Self.time(1_000))
        expectNil(view.safePoint(at: Self.time(999), retention: .seconds(60)))
        expectEqual(view.safePoint(at: Self.time(1_000), retention: .seconds(60)), Self.time(940))
    }

    @Test func aPinKeepsItsTimestampReadableUntilItIsReleased() throws {
        var options = StoreLoopOptions()
        options.transactions.collection.waitTicks = 50
        options.transactions.collection.longestWaitTicks = 100
        options.transactions.collection.retention = .seconds(4)
        let started = try StartedCluster(partitions: 2, options: options)
        let version = try started.committed([.init(key: Self.key, .put([1]))])
        let timestamp = try started.timestamp()
        var changes = 0
        started.cluster.loop(2).pin(timestamp) { if case .success = $0 { changes += 1 } }
        _ = try started.committed([.init(key: Self.key, .put([2]))])
        started.cluster.run(milliseconds: 8_000)
        try expectEqual(started.read([Self.key], at: timestamp), [StoredEntry(.bytes([1]), version: version)])
        started.cluster.loop(3).unpin(timestamp) { if case .success = $0 { changes += 1 } }
        started.cluster.run(milliseconds: 3_000)
        expectEqual(changes, 2)
        expectThrows(TransactionError.snapshotTooOld) { try started.read([Self.key], at: timestamp) }
    }
}
