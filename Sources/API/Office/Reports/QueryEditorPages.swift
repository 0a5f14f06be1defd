import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import HTTPTypes
import Hummingbird
import KVStore

/// The pages on which managers write, preview, save and delete report queries.
struct QueryEditorPages: PageGroup {
    private static let previewRows = 20
    private static let example = """
        select month(at) as month, currency, count(*) as gifts, sum(amount) as given
        from all_gifts
        where at >= :from and at < :to
        group by month(at), currency
        order by month
        """

    private let lookup: ReportLookup
    private let sessions: Sessions
    private var platform: Platform { lookup.platform }
    private var definitions: ReportDefinitions { platform.reportDefinitions }

    init?(_ services: PageServices) {
        guard let lookup = ReportLookup(services) else { return nil }
        self.lookup = lookup
        sessions = services.api.sessions
    }

    var routes: [PageRoute] {
        [
            PageRoute("/reports/of/{organization}/queries", for: .users, show: showAll),
            PageRoute(
                "/reports/of/{organization}/queries/new",
                for: .users,
                performing: [.runQuery, .requestReport, .createReportDefinition],
                show: showEditor,
                send: submit
            ),
            PageRoute(
                "/report-definitions/{definition}",
                for: .users,
                performing: [
                    .runQuery, .requestReport, .createReportDefinition, .patch("/v1/report-definitions/{definition}"),
                    .delete("/v1/report-definitions/{definition}"),
                ],
                show: showEditor,
                send: submit
            ),
        ]
    }

    // MARK: List

    private struct Link: Sendable {
        let address: String
        let title: String
        var version: String?
    }

    private struct All: Sendable {
        let new: String
        let saved: [Link]
        let defaults: [Link]
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        let saved = try await definitions.all(of: organization, for: call.user())
        let new = ReportList.queries.path(organization) + "/new"
        try await lookup.enter(organization, call)
        let view = All(
            new: new,
            saved: saved.map {
                Link(address: "/report-definitions/\($0.id)", title: $0.name, version: "\($0.version)")
            },
            defaults: DefaultReport.allCases.map { Link(address: "\(new)?copy=\($0.rawValue)", title: $0.title) }
        )
        return .page("report-queries", view, title: "Queries")
    }

    // MARK: Editor

    /// What the editor is open for.
    private struct Subject {
        let organization: OrganizationID
        /// Nil for a new query.
        let saved: Stored<ReportDefinition>?
    }

    private func subject(_ call: PageCall) async throws -> Subject {
        if call.part("definition").isEmpty { return Subject(organization: try call.id("organization"), saved: nil) }
        let saved = try await definitions.definition(call.id("definition"), for: call.user())
        return Subject(organization: saved.record.organization, saved: saved)
    }

    private struct Editor: Sendable {
        let headline: String
        let isSaved: Bool
        let wasJustSaved: Bool
        let excerpt: QueryExcerpt?
        let warnings: [String]
        let preview: QueryPreviewView?
        let tables = QueryTableView.all
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let subject = try await subject(call)
        guard call.request.isRead, subject.saved == nil,
            let ranking = call.query["ranking"].flatMap({ RankingQuery(rawValue: $0) })
        else {
            return try await editor(subject, call, preview: nil)
        }
        var filled = call
        filled.form.put(ranking.text, for: "query")
        let calendar = try await lookup.calendar(of: subject.organization)
        let options = ReportForm.read(&filled.form, calendar, now: platform.services.now)
        do {
            return try await preview(ranking.text, options, subject, filled)
        } catch let tooLarge as FormRejection {
            filled.form = tooLarge.form
            return try await editor(subject, filled, preview: nil)
        }
    }

