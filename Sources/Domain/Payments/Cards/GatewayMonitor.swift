package import DomainCore

/// A node's record of the gateway's errors and callbacks, and its budgets for polls and new checkouts.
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
        /// A job that polls an open checkout page within seconds, because this node has received no recent callback.
        case earlyJob

        /// The budget allows one poll per interval, on average.
        fileprivate var interval: Duration { self == .earlyJob ? .seconds(2) : .milliseconds(100) }
    }

    /// How far new checkouts may run ahead of their rate.
    private static let checkoutBurst = Duration.seconds(1)
    /// The longest wait for a turn. It leaves a session its full lifetime before the payment is overdue.
    private static let maxTurnDelay = Duration.minutes(8)
    /// How far ahead of its rate a burst of polls may run.
    private static let burst = Duration.seconds(10)

    private var counts: [ErrorClass: Int] = [:]
    private var lastCallback: Instant?
    /// The time until which each budget is spent.
    private var spentUntil: [Poller: Instant] = [:]
    /// The time that the admitted checkouts still need at the gateway's rate, and the instant at which it was computed.
    private var backlog = (length: Duration.zero, at: Instant(milliseconds: 0))

    package func count(of kind: ErrorClass) -> Int { counts[kind] ?? 0 }

    func record(_ kind: ErrorClass) { counts[kind, default: 0] += 1 }

    func recordCallback(at now: Instant) { lastCallback = now }

    func hasCallback(within period: Duration, of now: Instant) -> Bool {
        lastCallback.map { now < $0.advanced(by: period) } ?? false
    }

    /// Admits a new checkout. New checkouts get two fifths of the gateway calls, because each needs a second call to
    /// settle.
    ///
    /// - Returns: The time at which the checkout's session may be created, or nil if it may be created at once.
    func takeTurn(callInterval: Duration, at now: Instant) -> Instant? {
        guard callInterval > .zero else { return nil }
        let ahead = max(.zero, backlog.length - max(.zero, now.duration(since: backlog.at)))
        backlog = (min(ahead + callInterval * 5 / 2, Self.maxTurnDelay), now)
        return ahead > Self.checkoutBurst ? now.advanced(by: ahead - Self.checkoutBurst) : nil
    }

    /// Takes one poll from a budget.
    ///
    /// - Returns: False if the budget is spent.
    package func admitPoll(by poller: Poller, at now: Instant) -> Bool {
        let limit = now.advanced(by: Self.burst)
        // The upper bound matters only if the clock has gone back.
        let spent = min(max(spentUntil[poller] ?? now, now), limit)
        let next = spent.advanced(by: poller.interval)
        spentUntil[poller] = next <= limit ? next : spent
        return next <= limit
    }
}
