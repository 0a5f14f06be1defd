import DomainPayments
import NIOConcurrencyHelpers

/// A cluster's rate of requests, and one node's share of it.
struct RequestRate {
    /// Requests a second while none are configured; 0 for no limit.
    let standard: Int
    var configured = 0
    /// A usual cluster's, until the node knows its own.
    var liveNodes = 3

    /// Stripe allows 100 requests a second in live mode, 25 in test mode, and 25 for one endpoint. Two fifths of the
    /// rate may create sessions.
    ///
    /// <https://docs.stripe.com/rate-limits>
    static func stripe(isLive: Bool) -> RequestRate { RequestRate(standard: isLive ? 60 : 20) }

    var interval: Duration {
        let rate = configured > 0 ? configured : standard
        return rate > 0 ? .seconds(liveNodes) / rate : .zero
    }
}

/// Suspends requests until a ``RequestPacer`` admits them.
actor RequestQueue {
    nonisolated let rate: NIOLockedValueBox<RequestRate>
    private var pacer = RequestPacer<CheckedContinuation<Bool, Never>>()
    private var hasTimer = false

    init(_ rate: RequestRate) { self.rate = NIOLockedValueBox(rate) }

    /// Returns false if the request gets no slot by the deadline.
    func admit(_ priority: GatewayPriority, by deadline: ContinuousClock.Instant) async -> Bool {
        await withCheckedContinuation { request in
            pacer.add(request, priority, deadline: deadline)
            advance()
        }
    }

    func backOff() {
        pacer.backOff(at: .now)
        advance()
    }

    private func advance() {
        let (admitted, refused) = pacer.advance(to: .now, interval: rate.withLockedValue { $0.interval })
        for request in admitted { request.resume(returning: true) }
        for request in refused { request.resume(returning: false) }
        // The next admission never moves to an earlier time, so one timer is enough.
        guard !hasTimer, let next = pacer.nextAdmission else { return }
        hasTimer = true
        Task {
            try? await Task.sleep(until: next)
            hasTimer = false
            advance()
        }
    }
}
