import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore

@Suite struct IdleWorkerTests {
    @Test func anIdleHomeIsPolledRarelyAndStillRunsANewJobAtOnce() throws {
        let time = VirtualTime()
        let services = Services(database: Database(time.model), ids: CountingIDs())
        let workers = JobWorkers(services, JobHandlers([JobTests.Count.handler]), .init { try await time.sleep($0) })
        // A worker checks its leadership once for each poll.
        let polls = NIOLockedValueBox(0)
        time.model.lead { _ in
            polls.withLockedValue { $0 += 1 }
            return true
        }
        let (idlePolls, done) = try time.run(within: .seconds(120)) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { await PartitionWorker([Home(0)], workers, isTakingOver: false).run() }
                defer { group.cancelAll() }
                try await time.sleep(.seconds(50))
                let idlePolls = polls.withLockedValue { $0 }
                _ = try await services.database.transact { txn in
                    try txn.schedule(JobTests.Count(1), at: Home(0), due: services.now)
                }
                try await time.sleep(.seconds(1))
                return (idlePolls, await workers.counts.done)
            }
        }
        expectEqual(idlePolls, 4, "at 0, 3, 23 and 43 seconds")
        expectEqual(done, 1)
    }
}
