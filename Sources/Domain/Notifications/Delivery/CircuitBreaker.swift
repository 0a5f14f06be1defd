package import DomainCore

/// A per-node circuit breaker for delivery destinations.
///
/// After five consecutive failures, a destination is probed once per pause (30 seconds by default) until it responds.
/// Deliveries that wait for it use no call permits and no commits.
package actor CircuitBreaker {
    private static let failureThreshold = 5
    private let pause: Duration
    private let openingParties: Set<FailureParty>

    private struct Circuit {
        var failures = 0
        var nextTry: Instant
    }

    private var circuits: [UInt64: Circuit] = [:]

    /// - Parameter parties: The causes that count as a failure of the whole destination.
    package init(pause: Duration = .seconds(30), openedBy parties: Set<FailureParty> = [.outage]) {
        self.pause = pause
        openingParties = parties
    }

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
    /// - Parameter party: The cause of a temporary failure. One that does not open the circuit closes it.
    package func recordResult(
        _ destination: UInt64,
        _ result: CallResult,
        _ now: Instant,
        party: FailureParty? = .outage
    ) {
        switch (result, party) {
        case (.refusedForNow, let party?) where openingParties.contains(party),
            (.unanswered, let party?) where openingParties.contains(party):
            circuits[destination, default: Circuit(nextTry: now)].failures += 1
            circuits[destination]?.nextTry = now.advanced(by: pause)
        default: circuits[destination] = nil
        }
    }
}
