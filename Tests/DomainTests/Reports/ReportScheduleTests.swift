import Domain
import DomainHarness
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainReports

/// The clock starts on 2027-03-27 at 12:00 UTC. Berlin skips the hour from 02:00 that night.
@Suite struct ReportScheduleTests {
    private struct ScheduleFixture: Sendable {
        let world: QueryFixture
        let organization: OrganizationID
        /// A manager, who owns the schedule.
        var manager: UserID { world.donors[0] }
        var members: [UserID] { [world.donors[1], world.donors[2]] }
        var organizations: Organizations { Organizations(world.node.registry.services) }
        var founder: Actor { Actor(user: world.owner, roles: .donor) }
        var admin: Actor { Actor(user: world.stranger, roles: .admin) }

        init() async throws {
            let world = try await QueryFixture()
            self.world = world
            organization = OrganizationID(
                try await world.send(as: world.owner) { key, respond in
                    try await Organizations(world.node.registry.services)
                        .create(name: "Wells", Actor(user: world.owner, roles: .donor), once: key) {
                            respond($0.id.rawValue)
                        }
                }
            )
            _ = try await organizations.setRole(.manager, of: manager, in: organization, founder)
            for user in members { _ = try await organizations.setRole(.member, of: user, in: organization, founder) }
        }

        func create(
            _ start: String = "2027-03-27T02:30",
            _ format: ReportFormat = .csv,
            recurrence: String = "FREQ=DAILY",
            period: ReportPeriod = .day
        ) async throws -> ReportScheduleID {
            var draft = ReportSchedules.Draft(
                .builtIn(.donations),
                format,
                start: try require(LocalDateTime(start)),
                timeZone: "Europe/Berlin",
                recurrence: recurrence,
                period: period
            )
            draft.organization = organization
            draft.recipients = members
            return ReportScheduleID(
                try await world.send(as: manager) { key, respond in
                    try await world.schedules.create(draft, by: manager, once: key) { respond($0.id.rawValue) }
                }
            )
        }

        func schedule(_ id: ReportScheduleID) async throws -> ReportSchedule {
            try await world.schedules.schedule(id, for: world.owner).record
        }

        /// Oldest first.
        func reports(_ id: ReportScheduleID) async throws -> [Report] {
            try await world.reports.list(of: nil, schedule: id, for: world.owner, PageRequest()).items.map(\.record)
                .reversed()
        }

        func block(_ user: UserID) async throws {
            _ = try await Accounts(world.node.registry.services, secrets: world.outside).block(user, admin)
        }

        func passDays(_ days: Int) async throws { try await world.runReportJobs(after: .seconds(86_400), times: days) }

        func setActive(_ isActive: Bool, _ id: ReportScheduleID) async throws {
            var change = ReportSchedules.Change()
            change.isActive = isActive
            _ = try await world.schedules.change(id, change, seen: nil, by: world.owner)
        }
    }

    /// One node stalls before it commits the slot's report, or before it commits the notifications. Another does that
    /// work meanwhile, and then the first wakes up.
    @Test(arguments: [Table.reportSlots, .notifications])
    func eachSlotHasOneReportAcrossAChangeOfClocksAndAFailover(table: Table) async throws {
        let scene = try await ScheduleFixture()
        let world = scene.world
        let id = try await scene.create()
        try await expectEqual(scene.schedule(id).nextAt, Instant(rfc3339: "2027-03-28T01:30:00Z"))
        let stalled = world.stallingNode(before: table) {
            try await world.runReportJobs(after: .seconds(11))
            try await expectEqual(scene.reports(id).map(\.status), [.ready])
        }
        try await world.runReportJobs(after: .seconds(86_400), on: stalled)
        try await expectEqual(scene.schedule(id).nextAt, Instant(rfc3339: "2027-03-29T00:30:00Z"))
        try await scene.passDays(2)

        let reports = try await scene.reports(id)
        expectEqual(reports.map { $0.slot?.description }, ["2027-03-28T02:30", "2027-03-29T02:30", "2027-03-30T02:30"])
        expectAll(reports) { $0.status == .ready }
        // The day of the change has 23 hours.
        let midnights = ["26T23", "27T23", "28T22", "29T22"].map { Instant(rfc3339: "2027-03-\($0):00:00Z") }
        expectEqual(reports.map(\.from), Array(midnights.dropLast()))
        expectEqual(reports.map(\.to), Array(midnights.dropFirst()))
        for user in scene.members { try await expectEqual(world.notified(user), reports.map(\.id)) }
        try await expectEqual(world.notified(scene.manager), [])
        try await expectEqual(world.breaches(), [])
    }

    @Test func endOfDayReportsCoverTheEndingDay() async throws {
        let scene = try await ScheduleFixture()
        let closing = try await scene.create("2027-03-27T22:26", period: .endOfDay)
        let today = try await scene.create("2027-03-27T22:26", period: .today)
        try await scene.passDays(2)
        let times = ["26T21", "27T21", "28T20"].map { Instant(rfc3339: "2027-03-\($0):26:00Z") }
        let reports = try await scene.reports(closing)
        expectEqual(reports.map(\.from), Array(times.dropLast()))
        expectEqual(reports.map(\.to), Array(times.dropFirst()))
        try await expectEqual(scene.reports(today).last?.periodText, "2027-03-28 00:00 to 2027-03-28 22:26")
    }

