internal import Domain
internal import HTTPTypes
internal import Hummingbird
internal import HummingbirdCore
internal import HummingbirdTLS
public import KVStore
public import Logging
internal import NIOCore
internal import NIOSSL
public import ServiceLifecycle

/// A node's HTTP server. Run it as one of the process's services.
///
/// On graceful shutdown it stops accepting connections, responds to requests that have arrived or complete within a few
/// seconds, and returns.
public struct HTTPService: Service {
    private let options: HTTPOptions
    private let logger: Logger
    private let incidents: Incidents?
    package let resources: ListenerResources
    private let responder: PathNormalizer
    private let directHandler: DirectHandler
    /// The path templates of the API's resources. Tests use them to check coverage.
    let apiPaths: [String]
    /// Likewise for the pages.
    let pagePaths: [String]
    let pageServices: PageServices
    /// The documentation of the routes.
    let chapters: [APIChapter]
    private let onServing: @Sendable (Int) async -> Void

    /// Builds all routes.
    ///
    /// - Parameters:
    ///   - store: The store behind `/v1/kv`.
    ///   - inspector: Provides the status of the node and its cluster.
    ///   - operations: Performs administrative operations on the cluster.
    ///   - sessions: Authenticates callers.
    ///   - database: Runs transactions over operators' keys. Nil on a node without transactions.
    ///   - platform: The domain services. If nil, the API has no domain routes.
    ///   - onServing: Called with the port once connections are accepted.
    public init(
        options: HTTPOptions,
        store: any KeyValueService,
        inspector: any ClusterInspector,
        operations: any ClusterOperator,
        sessions: Sessions,
        database: Database? = nil,
        platform: Platform? = nil,
        logger: Logger,
        onServing: @escaping @Sendable (Int) async -> Void = { _ in }
    ) {
        self.options = options
        self.logger = logger
        sessions.securityLog.write(to: logger)
        incidents = platform?.incidents
        self.onServing = onServing
        let metrics = platform?.requestMetrics ?? RequestMetrics()
        resources = ListenerResources(options, metrics: metrics, logger: logger)
        let observation = RequestObservation(metrics: metrics, labels: Self.routeLabels)
        let bodies = RequestBodies(budget: MemoryBudget(limitBytes: options.heldBytesLimit))
        var middleware: [any RouterMiddleware<APIContext>] = []
        if !options.trustedProxies.isEmpty { middleware.append(ForwardedClient(proxies: options.trustedProxies)) }
        if platform?.policy.knowsClientAddresses == true { middleware.append(PayerNetwork()) }
        if platform?.policy.refusesProxiedOperators == true { middleware.append(OperatorProxyGuard()) }
        let isSecure = options.tls != nil || platform?.site.hasPrefix("https:") == true
        if isSecure { middleware.append(StrictTransport()) }
        middleware.append(RequestIdentity())
        middleware.append(observation)
        middleware.append(ProblemMiddleware())
        middleware.append(ResponseCompression(budget: bodies.budget))
        let limiter = RateLimiter(
            .init(name: "user", quota: options.userRequestsPerSecond, windowSeconds: 1),
            now: options.now
        )
        let users = UserRateLimit(limiter: limiter, now: options.now)
        let guestVisits = RateLimiter(
            .init(name: "guest", quota: Setting.guestsPerMinute.defaultValue, windowSeconds: 60),
            now: options.now
        )
        let site = options.hasSite ? platform : nil
        let pages = PageDispatcher(
            sessions: PageSessions(sessions: sessions, isSecure: isSecure),
            inspector: inspector,
            bodies: bodies,
            limit: users,
            guests: GuestAdmission(site, rate: guestVisits),
            platform: platform,
            hasSite: options.hasSite
        )
        middleware.append(ErrorPageMiddleware(dispatcher: pages))
        middleware.append(ResponseFraming(budget: bodies.budget))
        if let platform { middleware.append(RestoreMiddleware(platform.restoreGate, sessions)) }
        let awaited = options.awaitsConfiguration ? platform?.configurationFollower : nil
        if let awaited { middleware.append(ConfigurationGate(awaited)) }
        let signUps = RateLimiter(
            .init(name: "sign-up", quota: options.signUpsPerMinute, windowSeconds: 60),
            now: options.now
        )
        platform?.configuration.settings.observe { settings in
            limiter.setQuota(settings[ifSet: .userRequestsPerSecond])
            signUps.setQuota(settings[ifSet: .signUpsPerMinute])
            guestVisits.setQuota(settings[ifSet: .guestsPerMinute])
            sessions.apply(settings)
        }
        let services = APIServices(
            sessions: sessions,
            inspector: inspector,
            signUps: signUps,
            passwordResets: RateLimiter(.init(name: "password-reset", quota: 30, windowSeconds: 60), now: options.now),
            wrongPromoCodes: RateLimiter(PromoCodeLimit.policy, now: options.now),
            wrongGuestPromoCodes: RateLimiter(PromoCodeLimit.guestPolicy, now: options.now),
            guestVisits: guestVisits,
            supportQuestions: RateLimiter(
                .init(name: "support-question", quota: 20, windowSeconds: 3_600),
                now: options.now
            ),
            hasTransactions: database != nil,
            users: sessions.users,
            platform: platform,
            hasSite: options.hasSite
        )
        let dependencies = RouteDependencies(
            bodies: bodies,
            timestamps: platform.map { TimestampResolver(database: $0.services.database) }
        )
        let declared = RouteCatalog.routes(of: RouteCatalog.all + Pages.routeGroups, services, dependencies)
        chapters = declared.chapters
        let authentication = sessions.authentication.admittingGuests(to: declared.routes)
        let table = RouteTable(middleware: middleware)
        let router = table.root
        let authenticated = router.adding(authentication, users, LoginScope(sessions))
        let admins = authenticated.adding(RequiredRole(role: .admin))
        ClusterRoutes(inspector: inspector, cluster: operations, bodies: bodies, platform: platform).add(to: admins)
        let keys = KeyValueRoutes(store: store, database: database, bodies: bodies, writeTimeout: options.writeTimeout)
        keys.add(to: admins)
        if let database { TransactionRoutes(database: database, keys: keys, bodies: bodies).add(to: admins) }
        let open = router.adding(OptionalAuthentication(required: authentication), users, LoginScope(sessions))
        platform?.add(operators: admins)
        let health = HealthRoutes(
            cluster: inspector,
            requests: metrics,
            budget: bodies.budget,
            connections: resources.connections,
            maintenance: platform?.maintenance,
            work: platform?.work,
            verified: platform?.verified,
            groups: declared.groups
        )
        health.add(to: router, operators: platform?.policy.metricsRequireToken == true ? admins : nil)
        let replaying = declared.replays.map { authenticated.adding($0) } ?? authenticated
        RouterGroups(
            nobody: router,
            optional: open,
            users: replaying,
            admins: replaying.adding(RequiredRole(role: .admin))
        )
        .add(declared.routes, dependencies)
        apiPaths = table.paths
        pageServices = PageServices(
            api: services,
            groups: declared.groups,
            sessions: pages.sessions,
            inspector: inspector,
            operations: operations,
            bodies: bodies
        )
        Pages.add(to: router, pageServices, pages)
        pagePaths = Array(table.paths.dropFirst(apiPaths.count))
        responder = PathNormalizer(next: RouteResponder(table))
        directHandler = DirectHandler(
            keys: DirectKeyValueHandler(
                store: store,
                namespaces: platform?.namespaces,
                authentication: sessions.authentication,
                limits: users,
                budget: bodies.budget,
                writeTimeout: options.writeTimeout,
                observation: observation
            ),
            gifts: site.map { platform in
                DirectDonationHandler(
                    donations: platform.donations,
                    database: platform.services.database,
                    authentication: sessions.authentication,
                    limiter: limiter,
                    budget: bodies.budget,
                    observation: observation
                )
            },
            positions: site.map { platform in
                DirectPositionHandler(
                    positions: platform.positions,
                    authentication: sessions.authentication,
                    limiter: limiter,
                    observation: observation
                )
            },
            responseWriter: DirectResponseWriter(
                budget: bodies.budget,
                serverName: Self.name,
                logger: logger
            ),
            proxies: options.trustedProxies,
            awaiting: awaited,
            gate: platform?.restoreGate
        )
    }

