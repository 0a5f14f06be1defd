import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainQueries
import DomainReports
import KVStore

/// The period, time zone and format of a report, from the partials `report-period` and `report-format`.
struct ReportForm: Sendable {
    let from: Instant?
    let to: Instant?
    let zone: NamedTimeZone
    let format: ReportFormat

    private enum Preset: String, NamedCase {
        case all, today, yesterday, thisWeek, lastWeek, thisMonth, lastMonth, thisQuarter, lastQuarter
        case thisYear, lastYear

        var name: String { rawValue }

        /// Returns the first day, and the day after the last.
        func days(at today: CalendarDate, _ yearStart: TaxYearStart) -> (from: CalendarDate, to: CalendarDate)? {
            let (unit, isPrevious): (QueryPeriod, Bool)
            switch self {
            case .all: return nil
            case .today, .yesterday:
                unit = .day
                isPrevious = self == .yesterday
            case .thisWeek, .lastWeek:
                unit = .week
                isPrevious = self == .lastWeek
            case .thisMonth, .lastMonth:
                unit = .month
                isPrevious = self == .lastMonth
            case .thisQuarter, .lastQuarter:
                unit = .quarter
                isPrevious = self == .lastQuarter
            case .thisYear, .lastYear:
                unit = .year
                isPrevious = self == .lastYear
            }
            let first = unit.start(containing: today, advancedBy: isPrevious ? -1 : 0, yearStart: yearStart)
            return (first, unit.start(containing: first, advancedBy: 1, yearStart: yearStart))
        }
    }

    static func read(_ form: inout Form, _ calendar: ReportCalendar, now: Instant) -> Self {
        let zone = form.reportZone(or: calendar.zone)
        let preset = form.optional("period", "Period", .choice(Preset.self)) ?? .all
        let first = day(&form, "from", "First day")
        let last = day(&form, "to", "Last day")
        if let first, let last, last < first { form.refuse("to", "Last day", "The last day is before the first day.") }
        let days = first == nil && last == nil ? preset.days(at: zone.date(at: now), calendar.yearStart) : nil
        return Self(
            from: (first ?? days?.from).map(zone.startOfDay),
            to: (last?.adding(days: 1) ?? days?.to).map(zone.startOfDay),
            zone: zone,
            format: form.optional("format", "Format", .choice(ReportFormat.self)) ?? .csv
        )
    }

    private static func day(_ form: inout Form, _ name: String, _ label: String) -> CalendarDate? {
        guard let text = form.text(name) else { return nil }
        if let day = LocalDateTime(text + "T00:00")?.date { return day }
        form.refuse(name, label, "Please use the format 2027-06-12.")
        return nil
    }

    /// Queues the report, and redirects to its page.
    func request(
        _ source: ReportSource,
        of organization: OrganizationID,
        _ call: PageCall,
        _ platform: Platform
    )
        async throws -> PageReply
    {
        var draft = Reports.Draft(source, format, organization: organization)
        draft.from = from
        draft.to = to
        draft.timeZone = zone.name
        return try await call.create(.requestReport, "We are starting your report", thenOpen: "/reports/") { key in
            try await platform.reports.request(draft, by: call.user(), once: key, answer: ReportSchemas.accepted)
        }
    }
}

extension Form {
    /// Fills in the organization's zone. If it has none, a script fills in the browser's.
    mutating func suggestReportZone(_ zone: NamedTimeZone) {
        if zone != .utc { suggest(zone.name, for: "timeZone") }
    }

    /// Reads the field `timeZone`.
    mutating func reportZone(or defaultZone: NamedTimeZone) -> NamedTimeZone {
        guard let text = text("timeZone") else { return defaultZone }
        if let zone = NamedTimeZone(text) { return zone }
        refuse("timeZone", "Time zone", "Please enter a name such as Europe/Berlin.")
        return .utc
    }
}

extension PageCall {
    /// Runs the request that creates a report, a definition or a schedule at most once for these form values.
    ///
    /// - Parameters:
    ///   - headline: Shown while the outcome is unknown.
    ///   - prefix: The path of the next page, which the new id is appended to. It may end in a query parameter.
    func create(
        _ endpoint: Endpoint,
        _ headline: String,
        thenOpen prefix: String,
        _ request: (RequestKey) async throws -> IdempotentResult
    ) async throws -> PageReply {
        let fields = form.hidden.map { JSONInput.Member(name: $0.name, value: .string($0.value)) }
        let key = try key(for: endpoint, choosing: .object(fields))
        do {
            let response = try await runIdempotent { try await request(key) }
            guard let id = response.location?.split(separator: "/").last else { throw Problem.internalError }
            return .redirect(prefix + id)
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. It will not be done twice."
            return ConfirmingView(headline, lead, self).reply
        }
    }
}
