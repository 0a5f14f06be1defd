/// A payment intent, as in Stripe's API. Amounts are in Stripe's units of the currency.
public struct SandboxIntent: Codable, Hashable, Sendable {
    /// `pi_…`
    public let id: String
    public let amount: Int64
    /// In lower case: `usd`.
    public let currency: String
    /// The last card that was tried.
    public internal(set) var card: SandboxCard
    public let metadata: [String: String]
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    /// The card's payment method ID: `pm_…`
    public let method: String
    /// Such as `paypal`; nil for a card.
    package internal(set) var methodType: String?
    /// The card's customer, if any: `cus_…`
    public internal(set) var customer: String?
    /// Whether the card is saved for the customer after a successful payment.
    public let keepsCard: Bool
    public internal(set) var description: String?
    /// The Checkout Session that created the intent, if any.
    public internal(set) var session: String?
    public internal(set) var status: Status = .requiresConfirmation
    /// The URL to which the payer returns after authentication.
    public internal(set) var returnURL: String?
    /// Why the card was declined.
    public internal(set) var failure: String?
    /// The issuer's reason for the decline.
    public internal(set) var declineCode: String?
    /// The charge's balance transaction, once the intent has succeeded.
    public internal(set) var transaction: SandboxTransaction?
    /// The sum of refunds that have not failed.
    public internal(set) var refunded: Int64 = 0
    /// Whether the charge has ever been disputed.
    public internal(set) var isDisputed = false

    /// The gateway's fee on a successful payment that is not converted: 1 %, rounded down.
    public var fee: Int64 { amount / 100 }

    /// The raw values are Stripe's.
    public enum Status: String, Codable, Hashable, Sendable {
        /// The card was declined.
        case requiresPaymentMethod = "requires_payment_method"
        /// Not charged yet.
        case requiresConfirmation = "requires_confirmation"
        /// The payer must authenticate.
        case requiresAction = "requires_action"
        /// The outcome is pending.
        case processing
        case succeeded
        case canceled
    }
}

/// A refund to a card.
public struct SandboxRefund: Codable, Hashable, Sendable {
    /// `re_…`
    public let id: String
    /// The payment intent's ID.
    public let intent: String
    public let amount: Int64
    /// The payment intent's currency.
    public let currency: String
    public let metadata: [String: String]
    /// The creation time in milliseconds since 1970.
    public let created: Int64
    public internal(set) var status: Status
    /// Whether it is pending because the balance is too low.
    public internal(set) var awaitsFunds = false
    /// Stripe's `failure_reason`.
    public internal(set) var failure: String?

    /// The raw values are Stripe's.
    public enum Status: String, Codable, Hashable, Sendable {
        case pending
        /// On its way to the card.
        case succeeded
        /// The card rejected the refund, and the amount is back in the balance.
        case failed
    }
}

/// A chargeback: the payer contests a payment and their bank withdraws the amount.
public struct SandboxDispute: Codable, Hashable, Sendable {
    /// `dp_…`
    public let id: String
    public let intent: SandboxIntent
    /// The disputed amount, in the intent's currency.
    public let amount: Int64
    /// When it was opened, in milliseconds since 1970.
    public let created: Int64
    public internal(set) var status: Status = .needsResponse
    /// Withdrawals from the merchant's balance and their reversals.
    public internal(set) var movements: [SandboxTransaction] = []
    /// The part of `amount` that the merchant got back.
    public internal(set) var returned: Int64 = 0

    /// When evidence is due, in milliseconds since 1970.
    public var dueBy: Int64 { created + 7 * 86_400_000 }

    /// The raw values are Stripe's.
    public enum Status: String, Codable, Hashable, Sendable {
        /// The bank has the money, and waits for evidence.
        case needsResponse = "needs_response"
        /// The amount was returned to the merchant.
        case won
        /// The payer's bank keeps the amount.
        case lost
    }
}

/// An event that the gateway delivers by callback.
public struct SandboxEvent: Hashable, Sendable {
    /// `evt_…`
    public let id: String
    /// `payment_intent.succeeded`
    public let type: String
    /// A snapshot of the object at the time of the event.
    public let object: Object
    /// When it is sent, in milliseconds since 1970.
    public let due: Int64

    public enum Object: Hashable, Sendable {
        case intent(SandboxIntent)
        case refund(SandboxRefund)
        case dispute(SandboxDispute)
        case session(SandboxSession)
        case payout(SandboxPayout)
    }
}
