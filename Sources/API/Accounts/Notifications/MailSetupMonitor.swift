package import APISiteServices
import ServiceLifecycle

/// Runs on every node, and keeps its ``MailSetup`` current.
package struct MailSetupMonitor: Service {
    private let setup: MailSetup

    package init(_ platform: Platform) { setup = platform.registry[MailSetup.self] }

    package func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                let hasRead = (try? await setup.synchronize()) != nil
                try await Task.sleep(for: .seconds(hasRead ? 60 : 1))
            }
        }
    }
}
