import API
import Domain
import EtcdGateway
import Logging
import ServiceLifecycle
import Synchronization

extension Server {
    /// Gives the platform this node's own values, and makes the log level follow its setting.
    func connect(_ platform: Platform, _ logLevel: SharedLogLevel) {
        let settings = platform.configuration.settings
        settings.setLocalValues(configuration.localValues)
        settings.observe { settings in
            logLevel.level = Logger.Level(rawValue: settings[.logLevel]) ?? .info
        }
    }
}

extension Logger {
    func noteIgnored(_ setting: DeletedSettings.Entry, from source: String) {
        warning(
            "Ignored a setting that no longer exists.",
            metadata: ["setting": "\(setting.name)", "source": "\(source)", "rule": "\(setting.rule)"]
        )
    }
}

/// Follows the cluster's configuration until graceful shutdown.
struct ConfigurationService: Service {
    let poller: ConfigurationPoller
    let node: UInt64

    func run() async throws {
        let logger = Logger(label: "gala")
        poller.settings.observe { settings in
            guard settings.version > 0 else { return }
            logger.notice("Applied the configuration.", metadata: ["version": .stringConvertible(settings.version)])
        }
        let noted = Mutex<Set<DeletedSettings.Entry>>([])
        poller.settings.observe { settings in
            for setting in settings.ignored where noted.withLock({ $0.insert(setting).inserted }) {
                logger.noteIgnored(setting, from: "the cluster's configuration")
            }
        }
        await cancelWhenGracefulShutdown { await poller.run(as: node) { try await Task.sleep(for: $0) } }
    }
}

/// Starts a service once the cluster's configuration has been read, so that it never acts on outdated values.
struct AfterConfiguration: Service {
    let poller: ConfigurationPoller
    let service: any Service

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while !poller.isLoaded { try await Task.sleep(for: ConfigurationPoller.startupInterval) }
        }
        if poller.isLoaded { try await service.run() }
    }
}

/// Fails readiness until the cluster's configuration has been read.
struct ConfigurationInspector: ClusterInspector {
    let node: any ClusterInspector
    let poller: ConfigurationPoller?
    let certificateLogins: CertificateLogins

    func report() async -> ClusterReport { await node.report() }

    func metrics() async -> [MetricFamily] { await node.metrics() }

    func readiness() async -> [ReadinessCheck] {
        guard poller?.isLoaded == false else { return await node.readiness() }
        return await node.readiness() + [ReadinessCheck("configuration", holds: false, detail: "not read yet")]
    }
}
