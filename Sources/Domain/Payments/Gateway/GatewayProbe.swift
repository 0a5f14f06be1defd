package import DomainCore

/// The result of testing the gateway's key and account without moving money.
package struct GatewayProbe: Hashable, Sendable {
    package var mode: GatewayMode
    package var missing: [GatewayPermission] = []
    /// Why the key may not open a checkout page. Opening a page can need permissions that ``missing`` does not cover.
    package var checkoutDenial: String?
    /// Why the gateway would not open a checkout page.
    package var checkoutRefusal: String?
    /// The currency of the session, if one was opened.
    package var currency: Currency?
    /// See ``CheckoutSession/methodsRefusal``.
    package var methodsRefusal: String?

    package init(mode: GatewayMode) { self.mode = mode }

    var missingText: String? {
        guard !missing.isEmpty else { return checkoutDenial.map { "The key may not open a checkout page: \($0)" } }
        return "The key lacks these permissions: \(missing.map(\.title).joined(separator: ", "))."
    }

    /// The problems that keep payments or refunds from working, each with its remedy, for display during the set-up.
    package var problems: [String] {
        [
            missingText.map { "\($0) Grant them in Stripe's dashboard, then enter the key again." },
            checkoutRefusal.map {
                "Stripe refuses payments: \($0)\nSee in its dashboard whether the account is paused or not activated."
            },
        ].compactMap(\.self)
    }
}

/// A permission that a node needs of a restricted key.
package enum GatewayPermission: String, CaseIterable, Sendable {
    case checkout
    case intents
    case refunds
    case customers
    case methods
    case setups
    case charges
    case disputes
    case balance
    case payouts

    /// The name in Stripe's dashboard, and the access needed.
    package var title: String {
        switch self {
        case .checkout: "Checkout Sessions (write)"
        case .intents: "PaymentIntents (write)"
        case .refunds: "Refunds (write)"
        case .customers: "Customers (write)"
        case .methods: "PaymentMethods (write)"
        case .setups: "SetupIntents (read)"
        case .charges: "Charges (read)"
        case .disputes: "Disputes (read)"
        case .balance: "Balance and Balance transaction sources (read)"
        case .payouts: "Payouts (read)"
        }
    }
}
