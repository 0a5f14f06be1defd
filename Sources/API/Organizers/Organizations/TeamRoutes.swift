import APIAccounts
package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Invitations to an organization's team, its second-factor requirement, its activity log, and its managers'
/// notifications. Any account that has an invitation's token can accept it, whatever its email address.
package struct TeamRoutes: PlatformRouteGroup {
    package static let title = "Teams"
    package static let about = """
        Owners invite people by mail. An `owner` manages the team and the profile, a `manager` runs events and sees \
        donors, and a `member` is door staff. The activity log records who acted for the organization.
        """
    package static let problems = [tooManyInvitations, invitationEnded]

    private static let tooManyInvitations = ProblemKind("too-many-invitations", 409, "Too many invitations are open.")
    package static let invitationEnded = ProblemKind("invitation-ended", 410, "The invitation is no longer valid.")

    private let teams: Teams
    private let services: Services
    private let operators: Operators
    private let sessions: Sessions
    private let alerts: OrganizerAlerts

    package init(_ services: APIServices, _ platform: Platform) {
        teams = platform.teams
        self.services = platform.services
        operators = services.sessions.operators
        sessions = services.sessions
        alerts = platform.organizerAlerts
    }

    package var routes: [Route] { ofInvitations + ofSecondFactor + ofNews }

    private var ofSecondFactor: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/second-factor"),
                "Returns whether an organization requires a second factor. For its members.",
                for: .users(foreign: 403),
                reply: .value(Self.requirement)
            ) { call in
                try await teams.requiresSecondFactor(call.id("id"), call.actor())
            },
            Route(
                .put("/v1/organizations/{id}/second-factor"),
                "Sets whether an organization requires a second factor. For owners who have one.",
                details: "Owners and managers without one then have the rights of door staff. API keys keep working.",
                for: .users(foreign: 403),
                body: Self.isRequired,
                reply: .value(Self.requirement)
            ) { call in
                try await Organizations(services).setSecondFactor(
                    isRequired: call.body,
                    of: call.id("id"),
                    call.actor()
                )
                return call.body
            },
        ]
    }

    private var ofInvitations: [Route] {
        [
            Route(
                .invite,
                "Invites somebody to an organization by mail. For its owners.",
                details: """
                    The link is valid for 14 days and for one account, while its author may still invite. It replaces \
                    an open invitation to the same address. An organization can have \
                    \(Teams.invitationLimit) open invitations.
                    """,
                for: .users(foreign: 403),
                key: .optional,
                body: Self.invitee,
                reply: .recorded(Self.invitation),
                problems: [Self.tooManyInvitations, .organizationHidden]
            ) { call in
                let (email, role) = call.body
                return try await teams.invite(email, as: role, to: call.id("id"), call.actor(), once: call.key) {
                    Self.invited($0)
                }
            },
            Route(
                .get("/v1/organizations/{id}/invitations"),
                "Lists an organization's open invitations. For its owners.",
                details: "Each caller gets tokens of their own, which end with their right to invite.",
                for: .users(foreign: 403),
                reply: .page(Self.invitation.stored)
            ) { call in
                let id: OrganizationID = try call.id("id")
                let page = try await teams.invitations(of: id, call.page, call.actor())
                if page.items.isEmpty { return page }
                return try await sessions.perform(.invitationTokens, of: id.description, call.context) { page }
            },
            Route(
                .delete("/v1/organizations/{id}/invitations/{invitation}"),
                "Withdraws an invitation. For owners.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await teams.withdraw(call.id("invitation"), of: call.id("id"), call.actor())
            },
            Route(
                .acceptInvitation,
                "Accepts an invitation, and makes the caller a member.",
                details: "A member keeps a role that is higher than the invitation's.",
                for: .users,
                key: .optional,
                body: Self.token,
                reply: .recorded(OrganizationSchemas.membership, statuses: [200]),
                problems: [Self.invitationEnded, OrganizationRoutes.tooManyMembers]
            ) { call in
                try await teams.accept(
                    token: call.body,
                    operators: operators,
                    call.actor(),
                    once: call.key,
                    answer: Self.accepted
                )
            },
        ]
    }

    private var ofNews: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/activity"),
                "Lists who refunded, exported, imported or changed what, newest first. For managers.",
                for: .users(foreign: 403),
                reply: .page(Self.activity.stored)
            ) { call in
                try await teams.activity(of: call.id("id"), call.page, call.actor())
            },
            Route(
                .get("/v1/organizations/{id}/notification-settings"),
                "Returns how often the caller is notified of gifts and ticket orders. For managers.",
                details: "The default is `often` if the organization has saved a profile, and otherwise `never`.",
                for: .users(foreign: 403),
                reply: .value(Self.settings)
            ) { call in
                try await alerts.frequency(for: call.id("id"), call.actor())
            },
            Route(
                .put("/v1/organizations/{id}/notification-settings"),
                "Sets how often the caller is notified of gifts and ticket orders. For managers.",
                for: .users(foreign: 403),
                body: Self.frequency,
                reply: .value(Self.settings)
            ) { call in
                try await alerts.choose(call.body, for: call.id("id"), call.actor())
                return call.body
            },
        ]
    }

    // MARK: Schemas

    private static let invitation = ResponseSchema<TeamInvitation>(
        "TeamInvitation",
        [
            .id("id") { $0.id },
            .id("organizationId") { $0.organization },
            .text("email") { $0.email },
            .choice("role", OrganizationRole.allCases.map(\.name)) { $0.role.name },
            .id("invitedBy") { $0.inviter },
            .text("token", "The page `/invitation?code={token}` accepts the invitation.") { $0.token },
            .time("expiresAt") { $0.expiresAt },
            .flag("ended", "Whether a recovery of the inviter's account has ended it. Invite the address again.") {
                $0.hasEnded
            },
        ]
    )

    private static let activity = ResponseSchema<ActivityEntry>(
        "ActivityEntry",
        [
            .text("action", "Such as `gift-refunded`. Later releases add more.") { $0.action.name },
            .text("description", "The action in English.") { $0.action.phrase },
            .id("userId") { $0.actor },
            .time("at") { $0.at },
            .id("eventId", .orAbsent) { $0.event },
            .member("subjectId", .id, .orAbsent, "The record that the action concerns.") { $0.subject },
            .money("amount", .orAbsent) { $0.amount },
            .integer("count", .orAbsent) { $0.count.map { Int64($0) } },
            .member("apiKeyId", .id, .orAbsent, "The API key through which the user acted.") { $0.keyID },
            .text("apiKeyName", .orAbsent) { $0.keyName },
        ]
    )

    private static let requirement = ResponseSchema<Bool>("SecondFactorRequirement", [.flag("required") { $0 }])

    @Sendable private static func isRequired(_ body: inout Body) -> Bool { body.required("required", .flag) }

    private static let frequencies = "`often` is at once, but at most every 15 minutes. `daily` is at 7 am."

    private static let settings = ResponseSchema<AlertFrequency>(
        "OrganizerNotificationSettings",
        [.choice("frequency", AlertFrequency.allCases.map(\.name), frequencies) { $0.name }]
    )

    @Sendable private static func invitee(_ body: inout Body) -> (String, OrganizationRole) {
        (body.required("email", ContactAddressRule()), body.required("role", .choice(), "`member` is door staff."))
    }

    @Sendable private static func token(_ body: inout Body) -> String { body.required("token", .bytes(1...200)) }

    @Sendable private static func frequency(_ body: inout Body) -> AlertFrequency {
        body.required("frequency", .choice(), frequencies)
    }

    package static func invited(_ made: TeamInvitation) -> RecordedResponse {
        invitation.recorded(made, location: "/v1/organizations/\(made.organization)/invitations")
    }

    package static func accepted(_ member: Membership) -> RecordedResponse {
        OrganizationSchemas.membership.recorded(member, status: 200)
    }
}

extension AlertFrequency: NamedCase {}

extension Endpoint {
    package static let invite = Endpoint.post("/v1/organizations/{id}/invitations")
    package static let acceptInvitation = Endpoint.post("/v1/users/me/memberships")
}
