import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// An organization's list of causes and events for its team, and each manager's choice of notifications.
struct OrganizationHomePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organizations/{organization}", for: .users, show: show),
            PageRoute(
                "/organizations/{organization}/notifications",
                for: .users,
                performing: [.put("/v1/organizations/{id}/notification-settings")],
                show: showAlerts,
                send: chooseAlerts
            ),
        ]
    }

    private struct Row: Sendable {
        let address: String
        let name: String
        let when: String?
        let state: String?
    }

    private struct Overview: Sendable {
        let isManager: Bool
        let newEvent: String?
        let publicPage: String?
        /// Whether the caller can, and should, complete the profile.
        let lacksProfile: Bool
        /// Whether a role of the caller is withheld until they set up a second factor.
        let lacksSecondFactor: Bool
        let events: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .member, platform)
        let isManager = visit.role >= .manager
        var filter = Events.Filter()
        filter.organizations = [visit.id]
        if isManager { filter.listings = Set(Listing.allCases) }
        let page = try await platform.events.list(call.page(limit: 50), filter)
        let now = platform.services.now
        // An admin may read this page, but only the team organizes events.
        let teamRole = PageScope.current.workspace?.role
        let rows = page.items.map(\.record).map { event in
            Row(
                address: Self.address(of: event.id, for: teamRole),
                name: event.details.name,
                when: event.details.starts.map { TimeText.span($0, nil, in: event.details.timeZone, now: now) },
                state: Self.state(of: event, at: now)
            )
        }
        let view = Overview(
            isManager: isManager,
            newEvent: teamRole ?? .member >= .manager ? "/organize/new?organization=\(visit.id)" : nil,
            publicPage: visit.identity?.path,
            lacksProfile: visit.role == .owner && visit.identity.map { $0.profile.address == nil } == true,
            lacksSecondFactor: ActingLogin.current?.findings.hasWithheldRole == true,
            events: rows,
            more: call.next(page)
        )
        return .page("organization-home", view, title: visit.name)
    }

    private static func address(of event: EventID, for role: OrganizationRole?) -> String {
        guard let role else { return "/events/\(event)" }
        return role >= .manager ? "/organize/\(event)" : "/events/\(event)/door"
    }

    private static func state(of event: Event, at now: Instant) -> String? {
        if event.status != .open { return event.status == .closed ? "Closed" : "Cancelled" }
        return event.isDraft ? "Draft" : event.details.isOver(at: now) ? "Ended" : nil
    }

    // MARK: Notifications

    private struct Alerts: Sendable {
        let zone: String
        let isSaved: Bool
    }

    @Sendable private func showAlerts(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        var form = call.form
        form.suggest(try await platform.organizerAlerts.frequency(for: visit.id, visit.actor).name, for: "frequency")
        let view = Alerts(
            zone: NamedTimeZone(storedOrUTC: visit.identity?.profile.timeZone).label,
            isSaved: call.query["saved"] != nil
        )
        return .page("organization-notifications", view, title: "Notifications: " + visit.name, form: form)
    }

    @Sendable private func chooseAlerts(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let frequency = try call.read { $0.required("frequency", "How often", .choice(AlertFrequency.self)) }
        try await call.repeating { try await platform.organizerAlerts.choose(frequency, for: visit.id, visit.actor) }
        return .redirect(visit.home + "/notifications?saved=1")
    }
}
