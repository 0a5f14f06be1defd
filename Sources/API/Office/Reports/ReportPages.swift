import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import KVStore

/// Requests reports, and shows their progress and their files. A scheduled report's recipients may read it, but only
/// the organization's managers and owners may delete one.
struct ReportPages: PageGroup {
    private static let pageSize = 20

    private let lookup: ReportLookup
    private let budget: MemoryBudget
    private var platform: Platform { lookup.platform }

    init?(_ services: PageServices) {
        guard let lookup = ReportLookup(services) else { return nil }
        self.lookup = lookup
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/reports", for: .users) { .redirect(ReportList.reports.path(.personal(try $0.user()))) },
            PageRoute(
                "/reports/of/{organization}",
                for: .users,
                performing: [.requestReport],
                show: showAll,
                send: request
            ),
            PageRoute(
                "/reports/{report}",
                for: .users,
                performing: [.delete("/v1/reports/{report}")],
                show: showOne,
                send: delete
            ),
            PageRoute("/reports/{report}/file", for: .users, show: download),
        ]
    }

    // MARK: List

    private struct All: Sendable {
        let choices: [ReportChoice]
        let reports: [ReportRow]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        let user = try call.user()
        let isOrganizer = try await lookup.enter(organization, call)
        let saved = isOrganizer ? try await platform.reportDefinitions.all(of: organization, for: user) : []
        let page = try await platform.reports.list(of: organization, for: user, call.page(limit: Self.pageSize))
        let view = All(
            choices: ReportChoice.all(saved, call.form),
            reports: page.items.map { ReportRow($0.record, now: platform.services.now) },
            more: call.next(page)
        )
        var form = call.form
        form.suggestReportZone(try await lookup.zone(of: organization))
        return .page("reports", view, title: "Reports", form: form)
    }

    @Sendable private func request(_ call: PageCall) async throws -> PageReply {
        let calendar = try await lookup.calendar(of: call.id("organization"))
        let (source, form) = try call.read { form in
            (
                form.required("report", "Report", ReportReferenceRule()),
                ReportForm.read(&form, calendar, now: platform.services.now)
            )
        }
        return try await form.request(source, of: call.id("organization"), call, platform)
    }

    // MARK: One report

    private struct One: Sendable {
        let row: ReportRow
        /// Nil unless it is queued or running.
        let percent: String?
        let isQueued: Bool
        /// The size of the file. Nil unless the report is ready.
        let download: String?
        /// Why the report has failed, and what to do.
        let failure: String?
        let warnings: [String]
        let isExpired: Bool
        let rows: String?
        let timeZone: String
        let asOf: String?
        let expires: Moment?
        let schedule: String?
        let query: String
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (stored, isOrganizer) = try await platform.reports.report(call.id("report"), for: call.user())
        let report = stored.record
        let now = platform.services.now
        let isReady = report.status == .ready
        try await lookup.enter(report.organization, call)
        let view = One(
            row: ReportRow(report, now: now),
            percent: report.status.isUnfinished ? "\(report.progress.percent)" : nil,
            isQueued: report.status == .queued,
            download: isReady ? Self.size(report.progress.bytes) : nil,
            failure: report.reason.map { Self.advice(ReportFailure(rawValue: $0), report.format) },
            warnings: report.warnings.map(\.detail),
            isExpired: report.status == .expired,
            rows: isReady ? MoneyText.grouped(UInt64(report.progress.rows)) : nil,
            timeZone: NamedTimeZone(storedOrUTC: report.timeZone).label,
            asOf: report.at.map { TimeText.span($0.instant, nil, in: report.timeZone, now: now) },
            expires: isReady ? report.expiresAt.map { Moment($0, now: now) } : nil,
            schedule: isOrganizer ? report.schedule?.description : nil,
            query: report.content.query
        )
        return .page("report", view, title: report.content.title, refreshSeconds: view.percent == nil ? nil : 2)
    }

    @Sendable private func download(_ call: PageCall) async throws -> PageReply {
        let id: ReportID = try call.id("report")
        do {
            return .other(try await platform.reports.file(of: id, for: call.user()).download(within: budget))
        } catch let error as DomainError where error.kind == .conflict || error.kind == .gone {
            // The report's page says why there is no file.
            return .redirect("/reports/\(id)")
        }
    }

    @Sendable private func delete(_ call: PageCall) async throws -> PageReply {
        let report = try await platform.reports.report(call.id("report"), for: call.user()).report.record
        try await platform.reports.delete(report.id, by: call.user())
        return .redirect(ReportList.reports.path(report.organization))
    }

    private static func size(_ bytes: Int) -> String {
        bytes < 1_000_000 ? "\((bytes + 999) / 1_000) kB" : "\(bytes / 1_000_000).\(bytes / 100_000 % 10) MB"
    }

    private static func advice(_ failure: ReportFailure?, _ format: ReportFormat) -> String {
        switch failure {
        case .tooManyRows where format == .pdf: "A PDF file holds 10,000 rows. Choose CSV, or a shorter period."
        case .tooManyRows: "A report holds 1,000,000 rows. Choose a shorter period."
        case .tooManyGroups: "A report can sort 100,000 rows, or form as many groups. Choose a shorter period."
        case .tooSlow:
            "It took more than 30 minutes. Choose fewer columns, or try again when the servers are less busy."
        case .sumTooLarge: QueryLimitError.sumTooLarge.detail
        case .tooLarge: "The file would be too large. Choose fewer columns, or a shorter period."
        case .storageQuotaExceeded: "The account that requested it has no storage left. Delete older reports or files."
        case .tooManyColumns: "A PDF file holds \(ReportLimits.pdfColumns) columns. Choose CSV, or fewer columns."
        case .noFonts: "The server has no fonts for PDF files. Choose CSV, or ask its operator to install some."
        case .interrupted: "Several servers stopped while they were working on it. Please request it again."
        case .internalError, nil: "Something went wrong on our side."
        }
    }
}

/// A report in a list, for the partial `report-rows`.
struct ReportRow: Sendable {
    let id: String
    let title: String
    let format: String
    let period: String
    let created: Moment
    let isScheduled: Bool
    let state: String
    let tone: String

    init(_ report: Report, now: Instant) {
        id = report.id.description
        title = report.content.title
        format = report.format.name.uppercased()
        period = report.periodText
        created = Moment(report.createdAt, now: now)
        isScheduled = report.schedule != nil
        (state, tone) =
            switch report.status {
            case .queued: ("Waiting", "wait")
            case .running: ("Running", "wait")
            case .ready: ("Ready", "good")
            case .failed: ("Failed", "bad")
            case .expired: ("Expired", "")
            }
    }
}
