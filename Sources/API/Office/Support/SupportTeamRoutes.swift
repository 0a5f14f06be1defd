import APIRequestHandling
import APISiteServices
import DomainSupport
import GalaText
import Hummingbird

/// The routes with which agents list the support teams, and admins create, replace and delete them.
struct SupportTeamRoutes: SimpleRouteGroup {
    static let title = "Support teams"
    static let about = """
        A new case goes to the team that has its category, or else to `general`, which is all agents and is not listed. \
        Names and categories are compared without case and accents.
        """
    static let problems: [ProblemKind] = []

    private static let texts = ["name": Schema.string(length: SupportTeam.nameCharacters)]

    let platform: Platform
    private var teams: SupportTeams { platform.supportTeams }

    private struct Content: Sendable {
        let members: [UserID]
        let categories: [String]

        @Sendable static func read(_ body: inout Body) -> Self {
            let members = ListRule.list(of: IdentifierRule<UserID>(), 0...SupportTeam.maxMembers, unit: "agents")
            let categories = ListRule.list(
                of: SupportSchemas.category,
                0...SupportTeam.maxCategories,
                unit: "categories"
            )
            return Self(
                members: body.optional("members", members, or: [], "The ids of agents or admins."),
                categories: body.optional("categories", categories, or: [], "No other team may have one of them.")
            )
        }
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/support/teams"),
                "Lists the teams by name.",
                details: "For agents.",
                for: .users,
                reply: .page(SupportSchemas.team.stored)
            ) { call in
                try await teams.list(call.page, call.actor())
            },
            Route(
                .put("/v1/support/teams/{name}"),
                "Creates or replaces a team.",
                for: .admins,
                texts: Self.texts,
                bodyBytesLimit: 64 << 10,
                body: Content.read,
                reply: .value(SupportSchemas.team)
            ) { call in
                let name = try Self.name(call.context)
                let team = SupportTeam(name: name, members: call.body.members, categories: call.body.categories)
                return try await teams.put(team, call.actor())
            },
            Route(
                .delete("/v1/support/teams/{name}"),
                "Deletes a team.",
                details: "Its cases keep its name, and notifications for the team go to all agents.",
                for: .admins,
                texts: Self.texts,
                reply: .nothing
            ) { call in
                try await teams.delete(Self.name(call.context), call.actor())
            },
        ]
    }

    private static func name(_ context: APIContext) throws(Problem) -> String {
        guard let raw = context.parameters.get("name"), let bytes = PercentEncoding.decode(Array(raw.utf8)),
            let name = String(utf8: bytes[...])
        else { throw .notFound() }
        return name
    }
}
