import API
import Domain
import EtcdGateway
import FoundationEssentials
import KVStore
import Logging
import ServiceLifecycle
import UnixSignals

/// Runs a node and its HTTP server. Shutdown is ordered so that nothing is lost: fail readiness and transfer
/// leaderships, stop accepting requests and finish those in flight, then close the store.
struct Server {
    struct NodeParts {
        let store: any KeyValueService
        let inspector: any ClusterInspector
        let operations: any ClusterOperator
        /// Nil for a node without transactions, which serves only the key-value and cluster APIs.
        let database: Database?
        /// Stops the node on shutdown.
        let service: any Service
        /// Drains leaderships at the start of a graceful shutdown.
        let retreat: any Service
        /// Counts this node and the peers that are not silent. Nil if the node is too busy to tell.
        let liveNodes: @Sendable () async -> Int?
        /// Returns why the node waits with the data of an earlier release, if it does.
        let migrationObstacle: @Sendable () async -> MigrationObstacle?
    }

    let configuration: Configuration

    /// Whether the initial replicas of a new cluster may be created.
    let isBootstrapping: Bool

    /// Whether outbound mail, messages and webhooks are held until an operator releases them.
    let holdsEffects: Bool

    /// Whether a new cluster waits for `galactl backup restore`.
    var expectsRestore = false
    /// The deleted settings in the node's file, environment and options.
    var ignoredSettings: [Settings.Ignored] = []
    /// Only for tests; see `NodeConfiguration.useTinyCaches()`.
    var hasTinyCaches = false

    func run() async throws {
        let level = SharedLogLevel(configuration.logLevel)
        let node = "\(configuration.nodeID)"
        LoggingSystem.bootstrap { JSONLogHandler(label: $0, following: level, metadata: ["node": "\(node)"]) }
        let logger = Logger(label: "gala")
        for ignored in ignoredSettings { logger.noteIgnored(ignored.setting, from: ignored.source.description) }
        let files = try readFiles()
        SystemTimeZones.install()
        let descriptors = FileDescriptors.raiseLimit()
        let connections = min(configuration.httpConnections, FileDescriptors.connections(of: descriptors))
        if connections < configuration.httpConnections {
            logger.warning(
                "The open file limit allows fewer connections than configured.",
                metadata: ["openFiles": "\(descriptors)", "connections": "\(connections)"]
            )
        }
        let tables = FileDescriptors.tables(of: descriptors, connections: connections)
        let parts = try await openNode(logger, tableDescriptors: tables)
        let outside = OutboundParts(configuration.outgoing, files.secrets, parts.database)
        let cards = configuration.gateway.map {
            CardParts($0, files.gatewaySecrets, proxy: configuration.outgoing.proxy)
        }
        let platform = parts.database.map { self.platform($0, outside, cards?.settings, connections: connections) }
        if let platform { connect(platform.money, level) }
        let certificateLogins = CertificateLogins()
        let inspector = ConfigurationInspector(
            node: RestoreInspector(
                node: parts.inspector,
                gate: platform?.money.restoreGate,
                siteGuard: platform?.siteGuard
            ),
            poller: platform?.money.configurationPoller,
            certificateLogins: certificateLogins
        )
        let checks = PasswordChecks()
        let operators = Operators(files.accounts)
        let accountsWatcher = AccountsFileWatcher(
            path: configuration.accountsFile,
            operators: operators,
            text: files.accountsText,
            logger: logger
        )
        let sessions = Sessions(
            operators: operators,
            users: platform?.users,
            tokens: await AccessTokens(keys: files.keys, cluster: configuration.clusterID),
            checks: checks,
            lifetimeSeconds: Int64(configuration.tokenSeconds)
        )
        let (serving, nowServing) = AsyncStream.makeStream(of: Void.self)
        let notice = ServiceManager(environment: ProcessInfo.processInfo.environment).map {
            ReadinessNotifier(manager: $0, inspector: inspector, serving: serving)
        }
        let http = HTTPService(
            options: httpOptions(connections: connections),
            store: parts.store,
            inspector: inspector,
            operations: parts.operations,
            sessions: sessions,
            database: parts.database,
            platform: platform?.money,
            logger: logger,
            onServing: { port in
                logger.notice("Serving HTTP.", metadata: ["port": .stringConvertible(port)])
                nowServing.finish()
            }
        )
        var listeners: [any Service] = [http]
        if let obstacle = configuration.etcdObstacle {
            logger.error("Not serving the etcd gateway.", metadata: ["reason": "\(obstacle)"])
        } else if let options = configuration.etcd, let platform {
            let etcd = EtcdAPI(
                options,
                platform: platform.money,
                authentication: sessions.authentication,
                certificateLogins: certificateLogins,
                readiness: { await inspector.checks() }
            )
            listeners.append(
                EtcdListener(etcd, sharing: http.resources, logger: logger) { port in
                    logger.notice("Serving the etcd gateway.", metadata: ["port": .stringConvertible(port)])
                }
            )
        }
        var watchers: [any Service] = [accountsWatcher]
        if let database = parts.database {
            watchers.append(ClockCorrector(database: database, node: configuration.nodeID))
        }
        if let money = platform?.money {
            watchers.append(
                GateWatcher(gate: money.restoreGate, migrationObstacle: parts.migrationObstacle, logger: logger)
            )
            let monitor = http.findingMonitor(
                money,
                gracePeriod: .seconds(configuration.outgoing.incidentGraceSeconds),
                webhook: configuration.outgoing.incidentWebhook
            )
            watchers.append(AfterRestore(gate: money.restoreGate, service: monitor))
            watchers.append(AfterRestore(gate: money.restoreGate, service: http.accessPublisher(money)))
        }
        var cardServices: [any Service] = cards.map { [$0.service] } ?? []
        if let cards, let settings = platform?.money.configuration.settings {
            cardServices.append(
                GatewayRateService(gateway: cards.calls, settings: settings, liveNodes: parts.liveNodes)
            )
        }
        var group = ServiceGroupConfiguration(
            // Services stop in reverse order.
            services: [parts.service, outside.service] + cardServices + (platform?.services ?? [])
                + watchers + listeners + [parts.retreat] + (notice.map { [$0] } ?? []),
            gracefulShutdownSignals: [.sigterm, .sigint],
            logger: logger
        )
        group.maximumGracefulShutdownDuration = .seconds(30)
        do {
            try await ServiceGroup(configuration: group).run()
        } catch let error as SiteGuard.HasPayments {
            throw StartFailure(error.description, code: 2)
        } catch {
            throw StartFailure("the node stopped: \(error)")
        }
        try await checks.shutDown()
        logger.notice("The node shut down cleanly.")
    }

