package import APIRequestHandling
package import APISiteServices
package import KVStore

/// Response schemas for donations, by audience.
package enum DonationSchemas {
    /// The donor's view.
    package static let donation = ResponseSchema<RecordResponse<Donation>>(
        "Donation",
        [
            .id("id") { $0.record.id },
            .choice("status", Donation.Status.allCases.map(\.name)) { $0.record.status.name },
            .integer("amount", "The sum of its transactions.") { $0.record.total.amount },
            .currency("currency") { $0.record.currency },
            .flag("anonymous") { $0.record.isAnonymous },
            .text("message", .orAbsent) { $0.record.message },
            .time("createdAt", .orAbsent, "May be absent in the response to the creating request.") {
                $0.record.made ?? $0.version?.instant
            },
            .member("transactions", .list(of: leg), "One for each event.") { response in
                response.record.legs.map {
                    Leg(leg: $0, currency: response.record.currency, status: response.record.status)
                }
            },
            .id("paymentId", .orAbsent, "Present if paid through the gateway.") { $0.record.payment },
            .id("recurringGiftId", .orAbsent, "Present if part of a recurring gift.") {
                $0.record.recurringGift
            },
            .member(
                "nextAction",
                PaymentSchemas.nextAction,
                .orAbsent,
                "Present while the donor must enter their card or confirm the payment."
            ) {
                $0.record.nextAction
            },
            .integer("refunded", .orAbsent, "The amount refunded, including pending refunds.") {
                $0.record.refunded > 0 ? $0.record.refunded : nil
            },
            .integer("disputed", .orAbsent, "The amount that the donor's bank has charged back.") {
                $0.record.disputed > 0 ? $0.record.disputed : nil
            },
            .member("options", options, .orAbsent, "Absent if the donor chose none.") {
                $0.record.options.isEmpty ? nil : $0.record.options
            },
        ]
    )

    static let options = ResponseSchema<GiftOptions>(
        "DonationOptions",
        [
            .text("inHonorOf", .orAbsent) { $0.tribute },
            .flag("showName") { $0.showsName },
            .flag("allowContact") { $0.allowsContact },
            .integer("coveredFee", "The part of the amount that covers the card fee.") { $0.coveredFee },
            .flag("fulfillsPledge") { $0.fulfillsPledge },
            .id("pledgeId", .orAbsent) { $0.pledge },
            .member("taxReceipt", TaxDetails.schema, .orAbsent) { $0.taxDetails },
            .member("giftAid", GiftAidChoice.schema, .orAbsent) { $0.taxDetails?.giftAid },
        ]
    )

    /// Returns the response for the donor: 201 if the events have received the money, 202 while the payment is pending.
    @Sendable package static func answer(_ made: Donation) -> RecordedResponse {
        let location = ByteWriter.text { text in
            text.append(text: DonationRoutes.path)
            text.append("/")
            text.append(decimal: made.id.rawValue)
        }
        if let text = plainText(made) { return RecordedResponse(status: 201, content: text, location: location) }
        return donation.recorded(
            RecordResponse(made),
            status: made.status == .succeeded ? 201 : 202,
            location: location
        )
    }

    private struct Leg {
        let leg: Donation.Leg
        let currency: Currency
        let status: Donation.Status
    }

    private static let leg = ResponseSchema<Leg>(
        "DonationTransaction",
        [
            .id("id") { $0.leg.transfer },
            .id("eventId") { $0.leg.event },
            .integer("amount") { $0.leg.amount },
            .currency("currency") { $0.currency },
            .choice("status", Donation.Status.allCases.map(\.name)) { $0.status.name },
            .integer("refunded", .orAbsent) { $0.leg.refunded > 0 ? $0.leg.refunded : nil },
        ]
    )

    /// A transfer, as one viewer sees it. `isGiver` is true for the payer, and for an admin unless the transfer is
    /// anonymous.
    package struct Seen: Sendable {
        package let transfer: Transfer
        package let at: Timestamp
        let isGiver: Bool

        fileprivate var event: EventID? { transfer.credit.event ?? transfer.debit.event }

        fileprivate var reservation: ReservationID? {
            switch (transfer.debit, transfer.credit) {
            case _ where transfer.kind == .gatewayFee: nil
            case (.eventSales, _), (_, .eventSales): ReservationID(transfer.reference)
            default: nil
            }
        }

        fileprivate var donor: UserID? {
            guard transfer.kind != .topUp, isGiver || !transfer.isAnonymous else { return nil }
            return transfer.payer
        }
    }

    /// The view of either party to a transfer.
    package static let transaction = ResponseSchema<Seen>(
        "Transaction",
        [
            .id("id") { $0.transfer.id },
            .choice("kind", Transfer.NamedKind.allCases.map(\.name)) { $0.transfer.namedKind.name },
            .choice("status", ["succeeded", "processing", "declined", "expired"]) { status($0.transfer.state) },
            .integer("amount") { $0.transfer.money.amount },
            .currency("currency") { $0.transfer.money.currency },
            .id("topUpId", .orAbsent) { $0.transfer.kind == .topUp ? TransferID($0.transfer.reference) : nil },
            .id("eventId", .orAbsent) { $0.event },
            .member("anonymous", .flag, .orAbsent) { $0.transfer.kind == .donation ? $0.transfer.isAnonymous : nil },
            .id("donationId", .orAbsent, "Visible to the donor and, unless it is anonymous, to admins.") {
                $0.transfer.kind == .donation && $0.isGiver ? DonationID($0.transfer.reference) : nil
            },
            .id("reservationId", .orAbsent) { $0.reservation },
            .id("userId", .orAbsent, "The donor or buyer. Hidden from others if the donation is anonymous.") {
                $0.donor
            },
            .time("createdAt") { $0.transfer.begun ?? $0.at.instant },
        ]
    )

    /// A donation to an event, and its viewer.
    package struct Received: Sendable {
        package let posting: Posting
        package let event: EventID
        package let viewer: CauseViewer

        package init(posting: Posting, event: EventID, viewer: CauseViewer) {
            self.posting = posting
            self.event = event
            self.viewer = viewer
        }
    }

    /// Any authenticated user sees the amount and time. Only the event's organizers see the donor and message.
    package static let received = ResponseSchema<Received>(
        "Gift",
        [
            .id("id", "The transaction.") { $0.posting.transfer },
            .id("eventId") { $0.event },
            .integer("amount") { $0.posting.entry.money.amount },
            .currency("currency") { $0.posting.entry.money.currency },
            .flag("anonymous") { $0.posting.entry.isAnonymous },
            .time("createdAt") { $0.posting.at.instant },
            .text("message", .orAbsent, "Visible to the event's organizers only.") {
                $0.posting.message(for: $0.viewer)
            },
            .id("userId", .orAbsent, "The donor, unless anonymous. Visible to the event's organizers only.") {
                $0.posting.donor(for: $0.viewer)
            },
        ]
    )

    package static let totals = ResponseSchema<Causes.Totals>(
        "Totals",
        [
            .member("raised", .money) { $0.raised },
            .integer("count", "The number of online donations, including refunded ones.") { $0.count },
            .member("matched", .money, .orAbsent, "Matched by pledges, paid or not. Absent if the event has none.") {
                $0.pledges.isEmpty ? nil : Money($0.matched, $0.raised.currency)
            },
            .member("at", .timestamp, "The snapshot timestamp, for use in `?at=`.") { $0.at },
            .member("offline", .money, "Gifts received outside the platform. Not part of `raised`.") { $0.offline },
            .member("total", .money, "`raised` plus `offline`: the amount that the pages show.") { $0.combined },
            .integer("totalGifts", "The number of online and offline gifts.") { $0.count + $0.offlineCount },
        ]
    )

    private static func status(_ state: Transfer.State) -> String {
        switch state {
        case .posted: "succeeded"
        case .pending: "processing"
        case .voided: "declined"
        case .expired: "expired"
        }
    }
}

