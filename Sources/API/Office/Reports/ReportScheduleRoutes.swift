import APIRequestHandling
import APISiteServices
import DomainReports

struct ReportScheduleRoutes: SimpleRouteGroup {
    static let title = "Report schedules"
    static let about = """
        A schedule makes one report for each future occurrence of a recurrence, and notifies each recipient once. \
        After an outage, the last 31 missed occurrences are caught up. It pauses itself if its owner is no longer a \
        manager or owner of the organization, if its owner is blocked or the organization is hidden when an \
        occurrence is due, and after five failed reports in a row.
        """
    static let problems = [tooMany]

    private static let tooMany = ProblemKind("too-many-schedules", 409, "The organization has too many schedules.")

    let platform: Platform
    private var schedules: ReportSchedules { platform.reportSchedules }

    var routes: [Route] { ofAll + ofOne }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/report-schedules"),
                "Lists an organization's schedules, oldest first.",
                for: .users,
                query: [ReportBodies.organization],
                reply: .page(ReportSchemas.schedule.stored)
            ) { call in
                try await schedules.list(of: call.parameter(ReportBodies.organization), for: call.user(), call.page)
            },
            Route(
                .createReportSchedule,
                "Creates a schedule. For the organization's managers and owners.",
                details: """
                    A report also lists the offline payments, bounces and refunds that belong to the schedule's \
                    earlier periods, but were recorded or moved there after their report. Each is listed once, with \
                    its own date. This applies to queries that use `:from` on `books`, `sales`, `all_gifts`, \
                    `all_donations`, `all_sales` or `all_refunds`. An entry that is recorded less than a minute before \
                    a report is left to the next one.
                    """,
                for: .users,
                key: .optional,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: ReportBodies.schedule,
                reply: .recorded(ReportSchemas.schedule, hasVersion: true),
                problems: [.invalidQuery, MeetingRoutes.unsupportedRecurrence, Self.tooMany, .upgradeNotFinished]
            ) { call in
                try await schedules.create(call.body, by: call.user(), once: call.key, answer: ReportSchemas.scheduled)
            },
        ]
    }

    private var ofOne: [Route] {
        let path = "/v1/report-schedules/{schedule}"
        return [
            Route(
                .get(path),
                "Returns a schedule.",
                for: .users(foreign: 404),
                reply: .stored(ReportSchemas.schedule.stored)
            ) { call in
                try await schedules.schedule(call.id("schedule"), for: call.user())
            },
            Route(
                .patch(path),
                "Changes, pauses or resumes a schedule.",
                details: """
                    A caller who changes anything becomes its owner. Occurrences that passed during a pause get no \
                    report. After `owner-left`, a manager can resume it only if the organization has no active owner.
                    """,
                for: .users(foreign: 404),
                hasVersion: true,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: ReportBodies.scheduleChange,
                reply: .stored(ReportSchemas.schedule.stored),
                problems: [.invalidQuery, MeetingRoutes.unsupportedRecurrence, .upgradeNotFinished]
            ) { call in
                try await schedules.change(call.id("schedule"), call.body, seen: call.version, by: call.user())
            },
            Route(
                .delete(path),
                "Deletes a schedule. Its reports remain.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await schedules.delete(call.id("schedule"), by: call.user())
            },
        ]
    }
}
