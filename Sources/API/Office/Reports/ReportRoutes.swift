import APIRequestHandling
import APISiteServices
import DomainReports
import Hummingbird

struct ReportRoutes: SimpleRouteGroup {
    static let title = "Reports"
    static let about = """
        A report runs a query in the background, at one snapshot, and stores the result as a CSV, JSON or PDF file. \
        Managers and owners of the organization request reports; the recipients of a scheduled report can read it \
        while they are members. A result is never truncated: beyond a limit, the report fails with a `reason`.
        """
    static let problems = [notReady, expired, tooMany]

    private static let notReady = ProblemKind("not-ready", 409, "The report is not ready.")
    private static let expired = ProblemKind("expired", 410, "The report has expired.")
    private static let tooMany = ProblemKind("too-many-reports", 409, "Too many reports are waiting.")
    private static let schedule = QueryParameter<IdentifierRule<ReportScheduleID>>(
        "scheduleId",
        .id(),
        "Only the reports of this schedule. `organizationId` then defaults to the schedule's."
    )

    let platform: Platform
    private var reports: Reports { platform.reports }

    var routes: [Route] { ofAll + ofOne }

    private var ofAll: [Route] {
        [
            Route(
                .requestReport,
                "Queues a report. For the organization's managers and owners.",
                details: "Poll `Location` until `status` is `ready` or `failed`. The caller is also notified.",
                for: .users,
                key: .optional,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: ReportBodies.report,
                reply: .recorded(ReportSchemas.report, statuses: [202]),
                problems: [.invalidQuery, .storageQuotaExceeded, Self.tooMany, .upgradeNotFinished]
            ) { call in
                try await reports.request(call.body, by: call.user(), once: call.key, answer: ReportSchemas.accepted)
            },
            Route(
                .get("/v1/reports"),
                "Lists an organization's reports, newest first.",
                details: "Members who are not organizers get the reports of which they are recipients.",
                for: .users,
                query: [ReportBodies.organization, Self.schedule],
                reply: .page(ReportSchemas.report.stored)
            ) { call in
                try await reports.list(
                    of: call.parameter(ReportBodies.organization),
                    schedule: call.parameter(Self.schedule),
                    for: call.user(),
                    call.page
                )
            },
        ]
    }

    private var ofOne: [Route] {
        let path = "/v1/reports/{report}"
        let file = ResponseDescription(status: 200, about: "The file.", schema: .string(), mediaType: "*/*")
        return [
            Route(
                .get(path),
                "Returns a report's status.",
                details: """
                    The `reason` `interrupted` means that the work broke off six times in a row without progress, for \
                    example because a node died. `no-fonts` means that the node has no fonts for a PDF file. After \
                    `internal-error`, `galactl jobs list` shows the cause in a dead job.
                    """,
                for: .users(foreign: 404),
                reply: .stored(ReportSchemas.report.stored)
            ) { call in
                try await reports.report(call.id("report"), for: call.user()).report
            },
            Route(
                .delete(path),
                "Deletes a report and its file, and stops it if it is running. For organizers.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await reports.delete(call.id("report"), by: call.user())
            },
            Route(
                .get(path + "/file"),
                "Downloads a report's file.",
                details: "A download that is shorter than its `Content-Length` was interrupted.",
                for: .users(foreign: 404),
                reply: Reply<ReportFile>([file]) { file, context in try file.download(within: context.budget) },
                problems: [Self.notReady, Self.expired]
            ) { call in
                try await reports.file(of: call.id("report"), for: call.user())
            },
        ]
    }
}
