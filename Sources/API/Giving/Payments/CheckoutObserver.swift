import APIRequestHandling
import APISiteServices

/// A capability that opens the gateway's page for something other than a payment, such as saving a new card.
protocol CheckoutObserver: Capability {
    /// Handles a callback about a checkout session. The session may belong to another capability or another system.
    static func heard(ofSession id: String, _ platform: Platform) async throws

    /// Handles a callback about a card that was declined on the page with this reference. The reference may belong to
    /// another capability or another system.
    ///
    /// - Parameters:
    ///   - ledger: The id of the ledger that opened the page. Ignore the callback unless this cluster owns that id.
    ///   - event: The gateway's id of the callback, and not the id of an event on the site.
    static func heard(
        ofDeclineFor reference: String,
        ledger: String,
        event: String,
        at time: Instant,
        _ platform: Platform
    ) async throws
}

extension Platform {
    /// Handles a `checkout.session.*` callback.
    ///
    /// - Parameter payment: The payment that the callback names, if any.
    func heard(ofSession id: String, payment: PaymentID?) async throws {
        if let payment { return try await payments.heard(ofSession: id, payment: payment) }
        for observer in Assembly.parts(as: (any CheckoutObserver.Type).self) {
            try await observer.heard(ofSession: id, self)
        }
    }

    /// Handles a `setup_intent.setup_failed` callback.
    func heard(ofDeclineFor reference: String, ledger: String, event: String, at time: Instant) async throws {
        for observer in Assembly.parts(as: (any CheckoutObserver.Type).self) {
            try await observer.heard(ofDeclineFor: reference, ledger: ledger, event: event, at: time, self)
        }
    }
}
