import Domain
import HTTPTypes
import Hummingbird
import HummingbirdCore
import HummingbirdTLS
public import KVStore
public import Logging
import NIOCore
import NIOSSL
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
    /// The path templates of the pages.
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
        platform?.configuration.settings.observe { sessions.apply($0) }
        incidents = platform?.incidents
        self.onServing = onServing
        let metrics = platform?.requestMetrics ?? RequestMetrics()
        resources = ListenerResources(options, metrics: metrics, logger: logger)

        let services = APIServices(
            options: options,
            sessions: sessions,
            inspector: inspector,
            hasTransactions: database != nil,
            platform: platform
        )
        let builder = HandlerBuilder(
            services,
            store: store,
            database: database,
            operations: operations,
            metrics: metrics
        )
        let table = RouteTable(middleware: builder.middleware())
        let declared = builder.addAPI(to: table, resources: resources)
        chapters = declared.chapters
        apiPaths = table.paths
        pageServices = builder.addPages(to: table, beside: declared)
        pagePaths = Array(table.paths.dropFirst(apiPaths.count))
        responder = PathNormalizer(next: RouteResponder(table))
        directHandler = builder.directHandler(serverName: Self.name, logger: logger)
    }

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
