import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

/// Outbound mails and requests can be held. A copy of a cluster holds them until an operator releases them.
@Suite struct EffectsTests {
    private struct ExternalCall: Job {
        static let kind = JobKind(211, "ring")
        let subject: UInt64
        var unknownFields = UnknownFields()

        init(_ subject: UInt64) { self.subject = subject }
        init(from reader: inout RecordReader) throws(RecordError) { subject = try reader.number(1) }
        func write(to writer: inout RecordWriter) { writer.number(1, subject) }

        static let handler = JobHandler.call(ExternalCall.self, limit: 500) { _, _ in
            .done
        } conclude: { _, _, _, _ in
            .over
        }
    }

    private static func set(_ mode: Effects.Mode, _ jobs: TestDomain, cluster: String = "one") async throws {
        let effects = Effects(jobs.services, cluster: cluster)
        _ = try await effects.set(mode, nil, ifVersion: effects.setting().version, by: nil)
    }

    @Test func holdingEffectsDelaysMailButNotOtherJobs() async throws {
        let model = ModelBackend()
        let jobs = TestDomain(model, cluster: "one")
        try await Self.set(.hold, jobs)
        let user = try await jobs.user("amelie")
        try await jobs.runJobsNowAndAfter(.seconds(3 * 86_400), steps: 3)
        expect(await jobs.outside.mails.isEmpty)
        let notices = try await jobs.notifications.inbox.list(of: user.record.id, PageRequest())
        expectEqual(notices.items.count, 1)
        let waiting = try await Jobs(jobs.services, jobs.handlers, effects: Effects(jobs.services, cluster: "one"))
            .list(.waiting, PageRequest())
        expectEqual(waiting.items.map(\.isHeld), [true])
        // The hold also applies to a node that starts later.
        let restarted = TestDomain(model, cluster: "one")
        try await restarted.runJobs()
        expect(await restarted.outside.mails.isEmpty)
        try await Self.set(.run, jobs)
        try await restarted.runJobsNowAndAfter(.seconds(5), steps: 2)
        await expectEqual(restarted.outside.mails.count, 1)
    }

    @Test func survivorStoresARecoveryForNodesThatJoinLater() async throws {
        let model = ModelBackend()
        let jobs = TestDomain(model, cluster: "one")
        let database = jobs.services.database
        let recovery = try await database.snapshot().timestamp
        model.recoveredAt = recovery
        expect(try await !Effects(jobs.services, cluster: "one").areRunning())
        model.recoveredAt = .zero
        let snapshot = try await database.snapshot()
        try await expectEqual(RecoveryHold.latestRecovery(in: snapshot, of: database), recovery)
        try await expectEqual(RecoveryHold.since(in: snapshot, of: database), recovery.instant)
    }

    @Test func staleValueAllowsNoCallWhileTheSwitchIsUnreadable() async throws {
        let model = ModelBackend()
        let node = CrashableNode(model)
        let jobs = TestDomain(model, at: node, cluster: "one")
        let gate = EffectsGate(Effects(jobs.services, cluster: "one"), mustHold: false)
        let start = jobs.services.now
        expect(await gate.isOpen(start))
        _ = node.die()
        let later = start.advanced(by: .seconds(14))
        expect(await !gate.isOpen(later))
        expect(await !gate.isOpen(later))
    }

    @Test func concurrentCallersSeeAHoldAfterAnIdlePeriod() async throws {
        let jobs = TestDomain(cluster: "one")
        let gate = EffectsGate(Effects(jobs.services, cluster: "one"), mustHold: false)
        let start = jobs.services.now
        expect(await gate.isOpen(start))
        try await Self.set(.hold, jobs)
        let allowed = await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<Home.count { group.addTask { await gate.isOpen(start.advanced(by: .seconds(14))) } }
            return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
        }
        expectEqual(allowed, 0)
    }

    @Test func aCopyUnderAnotherClusterNameSendsNothing() async throws {
        let model = ModelBackend()
        let first = TestDomain(model, cluster: "one")
        _ = try await first.user("amelie")
        try await first.runJobs()
        await expectEqual(first.outside.mails.count, 1)
        _ = try await first.user("berta")
        let copy = TestDomain(model, cluster: "two")
        try await copy.runJobsNowAndAfter(.seconds(10), steps: 5)
        expect(await copy.outside.mails.isEmpty)
        let setting = try await Effects(copy.services, cluster: "two").setting().record
        expectEqual(setting.mode, .hold)
        expectEqual(setting.comment?.contains("one"), true)
        try await Self.set(.run, copy, cluster: "two")
        try await copy.runJobsNowAndAfter(.seconds(10), steps: 5)
        await expectEqual(copy.outside.mails.count, 1)
    }

    @Test func theStartupOptionHoldsEffectsBeforeAnyJobRuns() async throws {
        let model = ModelBackend()
        let jobs = TestDomain(model, cluster: "one")
        _ = try await jobs.user("amelie")
        let copy = TestDomain(model, cluster: "one", holdsEffects: true)
        try await copy.runJobs()
        try await jobs.runJobs()
        expect(await copy.outside.mails.isEmpty)
        expect(await jobs.outside.mails.isEmpty)
        // An operator's later change overrides the option.
        try await Self.set(.run, jobs)
        try await copy.runJobsNowAndAfter(.seconds(5), steps: 2)
        await expectEqual(copy.outside.mails.count, 1)
    }

    @Test func thousandsOfHeldJobsBlockNoTimer() async throws {
        let jobs = TestDomain(more: [ExternalCall.handler, JobTests.Count.handler], cluster: "one")
        try await Self.set(.hold, jobs)
        let due = jobs.services.now
        for part in stride(from: 0, to: 2_000, by: 500) {
            _ = try await jobs.services.database.transact { txn in
                for number in part..<part + 500 {
                    try txn.schedule(ExternalCall(UInt64(number)), at: Home(1), due: due)
                }
            }
        }
        _ = try await jobs.services.database.transact { txn in
            try txn.schedule(JobTests.Count(1), at: Home(1), due: due.advanced(by: .seconds(5)))
        }
        try await jobs.runJobsNowAndAfter(.seconds(10))
        await expectEqual(jobs.workers.counts.done, 1)
        try await Self.set(.run, jobs)
        try await jobs.runJobsNowAndAfter(.seconds(10))
        await expectEqual(jobs.workers.counts.done, 2_001)
    }

    @Test func aChangeRequiresTheCurrentVersion() async throws {
        let jobs = TestDomain()
        let effects = Effects(jobs.services, cluster: "one")
        let first = try await effects.set(.hold, "Why", ifVersion: .zero, by: UserID(7))
        expectEqual(first.record.comment, "Why")
        expectEqual(first.record.changedBy, UserID(7))
        await expectThrows(DomainError.stale) { try await effects.set(.run, nil, ifVersion: .zero, by: nil) }
        try await expectEqual(effects.setting().record.mode, .hold)
    }
}
