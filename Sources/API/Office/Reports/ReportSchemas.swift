import APIRequestHandling
package import APISiteServices
import DomainQueries
package import DomainReports
import KVStore

/// Response schemas for reports, definitions and schedules.
package enum ReportSchemas {
    private static let aboutReport = "The name of a default report or the ID of a definition. Null for a query."

    static let report = ResponseSchema<Report>(
        "Report",
        [
            .id("id") { $0.id },
            .id("organizationId") { $0.organization },
            .text("report", .orNull, aboutReport) { $0.content.reference },
            .text("query", "The query that it runs.") { $0.content.query },
            .choice("format", ReportFormat.allCases.map(\.name)) { $0.format.name },
            .choice("status", Report.Status.allCases.map(\.name)) { $0.status.name },
            .integer("percent", "An estimate of the progress.") { Int64($0.progress.percent) },
            .member("at", .timestamp, .orNull, "The snapshot that it reads, for use in `?at=`.") { $0.at },
            .time("from", .orNull) { $0.from },
            .time("to", .orNull) { $0.to },
            .text("timeZone") { $0.timeZone },
            .integer("rows", "The rows so far.") { Int64($0.progress.rows) },
            .integer("bytes", "The size of the file so far.") { Int64($0.progress.bytes) },
            .text("reason", .orNull, "Why it failed: " + names(ReportFailure.allCases.map(\.rawValue))) { $0.reason },
            .integer("version", .orNull, "The version of the definition.") { $0.content.version.map { Int64($0) } },
            .id("scheduleId", .orNull) { $0.schedule },
            .text("slot", .orNull, "The local time of the schedule's occurrence.") { $0.slot?.description },
            .member("warnings", .list(of: QuerySchemas.warning), "More may follow once it is ready.") { $0.warnings },
            .time("createdAt") { $0.createdAt },
            .time("expiresAt", .orNull) { $0.expiresAt },
        ]
    )

    /// A saved definition or a default report.
    struct Definition: Sendable {
        let id: String
        let name: String
        let query: String
        var saved: ReportDefinition?

        init(_ report: DefaultReport, on site: SiteOwners) {
            id = report.rawValue
            name = report.title
            query = report.query(on: site)
        }

        init(_ saved: ReportDefinition) {
            id = saved.id.description
            name = saved.name
            query = saved.query
            self.saved = saved
        }
    }

    static let definition = ResponseSchema<Definition>(
        "ReportDefinition",
        [
            .text("id", "The value for `report`: an ID, or the name of a default report.") { $0.id },
            .id("organizationId", .orNull, "Null for a default report.") { $0.saved?.organization },
            .text("name") { $0.name },
            .text("query") { $0.query },
            .member("warnings", .list(of: QuerySchemas.warning)) { (try? QueryPlan($0.query))?.warnings ?? [] },
            .integer("version", .orNull, "Starts at 1.") { $0.saved.map { Int64($0.version) } },
            .time("createdAt", .orNull) { $0.saved?.createdAt },
            .time("updatedAt", .orNull) { $0.saved?.updatedAt },
        ]
    )

    static let savedDefinition: ResponseSchema<ReportDefinition> = definition.of { Definition($0) }

    static let schedule = ResponseSchema<ReportSchedule>(
        "ReportSchedule",
        [
            .id("id") { $0.id },
            .id("organizationId") { $0.organization },
            .id("ownerId", "The organizer who last changed it, or their successor.") { $0.owner },
            .text("report", .orNull, aboutReport) { $0.source.reference },
            .text("query", .orNull) { $0.source.query },
            .choice("format", ReportFormat.allCases.map(\.name)) { $0.format.name },
            .text("start", "A local time.") { $0.start.description },
            .text("timeZone") { $0.timeZone },
            .text("recurrence", .orNull, "An RRULE.") { $0.recurrence },
            .choice("period", ReportPeriod.allCases.map(\.name)) { $0.period.name },
            .member("recipients", .list(of: .id), "User IDs.") { $0.recipients.map(\.rawValue) },
            .choice("status", ["active", "paused"]) { $0.pauseReason == nil ? "active" : "paused" },
            .text("reason", .orNull, "Why it is paused: " + names(ReportSchedule.PauseReason.allCases.map(\.name))) {
                $0.pauseReason?.name
            },
            .time("nextAt", .orNull, "Null while it is paused, and after its last occurrence.") { $0.nextAt },
            .time("createdAt") { $0.createdAt },
        ]
    )

    private static func names(_ names: [String]) -> String { names.map { "`\($0)`" }.joined(separator: ", ") + "." }

    package static func accepted(_ made: Report) -> RecordedResponse {
        report.recorded(made, status: 202, location: "/v1/reports/\(made.id)")
    }

    package static func saved(_ made: ReportDefinition) -> RecordedResponse {
        savedDefinition.recorded(made, location: "/v1/report-definitions/\(made.id)")
    }

    package static func scheduled(_ made: ReportSchedule) -> RecordedResponse {
        schedule.recorded(made, location: "/v1/report-schedules/\(made.id)")
    }
}

extension ReportFormat: NamedCase {}
extension ReportPeriod: NamedCase {}
