import DomainAccounts
package import DomainCore
package import DomainQueries
import KVStore

/// The query that a report or a schedule runs.
package enum ReportSource: Hashable, Sendable {
    case builtIn(DefaultReport)
    /// The current version of a saved definition.
    case definition(ReportDefinitionID)
    case query(String)

    /// Parses the name of a default report or the id of a definition.
    package init?(reference: String) {
        if let report = DefaultReport(rawValue: reference) {
            self = .builtIn(report)
        } else if let id = ReportDefinitionID(reference) {
            self = .definition(id)
        } else {
            return nil
        }
    }

    /// The name of the default report or the id of the definition; nil for a query.
    package var reference: String? {
        switch self {
        case .builtIn(let report): report.rawValue
        case .definition(let id): id.description
        case .query: nil
        }
    }

    /// The query as users see it; nil for a default report or a definition.
    package var query: String? { storedQuery.map(QueryPlan.migrated) }

    var storedQuery: String? { if case .query(let text) = self { text } else { nil } }

    /// Checks a source that a user has sent, unlike one that is stored.
    ///
    /// - Throws: `QueryError`, or `upgrade-not-finished`.
    func requireStorable(in txn: Transaction) throws {
        if let storedQuery { try QueryPlan.requireStorable(storedQuery, at: txn.level) }
    }

    /// Looks up the query's text.
    ///
    /// - Throws: `invalid` if the organization has no such definition.
    func resolve(for organization: OrganizationID, in txn: Transaction) async throws -> ReportContent {
        switch self {
        case .builtIn(let report):
            let query = txn.level >= .bookTables ? report.query(on: try await txn.siteOwners()) : report.level8Query
            return ReportContent(title: report.title, query: query, reference: reference)
        case .query(let text):
            return ReportContent(title: ReportContent.untitled, query: text, reference: nil)
        case .definition(let id):
            guard let found = try await txn.record(ReportDefinition.self, at: ReportKeys.definition(id))?.record,
                found.organization == organization
            else { throw DomainError.unknownReport }
            return ReportContent(
                title: found.name,
                query: found.storedQuery,
                reference: reference,
                version: found.version
            )
        }
    }
}

/// A ``ReportSource`` as it was when a report was queued.
package struct ReportContent: Record, Hashable {
    /// The title of a query that has no name.
    package static let untitled = "Custom report"

    package let title: String
    private let storedQuery: String
    /// See ``ReportSource/reference``.
    package let reference: String?
    /// The version of the definition, if there is one.
    package let version: UInt64?
    package var unknownFields = UnknownFields()

    init(title: String, query: String, reference: String?, version: UInt64? = nil) {
        self.title = title
        storedQuery = query
        self.reference = reference
        self.version = version
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        title = try reader.text(1)
        storedQuery = try reader.text(2)
        reference = try reader.text(ifPresent: 3)
        version = try reader.number(ifPresent: 4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, title)
        writer.text(2, storedQuery)
        writer.text(3, reference)
        writer.number(4, version)
    }

    /// The query as users see it.
    package var query: String { QueryPlan.migrated(storedQuery) }

    func plan() throws(QueryError) -> QueryPlan { try QueryPlan(stored: storedQuery) }

    /// - Throws: `QueryError`, or `invalid` if the result does not fit the format.
    func validate(for format: ReportFormat) throws {
        guard format.fits(try plan()) else {
            throw DomainError.invalid(
                "/format",
                ReportFailure.tooManyColumns.rawValue,
                "must be csv or json for more than \(ReportLimits.pdfColumns) columns"
            )
        }
    }
}

/// The type of a report's file. The raw values are persisted.
package enum ReportFormat: UInt64, Hashable, Sendable, CaseIterable {
    case csv = 1
    case json = 2
    case pdf = 3

    /// The name in the API, and the file extension.
    package var name: String { "\(self)" }

    func fits(_ plan: QueryPlan) -> Bool { self != .pdf || plan.columns.count <= ReportLimits.pdfColumns }
}

extension DomainError {
    package static let unknownReport = DomainError.invalid(
        "/report",
        "unknown-report",
        "must be the id of one of the organization's definitions, or one of "
            + DefaultReport.allCases.map(\.rawValue).joined(separator: ", ")
    )

    static let unknownReportZone = DomainError.invalid(
        "/timeZone",
        "unknown-time-zone",
        "must be an IANA time zone such as Europe/Berlin"
    )
}
