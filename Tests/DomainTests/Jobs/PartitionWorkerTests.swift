import DomainHarness
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore

/// One worker runs the jobs of all homes in a partition.
@Suite struct PartitionWorkerTests {
    private typealias Count = JobTests.Count

    private let time = VirtualTime()
    private let planned = NIOLockedValueBox<[Int]>([])

    private var sharedCount: JobHandler {
        JobHandler.together(Count.self) { jobs, _ in
            planned.withLockedValue { $0.append(jobs.count) }
            guard jobs.allSatisfy({ $0.subject != 13 }) else { throw RecordError("thirteen cannot be counted") }
            return { txn in try txn.add(Int64(jobs.count), to: Count.key) }
        }
        .sharingCommits()
    }

    private var counter: StoredEntry.Content? { time.model.contents.first { $0.key == Count.key }?.entry.content }

    /// Runs a script beside workers whose takeover is over, unless there is a backlog.
    @discardableResult
    private func run(
        _ handlers: [JobHandler],
        backlog: [Count] = [],
        _ script: @escaping @Sendable (Services, JobWorkers) async throws -> Void
    ) throws -> JobCounts {
        var services = Services(database: Database(time.model), ids: CountingIDs())
        services.pacer = time.pacer {}
        let workers = JobWorkers(services, JobHandlers(handlers), .init { try await time.sleep($0) })
        return try time.run(within: .seconds(120)) { [services] in
            try await Self.schedule(backlog, services)
            return try await time.running(workers) {
                try await time.sleep(.seconds(1))
                try await script(services, workers)
                return await workers.counts
            }
        }
    }

    private static func schedule(_ jobs: [some Job], _ services: Services) async throws {
        _ = try await services.database.transact { txn in
            for job in jobs { try txn.schedule(job, at: Home(UInt8(job.subject % 64)), due: services.now) }
        }
    }

    private static func counts(_ subjects: Range<UInt64>) -> [Count] { subjects.map { Count($0) } }

    @Test func theHomesOfAPartitionArePlannedAndCommittedTogether() throws {
        // One of them has the operators' keys.
        time.model.divide(into: 5)
        let counts = try run([sharedCount]) { services, _ in
            try await Self.schedule(Self.counts(64..<128), services)
            try await time.sleep(.seconds(1))
        }
        expectEqual(planned.withLockedValue { $0 }, [16, 16, 16, 16])
        expectEqual(counts.commits, 4)
        expectEqual(counter, .counter(64))
    }

    @Test func oneBadJobDoesNotStopTheBatchOfAPartition() throws {
        time.model.divide(into: 1)
        let counts = try run([sharedCount]) { services, _ in
            try await Self.schedule(Self.counts(0..<64), services)
            try await time.sleep(.milliseconds(500))
        }
        expectEqual(counts.failed, 1)
        expectEqual(counter, .counter(63))
    }

    @Test func splitsAndMergesNeitherLoseNorRepeatNorPauseJobs() throws {
        time.model.divide(into: 1)
        try run([sharedCount]) { services, workers in
            for (round, partitions) in [5, 17, 3, 1].enumerated() {
                time.model.divide(into: partitions)
                let first = UInt64(round + 1) * 64
                try await Self.schedule(Self.counts(first..<first + 64), services)
                try await time.sleep(Takeover.pause - .seconds(1))
                await expectEqual(workers.counts.done, (round + 1) * 64)
            }
        }
        expectEqual(counter, .counter(256))
    }

    @Test func aSlowJobDelaysOnlyItsOwnHome() throws {
        time.model.divide(into: 1)
        let slow = JobHandler.commit(JobTests.Other.self) { _, _ in
            try await time.sleep(.seconds(10))
            return { _ in }
        }
        try run([sharedCount, slow]) { services, workers in
            try await Self.schedule([JobTests.Other(64)], services)
            try await time.sleep(.seconds(1))
            try await Self.schedule(Self.counts(64..<128), services)
            try await time.sleep(.seconds(1))
            await expectEqual(workers.counts.done, 63)
            try await time.sleep(.seconds(12))
        }
        expectEqual(counter, .counter(64))
    }

    @Test func aBacklogIsStillBatchedAfterATakeover() throws {
        let counts = try run([sharedCount], backlog: (1...40).map { Count(7, revision: $0) }) { _, _ in
            try await time.sleep(Takeover.pause)
        }
        expectEqual(counts.commits, 1)
        expectEqual(counter, .counter(40))
    }

    @Test func aBacklogOfCallsDrainsAtFullSpeedInSharedCommits() throws {
        time.model.divide(into: 1)
        let call = JobHandler.call(JobTests.ExternalCall.self, limit: 16) { _, _ in
            try await time.sleep(.milliseconds(10))
            return .done
        } conclude: { _, _, _, _ in
            .over
        }
        try run([call.yieldingToRequests().sharingCommits()]) { services, workers in
            try await Self.schedule((0..<800).map { JobTests.ExternalCall($0) }, services)
            let trips = try await time.model.trips { try await time.sleep(.seconds(2)) }
            await expectEqual(workers.counts.done, 800)
            expectComparison(trips.count { if case .commit = $0 { true } else { false } }, <=, 220)
        }
    }
}