    private func editor(_ subject: Subject, _ call: PageCall, preview: ReportPreview?) async throws -> PageReply {
        let isOrganizer = try await lookup.enter(subject.organization, call)
        guard isOrganizer else { throw Problem.forbidden }
        var form = call.form
        var copied: String?
        if let report = call.query["copy"].flatMap({ DefaultReport(rawValue: $0) }) {
            copied = report.query(on: try await lookup.platform.services.database.snapshot().siteOwners())
        }
        // Positions refer to the trimmed text, so that is what the field shows.
        if let text = form.text("query") { form.put(text, for: "query") }
        if let saved = subject.saved, preview == nil {
            form = form.editing(version: saved.version) { Self.suggest(saved.record, in: &$0) }
        }
        form.suggest(copied ?? Self.example, for: "query")
        form.suggestReportZone(try await lookup.zone(of: subject.organization))
        let warnings = preview?.warnings ?? form.text("query").flatMap { try? QueryPlan($0).warnings } ?? []
        let view = Editor(
            headline: subject.saved?.record.name ?? "New query",
            isSaved: subject.saved != nil,
            wasJustSaved: call.request.isRead && call.query["saved"] != nil,
            excerpt: form.text("query").flatMap(QueryExcerpt.init(ofMistakeIn:)),
            warnings: warnings.map(\.detail),
            preview: preview.map(QueryPreviewView.init)
        )
        return .page("report-editor", view, title: view.headline, form: form)
    }

    private static func suggest(_ saved: ReportDefinition, in form: inout Form) {
        form.suggest(saved.query, for: "query")
        form.suggest(saved.name, for: "name")
    }

    @Sendable private func submit(_ call: PageCall) async throws -> PageReply {
        try await call.savingChanges { try await submit(call, for: subject(call)) }
    }

    private func submit(_ sent: PageCall, for subject: Subject) async throws -> PageReply {
        var call = sent
        let step = call.form.text("step")
        if step == "delete", let saved = subject.saved {
            try await definitions.delete(saved.record.id, by: call.user())
            return .redirect(ReportList.queries.path(subject.organization))
        }
        let isSaving = step == "save" || step == "schedule"
        if isSaving, let saved = subject.saved { call = try call.merging { Self.suggest(saved.record, in: &$0) } }
        let calendar = try await lookup.calendar(of: subject.organization)
        let (query, name, options) = try call.read { form in
            (
                Self.readQuery(&form),
                isSaving ? form.required("name", "Name", .text(ReportDefinition.nameCharacters)) : "",
                ReportForm.read(&form, calendar, now: platform.services.now)
            )
        }
        if isSaving { return try await save(query, as: name, subject, thenSchedule: step == "schedule", call) }
        guard step == "download" else { return try await preview(query, options, subject, call) }
        let unchanged = subject.saved.flatMap { $0.record.query == query ? ReportSource.definition($0.record.id) : nil }
        return try await options.request(unchanged ?? .query(query), of: subject.organization, call, platform)
    }

    private static func readQuery(_ form: inout Form) -> String {
        guard let text = form.text("query") else { return form.required("query", "Query", QueryTextRule()) }
        do {
            _ = try QueryPlan(text)
        } catch {
            form.refuse("query", "Query", "Line \(error.line), column \(error.column): \(error.detail)")
        }
        return text
    }

    private func preview(
        _ query: String,
        _ options: ReportForm,
        _ subject: Subject,
        _ call: PageCall
    ) async throws
        -> PageReply
    {
        let scope = QueryScope(
            organization: subject.organization,
            from: options.from,
            to: options.to,
            timeZone: options.zone.name
        )
        do {
            let preview = try await sessions.perform(.query, of: scope.organization.description, call.context) {
                try await platform.reports.preview(query, scope, rows: Self.previewRows, by: call.user())
            }
            return try await editor(subject, call, preview: preview)
        } catch let limit as QueryLimitError {
            let advice = limit == .sumTooLarge ? "" : " “Create the report” has higher limits than the preview."
            throw FormRejection(form: call.form.withNotice(limit.detail + advice))
        }
    }

    private func save(
        _ query: String,
        as name: String,
        _ subject: Subject,
        thenSchedule: Bool,
        _ call: PageCall
    )
        async throws -> PageReply
    {
        let scheduleForm = ReportList.schedules.path(subject.organization) + "/new?report="
        guard let stored = subject.saved else {
            let next = thenSchedule ? scheduleForm : "/report-definitions/"
            return try await call.create(.createReportDefinition, "We are saving your query", thenOpen: next) { key in
                try await definitions.create(
                    name: name,
                    query: query,
                    in: subject.organization,
                    by: call.user(),
                    once: key,
                    answer: ReportSchemas.saved
                )
            }
        }
        let saved = stored.record
        // A double click finds the change made.
        if (saved.name, saved.query) != (name, query) {
            _ = try await definitions.change(saved.id, name: name, query: query, seen: stored.version, by: call.user())
        }
        return .redirect(thenSchedule ? scheduleForm + saved.id.description : "/report-definitions/\(saved.id)?saved")
    }
}