/// The body of a donation request. The domain validates its amounts and events.
package struct GiftRequest: Sendable {
    package let allocations: [Gift.Allocation]
    package let currency: Currency
    package let source: GiftSource
    package let isAnonymous: Bool
    package let message: String?
    var options: GiftOptions
    var coversFee: Bool

    package init(
        allocations: [Gift.Allocation],
        currency: Currency,
        source: GiftSource,
        isAnonymous: Bool,
        message: String?,
        options: GiftOptions = GiftOptions(),
        coversFee: Bool = false
    ) {
        self.allocations = allocations
        self.currency = currency
        self.source = source
        self.isAnonymous = isAnonymous
        self.message = message
        self.options = options
        self.coversFee = coversFee
    }

    @Sendable package static func read(_ body: inout Body) -> Self {
        let currency = body.required("currency", .currency, "Must be the currency of every receiving event.")
        let allocations = body.required("allocations", .allocations, "The receiving events and their amounts.")
        let source = body.required(
            "source",
            .giftSource,
            "The donor's wallet, a card token, or the gateway's card page."
        )
        var request = Self(
            allocations: allocations,
            currency: currency,
            source: source,
            isAnonymous: body.optional(
                "anonymous",
                .flag,
                or: false,
                "True to hide the donor in Gala, but not at the gateway."
            ),
            message: body.optional(
                "message",
                .text(1...Gift.messageLimit, lines: true, bytes: 1...4 * Gift.messageLimit),
                "A message to the organizers."
            )
        )
        request.options.tribute = body.optional("inHonorOf", .text(1...GiftOptions.nameLimit), "A person to honor.")
        request.options.showsName = body.optional("showName", .flag, or: false, "True to show the name publicly.")
        request.options.allowsContact = body.optional("allowContact", .flag, or: false, "True if organizers may write.")
        request.options.fulfillsPledge = body.optional(
            "fulfillsPledge",
            .rareFlag,
            or: false,
            "True if a sponsor pays a matching pledge. The donation is not matched."
        )
        request.options.pledge = body.alternative(
            "pledgeId",
            .id(PledgeID.self),
            "The pledge that is paid, which implies `fulfillsPledge`. Required if several pledges can be paid."
        )
        if request.options.pledge != nil { request.options.fulfillsPledge = true }
        request.options.taxDetails = TaxDetails.read(
            ofPayment: &body,
            "The donor's name and home address, for a tax receipt. The donation cannot be anonymous."
        )
        request.coversFee = body.optional("coverFee", .rareFlag, or: false, "True to add the card fee to the shares.")
        body.check(
            !request.coversFee || source != .wallet,
            at: "coverFee",
            code: "either-or",
            "must be false for a wallet"
        )
        return request
    }

    /// - Parameter fee: Evaluated only if the donor covers it.
    package func gift(from donor: UserID, fee: @autoclosure () -> CardFee) -> Gift {
        var gift = Gift(
            donor: donor,
            allocations: allocations,
            currency: currency,
            isAnonymous: isAnonymous,
            message: message
        )
        gift.options = options
        return coversFee ? fee().covered(by: gift) : gift
    }
}

