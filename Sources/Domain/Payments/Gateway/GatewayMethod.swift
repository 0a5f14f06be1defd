/// A payment method other than a card, which the payer has chosen on the gateway's page.
///
/// A record without a method counts as paid by card, so the records of card payments do not grow.
package struct GatewayMethod: Hashable, Sendable {
    private static let titles = [
        "bancontact": "Bancontact", "blik": "BLIK", "cashapp": "Cash App Pay", "eps": "EPS", "ideal": "iDEAL",
        "link": "Link", "mobilepay": "MobilePay", "p24": "Przelewy24", "paypal": "PayPal", "swish": "Swish",
        "twint": "TWINT",
    ]

    /// The gateway's name for the method, such as `paypal`. The name is stored, exported and used in the API.
    package let name: String

    /// Returns nil for a card.
    package init?(_ name: String?) {
        guard let name, name != "card" else { return nil }
        self.name = name
    }

    /// The brand, which is the same in all languages.
    package var title: String { Self.titles[name] ?? name }
}
