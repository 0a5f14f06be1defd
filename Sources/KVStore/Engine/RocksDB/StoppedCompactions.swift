import Synchronization

/// Reports compactions that were stopped because they reached a disk's reserved space; see ``DiskBudget``.
final class StoppedCompactions: Sendable {
    /// Called on one of the engine's threads.
    typealias Observer = @Sendable () -> Void

    private struct State {
        var count = 0
        /// Limits only the rate of log messages. The simulator does not run this engine, so it may read the real clock.
        var nextReport = ContinuousClock.now
    }

    private static let reportInterval = Duration.seconds(600)

    private let onStop: Observer
    private let state = Mutex(State())

    init(onStop: @escaping Observer) { self.onStop = onStop }

    /// - Parameter count: How many have been stopped since the database was opened.
    func note(_ count: Int) {
        let mustReport = state.withLock { state in
            defer { state.count = count }
            guard count > state.count, state.nextReport <= .now else { return false }
            state.nextReport = .now + Self.reportInterval
            return true
        }
        if mustReport { onStop() }
    }
}
