import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainQueries
@testable import DomainReports

@Suite struct ReportJobTests {
    @Test(arguments: [QueryFixture.gifts, QueryFixture.gifts + " order by amount desc"])
    func aFileHoldsTheSnapshotAtItsStart(query: String) async throws {
        let world = try await QueryFixture()
        let events = try await world.giveToEvents(3)
        for _ in 0..<8 { try await world.give([(events[0], 7)]) }
        let expected = try await world.csv(query)
        let id = try await world.request(query)
        try await world.runReportJobs()
        let running = try await world.report(id)
        expectEqual(running.status, .running)
        expect((1..<11).contains(running.progress.rows), "\(running.progress.rows)")
        let error = await expectThrows(DomainError.self) { try await world.file(id) }
        expectEqual(error?.code, "not-ready")

        try await world.give([(events[2], 999)])
        try await world.runReportJobs(times: 15)
        let ready = try await world.report(id)
        expectEqual(ready.status, .ready)
        expectEqual(ready.at, running.at)
        expectEqual(ready.progress.rows, 11)
        expectEqual(ready.progress.percent, 100)
        expectComparison(ready.progress.parts, >, 3)
        try await expectEqual(world.file(id), expected)
        try await expectEqual(world.notified(world.owner), [id])
        try await expectEqual(world.breaches(), [])
    }

    @Test func anotherNodeContinuesAfterTheLastPartAndFencesOffTheFirst() async throws {
        let world = try await QueryFixture()
        let events = try await world.giveToEvents(3)
        let expected = try await world.csv()
        let id = try await world.request()
        try await world.runReportJobs()
        let first = try await world.report(id)
        let stalled = world.stallingNode(before: .reportParts) {
            try await world.give([(events[1], 999)])
            try await world.runReportJobs(after: .seconds(5))
            try await expectEqual(world.report(id).progress, first.progress, "the lease still holds")
            try await world.runReportJobs(after: .seconds(6), times: 4)
            try await expectEqual(world.report(id).status, .ready)
        }
        try await world.runReportJobs(on: stalled)
        try await expectEqual(world.report(id).at, first.at)
        try await expectEqual(world.file(id), expected)
        try await expectEqual(world.notified(world.owner), [id])
        try await expectEqual(world.breaches(), [])
    }

