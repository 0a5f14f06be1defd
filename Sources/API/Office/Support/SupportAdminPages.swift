import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// The console's pages for the role `agent` and for teams.
struct SupportAdminPages: PlatformPageGroup {
    private static let path = "/console/support"

    private let teams: SupportTeams
    private let users: UserAccounts

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        teams = platform.supportTeams
        self.users = users
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .admins,
                performing: [.put("/v1/users/{id}/roles")],
                show: showAll,
                send: changeRole
            ),
            PageRoute(
                Self.path + "/team",
                for: .admins,
                performing: [.put("/v1/support/teams/{name}"), .delete("/v1/support/teams/{name}")],
                show: showTeam,
                send: changeTeam
            ),
        ]
    }

    // MARK: Agents

    private struct Overview: Sendable {
        struct Agent: Sendable {
            let name: String
            let username: String
            let isAdmin: Bool
        }

        struct Team: Sendable {
            let name: String
            let href: String
            let members: String
            let categories: String
        }

        let agents: [Agent]
        let teams: [Team]
    }

    private func allTeams(_ call: PageCall) async throws -> [SupportTeam] {
        try await teams.all(call.actor())
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let agents = try await teams.agents(call.actor())
        let rows = try await allTeams(call).map { team in
            let members = agents.filter { team.members.contains($0.id) }.map(\.profile.name)
            return Overview.Team(
                name: team.name,
                href: Self.path + "/team?team=" + URLText.encoded(team.name),
                members: members.isEmpty ? "No members, so all agents are notified" : members.joined(separator: ", "),
                categories: team.categories.isEmpty ? "No categories" : team.categories.joined(separator: ", ")
            )
        }
        let people = agents.map {
            Overview.Agent(name: $0.profile.name, username: "\($0.username)", isAdmin: $0.roles.contains(.admin))
        }
        return .page("console-support", Overview(agents: people, teams: rows), title: "Support agents and teams")
    }

    @Sendable private func changeRole(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let removed = call.form.text("remove")
        guard let name = (removed ?? call.form.text("username")).flatMap({ Username($0) }),
            let id = try await users.accounts.user(named: name)?.record.id
        else {
            var form = call.form
            form.refuse("username", "Username", "No account has this username.")
            throw FormRejection(form: form)
        }
        try await call.repeating {
            let user = try await users.accounts.user(id)
            let roles = removed == nil ? user.record.roles.union(.agent) : user.record.roles.subtracting(.agent)
            guard roles != user.record.roles else { return }
            users.revocations.note(
                try await users.accounts.setRoles(roles, of: id, ifVersion: user.version, actor).revocation
            )
        }
        return .redirect(Self.path)
    }

    // MARK: Teams

    private struct TeamView: Sendable {
        /// Nil for a new team.
        let existing: String?
        let agents: [KeyedOption]
    }

    @Sendable private func showTeam(_ call: PageCall) async throws -> PageReply {
        var form = call.form
        let name = form.text("team") ?? call.query["team"]
        let team = try await allTeams(call).first { $0.name == name }
        if let team { form = form.editing { Self.suggest(team, in: &$0) } }
        let agents = try await teams.agents(call.actor()).map { agent in
            let field = "member-\(agent.id)"
            let label = "\(agent.profile.name) (\(agent.username))"
            return KeyedOption(field, label, chosen: form.isTicked(field) ? field : nil)
        }
        let view = TeamView(existing: team?.name, agents: agents)
        return .page("console-support-team", view, title: team.map { "Team \($0.name)" } ?? "New team", form: form)
    }

    private static func suggest(_ team: SupportTeam, in form: inout Form) {
        form.suggest(team.categories.joined(separator: "\n"), for: "categories")
        for member in team.members { form.suggest("on", for: "member-\(member)") }
    }

    @Sendable private func changeTeam(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let existing = call.form.text("team")
        if let existing, call.form.text("step") == "delete" {
            do { try await teams.delete(existing, actor) } catch let error as DomainError where error == .notFound {}
            return .redirect(Self.path)
        }
        guard let existing else { return try await saveTeam(call) }
        let stored: PageCall.StoredFields = { form in
            guard let team = try await allTeams(call).first(where: { $0.name == existing }) else {
                throw Problem.notFound()
            }
            Self.suggest(team, in: &form)
        }
        return try await call.savingChanges(to: stored, saveTeam)
    }

    private func saveTeam(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let existing = call.form.text("team")
        let team = try call.read { form in
            let categories = (form.text("categories") ?? "").split(separator: "\n").map { String($0).trimmed }
            return SupportTeam(
                name: existing ?? form.required("name", "Name", SupportSchemas.teamName),
                members: form.names(like: "member-*").compactMap { UserID(String($0.dropFirst("member-".count))) },
                categories: categories.filter { !$0.isEmpty }
            )
        }
        // An identical team is not a conflict: it means that this form was sent twice.
        if existing == nil,
            try await allTeams(call).contains(where: { $0.name.searchable == team.name.searchable && $0 != team })
        {
            var form = call.form
            form.refuse("name", "Name", "A team with this name already exists.")
            throw FormRejection(form: form)
        }
        try await call.repeating { _ = try await teams.put(team, actor) }
        return .redirect(Self.path)
    }
}
