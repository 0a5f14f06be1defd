package import APIRequestHandling
package import APISiteServices

/// Response schemas for payments and refunds.
package enum PaymentSchemas {
    package static let payment = ResponseSchema<Payment>(
        "Payment",
        [
            .id("id") { $0.id },
            .choice("status", Payment.Status.allCases.map(\.name)) { $0.status.name },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .integer("refunded", "The amount refunded, including pending refunds.") { $0.refunded },
            .integer("disputed", "The amount currently charged back.") { $0.disputed },
            .member("purpose", purpose, "The item paid for.") { $0.purpose },
            .text("reason", .orAbsent, "Why it was declined.") { $0.reason },
            .text(
                "declinedBecause",
                .orAbsent,
                "The class of `reason`: \(DeclineCause.allCases.map { "`\($0.name)`" }.joined(separator: ", "))."
            ) { $0.cause?.name },
            .member("nextAction", nextAction, .orAbsent, "Present while the payer must enter a card or confirm.") {
                $0.nextAction
            },
            .text("gatewayMethod", .orAbsent, "The method that has paid in place of a card, such as `paypal`.") {
                $0.gatewayMethod?.name
            },
            .time("createdAt") { $0.begun },
        ]
    )

    private static let purpose = ResponseSchema<Payment.Purpose>(
        "PaymentPurpose",
        [
            .choice("type", Payment.Purpose.Kind.allCases.map(\.name)) { $0.kind.name },
            .member("id", .id) { $0.id },
        ]
    )

    /// The URL at which the payer enters their card or confirms the payment.
    package static let nextAction = ResponseSchema<String>(
        "PaymentAction",
        [.text("url", "The gateway's or the bank's page. Open it in a browser; it redirects to `returnUrl`.") { $0 }]
    )

    package static let refund = ResponseSchema<Refunds.Seen>(
        "Refund",
        [
            .id("id") { $0.refund.id },
            .choice("status", Refund.Status.allCases.map(\.name)) { $0.refund.status.name },
            .choice("to", Refund.Target.allCases.map(\.name), "A failed card refund goes to the wallet.") {
                $0.refund.target.name
            },
            .integer("amount", "Organizers see only their events' share.") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .time("createdAt") { $0.refund.begun },
            .flag("external", "Whether it was made in the gateway's dashboard.") { $0.refund.isExternal },
            .flag(
                "overtaken",
                """
                Whether a chargeback or an external refund had already returned the money. Also true for an external \
                refund that has failed for lack of funds, whose money Gala sends to the card again.
                """
            ) { $0.refund.isWithheld },
        ]
    )

    /// Returns 201 if the refund succeeded, or 202 while the gateway has not decided.
    @Sendable package static func answer(_ refund: Refund) -> RecordedResponse {
        Self.refund.recorded(
            Refunds.Seen(refund),
            status: refund.status == .succeeded ? 201 : 202,
            location: "/v1/refunds/\(refund.id)"
        )
    }
}

/// An HTTP or HTTPS URL to redirect a browser to.
struct WebURLRule: Rule {
    private static let bytes = 1...2_000

    var schema: Schema { .string(length: Self.bytes, format: "uri", words: "URL") }
    var example: JSONInput { .string("https://example.org/thanks") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        guard let text = input.plainText(&errors, bytes: Self.bytes) else { return nil }
        let rest = ["https://", "http://"].first { text.lowercased().hasPrefix($0) }.map { text.dropFirst($0.count) }
        guard let rest, let first = rest.first, first != "/", !text.contains(where: { $0 == " " || $0 == "\n" }) else {
            errors.add("must be a URL that starts with https:// or http://")
            return nil
        }
        return text
    }
}

extension Rule where Self == WebURLRule { static var webAddress: Self { Self() } }
