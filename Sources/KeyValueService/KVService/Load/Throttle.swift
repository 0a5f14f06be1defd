import Synchronization  // impure: locks only

/// Limits the rate of applications' requests, as the ``LoadGovernor`` directs.
final class Throttle: Sendable {
    private struct State {
        /// The latency of the network, which is no sign of load.
        var fastestProbe: Duration?
        /// Requests per second and namespace; nil without a limit.
        var rate: Double?
    }

    /// The minimum rate of a namespace.
    static let minRate = 100.0
    private static let maxRate = 100_000.0

    private let state = Mutex(State())
    /// Zero without a limit.
    private let spacingNanoseconds = Atomic(0)

    /// The time between two requests of a namespace; nil without a limit.
    var spacing: Duration? {
        let nanoseconds = spacingNanoseconds.load(ordering: .relaxed)
        return nanoseconds == 0 ? nil : .nanoseconds(nanoseconds)
    }

    /// Takes the time to fetch a timestamp, and returns the part of it that was spent in queues.
    @discardableResult
    func noteProbe(_ latency: Duration) -> Duration {
        state.withLock { state in
            // It doubles within minutes, because the oracle may have moved to a more distant node.
            let fastest = min(state.fastestProbe.map { $0 * 1.001 } ?? latency, latency)
            state.fastestProbe = fastest
            // A timestamp takes one round trip on the node that issues them, and two on the others.
            return max(.zero, latency - fastest * 2)
        }
    }

    /// - Parameter rate: The current rate of the busiest namespace.
    func slowDown(from rate: Double) { setRate { max(Self.minRate, min($0 ?? rate, rate) / 2) } }

    func speedUp() { setRate { $0.flatMap { $0 < Self.maxRate ? $0 * 1.05 : nil } } }

    func lift() { setRate { _ in nil } }

    private func setRate(_ change: (Double?) -> Double?) {
        state.withLock { state in
            state.rate = change(state.rate)
            spacingNanoseconds.store(state.rate.map { Int(1e9 / $0) } ?? 0, ordering: .relaxed)
        }
    }
}