    /// The names of the router's wildcards in metrics and logs.
    private static let routeLabels = [
        KeyValueRoutes.pattern: "/v1/kv/{key}", NamespaceRoutes.keyPattern: "/v1/namespaces/{namespace}/kv/{key}",
        "/v1/namespaces/{namespace}/locks/**": "/v1/namespaces/{namespace}/locks/{lock}",
    ]

    /// The value of the `Server` header.
    private static let name = "gala"

    /// Serves until the process shuts down gracefully, or the listening socket fails.
    public func run() async throws {
        await incidents?.onRaise { [logger] in logger.log($0) }
        async let _ = pageServices.api.sessions.users?.keyUsage.run()
        try await application().run()
    }

    /// Returns the service that raises an incident when one of this server's checks keeps failing.
    package func findingMonitor(_ platform: Platform, gracePeriod: Duration, webhook: String?) -> any Service {
        FindingMonitor(platform, gracePeriod: gracePeriod, webhook: webhook, logger: logger) { [pages = pageServices] in
            await Findings(pages.inspector, platform, groups: pages.groups, hasSite: pages.api.hasSite)
        }
    }

    /// Returns the service that lets other nodes compare their accounts, token keys and login rules with this node's.
    package func accessPublisher(_ platform: Platform) -> any Service {
        AccessComparison(platform, pageServices.api.sessions, pageServices.inspector)
    }

    /// Returns the application, which tests can call without a listening socket.
    func application() throws -> some ApplicationProtocol {
        Application(
            responder: responder,
            server: try server(),
            configuration: .init(
                address: .hostname(options.host, port: options.port),
                serverName: Self.name,
                backlog: 1_024,
                // Accept more connections than are served, so that the excess ones can receive a 503.
                availableConnectionsDelegate: MaximumAvailableConnections(
                    options.connectionsLimit + max(16, options.connectionsLimit / 10)
                )
            ),
            onServerRunning: { channel in await onServing(channel.localAddress?.port ?? options.port) },
            logger: logger
        )
    }

    private func server() throws -> HTTPServerBuilder {
        let plain = HTTPServerBuilder { [options, resources, directHandler] responder in
            HTTPConnections(responder: responder, options: options, resources: resources, directHandler: directHandler)
        }
        guard let tls = try resources.tlsConfiguration() else { return plain }
        return try .tls(plain, tlsConfiguration: tls)
    }
}
