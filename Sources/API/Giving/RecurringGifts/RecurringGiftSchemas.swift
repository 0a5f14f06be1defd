package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for recurring gifts.
package enum RecurringGiftSchemas {
    package static let gift = ResponseSchema<RecurringGift>(
        "RecurringGift",
        [
            .id("id") { $0.id },
            .choice(
                "status",
                RecurringGift.Status.allCases.map(\.name),
                "`processing` while the payment gateway has not decided about the first donation."
            ) { $0.status.name },
            .text(
                "pausedBecause",
                .orAbsent,
                "`donor`, `organizer`, `not-paid`, `card-unusable`, `disputed` or `event-closed`."
            ) {
                $0.pauseName
            },
            .choice("interval", GiftInterval.allCases.map(\.name)) { $0.interval.name },
            .time("nextAt", .orAbsent, "The time of the next donation, if one is scheduled.") { $0.next },
            .integer("amount", "The total of all shares.") { $0.gift.total.amount },
            .currency("currency") { $0.gift.currency },
            .member("allocations", .list(of: allocation), "Each event's share.") { $0.gift.allocations },
            .member("skippedEventIds", .list(of: .id), .orAbsent, "The events whose shares were last left out.") {
                $0.uncharged.isEmpty ? nil : $0.uncharged.map(\.rawValue)
            },
            .member("source", source, "The payment source.") { $0.isFromCard },
            .flag("anonymous") { $0.gift.isAnonymous },
            .text("message", .orAbsent) { $0.gift.message },
            .member("options", DonationSchemas.options, .orAbsent, "The options of each donation, if any.") {
                $0.gift.options.isEmpty ? nil : $0.gift.options
            },
            .id("donationId", "The last donation.") { $0.lastDonation },
            .time("createdAt") { $0.made },
            .member(
                "nextAction",
                PaymentSchemas.nextAction,
                .orAbsent,
                "Present while the donor must enter a card or confirm a payment."
            ) { $0.nextAction ?? $0.cardChange?.url },
            .text("cardChange", .orAbsent, "The latest change of card: `processing`, `succeeded` or `expired`.") {
                $0.cardChange?.status.name
            },
        ]
    )

    package static let allocation = ResponseSchema<Gift.Allocation>(
        "RecurringAllocation",
        [
            .id("eventId") { $0.event },
            .integer("amount", "Minor units.") { $0.amount },
        ]
    )

    private static let source = ResponseSchema<Bool>(
        "RecurringSource",
        [.choice("type", ["wallet", "card"]) { isFromCard in isFromCard ? "card" : "wallet" }]
    )

    /// Returns the response for the donor: 202 while their payment is pending, otherwise 201.
    @Sendable package static func answer(_ made: RecurringGift) -> RecordedResponse {
        gift.recorded(made, status: made.awaitsDonorsPayment ? 202 : 201, location: "/v1/recurring-gifts/\(made.id)")
    }

    /// A donation request and its interval.
    package struct Draft: Sendable {
        package let gift: GiftRequest
        package let interval: GiftInterval

        package init(gift: GiftRequest, interval: GiftInterval) {
            self.gift = gift
            self.interval = interval
        }

        @Sendable package static func read(_ body: inout Body) -> Self {
            Self(gift: GiftRequest.read(&body), interval: body.required("interval", .choice(GiftInterval.self)))
        }

        func draft(for donor: UserID, fee: CardFee) -> RecurringGiftDraft {
            let card: RecurringGiftDraft.Card? =
                switch gift.source {
                case .wallet: nil
                case .card(let source): .init(source)
                }
            return RecurringGiftDraft(gift.gift(from: donor, fee: fee), interval, from: card)
        }
    }

    @Sendable package static func change(_ body: inout Body) -> RecurringGifts.Change {
        var change = statusAndAmounts(&body)
        change.next = body.change(
            "nextAt",
            .time,
            "The next donation's time, up to a year ahead. Later ones follow from it at the gift's interval."
        )
        return change
    }

    /// Reads the members that both the donor and an organization can change.
    @Sendable package static func statusAndAmounts(_ body: inout Body) -> RecurringGifts.Change {
        let status = body.change("status", .choice(RequestedStatus.self), "Pauses or resumes donations.")
        var change = RecurringGifts.Change(isActive: status.map { $0 == .active })
        change.amount = body.change("amount", .amount, "The amount of later donations, if there is one event.")
        change.allocations = body.alternative(
            "allocations",
            .allocations,
            "The same events, with the amounts of later donations."
        )
        body.check(
            change.amount == nil || change.allocations == nil,
            at: "amount",
            code: "either-or",
            "cannot be used with allocations"
        )
        return change
    }

    /// Reads a request for the gateway's page, and returns its `returnUrl`.
    @Sendable static func returnURL(_ body: inout Body) -> String {
        body.required("source", CheckoutSourceRule(), "The gateway's card page.")
    }

    @Sendable package static func cardChangeBegun(_ changed: RecurringGift) -> RecordedResponse {
        gift.recorded(changed, status: 202, location: "/v1/recurring-gifts/\(changed.id)")
    }

    /// The statuses that a donor can set.
    private enum RequestedStatus: String, CaseIterable, NamedCase {
        case active
        case paused

        var name: String { rawValue }
    }
}

extension GiftInterval: NamedCase {}
