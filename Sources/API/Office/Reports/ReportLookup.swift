import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import KVStore

/// The lookups that the pages of reports, queries and schedules share.
struct ReportLookup: Sendable {
    let platform: Platform
    let organizations: Organizations

    init?(_ services: PageServices) {
        guard let platform = services.platform, let users = services.users else { return nil }
        self.platform = platform
        organizations = users.organizations
    }

    func zone(of organization: OrganizationID) async throws -> NamedTimeZone {
        try await platform.services.database.snapshot().bookZone(of: organization)
    }

    func calendar(of organization: OrganizationID) async throws -> ReportCalendar {
        let snapshot = try await platform.services.database.snapshot().remembering()
        return try await ReportCalendar(
            zone: snapshot.bookZone(of: organization),
            yearStart: snapshot.yearStart(of: organization)
        )
    }

    /// Returns the possible recipients of a schedule, sorted by name.
    func members(of organization: OrganizationID, _ call: PageCall) async throws -> [DisclosedUser] {
        do {
            let members = ListCursor { try await organizations.members(of: organization, $0, call.actor()) }
            let named = try await members.collect().map(\.record.namedUser)
            return try await platform.services.database.snapshot().disclose(named)
                .sorted { ($0.label, $0.id) < ($1.label, $1.id) }
        } catch let error as DomainError where error == .notFound {
            // An operator's account is not stored, so their personal organization has no member to notify.
            return []
        }
    }

    /// Puts the page into the organization's area, and returns whether the visitor manages it.
    ///
    /// - Throws: 403 unless the visitor is a member of the organization.
    @discardableResult func enter(_ organization: OrganizationID, _ call: PageCall) async throws -> Bool {
        let isOrganizer = try await platform.reports.isOrganizer(call.user(), of: organization)
        try await PageScope.enter(organization, call, platform)
        return isOrganizer
    }
}

/// The settings that determine an organization's periods, such as “Last year”.
struct ReportCalendar: Sendable {
    let zone: NamedTimeZone
    let yearStart: TaxYearStart
}

/// An organization's lists of reports, queries and schedules.
enum ReportList: String {
    case reports = ""
    case queries = "/queries"
    case schedules = "/schedules"

    func path(_ organization: OrganizationID) -> String { "/reports/of/\(organization)" + rawValue }
}

/// An option of the list of reports, for the partial `report-choice`.
struct ReportChoice: Sendable {
    let value: String
    let title: String
    let isChosen: Bool

    /// Returns the default reports and the saved queries.
    static func all(_ saved: [ReportDefinition], _ form: Form) -> [ReportChoice] {
        let options =
            DefaultReport.allCases.map { ($0.rawValue, $0.title) } + saved.map { ($0.id.description, $0.name) }
        return options.map { ReportChoice(value: $0, title: $1, isChosen: $0 == form.text("report")) }
    }
}