    @Test(arguments: [("31", [31, 30, 31, 31, 29, 31]), ("30", [30, 30, 30, 30, 29, 30])])
    func aMonthlyScheduleUsesTheLastDayOfShorterMonths(day: String, days: [Int]) async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create("2027-10-\(day)T08:00", recurrence: "FREQ=MONTHLY", period: .month)
        try await scene.world.runReportJobs(after: .seconds(375 * 86_400))
        try await expectEqual(scene.reports(id).compactMap { $0.slot?.date.day }, days)
        try await expectEqual(scene.schedule(id).recurrence, "FREQ=MONTHLY")
    }

    @Test(arguments: [-1, 1]) func newZoneRulesNeitherSkipNorRepeatASlot(hours: Int) async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create("2027-03-26T16:00")
        let old = try await scene.schedule(id)
        var planned = old
        planned.nextAt = old.nextAt?.advanced(by: .seconds(3_600 * hours))
        _ = try await scene.world.node.database.transact { try await $0.save(planned, replacing: old) }
        try await scene.world.runReportJobs(after: .seconds(3_600), times: 6)
        try await scene.passDays(1)
        try await expectEqual(scene.reports(id).map { $0.slot?.description }, ["2027-03-27T16:00", "2027-03-28T16:00"])
    }

    /// Rewriting the stored zone has the effect of new rules: the same local time is an hour earlier.
    @Test func aSlotThatNewZoneRulesMakeEarlierIsOnTime() async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create("2027-03-26T16:00")
        var moved = try await scene.schedule(id)
        moved.timeZone = "Europe/Athens"
        scene.world.model.damage(ReportKeys.schedule(id).bytes, .bytes(moved.encoded))
        try await scene.world.runReportJobs(after: .seconds(3_600))
        try await expectEqual(scene.schedule(id).nextAt, Instant(rfc3339: "2027-03-27T14:00:00Z"))
        expect(try await scene.reports(id).isEmpty)
        try await scene.world.runReportJobs(after: .seconds(3_600))
        try await expectEqual(scene.reports(id).map { $0.slot?.description }, ["2027-03-27T16:00"])
        try await scene.passDays(1)
        try await expectEqual(scene.reports(id).count, 2)
        try await expectEqual(scene.world.breaches(), [])
    }

    @Test func theLast31MissedSlotsAreCaughtUp() async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create()
        try await scene.world.runReportJobs(after: .seconds(40 * 86_400))
        let reports = try await scene.reports(id)
        expectEqual(reports.count, 31)
        expectAll(reports) { $0.status == .ready }
        expectEqual(reports.first?.slot?.description, "2027-04-06T02:30")
        expectEqual(reports.last?.slot?.description, "2027-05-06T02:30")
        try await expectEqual(scene.schedule(id).nextAt, Instant(rfc3339: "2027-05-07T00:30:00Z"))
    }

    @Test func aNewTimeKeepsTheOverdueSlots() async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create()
        scene.world.model.advance(by: .seconds(2 * 86_400))
        var change = ReportSchedules.Change()
        change.start = LocalDateTime("2027-03-27T09:00")
        _ = try await scene.world.schedules.change(id, change, seen: nil, by: scene.manager)
        try await scene.world.runReportJobs()
        try await expectEqual(scene.reports(id).map { $0.slot?.description }, ["2027-03-28T09:00", "2027-03-29T09:00"])
    }

    /// Grant `report-schedules` ends with: block, hiding.
    @Test(arguments: [ReportSchedule.PauseReason.ownerLeft, .hidden])
    func moderationPausesASchedule(reason: ReportSchedule.PauseReason) async throws {
        let scene = try await ScheduleFixture()
        let id = try await scene.create()
        if reason == .hidden {
            _ = try await scene.world.node.database.transact {
                try await $0.setHidden(true, scene.organization, by: scene.admin.user, at: $0.now())
            }
        } else {
            try await scene.block(scene.manager)
        }
        try await scene.passDays(1)
        try await expectEqual(scene.schedule(id).pauseReason, reason)
        expect(try await scene.reports(id).isEmpty)
    }

    /// Grant `report-files` ends with: block, removal.
    @Test(arguments: [true, false]) func aWaitingMailDoesNotReachAFormerRecipient(isBlocked: Bool) async throws {
        let scene = try await ScheduleFixture()
        let world = scene.world
        let id = try await scene.create()
        let former = scene.members[0]
        try await scene.passDays(1)
        let report = try require(try await scene.reports(id).first).id
        if isBlocked {
            try await scene.block(former)
        } else {
            try await scene.organizations.remove(former, from: scene.organization, scene.founder)
        }
        try await world.runJobs()
        let mails = world.outside.mails.filter { MailPart($0.message).value("Gala-Notice") == "report-ready" }
        expectEqual(mails.map(\.recipient), ["user4@example.org"])
        await expectThrows(DomainError.notFound) { try await world.reports.file(of: report, for: former) }
    }

    /// Grant `report-schedules` ends with: removal.
    @Test func eachRunChecksTheOwnerAndTheRecipients() async throws {
        let scene = try await ScheduleFixture()
        let world = scene.world
        let id = try await scene.create()
        let leaver = scene.members[0]
        try await scene.passDays(1)
        let first = try require(try await scene.reports(id).first).id
        try await expectEqual(world.reports.report(first, for: leaver).isOrganizer, false)
        await expectThrows(DomainError.forbidden) { try await world.reports.delete(first, by: leaver) }

        try await scene.organizations.remove(leaver, from: scene.organization, scene.founder)
        try await scene.passDays(1)
        try await expectEqual(world.notified(leaver), [first])
        try await expectEqual(world.notified(scene.members[1]).count, 2)
        await expectThrows(DomainError.notFound) { try await world.reports.file(of: first, for: leaver) }
        expect(try await world.reports.list(of: nil, schedule: id, for: leaver, PageRequest()).items.isEmpty)

        _ = try await scene.organizations.setRole(.member, of: scene.manager, in: scene.organization, scene.founder)
        try await scene.passDays(2)
        let paused = try await scene.schedule(id)
        expectEqual(paused.pauseReason, .ownerLeft)
        expectNil(paused.nextAt)
        await expectThrows(DomainError.notFound) { try await world.reports.report(first, for: scene.manager) }

        try await scene.setActive(true, id)
        try await scene.passDays(1)
        try await expectEqual(scene.reports(id).map { $0.slot?.date.day }, [28, 29, 1])
        try await expectEqual(scene.schedule(id).owner, world.owner)
    }

    @Test func aLeaversSchedulesWaitForAnOwner() async throws {
        let scene = try await ScheduleFixture()
        let world = scene.world
        let ids = try await [scene.create(), scene.create()]
        let other = scene.members[0]
        _ = try await scene.organizations.setRole(.manager, of: other, in: scene.organization, scene.founder)
        try await scene.organizations.remove(scene.manager, from: scene.organization, scene.founder)
        try await world.runJobs()
        for id in ids {
            let schedule = try await scene.schedule(id)
            expectEqual(schedule.pauseReason, .ownerLeft)
            expectEqual(schedule.owner, world.owner)
        }
        let notices = world.outside.mails.map { MailPart($0.message).value("Gala-Notice") }
        expectEqual(notices.count { $0 == "report-schedules-paused" }, 1)

        var change = ReportSchedules.Change()
        change.isActive = true
        await expectThrows(DomainError.self) {
            try await world.schedules.change(ids[0], change, seen: nil, by: other)
        }
        try await scene.setActive(true, ids[0])
        expect(try await scene.schedule(ids[0]).nextAt != nil)
    }

    @Test func fiveFailuresInARowPauseASchedule() async throws {
        let scene = try await ScheduleFixture()
        // This node cannot print.
        let id = try await scene.create("2027-03-27T02:30", .pdf)
        func use(_ format: ReportFormat, days: Int) async throws {
            var change = ReportSchedules.Change()
            change.format = format
            _ = try await scene.world.schedules.change(id, change, seen: nil, by: scene.manager)
            try await scene.passDays(days)
        }
        try await use(.pdf, days: 2)
        try await use(.csv, days: 1)
        try await use(.pdf, days: 4)
        try await expectNil(scene.schedule(id).pauseReason)
        try await scene.passDays(2)
        try await expectEqual(scene.schedule(id).pauseReason, .failing)
        try await expectEqual(scene.reports(id).count, 8)
        try await expectEqual(scene.world.notified(scene.manager, Notices.reportFailed).count, 7)
    }

    @Test(arguments: [
        (ReportPeriod.week, "2027-03-21T23:00:00Z", "2027-03-28T22:00:00Z"),
        (.month, "2027-02-28T23:00:00Z", "2027-03-31T22:00:00Z"),
        (.quarter, "2026-12-31T23:00:00Z", "2027-03-31T22:00:00Z"),
        (.today, "2027-03-30T22:00:00Z", "2027-03-31T22:00:00Z"),
        (.year, "2025-12-31T23:00:00Z", "2026-12-31T23:00:00Z"), (.all, "", "2027-03-31T22:00:00Z"),
    ])
    func aPeriodIsTheLastWholeOneBeforeTheSlot(period: ReportPeriod, from: String, to: String) throws {
        let slot = try require(LocalDateTime("2027-04-01T00:00"))
        let bounds = period.bounds(at: slot, in: NamedTimeZone(storedOrUTC: "Europe/Berlin"), yearStart: .january)
        expectEqual(bounds.from, Instant(rfc3339: from))
        expectEqual(bounds.to, Instant(rfc3339: to))
    }
}
