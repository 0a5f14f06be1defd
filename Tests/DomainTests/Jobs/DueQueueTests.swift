import Domain
import KVStore
import Raft
import TestAssertions
import Testing

@testable import DomainAccounts
@testable import DomainCore

/// A worker's in-memory queue of the jobs that are due next.
@Suite struct DueQueueTests {
    private static func job(_ subject: UInt64, due: UInt64, version: UInt64 = 1) throws -> StoredJob {
        let key = JobIdentity(kind: 1, subject: subject, revision: 0).key(due: Instant(milliseconds: due), at: Home(3))
        let record = JobRecord(UserSignedUp(UserID(subject)))
        return try StoredJob(key.bytes, StoredEntry(.bytes(record.encoded), version: Timestamp(version)))
    }

    /// The loaded queue of a home without jobs.
    private static var empty: DueQueue {
        var dueQueue = DueQueue()
        dueQueue.load([], behind: .first, through: nil)
        return dueQueue
    }

    private static func due(_ dueQueue: DueQueue, at moment: UInt64, limit: Int = 10) -> [UInt64] {
        dueQueue.due(at: Instant(milliseconds: moment), limit: limit) { _ in true }.map(\.place.subject)
    }

    @Test func jobsAreOrderedByDueTime() throws {
        var dueQueue = Self.empty
        for (subject, due) in [(1, 30), (2, 10), (3, 20)] as [(UInt64, UInt64)] {
            dueQueue.add(try Self.job(subject, due: due))
        }
        expectEqual(Self.due(dueQueue, at: 20), [2, 3])
        expectEqual(dueQueue.next(after: Instant(milliseconds: 20)), Instant(milliseconds: 30))
    }

    @Test func aFailedJobIsRetriedLater() throws {
        var dueQueue = Self.empty
        let job = try Self.job(1, due: 10)
        dueQueue.add(job)
        dueQueue.end(job, retryAt: Instant(milliseconds: 50))
        expectEmpty(Self.due(dueQueue, at: 49))
        expectEqual(Self.due(dueQueue, at: 50), [1])
    }

    @Test func onlyANewerVersionReplacesAJob() throws {
        var dueQueue = Self.empty
        let old = try Self.job(1, due: 10)
        dueQueue.add(old)
        dueQueue.end(old, retryAt: Instant(milliseconds: 99))
        dueQueue.add(old)
        expectEmpty(Self.due(dueQueue, at: 20))
        dueQueue.add(try Self.job(1, due: 10, version: 2))
        expectEqual(Self.due(dueQueue, at: 20), [1])
    }

    @Test func aJobStaysQueuedUntilRemovedOrReplaced() throws {
        var dueQueue = Self.empty
        let first = try Self.job(1, due: 10)
        let second = try Self.job(2, due: 10)
        dueQueue.add(first)
        dueQueue.add(second)
        dueQueue.remove(first.position)
        expect(!dueQueue.has(first))
        expect(dueQueue.has(second))
        dueQueue.add(try Self.job(2, due: 10, version: 2))
        expect(!dueQueue.has(second))
    }

    @Test func onlyTheEarliestJobsAreKeptInMemory() throws {
        var dueQueue = Self.empty
        var generator = SeededGenerator(seed: 5)
        var dues: [UInt64] = []
        for subject in 1...3_000 as ClosedRange<UInt64> {
            let due = generator.next() % 100_000
            dues.append(due)
            dueQueue.add(try Self.job(subject, due: due))
        }
        expectEqual(dueQueue.count, DueQueue.capacity)
        let found = dueQueue.due(at: Instant(milliseconds: 100_000), limit: .max) { _ in true }
        expectEqual(found.map(\.due.milliseconds), Array(dues.sorted().prefix(DueQueue.capacity)))
        let horizon = try require(dueQueue.horizon)
        for job in found { dueQueue.remove(job.position) }
        // Jobs after the horizon are not loaded until it is due.
        let before = Instant(milliseconds: horizon.due.milliseconds - 1)
        expectNil(dueQueue.unread(at: before))
        expectEqual(dueQueue.next(after: before), horizon.due)
        expectEqual(dueQueue.unread(at: horizon.due), horizon)
    }

    /// Loads pages of jobs as a worker does, until there is work.
    private static func read(_ jobs: [StoredJob], _ dueQueue: inout DueQueue, at now: Instant) {
        while let start = dueQueue.unread(at: now) {
            let found = Array(jobs.filter { start < $0.position }.prefix(DueQueue.page))
            let isAll = found.last?.position == jobs.last?.position
            dueQueue.load(found, behind: start, through: isAll ? nil : found.last?.position)
        }
    }

    @Test func postponedJobsBlockNoOthersAndAreReloaded() throws {
        let silent = try (1...2_000 as ClosedRange<UInt64>).map { try Self.job($0, due: 10) }
        let jobs = silent + [try Self.job(7_777, due: 11)]
        var dueQueue = DueQueue()
        let now = Instant(milliseconds: 20)
        var done: [UInt64] = []
        while true {
            Self.read(jobs, &dueQueue, at: now)
            let due = dueQueue.due(at: now, limit: 16)
            if due.isEmpty { break }
            for job in due {
                if job.position.due.milliseconds == 10 {
                    dueQueue.postpone(job, until: Instant(milliseconds: 500))
                } else {
                    done.append(job.place.subject)
                    dueQueue.remove(job.position)
                }
            }
            expectComparison(dueQueue.count, <=, DueQueue.capacity)
        }
        expectEqual(done, [7_777])
        expectEqual(dueQueue.next(after: now), Instant(milliseconds: 500))
        dueQueue.resume(at: Instant(milliseconds: 500))
        Self.read(silent, &dueQueue, at: Instant(milliseconds: 500))
        expectEqual(Self.due(dueQueue, at: 500, limit: 3), [1, 2, 3])
    }
}
