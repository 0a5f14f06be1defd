import APIGiving
import APIRequestHandling
package import APISiteServices
package import DomainCommitments

/// Request and response schemas for commitments.
package enum CommitmentSchemas {
    static let commitment = ResponseSchema<ListedCommitment>(
        "Commitment",
        [
            .id("id") { $0.commitment.id },
            .id("reservationId", "The sale of the guest's place.") { $0.own.party },
            .id("promiserId", "The person. A buyer has the id of their reservation.") { $0.own.id },
            .integer("paddle") { $0.commitment.paddle },
            .text("name", .orAbsent, "Only in lists.") { $0.name },
            .integer("amount") { $0.commitment.amount },
            .currency("currency") { $0.own.currency },
            .choice("status", statuses, "Clerks see `open` until it is undone.") { $0.commitment.status.name },
            .member("balance", balance, .orAbsent, "Only in lists, for organizers.") { $0.balance },
            .time("createdAt") { $0.commitment.enteredAt },
            .member("gifts", .list(of: gift), "In the order of their arrival. Empty for clerks.") {
                $0.commitment.gifts
            },
        ]
    )

    private static let statuses = Commitment.Status.allCases.map(\.name)

    private static let balance = ResponseSchema<CommitmentBalance>(
        "CommitmentBalance",
        about: "The three parts add up to the commitment's amount.",
        [
            .integer("paid", "Received and kept.") { $0.paid },
            .integer("due") { $0.due },
            .integer("writtenOff", "Given up, refunded or charged back.") { $0.writtenOff },
        ]
    )

    static let promisers = ResponseSchema<[CommitmentStatement]>(
        "Promisers",
        [.member("promisers", .list(of: promiser), "In the order of their paddles.") { $0 }]
    )

    static let promiser = ResponseSchema<CommitmentStatement>(
        "Promiser",
        [
            .id("id") { $0.own.id },
            .text("name", .orAbsent) { $0.person.name },
            .text("email", .orAbsent) { $0.person.email },
            .integer("paddle", .orAbsent) { $0.person.paddle },
            .member("due", .money) { $0.own.due },
            .member("commitments", .list(of: line)) { $0.lines },
            .member("gifts", .list(of: applied)) { $0.gifts },
        ]
    )

    private static let applied = ResponseSchema<AppliedGift>(
        "AppliedGift",
        [
            .member("id", .id, "Of a donation or an offline gift.") { $0.reference.id },
            .flag("offline") { $0.reference.isOffline },
            .flag("attached") { $0.isAttached },
            .integer("net", "Less refunds and chargebacks.") { $0.net },
            .integer("applied", "The rest of `net` is an ordinary gift.") { $0.applied },
        ]
    )

    static let likelyGifts = ResponseSchema<[ReceivedGift]>("LikelyGifts", [.member("gifts", .list(of: likely)) { $0 }])

    private static let likely = ResponseSchema<ReceivedGift>(
        "LikelyGift",
        [
            .member("id", .id, "Of a transaction or an offline gift.") { $0.id },
            .member("net", .money) { $0.net },
            .text("name", .orAbsent) { $0.donor?.name },
            .time("createdAt") { $0.createdAt },
        ]
    )

    static let levels = ResponseSchema<[Int64]>(
        "RaiseLevels",
        [.member("levels", .list(of: .integer), "In minor units, highest first.") { $0 }]
    )

    private static let gift = ResponseSchema<Commitment.GiftReference>(
        "CommitmentGift",
        [
            .member("id", .id, "Of a donation or an offline gift.") { $0.id },
            .flag("offline") { $0.isOffline },
        ]
    )

    static let own = ResponseSchema<OwnCommitments>(
        "OwnCommitments",
        [
            .integer("paddle", .orAbsent) { $0.statement.person.paddle },
            .flag("showName") { $0.showsName },
            .member("due", .money, "What is left to pay.") { $0.own.due },
            .member("commitments", .list(of: line)) { $0.statement.lines },
            .member("payment", PaymentSchemas.payment, .orAbsent, "The card payment that is under way.") { $0.payment },
        ]
    )

    private static let line = ResponseSchema<(commitment: Commitment, balance: CommitmentBalance)>(
        "OwnCommitment",
        [
            .id("id") { $0.commitment.id },
            .integer("amount") { $0.commitment.amount },
            .choice("status", statuses) { $0.commitment.status.name },
            .member("balance", balance) { $0.balance },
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
            .integer("promised", "What is due of the open commitments.") { $0.raise.promised },
            .member("latest", .list(of: shown)) { $0.raise.latest },
        ]
    )

    private static let shown = ResponseSchema<ListedCommitment>(
        "RaisedPaddle",
        [
            .integer("paddle") { $0.commitment.paddle },
            .integer("amount") { $0.commitment.amount },
            .text("name", .orAbsent, "Only if the guest chose to show it.") { $0.name },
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

    private static let commitments: ListRule<IdentifierRule<CommitmentID>> = .list(
        of: .id(),
        1...50,
        unit: "commitments"
    )

    struct Attachment: Sendable {
        let gift: OfflineGiftID
        let commitments: [CommitmentID]

        @Sendable static func read(_ body: inout Body) -> Self {
            let chosen = body.alternative("commitmentIds", CommitmentSchemas.commitments, "Defaults to the open ones.")
            return Self(
                gift: body.required("giftId", .id(), "Of a transaction or an offline gift."),
                commitments: chosen ?? []
            )
        }
    }

    @Sendable static func address(_ body: inout Body) -> String { body.required("email", .email) }

    @Sendable static func readLevels(_ body: inout Body) -> [Int64] {
        body.required("levels", .list(of: amount, 0...Commitments.presetLevelsLimit, unit: "levels"))
    }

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
        let part: Int64?
        let source: GiftSource
        let taxDetails: TaxDetails?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                amount: body.required("amount", .amount, "The sum that is due, as the payer has seen it."),
                part: body.alternative("part", .amount, "What is paid of it now. Defaults to all."),
                source: body.required("source", .giftSource, "A card token or a checkout."),
                taxDetails: TaxDetails.read(ofPayment: &body, "The donor's name and home address.")
            )
        }
    }

    @Sendable static func consent(_ body: inout Body) -> Bool { body.required("showName", .flag) }

    @Sendable static func offlinePayment(_ body: inout Body) -> Commitments.OfflinePayment {
        var payment = Commitments.OfflinePayment(
            for: body.optional("commitmentIds", commitments, "Required without `promiserId`.") ?? [],
            method: body.required("method", .choice(OfflineGift.Method.self)),
            date: body.required("date", .date, "The day on which it was received.")
        )
        payment.amount = body.alternative(
            "amount",
            amount,
            "Defaults to the unpaid part of each commitment, or to its whole amount if its status is `paid`."
        )
        payment.promiser = body.alternative("promiserId", .id(), "Selects this person's open commitments.")
        payment.settles = !body.optional(
            "keepRestDue",
            .flag,
            or: true,
            "False writes off the rest of the chosen commitments, or of all open ones if none is chosen."
        )
        payment.reference = body.optional("reference", OfflineGiftSchemas.reference, "Such as the cheque's number.")
        payment.name = body.alternative("name", OfflineGiftSchemas.name, "The donor. Defaults to the guest's name.")
        payment.address = body.alternative("address", OfflineGiftSchemas.address, "The donor's postal address.")
        payment.isCompany = body.optional("company", .rareFlag, or: false, "Whether the donor is a company.")
        payment.terms = TaxTerms.read(&body)
        payment.sendsReceipt = body.optional("sendReceipt", .rareFlag, or: false)
        return payment
    }
}
