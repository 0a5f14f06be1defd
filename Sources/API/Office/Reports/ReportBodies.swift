package import APIRequestHandling
import APISiteServices
import DomainQueries
package import DomainReports

/// Request bodies for reports and schedules.
enum ReportBodies {
    static let organization = QueryParameter<IdentifierRule<OrganizationID>>("organizationId", .id(), aboutOrganization)
    static let aboutOrganization = "Default: the personal organization."

    private static let zone = BytesRule.bytes(1...64, example: "Europe/Berlin")
    private static let recipients = ListRule.list(
        of: IdentifierRule<UserID>(),
        0...ReportLimits.recipients,
        unit: "users"
    )
    private static let aboutPeriod = """
        Sets `:from` and `:to` to the last whole period before each occurrence. `year` is the organization's tax year. \
        `today` (since midnight), `end-of-day` (since the same time on the day before) and `all` end at the occurrence.
        """
    private static let aboutZone = "The IANA zone of local times. Default: the organization's, or else UTC."
    private static let aboutRecipients = "Members of the organization. They are notified, and may read the reports."

    @Sendable static func report(_ body: inout Body) -> Reports.Draft {
        let organization: OrganizationID? = body.optional("organizationId", .id(), aboutOrganization)
        let source = source(&body)
        var draft = Reports.Draft(
            source ?? .builtIn(.donations),
            body.required("format", .choice(ReportFormat.self)),
            organization: organization
        )
        draft.from = body.optional("from", .time, "The value of `:from`. Default: the beginning of time.")
        draft.to = body.optional("to", .time, "The value of `:to`. Default: the end of time.")
        draft.timeZone = body.optional("timeZone", zone, aboutZone)
        requireSource(source, &body)
        return draft
    }

    @Sendable static func schedule(_ body: inout Body) -> ReportSchedules.Draft {
        let organization: OrganizationID? = body.optional("organizationId", .id(), aboutOrganization)
        let source = source(&body)
        var draft = ReportSchedules.Draft(
            source ?? .builtIn(.donations),
            body.required("format", .choice(ReportFormat.self)),
            start: body.required(
                "start",
                MeetingTimeRule(),
                "The first occurrence. Only a series may begin in the past."
            ),
            timeZone: body.optional("timeZone", zone, aboutZone),
            recurrence: body.optional("recurrence", RecurrenceTextRule(), "As for meetings. Default: once."),
            period: body.required("period", .choice(ReportPeriod.self), aboutPeriod)
        )
        draft.organization = organization
        draft.recipients = body.optional("recipients", recipients, or: [], aboutRecipients)
        requireSource(source, &body)
        return draft
    }

    @Sendable static func scheduleChange(_ body: inout Body) -> ReportSchedules.Change {
        var change = ReportSchedules.Change()
        change.source = source(&body)
        change.format = body.change("format", .choice(ReportFormat.self))
        change.start = body.change("start", MeetingTimeRule())
        change.timeZone = body.change("timeZone", zone)
        switch body.removableChange("recurrence", RecurrenceTextRule()) {
        case .keep: break
        case .set(let rule): change.recurrence = .some(rule)
        case .remove: change.recurrence = .some(nil)
        }
        change.period = body.change("period", .choice(ReportPeriod.self), aboutPeriod)
        change.recipients = body.change("recipients", recipients, aboutRecipients)
        change.isActive = body.change("status", .choice(RequestedStatus.self)).map { $0 == .active }
        return change
    }

    /// Reads `report` or `query`.
    private static func source(_ body: inout Body) -> ReportSource? {
        let named = body.optional("report", ReportReferenceRule(), "A default report's name, or a definition's ID.")
        let query = body.alternative("query", QueryTextRule(), "Instead of `report`.")
        body.check(named == nil || query == nil, at: "query", code: "either-or", "cannot be used with report")
        return named ?? query.map(ReportSource.query)
    }

    private static func requireSource(_ source: ReportSource?, _ body: inout Body) {
        body.check(source != nil, at: "report", code: "either-or", "is required unless there is a query")
    }

    private enum RequestedStatus: String, NamedCase {
        case active
        case paused

        var name: String { rawValue }
    }
}

/// The name of a default report, or the ID of a definition.
package struct ReportReferenceRule: Rule {
    package init() {}

    package var schema: Schema { .string(words: "name or ID") }
    package var example: JSONInput { .string(DefaultReport.donations.rawValue) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> ReportSource? {
        guard let text = input.plainText(&errors) else { return nil }
        if let source = ReportSource(reference: text) { return source }
        for fault in DomainError.unknownReport.faults { errors.add(fault.detail, code: fault.code) }
        return nil
    }
}
