import TestAssertions
import Testing

@testable import KVService
@testable import KVStore

@Suite struct SlowVerificationTests {
    @Test func theVerificationOfNamespacesOutlastsTheRetention() throws {
        let cluster = try MeteredCluster { options in
            options.transactions.collection.retention = .seconds(5)
            options.transactions.collection.waitTicks = 50
            options.transactions.collection.longestWaitTicks = 50
        }
        let database = Database(cluster)
        let service = NamespaceService(database, options: .init()) { await cluster.sleep($0) }
        try cluster.run {
            for number in 0..<8 { _ = try await service.create("shop-\(number)") }
            try await service.open("shop-7").keys.put([1], at: [1])
            let snapshot = try await database.snapshot()
            cluster.tripDelay = .milliseconds(500)
            let verification = try await NamespaceVerification(snapshot)
            expectEqual(verification.namespaces, 8)
            expectEqual(verification.breaches, [])

            await verification.pin.release()
            await cluster.sleep(.seconds(2))
            await expectThrows(TransactionError.snapshotTooOld) { try await snapshot.get([KeySpace.namespaces]) }
        }
    }
}
