import DomainNotifications

/// Why a payment ended without a charge. The cause selects the message to the payer. The raw values are persisted.
package enum DeclineCause: UInt64, Hashable, Sendable, CaseIterable {
    /// The payer's bank declined the card.
    case card = 1
    /// The bank declined the card, and advises against charging it again.
    case cardUnusable = 2
    /// The gateway rejected the request, for example because it does not know the token.
    case rejected = 3
    /// The amount is outside the gateway's limits.
    case amount = 4
    /// The gateway refused the operator's key or account.
    case unavailable = 5
    /// A test card was used with a live key, or the reverse.
    case wrongMode = 6
    /// The gateway was not reached in time.
    case timedOut = 7
    /// The payer did not finish on the gateway's or the bank's page in time.
    case expired = 8
    /// The charge was called off: for example, the payer gave up, the purchase is no longer available, or too many
    /// cards were declined on the gateway's page.
    case cancelled = 9

    /// Returns nil for an error that may go away on a retry.
    init?(_ error: GatewayError) {
        switch error.kind {
        case .card(let decline): self.init(decline)
        case .amountTooSmall, .amountTooLarge: self = .amount
        case .keyRefused, .accountRefused, .unsupported: self = .unavailable
        case .wrongMode: self = .wrongMode
        case .notFound, .rejected: self = .rejected
        case .rateLimited, .unknown: return nil
        }
    }

    init(_ decline: CardDecline?) { self = decline?.forbidsRetry == true ? .cardUnusable : .card }

    /// The name used in the API.
    package var name: String {
        switch self {
        case .card: "card"
        case .cardUnusable: "card-unusable"
        case .rejected: "rejected"
        case .amount: "amount"
        case .unavailable: "gateway-unavailable"
        case .wrongMode: "wrong-mode"
        case .timedOut: "gateway-timeout"
        case .expired: "expired"
        case .cancelled: "cancelled"
        }
    }

    /// Whether the gateway or the bank refused the card that was presented.
    package var isAboutCard: Bool { self == .card || self == .cardUnusable || self == .rejected }

    /// Whether the platform failed, and not the payer or their card.
    package var isPlatformFailure: Bool { self == .unavailable || self == .wrongMode || self == .timedOut }

    /// The reason shown to the payer, or nil to pass on the gateway's message. The gateway's messages for operators are
    /// never passed on, because they can quote the key.
    var reason: String? {
        switch self {
        case .card, .cardUnusable, .rejected, .amount: nil
        case .unavailable: "Cards cannot be accepted now, because the payment gateway refuses this site's account."
        case .wrongMode: "A test card cannot pay on a site that takes real money, nor a real card on a test site."
        case .timedOut: "The payment gateway could not be reached in time."
        case .expired: "The payer did not confirm the payment in time."
        case .cancelled: "The payment was abandoned."
        }
    }
}

extension ChargeReport {
    /// Reports that a request has failed, and the charge's state is unknown.
    init(_ intent: String?, failed error: GatewayError) {
        self.init(intent, .unknown(reason: error.message))
        party = error.party
    }

    /// Reports that no money was taken, and none will be.
    ///
    /// - Parameter message: The gateway's explanation.
    init(_ intent: String?, declined cause: DeclineCause, _ message: String? = nil) {
        self.init(intent, .declined(reason: cause.reason ?? message ?? "The card was declined."))
        self.cause = cause
    }
}
