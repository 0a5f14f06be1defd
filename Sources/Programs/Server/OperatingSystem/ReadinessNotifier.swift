import API
import ServiceLifecycle

/// Notifies the service manager when the node is ready, or why it is not.
///
/// A restart thus blocks until the node is ready, which allows rolling restarts. A node that is waiting for peers is
/// reported as started after a timeout; otherwise the nodes of a new cluster could not be started one by one.
struct ReadinessNotifier: Service {
    let manager: ServiceManager
    let inspector: any ClusterInspector
    /// Finishes once the HTTP server is listening.
    let serving: AsyncStream<Void>
    /// The number of readiness polls after which the node is reported as started anyway.
    var maxPolls = 100
    var interval = Duration.milliseconds(100)

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            for await _ in serving {}
            // The wait also ends if the HTTP server fails, for example because the port is in use.
            try Task.checkCancellation()
            var polls = 0
            while let missing = await inspector.checks().first(where: { !$0.holds }) {
                polls += 1
                if polls % maxPolls == 0 {
                    let detail = missing.detail.isEmpty ? "" : ": " + missing.detail
                    manager.notify("READY=1\nSTATUS=Serving, but not ready: \(missing.name)\(detail)")
                }
                try await Task.sleep(for: interval)
            }
            manager.notify("READY=1\nSTATUS=Serving")
        }
        try? await gracefulShutdown()
        manager.notify("STOPPING=1\nSTATUS=Transferring leaderships and shutting down")
    }
}
