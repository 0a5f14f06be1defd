import Domain
import HTTPTypes
import Hummingbird
import KVStore
import Logging

/// Builds what handles the requests of an ``HTTPService``: the middleware, the API's routes, the pages, and the direct
/// handler that bypasses the router. They share one memory budget, one rate limit per user, and one set of metrics.
struct HandlerBuilder {
    /// The names of the router's wildcards in metrics and logs.
    private static let routeLabels = [
        KeyValueRoutes.pattern: "/v1/kv/{key}", NamespaceRoutes.keyPattern: "/v1/namespaces/{namespace}/kv/{key}",
        NamespaceRoutes.lockPattern: "/v1/namespaces/{namespace}/locks/{lock}",
    ]

    private let services: APIServices
    private let store: any KeyValueService
    private let database: Database?
    private let operations: any ClusterOperator
    private let metrics: RequestMetrics
    private let observation: RequestObservation
    private let bodies: RequestBodies
    private let userLimit: UserRateLimit
    /// Whether browsers reach the site over HTTPS, directly or through a proxy.
    private let isSecure: Bool
    private let pages: PageDispatcher

    init(
        _ services: APIServices,
        store: any KeyValueService,
        database: Database?,
        operations: any ClusterOperator,
        metrics: RequestMetrics
    ) {
        self.services = services
        self.store = store
        self.database = database
        self.operations = operations
        self.metrics = metrics
        let options = services.options
        observation = RequestObservation(metrics: metrics, labels: Self.routeLabels)
        bodies = RequestBodies(budget: MemoryBudget(limitBytes: options.heldBytesLimit))
        let perUser = RateLimiter.Policy(name: "user", quota: options.userRequestsPerSecond, windowSeconds: 1)
        userLimit = UserRateLimit(
            limiter: services.limiter(perUser, quotaFrom: .userRequestsPerSecond),
            now: options.now
        )
        isSecure = options.tls != nil || services.platform?.site.hasPrefix("https:") == true
        pages = PageDispatcher(
            sessions: PageSessions(sessions: services.sessions, isSecure: isSecure),
            inspector: services.inspector,
            bodies: bodies,
            limit: userLimit,
            guests: GuestAdmission(options.hasSite ? services.platform : nil, rate: services.guestVisits),
            platform: services.platform,
            hasSite: options.hasSite
        )
    }

    private var options: HTTPOptions { services.options }
    private var sessions: Sessions { services.sessions }
    private var platform: Platform? { services.platform }

    /// Nil if requests need not wait until the node has read the cluster's configuration.
    private var awaitedConfiguration: ConfigurationPoller? {
        options.awaitsConfiguration ? platform?.configurationPoller : nil
    }

    /// Returns the middleware of every routed request, outermost first.
    func middleware() -> [any RouterMiddleware<APIContext>] {
        var middleware: [any RouterMiddleware<APIContext>] = [
            ForwardedClient(proxies: options.trustedProxies, unlisted: platform?.registry[UnlistedProxies.self]),
            PayerNetwork(), OperatorProxyGuard(),
        ]
        if isSecure { middleware.append(StrictTransport()) }
        middleware.append(RequestIdentity())
        middleware.append(observation)
        middleware.append(ProblemMiddleware())
        middleware.append(ResponseCompression(budget: bodies.budget))
        middleware.append(ErrorPageMiddleware(dispatcher: pages))
        middleware.append(ResponseFraming(budget: bodies.budget))
        if let platform { middleware.append(RestoreMiddleware(platform.restoreGate, sessions)) }
        if let awaitedConfiguration { middleware.append(ConfigurationGate(awaitedConfiguration)) }
        return middleware
    }

    /// Adds the routes of the API, each behind the authentication that it requires.
    func addAPI(to table: RouteTable, resources: ListenerResources) -> RouteCatalog.Declared {
        let dependencies = RouteDependencies(
            bodies: bodies,
            timestamps: platform.map { TimestampResolver(database: $0.services.database) }
        )
        let declared = RouteCatalog.routes(of: RouteCatalog.all + Pages.routeGroups, services, dependencies)
        let authentication = sessions.authentication.admittingGuests(to: declared.routes)
        let router = table.root
        let authenticated = router.adding(authentication, userLimit, LoginScope(sessions))
        let admins = authenticated.adding(RequiredRole(role: .admin))
        addOperatorRoutes(to: admins)
        healthRoutes(resources, groups: declared.groups).add(to: router, operators: admins)
        let replaying = declared.replays.map { authenticated.adding($0) } ?? authenticated
        RouterGroups(
            nobody: router,
            optional: router.adding(OptionalAuthentication(required: authentication), userLimit, LoginScope(sessions)),
            users: replaying,
            admins: replaying.adding(RequiredRole(role: .admin))
        )
        .add(declared.routes, dependencies)
        return declared
    }

    private func addOperatorRoutes(to admins: RouteScope) {
        ClusterRoutes(inspector: services.inspector, cluster: operations, bodies: bodies, platform: platform)
            .add(to: admins)
        let keys = KeyValueRoutes(store: store, database: database, bodies: bodies, writeTimeout: options.writeTimeout)
        keys.add(to: admins)
        if let database { TransactionRoutes(database: database, keys: keys, bodies: bodies).add(to: admins) }
        platform?.add(operators: admins)
    }

    private func healthRoutes(_ resources: ListenerResources, groups: [any RouteGroup]) -> HealthRoutes {
        HealthRoutes(
            cluster: services.inspector,
            requests: metrics,
            budget: bodies.budget,
            connections: resources.connections,
            maintenance: platform?.maintenance,
            work: platform?.work,
            verified: platform?.verified,
            groups: groups
        )
    }

    /// Adds the pages, and returns their dependencies.
    func addPages(to table: RouteTable, beside declared: RouteCatalog.Declared) -> PageServices {
        let pageServices = PageServices(
            api: services,
            groups: declared.groups,
            declarations: declared.declarations,
            sessions: pages.sessions,
            inspector: services.inspector,
            operations: operations,
            bodies: bodies
        )
        Pages.add(to: table.root, pageServices, pages)
        return pageServices
    }

    /// Returns the handler that serves keys, locks, gifts and positions without the router.
    func directHandler(serverName: String, logger: Logger) -> DirectHandler {
        let site = options.hasSite ? platform : nil
        return DirectHandler(
            keys: DirectKeyValueHandler(
                store: store,
                namespaces: platform?.namespaces,
                authentication: sessions.authentication,
                limits: userLimit,
                budget: bodies.budget,
                writeTimeout: options.writeTimeout,
                observation: observation
            ),
            locks: platform.map { platform in
                DirectLockHandler(
                    namespaces: platform.namespaces,
                    authentication: sessions.authentication,
                    limits: userLimit,
                    observation: observation
                )
            },
            gifts: site.map { platform in
                DirectDonationHandler(
                    donations: platform.donations,
                    database: platform.services.database,
                    authentication: sessions.authentication,
                    limiter: userLimit.limiter,
                    budget: bodies.budget,
                    observation: observation
                )
            },
            positions: site.map { platform in
                DirectPositionHandler(
                    positions: platform.positions,
                    authentication: sessions.authentication,
                    limiter: userLimit.limiter,
                    observation: observation
                )
            },
            responseWriter: DirectResponseWriter(budget: bodies.budget, serverName: serverName, logger: logger),
            proxies: options.trustedProxies,
            awaiting: awaitedConfiguration,
            gate: platform?.restoreGate
        )
    }
}
