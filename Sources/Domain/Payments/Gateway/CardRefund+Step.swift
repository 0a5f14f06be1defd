import DomainCore

extension CardRefund {
    package enum Step: Hashable, Sendable {
        /// The gateway has the refund.
        case found(GatewayRefund)
        /// The refund must be requested under this idempotency key.
        case request(key: String)
    }

    /// Decides how to proceed, given the gateway's refunds of the intent.
    ///
    /// The idempotency key changes only with the number of attempts that have failed for lack of funds. Such failures
    /// are final, so all nodes derive the same key, and at most one attempt can pay. A server error never changes the
    /// key, because the failed request may still take effect.
    package func step(after known: [GatewayRefund]) -> Step {
        let own = known.filter { $0.refund == refund }
        if let found = own.first(where: { !$0.isUnfunded }) { return .found(found) }
        guard let last = own.last else { return .request(key: "gala-refund-\(refund)") }
        return repeatsUnfunded ? .request(key: "gala-refund-\(refund)-\(own.count)") : .found(last)
    }
}
