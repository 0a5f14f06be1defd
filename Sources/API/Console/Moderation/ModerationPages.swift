import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The console's moderation of events and organizers: the web equivalent of `galactl event` and `galactl organizer`.
/// Closing and cancelling are final. Cancelling refunds an event's online ticket sales, but not its donations.
struct ModerationPages: PlatformPageGroup {
    private static let pageSize = 30

    private let platform: Platform
    private let users: UserModerationPages?

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        users = UserModerationPages(services)
    }

    var routes: [PageRoute] {
        [
            PageRoute("/console/moderation", for: .admins, keeping: ["q", "only"], show: showAll),
            PageRoute(
                "/console/moderation/events/{event}",
                for: .admins,
                performing: [
                    .post("/v1/events/{event}/hide"), .post("/v1/events/{event}/show"), .closeEvent, .cancelEvent,
                    .post("/v1/organizations/{id}/approve"), .post("/v1/organizations/{id}/unapprove"),
                ],
                show: showOne,
                send: change
            ),
        ] + OrganizationModerationPages(platform: platform).routes + (users?.routes ?? [])
    }

    // MARK: List

    private struct Row: Sendable {
        let id: String
        let name: String
        let organizer: String
        /// Nil while the event is open.
        let status: String?
        let unlisted: ListingNote?
    }

    private struct All: Sendable {
        let filters: [MenuLink]
        let events: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let only = call.form.text("only").flatMap { Listing(rawValue: $0) }
        let page = try await platform.events.review(
            call.page(limit: Self.pageSize),
            only: only,
            words: call.form.text("q").map { String($0.prefix(200)) },
            under: platform.policy,
            call.actor()
        )
        let query = call.form.query(["q", "only"])
        let view = All(
            filters: filters(current: only),
            events: page.items.map(Self.row),
            more: call.next(page).map { query.isEmpty ? $0 : $0 + "&" + query }
        )
        return .page("moderation", view, title: "Moderation")
    }

    private static func row(_ reviewed: Events.Reviewed) -> Row {
        let event = reviewed.event
        return Row(
            id: event.id.description,
            name: event.details.name,
            organizer: reviewed.organizer ?? "an operator or a former user",
            status: event.status == .open ? nil : CountText.capital(event.status.name),
            unlisted: ListingNote(reviewed.listing)
        )
    }

    // MARK: One event

    private struct One: Sendable {
        let row: Row
        let owner: String
        let organization: String
        /// Whether an admin has hidden this event in particular.
        let isHidden: Bool
        let isHiddenWithOrganization: Bool
        /// Whether the site lists only the events of approved organizers.
        let needsApproval: Bool
        let isApproved: Bool
        let isOpen: Bool
        /// Whether the page offers to cancel the event, which is possible even after it is closed.
        let canEnd: Bool
        /// Whether the event has ticket types, even if nothing was sold.
        let hasTickets: Bool
        let ifClosed: [EventDependentsRow]
        let ifCancelled: [EventDependentsRow]
        let ifHidden: [EventDependentsRow]
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let reviewed = try await platform.events.review(call.id("event"), under: platform.policy, call.actor())
        let event = reviewed.event
        func dependents(_ change: EventChange.Kind) async throws -> [EventDependentsRow] {
            try await platform.events.dependentRows(of: change, event, for: call.actor(), linksToRecords: false)
        }
        let view = One(
            row: Self.row(reviewed),
            owner: event.owner.description,
            organization: event.organizationID.description,
            isHidden: event.isHiddenItself,
            isHiddenWithOrganization: event.isHiddenWithOrganization,
            needsApproval: platform.policy.listsApprovedOnly,
            isApproved: try await platform.events.isApproved(event.organizationID),
            isOpen: event.status == .open,
            canEnd: event.status != .cancelled,
            hasTickets: try await !platform.tickets.types.availability(of: event.id).types.isEmpty,
            ifClosed: try await dependents(.becoming(.closed)),
            ifCancelled: try await dependents(.becoming(.cancelled)),
            ifHidden: event.isHiddenItself ? [] : try await dependents(.hiding)
        )
        return .page("moderation-event", view, title: "Moderate " + event.details.name)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let events = platform.events
        let actor = try call.actor()
        let event = try await events.event(call.id("event")).record
        switch call.form.text("step") {
        case "hide": try await call.repeating { _ = try await events.setHidden(true, event.id, actor) }
        case "show": try await call.repeating { _ = try await events.setHidden(false, event.id, actor) }
        case "approve": try await call.repeating { try await events.approveOrganizer(of: event.id, actor) }
        case "unapprove":
            try await call.repeating { try await events.withdrawApproval(of: event.organizationID, actor) }
        case "close": try await end(event.id, as: .closed, .closeEvent, call)
        case "cancel": try await end(event.id, as: .cancelled, .cancelEvent, call)
        default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        return .redirect("/console/moderation/events/\(event.id)")
    }

    private func end(_ id: EventID, as status: Event.Status, _ endpoint: Endpoint, _ call: PageCall) async throws {
        let key = try call.key(for: endpoint.with(id), choosing: .null)
        _ = try await call.runIdempotent {
            try await platform.events.bring(id, to: status, by: call.actor(), once: key) { event in
                EventSchemas.event.recorded(RecordResponse(event), status: 200)
            }
        }
    }

    private func filters(current: Listing?) -> [MenuLink] {
        var lists: [(only: Listing?, query: String, text: String)] = [(nil, "", "All events")]
        if platform.policy.listsApprovedOnly {
            lists.append((.awaitingApproval, "?only=awaiting-approval", "To approve"))
        }
        lists.append((.hidden, "?only=hidden", "Hidden"))
        return lists.map {
            MenuLink(address: "/console/moderation" + $0.query, text: $0.text, isCurrent: $0.only == current)
        }
    }
}
