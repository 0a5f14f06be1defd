import APIRequestHandling
import APISiteServices

/// `/v1/security-log`: sensitive actions and refused logins.
struct SecurityLogRoutes: RouteGroup {
    static let title = "Security log"
    static let about = """
        Sensitive actions are logged in the commit that makes them: \
        \(SensitiveAction.all.map { "`\($0.activity.name)`" }.joined(separator: ", ")). Most need a login within the \
        last 15 minutes, unless an API key makes them. So do `query-run`, `namespace-exported`, `ledger-exported` and \
        `invitations-read`, whose repetitions a node logs at most once an hour, and `admin-write`, which covers most \
        other writes that need the admin role.
        """
    static let problems: [ProblemKind] = []

    private static let list = QueryParameter("list", .choice(SecurityEntry.List.self), "Defaults to `actions`.")
    private static let user = QueryParameter("userId", .id(UserID.self), "Only entries by or about this user.")

    private let sessions: Sessions

    init?(_ services: APIServices) {
        guard services.users != nil else { return nil }
        sessions = services.sessions
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/security-log"),
                "Lists sensitive actions or refusals, newest first.",
                details: "Actions are kept for 400 days, and refusals for 30. Some entries appear a minute late.",
                for: .admins,
                query: [Self.list, Self.user],
                reply: .page(Self.entry)
            ) { call in
                let list = try call.parameter(Self.list) ?? .actions
                return try await sessions.securityEntries(list, of: call.parameter(Self.user), call.page, call.actor())
            }
        ]
    }

    private static let entry = ResponseSchema<NamedSecurityEntry>(
        "SecurityEntry",
        [
            .time("at") { $0.entry.at },
            .text("action", "Such as `wrong-password`. Later releases add more.") { $0.entry.action.name },
            .text("description", "The action in English.") { $0.entry.action.phrase },
            .id("userId", .orAbsent, "The account that acted or was refused.") { $0.entry.actor },
            .text("username", .orAbsent) { $0.actorName },
            .id("organizationId", .orAbsent) { $0.entry.organization },
            .member("subjectId", .id, .orAbsent, "The record that the action concerns.") { $0.entry.subject },
            .text("subjectName", .orAbsent, "Its user name, if it is a user.") { $0.subjectName },
            .member("apiKeyId", .id, .orAbsent, "The API key that was used.") { $0.entry.keyID },
            .text("client", .orAbsent, "The IP address.") { $0.entry.client },
            .integer("count", "If more than 1, `at` and `client` are those of the last.") { Int64($0.entry.count) },
        ]
    )
}
