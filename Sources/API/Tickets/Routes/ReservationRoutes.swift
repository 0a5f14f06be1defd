import APIGiving
package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Holding and buying places.
package struct ReservationRoutes: PlatformRouteGroup {
    package static let title = "Reservations"
    package static let about = """
        A reservation holds all of the requested places, or none, for a few minutes. Paying in time issues the \
        tickets; otherwise the places are released. A reservation of free places gets its tickets immediately, unless \
        the event asks for names or answers, or a guest must first confirm their address. It then needs a payment \
        without a source. Organizers can give places away in a `complimentary` reservation.
        """
    package static let problems = [
        soldOut, notOnSale, limitReached, ProblemKind.promoExhausted, ProblemKind.alreadyPaid,
        ProblemKind.paymentInProgress, holdExpired, notRefundable,
        tooManyUnconfirmed,
    ]

    package static let soldOut = ProblemKind("sold-out", 409, "Not enough places are left.")
    static let notOnSale = ProblemKind("not-on-sale", 409, "The tickets are not on sale.")
    package static let limitReached = ProblemKind(
        "limit-reached",
        409,
        "The limit of places per user would be exceeded."
    )
    package static let tooManyUnconfirmed = ProblemKind(
        "too-many-unconfirmed",
        409,
        "Guests in this network hold too many unpaid or unconfirmed places."
    )
    private static let notRefundable = ProblemKind("not-refundable", 409, "The purchase is not refundable.")
    package static let holdExpired = ProblemKind("hold-expired", 410, "The places are not held any more.")

    private let reservations: Reservations
    private let promoCodeLimit: PromoCodeLimit

    package init(_ services: APIServices, _ platform: Platform) {
        reservations = platform.tickets.reservations
        promoCodeLimit = PromoCodeLimit(services, platform)
    }

    package var routes: [Route] { [reserve, pay, refund] + ofOne + lists }

    private var reserve: Route {
        Route(
            .createReservation,
            "Holds places of an event.",
            details: """
                Each place counts against its type's `quantity` and `maxPerUser`, and the event's `capacity`. This \
                route always adds a hold, whereas the event's page replaces the buyer's hold in one transaction and \
                keeps its expiry. A user can try 10 wrong promo codes on each node, and then one a minute; in between, \
                correct codes get 429 too.

                A reservation is `held` until it is paid, and `processing` until the gateway has a result. It is \
                `paid` once its tickets are issued, even if an invoice is unpaid, and `refunded` once all of them have \
                ended. Without a payment, it ends as `expired`, `released` or, with its event, `cancelled`.
                """,
            for: .users,
            guests: .visit,
            key: .required,
            body: ReservationSchemas.wanted,
            reply: .recorded(ReservationSchemas.reservation),
            problems: [
                Self.soldOut, Self.notOnSale, Self.limitReached, ProblemKind.promoExhausted, Self.tooManyUnconfirmed,
                .eventClosed,
            ]
        ) { call in
            let answer = { @Sendable (result: VisibleReservation) in
                let location = "/v1/reservations/\(result.reservation.id)"
                return ReservationSchemas.reservation.recorded(result, location: location)
            }
            let draft = call.body.draft
            let key = call.requiredKey
            if call.body.isComplimentary {
                return try await reservations.giveAway(draft, to: call.body.receiver, once: key, answer: answer)
            }
            try await promoCodeLimit.check(draft, by: call.context)
            return try await reservations.reserve(draft, as: call.context.guestMark, once: key, answer: answer)
        }
    }

    private var pay: Route {
        Route(
            .payReservation,
            "Pays for places that the caller holds, or by card for what an unpaid order owes.",
            details: """
                If the card is declined or the wallet has insufficient funds, the places stay held: retry with a new \
                key. Returns 202 while a card payment is pending. The hold is then extended, and the reservation \
                becomes paid, or returns to held, without another request. The extension is at most 15 minutes by \
                default. If the card is charged after that, the buyer gets the places if they are still available, and \
                otherwise a full refund. A payment for an unpaid order is refunded if less is due by the time that it \
                succeeds.
                """,
            for: .users(foreign: 404),
            guests: .object(.reservation),
            key: .required,
            body: ReservationSchemas.payment,
            reply: .recorded(ReservationSchemas.reservation, statuses: [200, 202]),
            problems: [
                .paymentDeclined, .insufficientFunds, .balanceLimit, .tooManyUnsettled, .eventClosed,
                ProblemKind.alreadyPaid,
                ProblemKind.paymentInProgress, Self.holdExpired, TicketGuestRoutes.attendeesMissing,
                Self.limitReached, ProblemKind.addressNotConfirmed, ProblemKind.upgradeNotFinished,
            ] + ProblemKind.cardProblems
        ) { call in
            let id: ReservationID = try call.id("reservation")
            let key: RequestKey = call.requiredKey
            guard case .card(let source) = call.body else {
                let hasSource = call.body != nil
                return try await reservations.pay(
                    id,
                    fromWallet: hasSource,
                    as: call.context.guestMark,
                    once: key,
                    answer: ReservationSchemas.answer
                )
            }
            return try await reservations.pay(
                id,
                by: source,
                as: call.context.guestMark,
                once: key,
                answer: ReservationSchemas.answer
            )
        }
    }

    private var refund: Route {
        Route(
            .refundReservation,
            "Ends tickets, refunds an amount, or does both.",
            details: """
                Buyers can return tickets that were neither used nor transferred, until the ticket type's \
                `refundableUntil`, or a later one under which they were sold. Free tickets have no deadline. Only \
                organizers of the event can end other tickets or those priced offline, and choose the `amount`. A \
                table's tickets end together. The money returns to its source, or to the wallet after a lost dispute. \
                A card refund is `processing` until the payment gateway decides.

                Without an `amount`, the refund is the tickets' price less the advance, which is the money that \
                refunds and chargebacks have returned without ending a ticket. When a ticket ends, the part of its \
                price that is not refunded at that moment is deducted from the advance. For example, if £25 of a sale \
                of two £25 tickets was refunded in the gateway's dashboard, ending the first ticket refunds nothing, \
                and ending the second refunds £25. Money that an organizer has kept of an ended ticket does not lower \
                a later advance. A buyer cannot return paid tickets while their sale has both, because the advance may \
                have repaid the kept money.

                Organizers have no deadline, and can refund what is left of the price after all tickets have ended. \
                They get `insufficient-funds` if the event no longer has the money, and so does a buyer whose return \
                is allowed only because `refundableUntil` was extended after the sale. During a dispute, a request \
                that might return money gets `disputed`, but an organizer can end valid tickets with an `amount` of 0. \
                On an unpaid order, the share of an ended ticket is no longer due, and any rest of that share is \
                refunded to the order's card payments, the latest first.
                """,
            for: .users(foreign: 404),
            guests: .object(.reservation),
            key: .required,
            body: ReservationSchemas.refundDraft,
            reply: .recorded(ReservationSchemas.refund, statuses: [201, 202]),
            problems: [
                .notPaid, Self.notRefundable, .refundTooLarge, RefundRoutes.disputed, .insufficientFunds,
            ]
        ) { call in
            try await reservations.refund(
                call.id("reservation"),
                call.body,
                once: call.requiredKey,
                answer: ReservationSchemas.answer
            )
        }
    }

    private var ofOne: [Route] {
        [
            Route(
                .get("/v1/reservations/{reservation}"),
                "Returns a reservation. For its holder and organizers of the event.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .value(ReservationSchemas.reservation)
            ) { call in
                try await reservations.reservation(call.id("reservation"), for: call.user())
            },
            Route(
                .delete("/v1/reservations/{reservation}"),
                "Releases held places. Idempotent. For the holder and for organizers of the event.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .nothing,
                problems: [ProblemKind.alreadyPaid, ProblemKind.paymentInProgress]
            ) { call in
                try await reservations.release(call.id("reservation"), by: call.user())
            },
        ]
    }

    private var lists: [Route] {
        [
            Route(
                .get("/v1/users/me/reservations"),
                "Lists the caller's reservations, newest first.",
                for: .users,
                guests: .address,
                reply: .page(ReservationSchemas.reservation)
            ) { call in
                try await reservations.list(of: call.user(), call.page)
            },
            Route(
                .get("/v1/events/{event}/reservations"),
                "Lists the reservations of an event, newest first. For its organizers.",
                for: .users(foreign: 404),
                reply: .page(ReservationSchemas.reservation)
            ) { call in
                try await reservations.list(of: call.id("event"), for: call.user(), call.page)
            }.allowingKeys(.readTickets),
        ]
    }
}

extension Endpoint {
    package static let createReservation = Endpoint.post("/v1/reservations")
    package static let payReservation = Endpoint.post("/v1/reservations/{reservation}/payment")
    package static let refundReservation = Endpoint.post("/v1/reservations/{reservation}/refunds")
}