    @Test func aSuspendedGroupingContinuesInMemory() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(3)
        let query = "select currency, sum(amount) from gifts group by currency"
        let id = try await world.request(query)
        // The slice is over by the time it has taken its lease.
        let slow = world.stallingNode(before: .reports) { world.model.advance(by: .seconds(16)) }
        try await world.runReportJobs(times: 2, on: slow)
        try await expectComparison(world.report(id).generation, >, 0)
        try await expectEqual(world.file(id), world.csv(query))
    }

    @Test func aReportBeginsAgainIfItsSnapshotIsGone() async throws {
        let world = try await QueryFixture()
        let events = try await world.giveToEvents(3)
        let id = try await world.request()
        try await world.runReportJobs(times: 2)
        let first = try require(try await world.report(id).at)
        try await world.give([(events[0], 999)])
        world.model.advance(by: .seconds(7_200))
        world.model.forget(before: try await world.node.database.snapshot().timestamp)
        try await world.runReportJobs(times: 5)
        try expectComparison(require(try await world.report(id).at), >, first)
        try await expectEqual(world.file(id), world.csv())
        try await expectEqual(world.breaches(), [])
    }

    @Test func aReportBeginsAgainIfItsSnapshotIsOlderThanTheMigrations() async throws {
        let world = try await QueryFixture()
        let events = try await world.giveToEvents(3)
        let id = try await world.request()
        try await world.runReportJobs()
        let first = try require(try await world.report(id).at)
        try await world.give([(events[0], 999)])
        try await Backfills(world.node.database, capabilities: Capabilities.all).complete()
        try await world.runReportJobs(times: 15)
        try expectComparison(require(try await world.report(id).at), >, first)
        try await expectEqual(world.file(id), world.csv())
        try await expectEqual(world.breaches(), [])
    }

    @Test(arguments: 1...3) func lostAndLateCommitsLeaveOneWholeFile(rounds: Int) async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(3)
        let expected = try await world.csv()
        let id = try await world.request()
        world.model.failures = .each(perMille: 15 * rounds)
        // The test's own worker may give up on an unavailable store.
        for _ in 0..<6 { try? await world.runReportJobs(after: .seconds(4)) }
        world.model.failures = .none
        world.model.settle()
        try await world.runReportJobs(after: .seconds(31), times: 6)
        try await expectEqual(world.file(id), expected)
        try await expectEqual(world.notified(world.owner), [id])
    }

    @Test func onlySomeReportsOfAnOrganizationRunAtOnce() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(3)
        var ids: [ReportID] = []
        for _ in 0..<4 { ids.append(try await world.request()) }
        func statuses() async throws -> [Report.Status] {
            try await world.reports.list(of: nil, for: world.owner, PageRequest()).items.map(\.record.status).reversed()
        }
        try await world.runReportJobs()
        try await expectEqual(statuses(), [.running, .running, .queued, .queued])
        try await world.reports.delete(ids[0], by: world.owner)
        try await world.runReportJobs()
        try await expectEqual(statuses(), [.running, .running, .queued])
        try await world.runReportJobs(times: 6)
        try await expectEqual(statuses(), [.ready, .ready, .ready])
        expectEqual(world.count(.reportQueues), 0)
        try await expectEqual(world.notified(world.owner), Array(ids[1...]))
    }

    @Test func aRaisedLimitStartsWaitingReports() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(3)
        world.settings.set(.reportsRunning, to: 1)
        let first = try await world.request()
        let second = try await world.request()
        try await world.runReportJobs()
        try await expectEqual(world.report(second).status, .queued)
        world.settings.set(.reportsRunning, to: 2)
        try await world.runReportJobs()
        try await expectEqual(world.report(first).status, .running)
        try await expectEqual(world.report(second).status, .running)
    }

    @Test func previewsCountAgainstTheLimitOnQueries() async throws {
        let world = try await QueryFixture()
        for _ in 0..<QueryAdmission.maxPerUser { try world.queries.admission.enter(world.owner) }
        await expectThrows(TransactionError.overloaded) {
            try await world.reports.preview(QueryFixture.gifts, world.scope, rows: 1, by: world.owner)
        }
    }

    @Test func aFileExpiresAndItsPartsAreDeleted() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(1)
        world.settings.set(.reportsKeepDays, to: 3)
        let id = try await world.request()
        try await world.runReportJobs(times: 2)
        try await world.runReportJobs(after: .seconds(3 * 86_400 - 60))
        try await expectEqual(world.report(id).status, .ready)
        expectComparison(world.count(.reportParts), >, 0)
        try await world.runReportJobs(after: .seconds(120))
        try await expectEqual(world.report(id).status, .expired)
        expectEqual(world.count(.reportParts), 0)
        let error = await expectThrows(DomainError.self) { try await world.file(id) }
        expectEqual(error?.code, "expired")
        try await world.runReportJobs(after: .seconds(366 * 86_400))
        expectEqual(world.count(.reports), 0)
        expectEqual(world.count(.reportsOfOrganizations), 0)
        try await expectEqual(world.breaches(), [])
    }

    @Test func filesCountAgainstTheStorageQuota() async throws {
        let world = try await QueryFixture()
        func used() async throws -> Int { try await world.node.database.snapshot().storedBytes(of: world.owner) }
        try await world.giveToEvents(3)
        let first = try await world.request()
        try await world.runReportJobs(times: 5)
        let size = try await world.file(first).count
        try await expectEqual(used(), size)

        let second = try await world.request()
        try await world.runReportJobs()
        try await expectComparison(used(), >, size)
        world.settings.set(.unconfirmedStorageQuota, to: 0)
        try await world.runReportJobs(times: 5)
        try await expectEqual(world.report(second).reason, "storage-quota-exceeded")
        try await expectEqual(used(), size)
        try await world.reports.delete(first, by: world.owner)
        try await expectEqual(used(), 0)
        try await expectEqual(world.breaches(), [])
    }

    @Test func aReportThatWorksTooLongFailsWithoutAFile() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(3)
        let id = try await world.request()
        try await world.runReportJobs()
        let slow = world.stallingNode(before: .reports) { world.model.advance(by: .seconds(31 * 60)) }
        try await world.runReportJobs(times: 2, on: slow)
        let report = try await world.report(id)
        expectEqual(report.status, .failed)
        expectEqual(report.reason, "too-slow")
        expectEqual(world.count(.reportParts), 0)
        try await expectEqual(world.notified(world.owner, Notices.reportFailed), [id])
    }

    @Test func verificationFindsAMissingPartAndAMissingNotification() async throws {
        let world = try await QueryFixture()
        try await world.giveToEvents(1)
        let id = try await world.request()
        try await world.runReportJobs(times: 2)
        world.model.damage(ReportKeys.part(1, of: id).bytes, nil)
        try await expectEqual(world.breaches(), ["report-file"])
        for entry in world.model.contents where entry.key[3] == Table.notifications.rawValue {
            world.model.damage(entry.key, nil)
        }
        expect(try await world.breaches().contains("report-notice"))
    }
}
