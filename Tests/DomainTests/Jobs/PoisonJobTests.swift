import Domain
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import DomainCore

/// A job that crashes its process must not take down one node after another.
@Suite struct PoisonJobTests {
    private static let home = Home(3)
    private static let poison: UInt64 = 666

    private struct Work: Job {
        static let kind = JobKind(210, "work")
        let subject: UInt64
        var unknownFields = UnknownFields()

        init(_ subject: UInt64) { self.subject = subject }
        init(from reader: inout RecordReader) throws(RecordError) { subject = try reader.number(1) }
        func write(to writer: inout RecordWriter) { writer.number(1, subject) }
    }

    /// Records completed jobs outside the store.
    private final class Completions: Sendable {
        private let subjects = NIOLockedValueBox<[UInt64]>([])
        var all: [UInt64] { subjects.withLockedValue { $0.sorted() } }
        func add(_ subject: UInt64) { subjects.withLockedValue { $0.append(subject) } }
    }

    /// Successive leaders of the home. Each runs until a job crashes it.
    private struct LeaderSequence {
        let model = ModelBackend()
        var crashes: [Instant] = []

        mutating func go(for duration: Duration, _ handler: @Sendable (CrashableNode) -> JobHandler) async throws {
            let end = model.estimatedNow.instant.advanced(by: duration)
            while model.estimatedNow.instant < end {
                let node = CrashableNode(model)
                let worker = PartitionWorker(
                    [PoisonJobTests.home],
                    TestDomain(model, at: node, more: [handler(node)]).workers,
                    isTakingOver: !crashes.isEmpty
                )
                while !node.isDead, model.estimatedNow.instant < end {
                    do { try await worker.drain() } catch { expect(node.isDead, "\(error)") }
                    if !node.isDead { model.advance(by: .seconds(1)) }
                }
                guard node.isDead else { return }
                crashes.append(model.estimatedNow.instant)
                model.advance(by: .milliseconds(500))
            }
        }

        func schedule(_ subjects: [UInt64]) async throws {
            let services = TestDomain(model).services
            _ = try await services.database.transact { txn in
                for subject in subjects { try txn.schedule(Work(subject), at: PoisonJobTests.home, due: services.now) }
            }
        }

        func dead(_ handler: JobHandler) async throws -> [Jobs.Item] {
            let jobs = TestDomain(model, more: [handler])
            return try await Jobs(jobs.services, jobs.handlers).list(.dead, PageRequest()).items
        }

        /// The intervals between crashes.
        var pauses: [Duration] { zip(crashes, crashes.dropFirst()).map { $1.duration(since: $0) } }
    }

    @Test func aPoisonCommitIsDeadLetteredAfterThreeCrashes() async throws {
        var leaders = LeaderSequence()
        let completions = Completions()
        let others = Array(1...120 as ClosedRange<UInt64>)
        try await leaders.schedule(others + [Self.poison])
        let handler: @Sendable (CrashableNode) -> JobHandler = { node in
            .commit(Work.self) { job, _ in
                if job.subject == Self.poison { throw node.die() }
                return { txn in try txn.add(1, to: DomainKey(Table(0xF0), in: Bucket(1)).appending(job.subject).bytes) }
            }
        }
        try await leaders.go(for: .seconds(600), handler)
        expectEqual(leaders.crashes.count, 3)
        // A supervisor has time to restart the node before the next one crashes.
        expectAll(leaders.pauses) { $0 >= Takeover.pause }
        let snapshot = try await TestDomain(leaders.model).services.database.snapshot()
        for subject in others {
            let found = try await snapshot.get(DomainKey(Table(0xF0), in: Bucket(1)).appending(subject).bytes)
            expectEqual(found?.content, .counter(1), "\(subject)")
        }
        let mended = JobHandler.commit(Work.self) { job, _ in
            completions.add(job.subject)
            return { _ in }
        }
        let dead = try await leaders.dead(mended)
        expectEqual(dead.map(\.subject), [Self.poison])
        expectEqual(dead.first?.lastError?.contains("node has ended"), true)
        // A replay succeeds with a fixed handler.
        let jobs = TestDomain(leaders.model, more: [mended])
        try await Jobs(jobs.services, jobs.handlers).replay(try require(dead.first).id)
        try await jobs.runJobs()
        expectEqual(completions.all, [Self.poison])
    }

    @Test func aPoisonCallIsDeadLetteredWithoutItsNeighbours() async throws {
        var leaders = LeaderSequence()
        let completions = Completions()
        try await leaders.schedule([1, 2, 3, Self.poison, 700, 701])
        let handler: @Sendable (CrashableNode) -> JobHandler = { node in
            .call(Work.self, limit: 8) { job, _ in
                if job.subject == Self.poison { throw node.die() }
                return .done
            } conclude: { job, result, _, _ in
                if result == .done, !node.isDead { completions.add(job.subject) }
                return .over
            }
        }
        try await leaders.go(for: .seconds(900), handler)
        expectEqual(leaders.crashes.count, 3)
        expectAll(leaders.pauses) { $0 >= .seconds(55) }
        expectEqual(Set(completions.all), [1, 2, 3, 700, 701])
        let nobody = CrashableNode(leaders.model)
        try await expectEqual(leaders.dead(handler(nobody)).map(\.subject), [Self.poison])
    }

    @Test func storeErrorsDoNotCountAsCrashes() async throws {
        let model = ModelBackend()
        let isUnavailable = NIOLockedValueBox(true)
        let work = JobHandler.commit(Work.self) { _, _ in
            if isUnavailable.withLockedValue({ $0 }) { throw TransactionError.noLeader }
            return { _ in }
        }
        let jobs = TestDomain(model, more: [work])
        _ = try await jobs.services.database.transact { txn in
            try txn.schedule(Work(5), at: Self.home, due: jobs.services.now)
        }
        let worker = PartitionWorker([Self.home], jobs.workers, isTakingOver: true)
        for second in 0..<400 {
            if second == 300 { isUnavailable.withLockedValue { $0 = false } }
            try await worker.drain()
            model.advance(by: .seconds(1))
        }
        let counts = await jobs.workers.counts
        expectEqual(counts.done, 1)
        expectEqual(counts.dead, 0)
    }

    @Test func unrelatedCrashesDoNotDeadLetterAJob() async throws {
        let model = ModelBackend()
        let completions = Completions()
        let work = JobHandler.call(Work.self, limit: 8) { _, _ in
            .done
        } conclude: { job, _, _, _ in
            completions.add(job.subject)
            return .over
        }
        let jobs = TestDomain(model, more: [work])
        _ = try await jobs.services.database.transact { txn in
            var record = JobRecord(Work(5))
            // Its node has crashed twice, for unrelated reasons.
            record.isClaimed = true
            record.lostClaims = 1
            try txn.insert(record, at: JobIdentity(of: Work(5)).key(due: jobs.services.now, at: Self.home))
        }
        try await jobs.runJobs()
        expectEqual(completions.all, [5])
    }
}
