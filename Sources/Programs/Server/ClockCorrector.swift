import API
import KVStore
import ServiceLifecycle

/// Keeps ``WallClock/corrected()`` at cluster time while this machine's clock is the one that is wrong, so that the nodes
/// accept each other's tokens.
struct ClockCorrector: Service {
    let database: Database
    let node: UInt64

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            while true {
                if let report = try? await database.clockReport() { WallClock.correct(by: -report.error(of: node)) }
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
