package import DomainCore
import DomainEvents
package import DomainNotifications
package import KVStore

/// The name of a purchase on the gateway's page.
package struct CheckoutItem: Sendable {
    private let texts: [Language: String]

    package init(en: String, de: String, es: String, fr: String) {
        texts = [.english: en, .german: de, .spanish: es, .french: fr]
    }

    package subscript(language: Language) -> String { texts[language] ?? "" }

    package static let gift = CheckoutItem(en: "Gift", de: "Spende", es: "Donación", fr: "Don")

    static let topUp = CheckoutItem(
        en: "Money for your wallet",
        de: "Aufladung Ihres Guthabens",
        es: "Recarga de su monedero",
        fr: "Recharge de votre porte-monnaie"
    )

    /// Returns the item followed by the name of a gift's first cause and the number of its other causes.
    package func to(_ cause: String, others: Int) -> CheckoutItem {
        let one = appending(en: " to \(cause)", de: " für \(cause)", es: " para \(cause)", fr: " pour \(cause)")
        guard others > 0 else { return one }
        return one.appending(
            en: " and \(others) more",
            de: " und \(others) weitere",
            es: " y \(others) más",
            fr: " et \(others) de plus"
        )
    }

    package static func tickets(_ count: Int64, for event: String) -> CheckoutItem {
        // The gateway's page shows a limited length, which must leave room for an added gift.
        let name = String(event.unicodeScalars.prefix(90))
        let s = count == 1 ? "" : "s"
        return CheckoutItem(
            en: "\(count) ticket\(s) for \(name)",
            de: "\(count) Ticket\(s) für \(name)",
            es: "\(count) entrada\(s) para \(name)",
            fr: "\(count) billet\(s) pour \(name)"
        )
    }

    /// Returns the item with a gift that is a part of the same charge.
    package func including(gift: Money) -> CheckoutItem {
        appending(
            en: ", and a gift of \(gift.text(in: .english))",
            de: " und eine Spende von \(gift.text(in: .german))",
            es: " y una donación de \(gift.text(in: .spanish))",
            fr: " et un don de \(gift.text(in: .french))"
        )
    }

    /// Returns the item with a note that a gift is charged separately. `total` is the sum of both charges.
    package func followed(byGift gift: Money, total: Money) -> CheckoutItem {
        appending(
            en: " (\(total.text(in: .english)) in all: your gift of \(gift.text(in: .english)) is a second charge)",
            de: " (insgesamt \(total.text(in: .german)): Ihre Spende von \(gift.text(in: .german)) folgt separat)",
            es: " (\(total.text(in: .spanish)) en total: su donación de \(gift.text(in: .spanish)) se cobra aparte)",
            fr: " (\(total.text(in: .french)) au total : votre don de \(gift.text(in: .french)) est débité à part)"
        )
    }

    private func appending(en: String, de: String, es: String, fr: String) -> CheckoutItem {
        CheckoutItem(en: self[.english] + en, de: self[.german] + de, es: self[.spanish] + es, fr: self[.french] + fr)
    }
}

extension Payments {
    /// Returns the item's text in the language in which the payer sees the gateway's page. The text is empty for a
    /// payment by token, which has no page.
    package func text(
        for payer: UserID,
        by source: CardSource,
        _ item: (Snapshot) async throws -> CheckoutItem
    ) async throws -> String {
        guard source.isCheckout else { return "" }
        let snapshot = try await services.database.snapshot()
        snapshot.expect(PayerContact.keys(of: payer))
        return try await item(snapshot)[snapshot.noticePreferences(of: payer)?.language ?? .english]
    }

    /// Returns the name of the first recipient, for the card statement. An error yields nil, because the name is not
    /// worth failing a payment for.
    func statementName(of payment: Payment) async -> String? {
        guard let event = try? await purpose(of: payment).recipients(of: payment).first?.event else { return nil }
        return try? await services.database.snapshot().event(event)?.details.name
    }
}
