import KVStore
import TestAssertions
import Testing

@testable import KVService

@Suite struct PurgeTests {
    @Test func aSlowPurgeDoesNotHoldUpTheUsageOfOtherNamespaces() throws {
        let cluster = try MeteredCluster()
        try cluster.enterAtLeader()
        // Only a purge pauses for 20 ms.
        let service = NamespaceService(Database(cluster), options: .init()) { duration in
            try Task.checkCancellation()
            await cluster.sleep(duration == .milliseconds(20) ? .seconds(15) : duration)
        }
        try cluster.run {
            for name in ["old", "shop"] { _ = try await service.create(name) }
            let old = try await service.open("old")
            try await old.keys.put([1], at: [1])
            try await service.delete("old")
            async let _ = service.run()
            while try await !service.database.snapshot().entries(in: old.layout.all).isEmpty {
                await cluster.sleep(.seconds(1))
            }
            try await service.open("shop").keys.put([1], at: [1])
            await cluster.sleep(.seconds(8))
            let usage = try await service.namespace("shop").usage
            expectEqual(usage.keys, 1)
        }
    }
}
