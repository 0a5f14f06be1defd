import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

@Suite struct HeldCallTests {
    @Test func aHomeWithHeldCallsIsNotIdle() throws {
        let time = VirtualTime()
        let services = Services(database: Database(time.model), ids: CountingIDs())
        let effects = Effects(services, cluster: "test")
        let handler = JobHandler.call(JobTests.ExternalCall.self, limit: 1) { _, _ in
            .done
        } conclude: { _, _, _, _ in
            .over
        }
        let workers = JobWorkers(services, JobHandlers([handler]), .init { try await time.sleep($0) }, effects: effects)
        let done = try time.run(within: .seconds(60)) {
            let held = try await effects.set(.hold, nil, ifVersion: .zero, by: nil)
            _ = try await services.database.transact { txn in
                try txn.schedule(JobTests.ExternalCall(1), at: Home(0), due: services.now)
            }
            return try await time.running(workers) {
                try await time.sleep(.seconds(10))
                let whileHeld = await workers.counts.done
                _ = try await effects.set(.run, nil, ifVersion: held.version, by: nil)
                try await time.sleep(.seconds(4))
                return [whileHeld, await workers.counts.done]
            }
        }
        expectEqual(done, [0, 1])
    }
}
