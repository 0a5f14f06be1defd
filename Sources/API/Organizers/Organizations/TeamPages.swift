import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// An organization's members and open invitations. On these pages, an admin counts as an owner.
struct TeamPages: PlatformPageGroup {
    private let platform: Platform
    private let sessions: Sessions

    init(_ services: PageServices, _ platform: Platform) {
        self.platform = platform
        sessions = services.api.sessions
    }

    private var organizations: Organizations { Organizations(platform.services) }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/{organization}/team",
                for: .users,
                performing: [.invite],
                show: show,
                send: invite
            ),
            PageRoute(
                "/organizations/{organization}/team/{user}",
                for: .users,
                performing: [
                    .put("/v1/organizations/{id}/members/{user}"), .delete("/v1/organizations/{id}/members/{user}"),
                ],
                show: showMember,
                send: change
            ),
            PageRoute(
                sendingTo: "/organizations/{organization}/second-factor",
                performing: [.put("/v1/organizations/{id}/second-factor")]
            ) { call in
                let visit = try await OrganizationVisit(call, as: .owner, platform)
                let isRequired = call.form.text("required") == "yes"
                try await call.repeating {
                    try await organizations.setSecondFactor(isRequired: isRequired, of: visit.id, visit.actor)
                }
                return .redirect(visit.home + "/team")
            },
            PageRoute(
                sendingTo: "/organizations/{organization}/invitations/{invitation}/withdraw",
                performing: [.delete("/v1/organizations/{id}/invitations/{invitation}")]
            ) { call in
                let visit = try await OrganizationVisit(call, as: .owner, platform)
                let id: TeamInvitationID = try call.id("invitation")
                try await call.repeating { try await platform.teams.withdraw(id, of: visit.id, visit.actor) }
                return .redirect(visit.home + "/team")
            },
        ]
    }

    private struct MemberRow: Sendable {
        let name: String
        let role: String
        /// The URL of the page that changes the membership; nil if the caller may not change it.
        let address: String?
        let isCaller: Bool

        init(_ member: Teams.Member, _ visit: OrganizationVisit) {
            let user = member.membership.user
            name = member.name ?? member.membership.namedUser.placeholder
            role = member.membership.role.label
            isCaller = user == visit.actor.user
            address = visit.role == .owner || isCaller ? "\(visit.home)/team/\(user)" : nil
        }
    }

    private struct InvitationRow: Sendable {
        let id: String
        let email: String
        let role: String
        /// The role's value in the form that sends the invitation again.
        let roleName: String
        let until: String
        let hasEnded: Bool
        /// The link that accepts the invitation; nil if showing it needs a more recent login.
        let link: String?
    }

    private struct Team: Sendable {
        let members: [MemberRow]
        let isOwner: Bool
        let invitations: [InvitationRow]
        let hasMail: Bool
        /// Whether the owner has just sent an invitation, so that the page confirms it.
        let isInvited: Bool
        let requiresSecondFactor: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .member, platform)
        guard let identity = visit.identity else { throw Problem.notFound() }
        let open =
            visit.role == .owner
            ? try await ListCursor { try await platform.teams.invitations(of: visit.id, $0, visit.actor) }.collect()
                .map(\.record) : []
        let showsLinks = open.isEmpty ? false : try await mayShowLinks(call, visit)
        let clock = EventTimeFormatter(zone: identity.profile.timeZone, now: platform.services.now)
        let view = Team(
            members: try await platform.teams.members(of: visit.id, visit.actor).map { MemberRow($0, visit) },
            isOwner: visit.role == .owner,
            invitations: open.map { invitation in
                InvitationRow(
                    id: invitation.id.description,
                    email: invitation.email,
                    role: invitation.role.label,
                    roleName: invitation.role.name,
                    until: clock.text(invitation.expiresAt),
                    hasEnded: invitation.hasEnded,
                    link: showsLinks ? platform.site + invitation.path : nil
                )
            },
            hasMail: platform.notifications.hasMail,
            isInvited: call.query["invited"] != nil,
            requiresSecondFactor: try await platform.teams.requiresSecondFactor(visit.id, visit.actor)
        )
        var form = call.form
        form.suggest(OrganizationRole.manager.name, for: "role")
        return PageReply.page("organization-team", view, title: "Team: " + visit.name, form: form).uncached
    }

    /// Returns whether the login is recent enough to show invitation links. The rest of the page needs no recent login,
    /// so the page asks for one only if the owner has requested the links.
    private func mayShowLinks(_ call: PageCall, _ visit: OrganizationVisit) async throws -> Bool {
        do {
            return try await sessions.perform(.invitationTokens, of: visit.id.description, call.context) { true }
        } catch let error as DomainError where Problem(error).matches(.recentLoginNeeded) && call.query["links"] == nil
        {
            return false
        }
    }

    @Sendable private func invite(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        let (email, role) = try call.read { form in
            (
                form.required("email", "Email address", ContactAddressRule()),
                form.required("role", "Role", .choice(OrganizationRole.self))
            )
        }
        let key = try call.key(for: .invite.with(visit.id), choosing: .array([.string(email), .string(role.name)]))
        _ = try await call.runIdempotent {
            try await platform.teams
                .invite(email, as: role, to: visit.id, visit.actor, once: key, answer: TeamRoutes.invited)
        }
        return .redirect(visit.home + "/team?invited=1")
    }

    // MARK: One member

    private struct Member: Sendable {
        let member: MemberRow
        let isOwner: Bool
    }

    private func member(_ call: PageCall, _ visit: OrganizationVisit) async throws -> Teams.Member? {
        let user: UserID = try call.id("user")
        guard visit.role == .owner || user == visit.actor.user else { throw Problem.forbidden }
        return try await platform.teams.members(of: visit.id, visit.actor).first { $0.membership.user == user }
    }

    @Sendable private func showMember(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .member, platform)
        guard let member = try await member(call, visit) else { throw Problem.notFound() }
        let form = call.form.editing { $0.suggest(member.membership.role.name, for: "role") }
        let view = Member(member: MemberRow(member, visit), isOwner: visit.role == .owner)
        return .page("organization-member", view, title: "\(view.member.name) in \(visit.name)", form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .member, platform)
        // A form from before a removal must not add the member again.
        guard let user = try await member(call, visit)?.membership.user else { return .redirect(visit.home + "/team") }
        if call.form.text("step") == "remove" {
            try await call.repeating { try await organizations.remove(user, from: visit.id, visit.actor) }
            return .redirect(user == visit.actor.user ? "/organize" : visit.home + "/team")
        }
        let stored: PageCall.StoredFields = { form in
            guard let current = try await member(call, visit) else { throw Problem.notFound() }
            form.suggest(current.membership.role.name, for: "role")
        }
        try await call.savingChanges(to: stored) { call in
            let role = try call.read { $0.required("role", "Role", .choice(OrganizationRole.self)) }
            try await call.repeating { _ = try await organizations.setRole(role, of: user, in: visit.id, visit.actor) }
        }
        return .redirect(visit.home + "/team")
    }
}
