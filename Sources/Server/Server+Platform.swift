import API
import Domain
import GalaNode
import IDGen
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
    }

    /// Builds the platform on a database.
    ///
    /// - Parameters:
    ///   - outside: The outbound client and its settings.
    ///   - cards: Nil if card payments are disabled.
    func platform(_ database: Database, _ outside: OutboundParts, _ cards: CardSettings?) -> PlatformParts {
        let clock = SystemClock()
        var dependencies = SnowflakeSource.Dependencies(now: { clock.now }, sleep: { try await Task.sleep(for: $0) })
        dependencies.random = { .random(in: .min ... .max) }
        dependencies.clusterTime = { [database] in database.estimatedNow.milliseconds }
        let ids = SnowflakeSource(database, dependencies)
        let requests = RequestMetrics()
        var services = Services(database: database, ids: ids)
        services.pacer = BackgroundPacer(
            database,
            .init(now: { clock.now }, sleep: { try await Task.sleep(for: $0) }, requestCount: { requests.total })
        )
        let users = UserAccounts(services, policy: configuration.policy)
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
            requestMetrics: requests
        )
        money.positions.setDeviceClock { Instant(milliseconds: UInt64(clamping: WallClock.now())) }
        money.positions.replicate()
        money.backupMonitor.setDataDirectory(configuration.dataDirectory)
        let gate = money.restoreGate
        gate.close(expectsRestore: expectsRestore)
        let background: [any Service] = [
            LeaseKeeper(source: ids), users.revocations,
            ConfigurationService(follower: money.configurationFollower, node: configuration.nodeID),
            money.maintenance, AfterConfiguration(follower: money.configurationFollower, service: money.work),
            LedgerMonitor(money, logger: Logger(label: "gala")), money.backupMonitor,
            MailSetupMonitor(money),
        ]
        return PlatformParts(
            users: users,
            money: money,
            services: [RestoreWatcher(gate: gate, logger: Logger(label: "gala"))]
                + background.map { AfterRestore(gate: gate, service: $0) }
        )
    }
}

/// Renews the ID lease before it expires, until graceful shutdown.
private struct LeaseKeeper: Service {
    let source: SnowflakeSource

    func run() async throws {
        await cancelWhenGracefulShutdown { await source.keepLease() }
    }
}
