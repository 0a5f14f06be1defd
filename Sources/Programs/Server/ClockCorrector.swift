import API
import KVStore
import ServiceLifecycle

/// Keeps ``WallClock/corrected()`` at cluster time while this machine's clock is the one that is wrong, so that the nodes
/// accept each other's tokens.
struct ClockCorrector: Service {
    /// Ignores an error until two successive reports have it.
    ///
    /// A report has this node's present clock, and readings of the other clocks that are half a second old. If all
    /// clocks jump at once, one report therefore blames this node alone. A correction would then make it refuse the
    /// other nodes' tokens, and issue tokens that they refuse.
    struct ErrorFilter {
        /// The first report needs no confirmation, because it has no reading from before the node started.
        private var wasWrong = true

        mutating func confirmed(_ error: Int64) -> Int64 {
            defer { wasWrong = error != 0 }
            return wasWrong ? error : 0
        }
    }

    let database: Database
    let node: UInt64

    func run() async throws {
        try? await cancelWhenGracefulShutdown {
            var filter = ErrorFilter()
            while true {
                if let report = try? await database.clockReport() {
                    WallClock.correct(by: -filter.confirmed(report.error(of: node)))
                }
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
