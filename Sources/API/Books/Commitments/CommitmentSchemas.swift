internal import APIGiving
internal import APIKit
package import APIPlatform
package import DomainCommitments

/// Request and response schemas for commitments.
package enum CommitmentSchemas {
    static let commitment = ResponseSchema<ListedCommitment>(
        "Commitment",
        [
            .id("id") { $0.commitment.id }, .id("reservationId", "The party.") { $0.own.party },
            .integer("paddle") { $0.commitment.paddle }, .text("name", .orAbsent, "Only in lists.") { $0.name },
            .integer("amount") { $0.commitment.amount }, .currency("currency") { $0.own.currency },
            .choice("status", Commitment.Status.allCases.map(\.name)) { $0.commitment.status.name },
            .time("createdAt") { $0.commitment.enteredAt },
            .member("gifts", .list(of: gift), "The first has settled it. Any other is a gift besides.") {
                $0.commitment.gifts
            },
        ]
    )

    private static let gift = ResponseSchema<Commitment.GiftReference>(
        "CommitmentGift",
        [.member("id", .id, "Of a donation or an offline gift.") { $0.id }, .flag("offline") { $0.isOffline }]
    )

    static let own = ResponseSchema<OwnCommitments>(
        "OwnCommitments",
        [
            .integer("paddle", .orAbsent) { $0.paddle }, .flag("showName") { $0.own.showsName },
            .member("due", .money, "The sum of the open commitments.") { $0.own.due },
            .member("commitments", .list(of: ownCommitment)) { $0.own.commitments.filter { $0.status != .undone } },
            .member("payment", PaymentSchemas.payment, .orAbsent, "The card payment that is under way.") { $0.payment },
        ]
    )

    private static let ownCommitment = ResponseSchema<Commitment>(
        "OwnCommitment",
        [
            .id("id") { $0.id }, .integer("amount") { $0.amount },
            .choice("status", Commitment.Status.allCases.map(\.name)) { $0.status.name },
        ]
    )

    struct Screen: Sendable {
        let received: Money
        let raise: PaddleRaise
    }

    static let screen = ResponseSchema<Screen>(
        "PaddleRaise",
        about: "From one snapshot. A payment moves its amount from `promised` to `received`.",
        [
            .currency("currency") { $0.received.currency },
            .integer("received", "Online and offline gifts.") { $0.received.amount },
            .integer("promised", "The open commitments.") { $0.raise.promised },
            .member("latest", .list(of: shown)) { $0.raise.latest },
        ]
    )

    private static let shown = ResponseSchema<ListedCommitment>(
        "RaisedPaddle",
        [
            .integer("paddle") { $0.commitment.paddle }, .integer("amount") { $0.commitment.amount },
            .text("name", .orAbsent, "Present if the party chose to show it.") { $0.name },
        ]
    )

    @Sendable package static func entered(_ entry: ListedCommitment, isNew: Bool) -> RecordedResponse {
        guard isNew else { return changed(entry) }
        return commitment.recorded(entry, location: "/v1/events/\(entry.own.event)/commitments")
    }

    @Sendable package static func changed(_ entry: ListedCommitment) -> RecordedResponse {
        commitment.recorded(entry, status: 200)
    }

    // MARK: Bodies

    private static let amount = IntegerRule(range: Commitment.amounts, unit: "minor units")

    struct Entry: Sendable {
        let paddle: Int64
        let amount: Int64

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                paddle: body.required("paddle", .integer(Paddle.numbers)),
                amount: body.required("amount", CommitmentSchemas.amount, "The level, in the event's currency.")
            )
        }
    }

    struct CardPayment: Sendable {
        let amount: Int64
        let source: GiftSource
        let taxDetails: TaxDetails?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                amount: body.required("amount", .amount, "The sum that is due, as the payer has seen it."),
                source: body.required("source", .giftSource, "A card token or a checkout."),
                taxDetails: body.alternative(
                    "taxReceipt",
                    .object(TaxDetails.read),
                    "The donor's name and home address."
                )
            )
        }
    }

    @Sendable static func consent(_ body: inout Body) -> Bool { body.required("showName", .flag) }

    @Sendable static func offlinePayment(_ body: inout Body) -> Commitments.OfflinePayment {
        var payment = Commitments.OfflinePayment(
            for: body.required("commitmentIds", .list(of: .id(CommitmentID.self), 1...50, unit: "commitments")),
            method: body.required("method", .choice(OfflineGift.Method.self)),
            date: body.required("date", .date, "The day on which it was received.")
        )
        payment.amount = body.alternative(
            "amount",
            amount,
            "Defaults to the sum of the commitments. Any amount settles them."
        )
        payment.reference = body.optional("reference", OfflineGiftSchemas.reference, "Such as the cheque's number.")
        payment.name = body.alternative("name", OfflineGiftSchemas.name, "The donor. Defaults to the party's name.")
        payment.sendsReceipt = body.optional("sendReceipt", .rareFlag, or: false)
        return payment
    }
}
