import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

/// Jobs take effect exactly once, when they are due, despite failures.
@Suite struct JobTests {
    /// Counts, in the store, how often a job has taken effect.
    struct Count: Job {
        static let kind = JobKind(200, "count")
        let subject: UInt64
        var revision: UInt64 = 0
        var unknownFields = UnknownFields()

        init(_ subject: UInt64, revision: UInt64 = 0) {
            self.subject = subject
            self.revision = revision
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            subject = try reader.number(1)
            revision = try reader.number(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, subject)
            writer.number(2, revision)
        }

        static let key = DomainKey(Table(0xF0), in: Bucket(1)).bytes

        static let handler = JobHandler.commit(Count.self) { job, _ in
            guard job.subject != 13 else { throw RecordError("thirteen cannot be counted") }
            return { txn in try txn.add(1, to: key) }
        }
    }

    struct ExternalCall: Job {
        static let kind = JobKind(201, "ring")
        let subject: UInt64
        var unknownFields = UnknownFields()

        init(_ subject: UInt64) { self.subject = subject }

        init(from reader: inout RecordReader) throws(RecordError) { subject = try reader.number(1) }

        func write(to writer: inout RecordWriter) { writer.number(1, subject) }
    }

    struct Other: Job {
        static let kind = JobKind(202, "other")
        let subject: UInt64
        var unknownFields = UnknownFields()

        init(_ subject: UInt64) { self.subject = subject }

        init(from reader: inout RecordReader) throws(RecordError) { subject = try reader.number(1) }

        func write(to writer: inout RecordWriter) { writer.number(1, subject) }
    }

    private static func count(_ jobs: TestDomain) async throws -> Int64 {
        let found = try await jobs.services.database.snapshot().get(Count.key)
        guard case .counter(let value) = found?.content else { return 0 }
        return value
    }

    private static func schedule(_ jobs: TestDomain, _ work: [Count], after delay: Duration = .zero) async throws {
        let due = jobs.services.now.advanced(by: delay)
        for part in stride(from: 0, to: work.count, by: 500) {
            _ = try await jobs.services.database.transact { txn in
                for job in work[part..<min(part + 500, work.count)] {
                    try txn.schedule(job, at: Home(UInt8(job.subject % 64)), due: due)
                }
            }
        }
    }

