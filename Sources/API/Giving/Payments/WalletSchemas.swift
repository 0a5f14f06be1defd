package import APIRequestHandling
package import APISiteServices
import DomainDispatch
import KVStore

/// Request and response schemas for wallets and top-ups.
package enum WalletSchemas {
    package static let wallet = ResponseSchema<[Wallets.Balance]>(
        "Wallet",
        [.member("balances", .list(of: balance), "One for each currency that the wallet ever had.") { $0 }]
    )

    private static let balance = ResponseSchema<Wallets.Balance>(
        "Balance",
        [
            .integer("amount", "The available balance.") { $0.available.amount },
            .currency("currency") { $0.available.currency },
            .integer("held", "The amount held for pending payments.") { $0.held },
            .integer("incoming", "The amount to be credited if pending payments succeed.") { $0.incoming },
            .integer("debt", .orAbsent, "The amount owed. Income repays it first.") { $0.debt > 0 ? $0.debt : nil },
        ]
    )

    package static let topUp = ResponseSchema<TopUp>(
        "TopUp",
        [
            .id("id") { $0.id },
            .choice("status", ["processing", "succeeded", "declined"]) { $0.status.name },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .member(
                "nextAction",
                PaymentSchemas.nextAction,
                .orAbsent,
                "Present while the payer must enter their card or confirm the payment."
            ) {
                $0.nextAction
            },
            .time("createdAt") { $0.begun },
        ]
    )

    package static let entry = ResponseSchema<Posting>(
        "WalletEntry",
        [
            .id("id", "The transaction.") { $0.transfer },
            .choice("kind", Transfer.NamedKind.allCases.map(\.name)) { $0.entry.namedKind.name },
            .integer("amount", "Negative for outgoing money.") { $0.entry.money.amount },
            .currency("currency") { $0.entry.money.currency },
            .time("createdAt") { $0.at.instant },
            .id("topUpId", .orAbsent) { $0.entry.kind == .topUp ? TransferID($0.entry.reference) : nil },
            .id("donationId", .orAbsent) { $0.entry.kind == .donation ? DonationID($0.entry.reference) : nil },
            .id("reservationId", .orAbsent) { posting in
                if case .eventSales = posting.entry.counterpart { ReservationID(posting.entry.reference) } else { nil }
            },
            .id("eventId", .orAbsent) { $0.entry.counterpart.event },
            .id("refundId", .orAbsent) {
                $0.entry.refersToRefund ? RefundID($0.entry.reference) : nil
            },
            .text("label", .orAbsent, "A more specific reason than `kind`, such as `write-off`.") {
                $0.entry.labelName
            },
            .id("orderId", .orAbsent) { (posting: Posting) -> OrderID? in
                posting.entry.refersToOrder ? OrderID(posting.entry.reference) : nil
            },
        ]
    )

    /// Returns 201 if the wallet was credited, or 202 while the payment is pending.
    @Sendable package static func answer(_ topUp: TopUp) -> RecordedResponse {
        Self.topUp.recorded(
            topUp,
            status: topUp.status == .succeeded ? 201 : 202,
            location: "/v1/wallet/top-ups/\(topUp.id)"
        )
    }

    struct TopUpRequest: Sendable {
        let money: Money
        let source: CardSource

        @Sendable static func read(_ body: inout Body) -> Self {
            let amount = body.required("amount", .amount, "Minor units.")
            let currency = body.required("currency", .currency)
            let source = body.required(
                "source",
                TopUpSourceRule(),
                "The payment gateway's card token, or a checkout on the gateway's card page."
            )
            let returnURL = body.optional(
                "returnUrl",
                .webAddress,
                "The URL to return to after confirming the payment."
            )
            body.check(
                returnURL == nil || !source.isCheckout,
                at: "returnUrl",
                code: "either-or",
                "must be absent with a checkout, which has its own"
            )
            let card = source.isCheckout ? source : .token(source.name, returnURL: returnURL)
            return Self(money: Money(amount, currency), source: card)
        }
    }
}
