package import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// Hiding events and organizations, approving organizers and blocking users.
///
/// Whatever `events.listing` says, an organization needs an approval to email many people at once. Showing and
/// unblocking do not restore the dispatch orders that were withdrawn in between.
struct ModerationRoutes: PlatformRouteGroup {
    static let title = "Moderation"
    static let about = """
        Admins can hide, close and cancel any event, and block other users. With `events.listing: approved`, only \
        events of approved organizers appear on the start page and in its search. These routes are idempotent.
        """
    static let problems = [ProblemKind.userBlocked, keyChoiceNeeded]

    private static let keyChoiceNeeded = ProblemKind(
        "key-choice-needed",
        409,
        "The user's API keys must be revoked or kept."
    )
    private static let keyChoice = QueryParameter(
        "apiKeys",
        .choice(RemainingKeys.Choice.self),
        "What happens to the API keys that the user has created for the cluster or a namespace. Required if there are any."
    )
    private static let state = QueryParameter("listing", .choice(Listing.self), "Only events in this state.")

    private let events: Events
    private let users: UserAccounts?
    private let policy: SecurityPolicy

    init(_ services: APIServices, _ platform: Platform) {
        events = platform.events
        users = services.users
        policy = platform.policy
    }

    var routes: [Route] { ofEvents + ofOrganizers + ofHiddenOrganizations + (users.map(ofUsers) ?? []) }

    private var ofEvents: [Route] {
        [
            Route(
                .get("/v1/moderation/events"),
                "Lists events and where they appear, newest first. Drafts are listed only with `listing=draft`.",
                details: "With a filter, a page may be short or empty and still have a `nextCursor`.",
                for: .admins,
                query: [Self.state],
                reply: .page(Self.moderated)
            ) { call in
                try await events.review(call.page, only: call.parameter(Self.state), under: policy, call.actor())
            },
            Route(
                .get("/v1/events/{event}/listing"),
                "Says where an event appears, and why. For its organizers.",
                for: .users(foreign: 403),
                reply: .value(Self.listing)
            ) { call in
                try await events.listing(of: call.id("event"), under: policy, call.actor())
            },
            Route(
                .post("/v1/events/{event}/hide"),
                "Hides an event from everyone but its organizers and admins.",
                details: "It takes no donations and no reservations. Tickets stay valid. Its owners are notified.",
                for: .admins,
                reply: .stored(EventSchemas.event.found())
            ) { call in
                try await events.setHidden(true, call.id("event"), call.actor())
            },
            Route(
                .post("/v1/events/{event}/show"),
                "Shows a hidden event again, unless it is a draft or its organization is hidden.",
                for: .admins,
                reply: .stored(EventSchemas.event.found()),
                problems: [.otherOrganizers]
            ) { call in
                try await events.setHidden(false, call.id("event"), call.actor())
            },
        ]
    }

    private var ofOrganizers: [Route] {
        [
            Route(
                .get("/v1/moderation/approved-organizers"),
                "Lists the approved organizations.",
                for: .admins,
                reply: .page(Self.approval.stored)
            ) { call in
                try await events.approvals(call.page, call.actor())
            },
            Route(
                .post("/v1/organizations/{id}/approve"),
                "Approves an organization for the start page.",
                details: "To approve a user's own events, pass the user's ID.",
                for: .admins,
                reply: .nothing
            ) { call in
                try await events.approve(call.id("id"), call.actor())
            },
            Route(
                .post("/v1/organizations/{id}/unapprove"),
                "Withdraws an organization's approval.",
                for: .admins,
                reply: .nothing
            ) { call in
                try await events.withdrawApproval(of: call.id("id"), call.actor())
            },
        ]
    }