// MARK: Rules

struct AllocationsRule: Rule {
    var schema: Schema {
        let allocation = Schema.object(
            [
                .init(name: "eventId", schema: .id, isRequired: true),
                .init(
                    name: "amount",
                    schema: .integer(1...Money.greatestAmount).described("Minor units."),
                    isRequired: true
                ),
            ],
            isClosed: true
        )
        return .list(of: allocation, 1...Gift.allocationsLimit)
    }
    var example: JSONInput {
        .array([
            .object([
                .init(name: "eventId", value: IdentifierRule<EventID>().example),
                .init(name: "amount", value: .integer(1_250)),
            ])
        ])
    }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> [Gift.Allocation]? {
        guard case .array(let elements) = input else {
            errors.add("must be an array, not \(input.kind)")
            return nil
        }
        guard elements.count <= Gift.allocationsLimit else {
            errors.add("must be at most \(Gift.allocationsLimit) causes")
            return nil
        }
        var allocations: [Gift.Allocation] = []
        allocations.reserveCapacity(elements.count)
        for (position, element) in elements.enumerated() {
            let allocation = errors.within(String(position)) { errors in
                Body.read(element, &errors) { body in
                    Gift.Allocation(
                        event: body.required("eventId", .id()),
                        // The domain checks the range along with its other rules for donations.
                        amount: body.required("amount", .integer(Int64.min...Int64.max))
                    )
                }
            }
            if let allocation { allocations.append(allocation) }
        }
        return allocations
    }
}

/// The payment source of a donation.
package enum GiftSource: Hashable, Sendable {
    case wallet
    case card(CardSource)
}

/// `{"type": "wallet"}`, `{"type": "card", "token": "tok_ok", "returnUrl": "https://…"}`, or a checkout.
package struct GiftSourceRule: Rule {
    package init() {}

    private static let token = BytesRule.bytes(1...200, example: "tok_ok")

    package var schema: Schema { Self.schema(types: ["wallet", "card", "checkout"]) }

    package static func schema(types: [String]) -> Schema {
        .object(
            [
                .init(name: "type", schema: .choice(types), isRequired: true),
                .init(
                    name: "token",
                    schema: Self.token.schema.described("The payment gateway's card token. Cards only."),
                    isRequired: false
                ),
                .init(
                    name: "returnUrl",
                    schema: WebURLRule().schema.described(
                        "Where the payer returns from the bank's or gateway's page. A checkout needs it."
                    ),
                    isRequired: false
                ),
            ],
            isClosed: true
        )
    }
    package var example: JSONInput { .object([.init(name: "type", value: .string("wallet"))]) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> GiftSource? {
        var type: String?
        if case .object(let members) = input { type = members.first { $0.name == "type" }?.value.plain }
        switch type {
        case "card":
            return Body.read(input, &errors) { body in
                _ = body.required("type", .bytes(1...32, example: "card"))
                let token = body.required("token", Self.token)
                return .card(.token(token, returnURL: body.optional("returnUrl", .webAddress)))
            }
        case "checkout": return CheckoutSourceRule().read(input, &errors).map { .card(.checkout(returnURL: $0)) }
        case let other? where other != "wallet" && (1...32).contains(other.utf8.count):
            errors.add("must be wallet, card or checkout", code: "unsupported-source", at: "/type")
            return nil
        default:
            return Body.read(input, &errors) { body in
                _ = body.required("type", .bytes(1...32, example: "wallet"))
                return .wallet
            }
        }
    }
}

extension JSONInput {
    /// The value if it is a string, otherwise nil.
    fileprivate var plain: String? { if case .string(let text) = self { text } else { nil } }
}

extension Rule where Self == AllocationsRule { static var allocations: Self { Self() } }
extension Rule where Self == GiftSourceRule { package static var giftSource: Self { Self() } }
