import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import Hummingbird
import KVStore

/// Lists, creates, changes, pauses and deletes schedules.
struct ReportSchedulePages: PageGroup {
    private static let reportsPerPage = 10
    private static let periods: [ReportPeriod] = [.endOfDay, .today, .day, .week, .month, .quarter, .year, .all]

    private let lookup: ReportLookup
    private var platform: Platform { lookup.platform }
    private var schedules: ReportSchedules { platform.reportSchedules }

    init?(_ services: PageServices) {
        guard let lookup = ReportLookup(services) else { return nil }
        self.lookup = lookup
    }

    var routes: [PageRoute] {
        [
            PageRoute("/reports/of/{organization}/schedules", for: .users, show: showAll),
            PageRoute(
                "/reports/of/{organization}/schedules/new",
                for: .users,
                performing: [.createReportSchedule],
                show: showNew,
                send: create
            ),
            PageRoute(
                "/report-schedules/{schedule}",
                for: .users,
                performing: [.patch("/v1/report-schedules/{schedule}"), .delete("/v1/report-schedules/{schedule}")],
                show: showOne,
                send: act
            ),
            PageRoute(
                "/report-schedules/{schedule}/edit",
                for: .users,
                performing: [.patch("/v1/report-schedules/{schedule}")],
                show: showEditor,
                send: change
            ),
        ]
    }

    // MARK: Showing

    private struct Row: Sendable {
        let id: String
        let title: String
        let format: String
        let rhythm: String
        let next: String?
        let state: String
        let tone: String

        init(_ schedule: ReportSchedule, _ saved: [ReportDefinition], now: Instant) {
            id = schedule.id.description
            title =
                switch schedule.source {
                case .builtIn(let report): report.title
                case .definition(let id): saved.first { $0.id == id }?.name ?? ReportContent.untitled
                case .query: ReportContent.untitled
                }
            format = schedule.format.name.uppercased()
            let time = TimeText.Parts(
                date: schedule.start.date,
                hour: schedule.start.hour,
                minute: schedule.start.minute
            )
            let zone = NamedTimeZone(storedOrUTC: schedule.timeZone).label
            rhythm = "\((try? schedule.series().summary) ?? ""), at \(time.time) (\(zone))"
            next = schedule.nextAt.map { TimeText.span($0, nil, in: schedule.timeZone, now: now) }
            (state, tone) =
                schedule.pauseReason != nil ? ("Paused", "warn") : next == nil ? ("Ended", "") : ("Active", "good")
        }
    }

    private struct All: Sendable {
        let new: String
        let schedules: [Row]
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        let user = try call.user()
        let all = try await ListCursor { try await schedules.list(of: organization, for: user, $0) }.collect()
        let saved = try await platform.reportDefinitions.all(of: organization, for: user)
        try await lookup.enter(organization, call)
        let view = All(
            new: ReportList.schedules.path(organization) + "/new",
            schedules: all.map { Row($0.record, saved, now: platform.services.now) }
        )
        return .page("report-schedules", view, title: "Schedules")
    }

    private struct One: Sendable {
        let row: Row
        let isResumable: Bool
        /// Whether the schedule paused because the manager who last changed it has lost that role. An owner of the
        /// organization must then confirm its recipients.
        let isConfirmable: Bool
        /// Why the schedule has paused itself.
        let warning: String?
        /// The warnings that its reports will have.
        let warnings: [String]
        let covers: String
        let recipients: String
        let reports: [ReportRow]
        let more: String?
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let now = platform.services.now
        let schedule = try await schedules.schedule(call.id("schedule"), for: user).record
        let saved = try await platform.reportDefinitions.all(of: schedule.organization, for: user)
        let reports = try await platform.reports.list(
            of: schedule.organization,
            schedule: schedule.id,
            for: user,
            call.page(limit: Self.reportsPerPage)
        )
        let recipients = try await lookup.members(of: schedule.organization, call)
            .filter { schedule.recipients.contains($0.id) }.map(\.label)
        let warning: String? =
            switch schedule.pauseReason {
            case .ownerLeft: "Its author no longer manages the organization. An owner has to confirm its recipients."
            case .failing: "\(ReportLimits.failures) reports in a row have failed. Open the latest to see why."
            case .hidden: "The organization was hidden by an admin. Resume the schedule once it is shown again."
            case .recovered: "Its author's account was recovered. Check its recipients before you resume it."
            case .requested, nil: nil
            }
        try await lookup.enter(schedule.organization, call)
        let view = One(
            row: Row(schedule, saved, now: now),
            isResumable: schedule.pauseReason != nil && schedule.pauseReason != .ownerLeft,
            isConfirmable: schedule.pauseReason == .ownerLeft,
            warning: warning,
            warnings: schedule.warnings(among: saved).map(\.detail),
            covers: Self.coverage(of: schedule.period),
            recipients: recipients.isEmpty ? "Nobody" : recipients.joined(separator: ", "),
            reports: reports.items.map { ReportRow($0.record, now: now) },
            more: call.next(reports)
        )
        return .page("report-schedule", view, title: "Schedule of " + view.row.title)
    }

