import APIRequestHandling
import Domain

/// The route groups of all capabilities, in the order of the documentation's chapters.
package enum RouteCatalog {
    package static let all: [any RouteGroup.Type] =
        Assembly.parts(as: (any RouteProvider.Type).self).flatMap { $0.routeGroups } + shared

    /// Groups that belong to no single domain capability.
    private static let shared: [any RouteGroup.Type] = [
        FeedRoutes.self, JobRoutes.self, ConfigRoutes.self, NamespaceRoutes.self, KeyValueOperations.self,
        OperatorOperations.self, BackupRoutes.self, ClockRoutes.self, BackfillRoutes.self, ComparisonRoutes.self,
        RecoveryRoutes.self,
    ]

    /// The parts of the API that a node supports.
    struct Declared {
        let routes: [Route]
        /// Includes the routes that a node without the site does not serve, because some of its forms name them.
        let declarations: [Endpoint: Operation]
        let chapters: [APIChapter]
        let groups: [any RouteGroup]
        /// Nil on a node without a platform, which stores no responses.
        let replays: ReplayMiddleware?
    }

    static func routes(
        of groups: [any RouteGroup.Type],
        _ services: APIServices,
        _ dependencies: RouteDependencies
    ) -> Declared {
        var routes: [Route] = []
        var declarations: [Endpoint: Operation] = [:]
        var chapters: [APIChapter] = []
        var supported: [any RouteGroup] = []
        for group in groups.compactMap({ $0.init(services) }) {
            let declared = group.routes
            for route in declared { declarations[route.operation.endpoint] = route.operation }
            let found = declared.filter { services.hasSite || ClusterPaths.contains($0.operation.path) }
            // A group of the site also loses its set-up checks and metrics.
            guard services.hasSite || !found.isEmpty else { continue }
            supported.append(group)
            routes += found
            chapters.append(APIChapter(type(of: group).title, type(of: group).about, found))
        }
        var replays: ReplayMiddleware?
        if let platform = services.platform {
            let stored = StoredResponses(routes, platform.services.database, dependencies)
            replays = ReplayMiddleware(routes, stored, platform, dependencies)
            if services.hasSite {
                let outcomes = OutcomeRoutes(lookup: OutcomeLookup(platform: platform), stored: stored).routes
                routes += outcomes
                chapters.append(APIChapter(OutcomeRoutes.title, OutcomeRoutes.about, outcomes))
            }
            let found = SetupRoutes(platform: platform, groups: supported, hasSite: services.hasSite).routes
            routes += found
            chapters.append(APIChapter(SetupRoutes.title, SetupRoutes.about, found))
            chapters.append(WebhookSchemas.chapter)
        }
        let documentation = DocumentationRoutes(chapters)
        return Declared(
            routes: routes + documentation.routes,
            declarations: declarations,
            chapters: documentation.chapters,
            groups: supported,
            replays: replays
        )
    }
}
