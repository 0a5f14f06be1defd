package import DomainCore

/// A per-node circuit breaker for delivery destinations.
///
/// After five consecutive outages, a destination is probed once per pause (30 seconds by default) until it responds.
/// Deliveries that wait for it use no call permits and no commits.
package actor CircuitBreaker {
    private static let failureThreshold = 5
    private let pause: Duration

    private struct Circuit {
        var failures = 0
        var nextTry: Instant
    }

    private var circuits: [UInt64: Circuit] = [:]

    package init(pause: Duration = .seconds(30)) { self.pause = pause }

    /// Returns the time until which to defer calls to a destination, or nil to call now. While the circuit is open, a
    /// caller that gets nil is the probe, and others wait.
    package func postpone(_ destination: UInt64, _ now: Instant) -> Instant? {
        guard let circuit = circuits[destination], circuit.failures >= Self.failureThreshold else { return nil }
        guard circuit.nextTry <= now else { return circuit.nextTry }
        circuits[destination]?.nextTry = now.advanced(by: pause)
        return nil
    }

    /// Records the result of a call.
    ///
    /// - Parameter party: The cause of a temporary failure. Any cause but an outage shows that the destination
    ///   responds.
    package func recordResult(
        _ destination: UInt64,
        _ result: CallResult,
        _ now: Instant,
        party: FailureParty? = .outage
    ) {
        switch (result, party) {
        case (.refusedForNow, .outage), (.unanswered, .outage):
            circuits[destination, default: Circuit(nextTry: now)].failures += 1
            circuits[destination]?.nextTry = now.advanced(by: pause)
        default: circuits[destination] = nil
        }
    }
}