    private func httpOptions(connections: Int) -> HTTPOptions {
        var options = HTTPOptions(
            host: configuration.httpListen.host,
            port: configuration.httpListen.port,
            tls: configuration.httpCertificate.map { .init(certificateChain: $0.chain, privateKey: $0.key) }
        )
        options.connectionsLimit = connections
        options.userRequestsPerSecond = configuration.userRequestsPerSecond
        options.signUpsPerMinute = configuration.signUpsPerMinute
        options.trustedProxies = configuration.trustedProxies
        options.hasSite = configuration.hasSite
        options.awaitsConfiguration = true
        return options
    }

    /// Reads and validates accounts, keys, secrets and certificates before anything else is touched.
    private func readFiles() throws -> (
        accountsText: Data, accounts: AccountFile, keys: TokenKeys, secrets: NotificationSecrets,
        gatewaySecrets: GatewaySecrets
    ) {
        var violations = configuration.certificateViolations
        let secrets = configuration.outgoing.readSecrets(&violations)
        let gatewaySecrets = configuration.gateway?.readSecrets(&violations) ?? GatewaySecrets()
        func contents(_ name: SettingName, _ path: String) -> Data? {
            let data = try? Data(contentsOf: URL(filePath: path))
            if data == nil { violations.append(.init(source: .file(name.rawValue), rule: "\(path) cannot be read")) }
            return data
        }
        var accounts: AccountFile?
        var keys: TokenKeys?
        let accountsText = contents(.securityAccounts, configuration.accountsFile)
        if let text = accountsText {
            do { accounts = try AccountFile(text: text) } catch {
                violations.append(.init(source: .file(SettingName.securityAccounts.rawValue), rule: "\(error)"))
            }
        }
        if let text = contents(.securityTokenKeys, configuration.tokenKeysFile) {
            do { keys = try TokenKeys(text: text) } catch {
                violations.append(.init(source: .file(SettingName.securityTokenKeys.rawValue), rule: "\(error)"))
            }
        }
        guard violations.isEmpty, let accountsText, let accounts, let keys else {
            throw InvalidConfiguration(violations)
        }
        return (accountsText, accounts, keys, secrets, gatewaySecrets)
    }
}