    private var ofHiddenOrganizations: [Route] {
        [
            Route(
                .get("/v1/moderation/hidden-organizations"),
                "Lists the hidden organizations.",
                for: .admins,
                reply: .page(Self.hidden.stored)
            ) { call in
                try await events.hiddenOrganizations(call.page, call.actor())
            },
            Route(
                .post("/v1/organizations/{id}/hide"),
                "Hides an organization with its pages, events, meetings and services, and stops its mailings.",
                details: "To hide what a user organizes personally, pass the user's ID. The owners are notified.",
                for: .admins,
                reply: .nothing
            ) { call in
                try await events.setHidden(true, organization: call.id("id"), call.actor())
            },
            Route(
                .post("/v1/organizations/{id}/show"),
                "Makes a hidden organization public again.",
                details: "Whatever was hidden separately stays hidden.",
                for: .admins,
                reply: .nothing
            ) { call in
                try await events.setHidden(false, organization: call.id("id"), call.actor())
            },
        ]
    }

    private func ofUsers(_ users: UserAccounts) -> [Route] {
        [
            Route(
                .get("/v1/moderation/blocked-users"),
                "Lists the blocked users.",
                for: .admins,
                reply: .page(Self.block.stored)
            ) { call in
                try await users.accounts.blocks(call.page, call.actor())
            },
            Route(
                .post("/v1/users/{id}/block"),
                "Blocks a user: ends their sessions and refuses their logins.",
                details: """
                    Whatever acts in their name stops. Their events stay public until they are hidden. If API keys are \
                    kept, the `Link` header names their list, `/v1/api-keys?createdBy={id}`.
                    """,
                for: .admins,
                query: [Self.keyChoice],
                reply: RemainingKeys.linked(from: .nothing),
                problems: [.ownRole, Self.keyChoiceNeeded]
            ) { call in
                let keys = try await users.block(call.id("id"), keys: call.parameter(Self.keyChoice), call.actor())
                return ((), keys)
            },
            Route(.post("/v1/users/{id}/unblock"), "Lets a blocked user log in again.", for: .admins, reply: .nothing) {
                call in
                try await users.accounts.unblock(call.id("id"), call.actor())
            },
        ]
    }

    // MARK: Schemas

    private static let listing = ResponseSchema<Listing>(
        "EventListing",
        [
            .choice("listing", Listing.allCases.map(\.name)) { $0.name },
            .text("detail", "An explanation for the organizer.") { $0.explanation },
        ]
    )

    private static let moderated = ResponseSchema<Events.Reviewed>(
        "ModeratedEvent",
        [
            .id("id") { $0.event.id },
            .text("name") { $0.event.details.name },
            .choice("status", Event.Status.allCases.map(\.name)) { $0.event.status.name },
            .choice("listing", Listing.allCases.map(\.name)) { $0.listing.name },
            .id("organizationId", "The owner's ID for a personal event.") { $0.event.organizationID },
            .text("organizer", .orAbsent, "The organization's name, or the owner's user name.") { $0.organizer },
        ]
    )

    private static let approval = ResponseSchema<OrganizerApproval>(
        "OrganizerApproval",
        [
            .id("organizationId") { $0.organization },
            .id("approvedBy") { $0.admin },
            .time("since") { $0.since },
        ]
    )

    private static let hidden = ResponseSchema<HiddenOrganization>(
        "HiddenOrganization",
        [
            .id("organizationId") { $0.organization },
            .id("hiddenBy") { $0.admin },
            .time("since") { $0.since },
        ]
    )

    private static let block = ResponseSchema<UserBlock>(
        "UserBlock",
        [
            .id("userId") { $0.user },
            .id("blockedBy") { $0.admin },
            .time("since") { $0.since },
        ]
    )
}

extension ProblemKind {
    package static let userBlocked = ProblemKind("user-blocked", 403, "The account is blocked.")
}

extension Listing: NamedCase {
    package var name: String { rawValue }

    /// An explanation of the state, for the event's organizers.
    package var explanation: String {
        switch self {
        case .listed: "It can appear on the start page and in the search."
        case .awaitingApproval:
            "Its link works, but the start page and the search show approved organizers only. "
                + "Ask the people who run this site to approve you."
        case .draft: "Visitors cannot see it, and it takes no gifts and sells no tickets until you publish it."
        case .hidden:
            "An administrator has hidden it. Visitors cannot see it, and it takes no gifts and sells no tickets. "
                + "Contact the people who run this site."
        }
    }
}
