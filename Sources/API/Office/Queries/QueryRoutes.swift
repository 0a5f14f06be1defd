package import APIRequestHandling
package import APISiteServices
package import DomainQueries
import HTTPTypes

extension QueriesCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [QueryRoutes.self]
}

extension Platform {
    package var queries: Queries { registry[Queries.self] }
}

extension Endpoint {
    package static let runQuery = Endpoint.post("/v1/queries")
}

struct QueryRoutes: PlatformRouteGroup {
    static let title = "Queries"
    static let about = """
        A small, read-only language in the style of SQL, over the tables `books`, `all_gifts`, `gifts`, `tickets`, \
        `sales`, `refunds`, `movements`, `answers`, `orders`, `order_movements`, `all_donations`, `all_sales`, \
        `all_refunds` and `recurring_gifts` of one organization. Example: `select month(at) as month, currency, \
        sum(amount) as given from gifts group by month(at), currency order by month`.
        """
    static let problems = [ProblemKind.invalidQuery] + QueryLimitError.allCases.map(\.kind)

    private let queries: Queries
    private let sessions: Sessions

    init(_ services: APIServices, _ platform: Platform) {
        queries = platform.queries
        sessions = services.sessions
    }

    var routes: [Route] {
        [
            Route(
                .runQuery,
                "Runs a query and returns its rows. For the organization's managers and owners.",
                details: """
                    Reads one snapshot and stores no result, so a repeated request runs again. The limits are 1,000 \
                    rows, 50,000 groups (10,000 with many columns), 10,000 sorted rows, and 5 seconds. Results are \
                    never truncated: create a report for larger ones.
                    """,
                for: .users,
                bodyBytesLimit: QuerySchemas.bodyBytesLimit,
                body: QuerySchemas.Request.read,
                reply: .value(QuerySchemas.result),
                problems: Self.problems + [.forbidden]
            ) { call in
                let user = try call.user()
                let scope = call.body.scope(for: user)
                return try await sessions.perform(.query, of: scope.organization.description, call.context) {
                    try await queries.run(call.body.query, scope, by: user)
                }
            }
        ]
    }
}
