import API
import Domain
import GalaNode
import IDGen
import KVService
import KVStore
import Logging
import ServiceLifecycle

extension Server {
    /// The application layer on top of the store.
    struct PlatformParts {
        let users: UserAccounts
        /// Wallets, events, donations.
        let money: Platform
        /// Background services: ID lease renewal, token revocations, the configuration, maintenance tasks and jobs.
        let services: [any Service]
        /// Nil on a node with the site.
        let siteGuard: SiteGuard?
    }

    /// Builds the platform on a database.
    ///
    /// - Parameters:
    ///   - outside: The outbound client and its settings.
    ///   - cards: Nil if card payments are disabled.
    ///   - connections: The limit of HTTP connections.
    func platform(
        _ database: Database,
        _ outside: OutboundParts,
        _ cards: CardSettings?,
        connections: Int
    ) -> PlatformParts {
        let clock = SystemClock()
        var dependencies = SnowflakeSource.Dependencies(now: { clock.now }, sleep: { try await Task.sleep(for: $0) })
        dependencies.random = { .random(in: .min ... .max) }
        dependencies.clusterTime = { [database] in database.estimatedNow.milliseconds }
        let ids = SnowflakeSource(database, dependencies)
        let requests = RequestMetrics()
        var services = Services(database: database, ids: ids)
        services.pacer = BackgroundPacer(
            database,
            .init(
                now: { clock.now },
                sleep: { try await Task.sleep(for: $0) },
                requestCount: { requests.total(except: ["/v1/namespaces", "/v3"]) },
                slowRequestCount: { requests.total(except: ["/v1/namespaces", "/v3"], slowerThan: $0) }
            ),
            notice: OverloadNotice(database)
        )
        let money = Platform(
            services,
            gateway: SandboxGateway(),
            cards: cards,
            organizers: Organizations(services),
            settings: outside.settings,
            tickets: configuration.tickets,
            policy: configuration.policy,
            outside: outside.calls,
            inboundSecrets: outside.inboundSecrets,
            socialKeys: outside.socialKeys,
            cluster: configuration.clusterID,
            holdsEffects: holdsEffects,
            requestMetrics: requests,
            namespaces: namespaceOptions(database, requests, connections: connections)
        )
        let users = UserAccounts(services, policy: money.policy)
        money.positions.setDeviceClock { Instant(milliseconds: UInt64(clamping: WallClock.now())) }
        money.positions.replicate()
        money.backupMonitor.setDataDirectory(configuration.dataDirectory)
        let gate = money.restoreGate
        gate.close(expectsRestore: expectsRestore) {
            [hasSite = configuration.hasSite, ledger = money.payments.ledger] in
            // No payout may miss the warning about test money. A node without the site has no gateway, and would fix
            // the ledger's mode as `test` for good.
            if hasSite { try await ledger.adoptEarlierData() }
        }
        let siteGuard = configuration.hasSite ? nil : SiteGuard(money)
        let siteServices: [any Service] =
            siteGuard.map { [$0] } ?? [LedgerMonitor(money, logger: Logger(label: "gala")), MailSetupMonitor(money)]
        let jobs = DiskImageGuard(money, startedAt: Instant(milliseconds: UInt64(clamping: WallClock.now())))
        let background: [any Service] = [
            LeaseKeeper(source: ids), users.revocations, users.securityLog,
            ConfigurationService(poller: money.configurationPoller, node: configuration.nodeID),
            money.maintenance, AfterConfiguration(poller: money.configurationPoller, service: jobs),
            money.backupMonitor, NamespaceRunner(service: money.namespaces),
        ]
        return PlatformParts(
            users: users,
            money: money,
            services: (background + siteServices).map { AfterRestore(gate: gate, service: $0) },
            siteGuard: siteGuard
        )
    }

    private func namespaceOptions(
        _ database: Database,
        _ requests: RequestMetrics,
        connections: Int
    ) -> NamespaceService.Options {
        var options = NamespaceService.Options()
        options.cluster = configuration.clusterID
        options.retention = .seconds(configuration.retentionSeconds)
        options.maxWaiters = max(1, connections / 2)
        // All namespaces together leave a fifth to the site.
        options.maxConnections = max(1, connections * 3 / 5)
        let others = [
            "/v1/namespaces", "/v3", "/v1/kv", "/v1/cluster", "/v1/backup", "/livez", "/readyz", "/metrics", "unknown",
        ]
        options.siteRequests = { requests.total(except: others, slowerThan: $0) }
        options.isSiteLateElsewhere = { await OverloadNotice(database).isPosted(within: .seconds(1)) }
        options.report = { error in
            Logger(label: "gala").warning("Background work for a namespace failed.", metadata: ["error": "\(error)"])
        }
        return options
    }
}

/// Ends leases and measures namespaces, until graceful shutdown.
private struct NamespaceRunner: Service, CustomStringConvertible {
    let service: NamespaceService
    let description = "NamespaceService"

    func run() async throws { await cancelWhenGracefulShutdown { await service.run() } }
}

/// Renews the ID lease before it expires, until graceful shutdown.
private struct LeaseKeeper: Service {
    let source: SnowflakeSource

    func run() async throws {
        await cancelWhenGracefulShutdown { await source.keepLease() }
    }
}
