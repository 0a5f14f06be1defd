package import DomainCore

/// A request for a page, hosted by the gateway, on which a payer enters a card.
package struct CheckoutRequest: Hashable, Sendable {
    package var mode: Mode
    /// The URL to which the payer is sent afterwards. A visit to this URL does not prove a payment.
    package var successURL: String
    /// The target of the page's back link. Following it leaves the session open.
    package var cancelURL: String?
    /// The ledger id, stored with the session and its intent.
    package var ledger: String?
    /// A text by which staff find the payment in the gateway's dashboard.
    package var description: String?
    /// The name of the cause, for the card statement.
    package var statementName: String?
    /// The memo to store with the session's intent.
    package var memo: ChargeMemo?
    package var submitType = SubmitType.pay
    /// A language tag such as `de`. If the gateway lacks the language, the browser's is used.
    package var locale: String?
    /// The email address that prefills the page. Ignored if `customer` is set.
    package var customerEmail: String?
    /// The customer for whom a card is saved. If nil, the gateway creates one.
    package var customer: String?
    /// Whether a payment also saves the card for off-session charges. Setup mode always does.
    package var keepsCard = false
    /// How long the session stays open. It is clamped to the gateway's range: at Stripe, 30 minutes to 24 hours.
    package var lifetime = Duration.minutes(30)

    package enum Mode: Hashable, Sendable {
        /// Charges the card. `item` is the name of the one line item that the payer sees.
        case payment(PaymentID, Money, item: String)
        /// Saves the card without a charge. `reference` is returned with the session.
        case setup(reference: String, Currency)
    }

    /// Selects the label of the page's button.
    package enum SubmitType: String, Hashable, Sendable {
        case pay
        case donate
        case book
    }

    package init(_ mode: Mode, successURL: String) {
        self.mode = mode
        self.successURL = successURL
    }
}

/// A hosted page as reported by the gateway.
package struct CheckoutSession: Hashable, Sendable {
    /// The gateway's id.
    package var id: String
    package var status: Status
    /// The URL of the page. Nil unless the session is open.
    package var url: String?
    /// When the session expires, by the gateway's clock.
    package var expiresAt: Instant
    /// The payment id in the session's metadata. Nil in setup mode, and if Gala did not create the session.
    package var payment: PaymentID?
    /// The reference of a session in setup mode.
    package var reference: String?
    package var ledger: String?
    package var money: Money?
    /// The session's intent, or nil until the payer submits a card. After a declined card, the intent has a `decline`
    /// and the session stays open. Gala must not confirm or cancel this intent.
    package var intent: PaymentIntent?
    /// The saved card, once the session is complete.
    package var keptCard: KeptCard?
    /// Whether the session uses test or live money. This is unrelated to ``CheckoutRequest/Mode``.
    package var mode: GatewayMode?
    /// Why a new session offers only cards, if the gateway has refused the other payment methods.
    package var methodsRefusal: String?

    package enum Status: Hashable, Sendable {
        case open
        /// The payer has finished, but the money has not arrived yet.
        case processing
        /// The money was taken or, in setup mode, the card was saved.
        case complete
        /// No money was taken, and none will be.
        case expired
    }

    package init(id: String, status: Status, expiresAt: Instant) {
        self.id = id
        self.status = status
        self.expiresAt = expiresAt
    }
}