    private static func coverage(of period: ReportPeriod) -> String {
        switch period {
        case .all: "All time until then"
        case .today: "The same day until then"
        case .endOfDay: "The 24 hours until then"
        case .day, .week, .month, .quarter: "The last whole \(period.name)"
        case .year: "The last whole tax year"
        }
    }

    @Sendable private func act(_ call: PageCall) async throws -> PageReply {
        let schedule = try await schedules.schedule(call.id("schedule"), for: call.user()).record
        let step = call.form.text("step")
        if step == "delete" {
            try await schedules.delete(schedule.id, by: call.user())
            return .redirect(ReportList.schedules.path(schedule.organization))
        }
        guard step == "pause" || step == "resume" else {
            throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        var change = ReportSchedules.Change()
        change.isActive = step == "resume"
        do {
            try await call.repeating { _ = try await schedules.change(schedule.id, change, seen: nil, by: call.user()) }
        } catch let error as DomainError where error.code == DomainError.forbidden.code {
            throw FormRejection(form: call.form.withNotice("Ask an owner to confirm the recipients"), status: 403)
        } catch let error as DomainError where error.kind == .invalid {
            throw FormRejection(
                form: call.form.withNotice("Its last date has passed. Change its dates, then resume it")
            )
        }
        return .redirect("/report-schedules/\(schedule.id)")
    }

    // MARK: Editing

    private struct Member: Sendable {
        let field: String
        let name: String
        let isTicked: Bool
    }

    private struct Editor: Sendable {
        let headline: String
        let choices: [ReportChoice]
        let periods: [ReportChoice]
        let picker: RecurrencePicker
        let members: [Member]
        let back: String
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        var form = call.form
        if call.request.isRead {
            let zone = try await lookup.zone(of: call.id("organization"))
            form.suggestReportZone(zone)
            let today = zone.date(at: platform.services.now)
            form.suggest(call.query["report"], for: "report")
            form.suggest(LocalDateTime(today.start(of: .month).adding(1, .month), hour: 8).description, for: "start")
            form.suggest("monthly", for: "repeat")
            form.suggest(ReportPeriod.month.name, for: "period")
            form.suggest("yes", for: ReportScheduleForm.field(try call.user()))
        }
        return try await editor(of: call.id("organization"), nil, form, call)
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let stored = try await schedules.schedule(call.id("schedule"), for: call.user())
        let form = call.form.editing(version: stored.version) { ReportScheduleForm.suggest(stored.record, in: &$0) }
        return try await editor(of: stored.record.organization, stored, form, call)
    }

    private func editor(
        of organization: OrganizationID,
        _ stored: Stored<ReportSchedule>?,
        _ form: Form,
        _ call: PageCall
    )
        async throws -> PageReply
    {
        let saved = try await platform.reportDefinitions.all(of: organization, for: call.user())
        var choices = ReportChoice.all(saved, form)
        if stored?.record.source.query != nil {
            choices.insert(ReportChoice(value: "", title: "Its own query", isChosen: false), at: 0)
        }
        let members = try await lookup.members(of: organization, call).map { user in
            let field = ReportScheduleForm.field(user.id)
            return Member(field: field, name: user.label, isTicked: form.isTicked(field))
        }
        try await lookup.enter(organization, call)
        let view = Editor(
            headline: stored == nil ? "New schedule" : "Edit this schedule",
            choices: choices,
            periods: Self.periods.map {
                ReportChoice(value: $0.name, title: Self.coverage(of: $0), isChosen: $0.name == form.text("period"))
            },
            picker: RecurrencePicker(form),
            members: members,
            back: stored.map { "/report-schedules/\($0.record.id)" } ?? ReportList.schedules.path(organization)
        )
        return .page("report-schedule-editor", view, title: view.headline, form: form)
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let zone = try await lookup.zone(of: call.id("organization"))
        var draft = try call.read { ReportScheduleForm.read(&$0, keeping: nil, defaultZone: zone) }
        draft.organization = try call.id("organization")
        return try await ReportScheduleForm.explainingErrors(call) {
            try await call.create(.createReportSchedule, "We are saving your schedule", thenOpen: "/report-schedules/")
            {
                try await schedules.create(draft, by: call.user(), once: $0, answer: ReportSchemas.scheduled)
            }
        }
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges {
            let stored = try await schedules.schedule(call.id("schedule"), for: call.user())
            return try await save(call.merging { ReportScheduleForm.suggest(stored.record, in: &$0) }, over: stored)
        }
    }

    private func save(_ call: PageCall, over stored: Stored<ReportSchedule>) async throws -> PageReply {
        let schedule = stored.record
        let zone = try await lookup.zone(of: schedule.organization)
        let draft = try call.read { ReportScheduleForm.read(&$0, keeping: schedule.source, defaultZone: zone) }
        var change = ReportSchedules.Change()
        change.source = draft.source
        change.format = draft.format
        change.period = draft.period
        change.start = draft.start
        change.timeZone = draft.timeZone
        change.recipients = draft.recipients
        if ReportScheduleForm.changesDates(call.form) { change.recurrence = .some(draft.recurrence) }
        return try await ReportScheduleForm.explainingErrors(call) {
            _ = try await schedules.change(schedule.id, change, seen: stored.version, by: call.user())
            return .redirect("/report-schedules/\(schedule.id)")
        }
    }
}