    @Test func eachJobTakesEffectOnceAndManyShareACommit() async throws {
        let jobs = TestDomain(more: [Count.handler])
        let work = (0..<1_000).filter { $0 != 13 }.map { Count(UInt64($0)) }
        try await Self.schedule(jobs, work)
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 999)
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 999)
        let counts = await jobs.workers.counts
        expectEqual(counts.done, 999)
        expectComparison(counts.commits, <=, 64)
    }

    @Test func oneFailingJobDoesNotPreventBatching() async throws {
        let jobs = TestDomain(more: [Count.handler])
        let others = (1...39 as ClosedRange<UInt64>).map { Count(77, revision: $0) }
        try await Self.schedule(jobs, [Count(13)] + others)
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 39)
        let counts = await jobs.workers.counts
        expectEqual(counts.done, 39)
        expectEqual(counts.failed, 1)
        expectComparison(counts.commits, <=, 6)
    }

    @Test func jobsAppliedByAnUnknownCommitAreNotRetried() async throws {
        let recorder = Recorder()
        let count = JobHandler.commit(Count.self) { job, _ in
            await recorder.add(job.revision)
            return { txn in try txn.add(1, to: Count.key) }
        }
        let jobs = TestDomain(more: [count])
        try await Self.schedule(jobs, (1...40 as ClosedRange<UInt64>).map { Count(9, revision: $0) })
        jobs.model.failures = FailureOdds(unknownWithEffect: 1_000)
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 40)
        await expectEqual(recorder.all.count, 40)
    }

    @Test func batchesArePlannedUpToTheTransactionLimit() async throws {
        let count = JobHandler.together(Count.self) { jobs, _ in
            guard jobs.allSatisfy({ $0.subject != 13 }) else { throw RecordError("thirteen cannot be counted") }
            return { txn in
                try txn.add(Int64(jobs.count), to: Count.key)
                let place = DomainKey(Table(0xF1), in: Bucket(1))
                for job in jobs {
                    for number in 0..<12 as Range<UInt64> {
                        txn.put([1], at: place.appending(job.revision).appending(number).bytes)
                    }
                }
            }
        }
        let jobs = TestDomain(more: [count])
        let others = (1...180 as ClosedRange<UInt64>).map { Count(77, revision: $0) }
        try await Self.schedule(jobs, others + [Count(13)])
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 180)
        let counts = await jobs.workers.counts
        expectEqual(counts.done, 180)
        expectEqual(counts.failed, 1)
        expectComparison(counts.commits, <=, 10)
    }

    @Test func aBacklogOfLargeJobsIsPlannedAboutOnce() async throws {
        let planned = Recorder()
        let count = JobHandler.together(Count.self) { jobs, _ in
            await planned.add(UInt64(jobs.count))
            return { txn in
                try txn.add(Int64(jobs.count), to: Count.key)
                let rows = DomainKey(Table(0xF1), in: Bucket(1))
                for row in 0..<12 * UInt64(jobs.count) { txn.put([1], at: rows.appending(row).bytes) }
            }
        }
        let jobs = TestDomain(more: [count])
        try await Self.schedule(jobs, (1...1_400 as ClosedRange<UInt64>).map { Count(77, revision: $0) })
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 1_400)
        // Bisecting every batch would plan each job twice.
        await expectComparison(planned.all.reduce(0, +), <, 1_400 * 3 / 2)
    }

    @Test func theBatchLimitRecoversFromOneOversizedJob() throws {
        let key = JobIdentity(of: Count(1)).key(due: Instant(milliseconds: 1), at: Home(0)).bytes
        let job = try StoredJob(key, StoredEntry(.bytes(JobRecord(Count(1)).encoded), version: .zero))
        let backlog = Array(repeating: job, count: 140)
        var limit = BatchLimit()
        limit.measured([[job]], [2_000])
        expectEqual(limit.count(of: backlog), 1)
        for _ in 0..<10 { limit.measured([[job]], [3]) }
        expectEqual(limit.count(of: backlog), 140)
    }

    @Test func batchesAreNotSplitWhileTheStoreIsUnavailable() async throws {
        let recorder = Recorder()
        let count = JobHandler.together(Count.self) { jobs, _ in
            await recorder.add(UInt64(jobs.count))
            throw TransactionError.noLeader
        }
        let jobs = TestDomain(more: [count])
        try await Self.schedule(jobs, (1...40 as ClosedRange<UInt64>).map { Count(9, revision: $0) })
        try await jobs.runJobs()
        await expectEqual(recorder.all.count, 1)
    }

    @Test func interleavedJobsAreBatchedByKind() async throws {
        let recorder = Recorder()
        let count = JobHandler.together(Count.self) { jobs, _ in
            await recorder.add(UInt64(jobs.count))
            return { txn in try txn.add(Int64(jobs.count), to: Count.key) }
        }
        let other = JobHandler.commit(Other.self) { _, _ in { txn in try txn.add(1, to: Count.key) } }
        let jobs = TestDomain(more: [count, other])
        for number in 1...5 as ClosedRange<UInt64> {
            let due = jobs.services.now.advanced(by: .milliseconds(Int(number)))
            _ = try await jobs.services.database.transact { txn in
                try txn.schedule(Count(9, revision: number), at: Home(9), due: due)
                try txn.schedule(Other(number), at: Home(9), due: due)
            }
        }
        jobs.model.advance(by: .seconds(1))
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 10)
        await expectEqual(recorder.all.count, 1)
    }

    @Test func storeFailuresNeitherLoseNorDuplicateJobs() async throws {
        for seed in 1...40 as ClosedRange<UInt64> {
            let model = ModelBackend(seed: seed)
            let jobs = TestDomain(model, more: [Count.handler])
            try await Self.schedule(jobs, (100..<300).map { Count($0) })
            model.failures = FailureOdds.each(perMille: 20)
            for _ in 0..<30 {
                try? await jobs.runJobs()
                model.advance(by: .seconds(2))
            }
            model.failures = .none
            model.settle()
            for _ in 0..<3 {
                try await jobs.runJobs()
                model.advance(by: .seconds(5_000))
            }
            try await expectEqual(Self.count(jobs), 200, "seed \(seed)")
        }
    }

    @Test func aTimerWaitsUntilDueAndCanBeCancelled() async throws {
        let jobs = TestDomain(more: [Count.handler])
        try await Self.schedule(jobs, [Count(1)], after: .seconds(60))
        let due = jobs.services.now.advanced(by: .seconds(60))
        _ = try await jobs.services.database.transact { txn in try txn.schedule(Count(2), at: Home(2), due: due) }
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 0)
        _ = try await jobs.services.database.transact { txn in txn.cancel(Count(2), at: Home(2), due: due) }
        try await jobs.runJobsNowAndAfter(.seconds(120), steps: 2)
        try await expectEqual(Self.count(jobs), 1)
    }

    @Test func aFailingJobIsDeadLetteredWhileOthersRun() async throws {
        let jobs = TestDomain(more: [Count.handler])
        try await Self.schedule(jobs, [Count(13), Count(77)])
        try await jobs.runJobs()
        try await expectEqual(Self.count(jobs), 1)
        for _ in 0..<20 { try await jobs.runJobsNowAndAfter(.seconds(6 * 3_600 + 4_400)) }
        let operators = Jobs(jobs.services, jobs.handlers)
        let dead = try await operators.list(.dead, PageRequest())
        let job = try require(dead.items.first)
        expectEqual(dead.items.count, 1)
        expectEqual(job.kind, "count")
        expectEqual(job.lastError?.contains("thirteen"), true)
        expectEqual(JobID(job.id.description), job.id)
        try await operators.replay(job.id)
        expect(try await operators.list(.dead, PageRequest()).items.isEmpty)
        let waiting = try await operators.list(.waiting, kind: Count.kind, PageRequest())
        try await operators.drop(try require(waiting.items.first).id)
        expect(try await operators.list(.waiting, PageRequest()).items.isEmpty)
        await expectThrows(DomainError.notFound) { try await operators.replay(job.id) }
    }

    @Test func jobsOfAQueueRunInCommitOrder() async throws {
        let recorder = Recorder()
        let ring = JobHandler.call(ExternalCall.self, limit: 8) { job, run in
            await recorder.add(job.subject)
            return run.attempt == 1 && job.subject % 2 == 0 ? .refusedForNow(reason: "busy") : .done
        } conclude: { _, result, _, _ in
            result == .done ? .over : .again(after: .seconds(5))
        }
        let jobs = TestDomain(more: [ring])
        for subject in [4, 9, 2, 8] as [UInt64] {
            _ = try await jobs.services.database.transact { txn in
                try await txn.schedule(ExternalCall(subject), inLine: 1, at: Home(5), due: jobs.services.now)
            }
        }
        try await jobs.runJobsNowAndAfter(.seconds(60), steps: 10)
        await expectEqual(recorder.all, [4, 4, 9, 2, 2, 8, 8])
        let range = JobKeys.line(1, at: Home(5)).range
        expect(try await jobs.services.database.snapshot().scan(range, limit: 10).entries.isEmpty)
    }

    @Test func theFastEncodingOfANewJobMatchesItsRecord() {
        expectEqual(JobRecord.encoded(new: ExternalCall(5)), JobRecord(ExternalCall(5)).encoded)
    }

    @Test func aCallAfterACrashIsMarkedAsAPossibleRepeat() async throws {
        let recorder = Recorder()
        let ring = JobHandler.call(ExternalCall.self, limit: 8) { job, run in
            if run.mayHaveHappened { await recorder.add(job.subject) }
            return .done
        } conclude: { _, _, _, _ in
            .over
        }
        let jobs = TestDomain(more: [ring])
        // The record that a node leaves if it crashes after its claim.
        var record = JobRecord(ExternalCall(5))
        record.isClaimed = true
        record.tries = 1
        let place = JobIdentity(of: ExternalCall(5))
        let due = jobs.services.now.advanced(by: PartitionWorker.claim)
        let left = record
        _ = try await jobs.services.database.transact { txn in
            try txn.insert(left, at: place.key(due: due, at: Home(1)))
        }
        try await jobs.runJobs()
        expect(await recorder.all.isEmpty)
        try await jobs.runJobsNowAndAfter(.seconds(61))
        await expectEqual(recorder.all, [5])
    }

    private actor Recorder {
        private(set) var all: [UInt64] = []
        func add(_ subject: UInt64) { all.append(subject) }
    }
}
