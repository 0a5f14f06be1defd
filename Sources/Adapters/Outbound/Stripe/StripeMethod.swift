package import DomainCore

/// A payment method that Stripe confirms while the payer waits. The raw values are Stripe's.
package enum StripeMethod: String, CaseIterable, Sendable {
    case card
    case link
    case paypal
    case ideal
    case bancontact
    case eps
    case p24
    case blik
    case twint
    case mobilepay
    case swish
    case cashapp

    /// Methods whose outcome is known only days later, long after a ticket's hold and a checkout have expired.
    package static let delayed: Set = [
        "acss_debit", "au_becs_debit", "bacs_debit", "boleto", "customer_balance", "konbini", "multibanco", "oxxo",
        "sepa_debit", "sofort", "us_bank_account",
    ]

    /// Stripe refuses a whole session if one of its methods lacks the currency.
    package func supports(_ currency: Currency) -> Bool {
        let codes: [String]? =
            switch self {
            case .card, .link: nil
            case .paypal:
                ["AUD", "CAD", "CHF", "CZK", "DKK", "EUR", "GBP", "HKD", "NOK", "NZD", "PLN", "SEK", "SGD", "USD"]
            case .ideal, .bancontact, .eps: ["EUR"]
            case .p24: ["EUR", "PLN"]
            case .blik: ["PLN"]
            case .twint: ["CHF"]
            case .mobilepay: ["DKK", "EUR", "NOK", "SEK"]
            case .swish: ["SEK"]
            case .cashapp: ["USD"]
            }
        return codes?.contains(currency.code) ?? true
    }
}
