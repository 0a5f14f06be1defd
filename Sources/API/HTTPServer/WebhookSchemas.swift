import APIDocumentation
import APIRequestHandling
import Domain

/// The webhook payloads that no route shares, and the documentation of all types.
enum WebhookSchemas {
    static let donationBalance = ResponseSchema<DonationBalancePayload>(
        "GiftBalance",
        about: "What is left of a gift. All amounts are sums up to now, in minor units.",
        [
            .id("id", "The transaction, as in `donation.received`.") { $0.leg.transfer },
            .id("eventId") { $0.leg.event },
            .integer("amount", "What was given.") { $0.leg.amount },
            .currency("currency") { $0.currency },
            .integer("refunded", "Includes refunds that the gateway has not completed.") { $0.leg.refunded },
            .integer("chargedBack", "Taken by the donor's bank. A won dispute lowers it.") { $0.leg.disputed },
            .integer("lost", "The part of `chargedBack` that is final.") { $0.leg.lost },
            .integer("net", "What the organization has kept, before fees.") { $0.leg.net },
        ]
    )

    static let payout = ResponseSchema<PayoutPayload>(
        "WebhookPayout",
        [
            .id("id") { $0.id },
            .id("eventId") { $0.event },
            .choice("status", Payout.Status.allCases.map(\.name)) { $0.status.name },
            .choice("from", Fund.allCases.map(\.name)) { $0.fund.name },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .time("createdAt") { $0.createdAt },
        ]
    )

    static let recurringGift = ResponseSchema<RecurringGiftPayload>(
        "WebhookRecurringGift",
        about: "The organization's shares of a recurring gift. Anonymous recurring gifts are never sent.",
        [
            .id("id") { $0.id },
            .id("userId", "The donor.") { $0.donor },
            .choice("status", [RecurringGift.Status.active, .paused, .ended].map(\.name)) { $0.status.name },
            .choice("interval", GiftInterval.allCases.map(\.name)) { $0.interval },
            .integer("amount", "The sum of `allocations`.") { $0.total.amount },
            .currency("currency") { $0.total.currency },
            .member("allocations", .list(of: RecurringGiftSchemas.allocation)) { $0.allocations },
        ]
    )

    static let chapter = APIChapter(
        "Webhook requests",
        """
        Gala posts these to the webhooks of an organization. To verify a request, remove `whsec_` from the webhook's \
        secret and decode the rest as base64. With that key, compute the HMAC-SHA256 of this text, using the body \
        exactly as it was received:

            {webhook-id}.{webhook-timestamp}.{body}

        Accept the request if `webhook-signature` lists `v1,` followed by the digest in base64, and \
        `webhook-timestamp` is within five minutes of your clock.
        """,
        [],
        webhooks: WebhookEvent.allCases.map(description) + [test]
    )

    private static let test = WebhookDescription(WebhookEvent.test, "A manager sent a test.", data: .object([]))

    private static func description(of type: WebhookEvent) -> WebhookDescription {
        guard let (summary, data) = contents[type] else { preconditionFailure("\(type.name) is not documented") }
        return WebhookDescription(type.name, summary, data: data)
    }

    private static let contents: [WebhookEvent: (String, Schema)] = [
        .donationReceived: ("An event received an online gift.", DonationSchemas.received.schema),
        .donationRefunded: ("An online gift was refunded, in full or in part.", donationBalance.schema),
        .donationDisputed: ("A dispute about a gift began, or was won or lost.", donationBalance.schema),
        .recurringStarted: ("The first donation of a recurring gift was paid.", recurringGift.schema),
        .recurringUpdated: ("A recurring gift was paused or resumed, or its amounts changed.", recurringGift.schema),
        .recurringEnded: (
            "A recurring gift was ended or no longer goes to this organization, or its donor was erased.",
            recurringGift.schema
        ),
        .payoutRequested: ("A manager requested a payout.", payout.schema),
        .payoutApproved: ("An administrator approved a payout.", payout.schema),
        .payoutPaid: ("An administrator recorded a payout as paid.", payout.schema),
        .payoutStopped: ("A payout was rejected or cancelled, or has failed.", payout.schema),
        .eventUpdated: (
            "An event was published, or was later edited, closed or moved to this organization.",
            EventSchemas.event.schema
        ),
        .eventCancelled: ("A published event was cancelled.", EventSchemas.event.schema),
        .reservationPaid: (
            "A reservation was paid, or confirmed if free.", ReservationSchemas.reservation.schema
        ),
        .reservationRefunded: ("Tickets were refunded or returned.", ReservationSchemas.reservation.schema),
        .ticketCheckedIn: ("A ticket was checked in.", TicketSchemas.checkIn.schema),
        .orderAccepted: ("An associate accepted a request.", OrderSchemas.webhookOrder.schema),
        .orderArrived: ("The associate has arrived.", OrderSchemas.webhookOrder.schema),
        .orderStarted: ("The work has started.", OrderSchemas.webhookOrder.schema),
        .orderUnpaid: (
            "An order awaits payment. With a total of 0, it awaits a manager's bill, and the event is then sent again.",
            OrderSchemas.webhookOrder.schema
        ),
        .orderProcessing: ("An order's payment is being processed.", OrderSchemas.webhookOrder.schema),
        .orderClosed: ("An order was closed.", OrderSchemas.webhookOrder.schema),
        .orderCancelled: ("An order was cancelled.", OrderSchemas.webhookOrder.schema),
    ]
}
