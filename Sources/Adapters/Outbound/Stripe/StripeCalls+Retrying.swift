/// Repeats what Stripe's own libraries repeat: network errors, conflicts and server errors, unless Stripe advises
/// otherwise. A repetition has the same idempotency key.
///
/// <https://docs.stripe.com/error-low-level>
extension StripeCalls {
    private static let retryDelays = [Duration.milliseconds(500), .seconds(1)]
    /// The time that must be left for a repetition.
    private static let minTimeout = Duration.seconds(1)

    func sendRetrying(_ request: StripeRequest, timeout: Duration) async -> StripeReply {
        let end = ContinuousClock.now + timeout
        var reply = await send(request, timeout: timeout)
        guard request.method == .get || request.key != nil else { return reply }
        for delay in Self.retryDelays {
            guard reply.isWorthRetrying, end - .now > delay + Self.minTimeout else { break }
            do { try await Task.sleep(for: delay * Double.random(in: 0.5...1)) } catch { break }
            switch await send(request, timeout: end - .now) {
            // The earlier attempt may have had an effect, which `notSent` would deny.
            case .notSent: return reply
            case .noResponse(let reason): reply = .noResponse(reason: reason)
            case .response(let status, let body, let wasResent, let shouldRetry):
                let wasResent = wasResent || request.isPost && reply.mayHaveHadEffect
                reply = .response(status: status, body: body, wasResent: wasResent, shouldRetry: shouldRetry)
            }
        }
        return reply
    }
}

extension StripeReply {
    fileprivate var isWorthRetrying: Bool {
        switch self {
        case .response(let status, _, _, let advice): status >= 400 && advice ?? (status == 409 || status >= 500)
        case .noResponse: true
        case .notSent: false
        }
    }

    fileprivate var mayHaveHadEffect: Bool { if case .response(429, _, false, _) = self { false } else { true } }
}
