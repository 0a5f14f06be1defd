package import DomainCore

/// A node's record of the gateway's errors and callbacks, and its budget for polling the gateway.
package actor GatewayMonitor {
    /// The classes of errors, as metrics name them.
    package enum ErrorClass: String, CaseIterable, Sendable {
        case keyRefused = "key-refused"
        case wrongMode = "wrong-mode"
        /// The gateway refused to open a checkout page.
        case checkoutRefused = "checkout-refused"
        /// A checkout page was paid with another amount or currency than its payment's.
        case amountMismatch = "amount-mismatch"
        case rateLimited = "rate-limited"
        case noResponse = "no-response"
        case accountRefused = "account-refused"
        case badSignature = "bad-signature"
    }

    /// The source of a poll. Each has its own budget, so that clients cannot starve the jobs.
    package enum Poller {
        case client
        case job
    }

    /// Each budget allows ten polls a second, so three nodes stay below Stripe's limit of 100 requests a second.
    private static let pollInterval = Duration.milliseconds(100)
    /// How far ahead of that rate a burst may run.
    private static let burst = Duration.seconds(10)

    private var counts: [ErrorClass: Int] = [:]
    private var lastCallback: Instant?
    /// The time until which each budget is spent.
    private var spentUntil: [Poller: Instant] = [:]

    package func count(of kind: ErrorClass) -> Int { counts[kind] ?? 0 }

    func record(_ kind: ErrorClass) { counts[kind, default: 0] += 1 }

    func recordCallback(at now: Instant) { lastCallback = now }

    func hasCallback(within period: Duration, of now: Instant) -> Bool {
        lastCallback.map { now < $0.advanced(by: period) } ?? false
    }

    /// Takes one poll from a budget.
    ///
    /// - Returns: False if the budget is spent.
    package func admitPoll(by poller: Poller, at now: Instant) -> Bool {
        let limit = now.advanced(by: Self.burst)
        // The upper bound matters only if the clock has gone back.
        let spent = min(max(spentUntil[poller] ?? now, now), limit)
        spentUntil[poller] = min(spent.advanced(by: Self.pollInterval), limit)
        return spent < limit
    }
}
