package import APIGiving
package import APIRequestHandling
package import APISiteServices

/// Request and response schemas for reservations.
package enum ReservationSchemas {
    package static let reservation = ResponseSchema<VisibleReservation>(
        "Reservation",
        about: "Places that a user holds temporarily or has bought.",
        [
            .id("id") { $0.reservation.id },
            .id("eventId") { $0.reservation.event },
            .choice("status", Reservation.Status.allCases.map(\.name)) { $0.status.name },
            .time("expiresAt", "When the hold expires, unless a payment is processing.") { $0.reservation.expires },
            .member("items", .list(of: item)) { response in
                response.reservation.items.map { Item(item: $0, reservation: response.reservation) }
            },
            .member("total", .money, "The price after discounts, or as agreed, however it is paid.") {
                $0.reservation.price
            },
            .money("refunded", .orAbsent, "What was refunded, including offline money that staff have returned.") {
                let refunded = $0.reservation.refundedByAnyMethod
                return $0.reservation.refunds.isEmpty && refunded.amount == 0 ? nil : refunded
            },
            .integer("gift", .orAbsent, "The donation that the buyer adds to the total.") { $0.reservation.addedGift },
            .id("giftDonationId", .orAbsent, "That donation, once it has begun.") { $0.reservation.addedDonation },
            .id("userId", "The holder.") { $0.reservation.holder },
            .time("createdAt") { $0.reservation.made },
            .member("complimentary", .flag, .orAbsent, "Present if an organizer has given the places away.") {
                $0.reservation.isComplimentary && !$0.reservation.isPricedOffline ? true : nil
            },
            .money("paidOffline", .orAbsent, "The offline money that has arrived, without void payments.") {
                $0.reservation.paidOffline
            },
            .money("due", .orAbsent, "What an order still owes although it has its tickets, and so the status `paid`.")
            {
                $0.reservation.isUnpaid ? $0.reservation.due : nil
            },
            .member("payment", PaymentSchemas.payment, .orAbsent, "The last payment by card; not in lists.") {
                $0.payment
            },
            .member("nextAction", PaymentSchemas.nextAction, .orAbsent, "That of `payment`.") {
                $0.payment?.nextAction
            },
            .member("tickets", .list(of: TicketSchemas.ticket), .orAbsent, "None before it is paid; not in lists.") {
                $0.pricedTickets
            },
        ]
    )

    private struct Item {
        let item: Reservation.Item
        let reservation: Reservation
    }

    private static let item = ResponseSchema<Item>(
        "ReservationItem",
        [
            .id("ticketTypeId") { $0.item.type },
            .integer("quantity") { $0.item.quantity },
            .member("price", .money, "Per place, before the discount.") {
                Money($0.item.price, $0.reservation.currency)
            },
            .integer("discount", "The discount per place, in minor units.") { $0.reservation.discount(on: $0.item) },
            .integer("admits", .orAbsent, "For tables: their places. The other members are then per table.") {
                $0.item.admits > 1 ? $0.item.admits : nil
            },
        ]
    )

    // MARK: Refunds

    package static let refund = ResponseSchema<TicketRefund>(
        "ReservationRefund",
        about: "A refund to the buyer, and the tickets that it invalidates.",
        [
            .id("id") { $0.part.id },
            .id("reservationId") { $0.reservation },
            .choice("status", Refund.Status.allCases.map(\.name)) {
                ($0.isProcessing ? Refund.Status.processing : .succeeded).name
            },
            .choice("to", Refund.Target.allCases.map(\.name), "A failed card refund goes to the wallet.") {
                ($0.money?.target ?? .wallet).name
            },
            .integer("amount") { $0.amount },
            .member(
                "furtherRefundIds",
                .list(of: .id),
                .orAbsent,
                "If `amount` is divided among several card payments: the other refunds. `id` and `to` are of the first."
            ) { $0.further.isEmpty ? nil : $0.further.map(\.id.rawValue) },
            .currency("currency") { $0.currency },
            .member("ticketIds", .list(of: .id)) { $0.part.tickets.map(\.rawValue) },
            .text("reason", .orAbsent) { $0.part.reason },
            .time("createdAt") { $0.part.at },
        ]
    )

    /// Returns 201 if the refund succeeded, or 202 while the payment gateway has not decided.
    @Sendable package static func answer(_ refund: TicketRefund) -> RecordedResponse {
        Self.refund.recorded(
            refund,
            status: refund.isProcessing ? 202 : 201,
            location: refund.money.map { "/v1/refunds/\($0.id)" } ?? "/v1/reservations/\(refund.reservation)"
        )
    }

    /// Returns 200 if the reservation is paid, or 202 while the payment gateway has not decided.
    @Sendable package static func answer(_ paid: VisibleReservation) -> RecordedResponse {
        if [.paid, .refunded].contains(paid.status), !paid.reservation.hasPendingPayment {
            return reservation.recorded(paid, status: 200)
        }
        return reservation.recorded(paid, status: 202, location: "/v1/reservations/\(paid.reservation.id)")
    }

    /// The destination of a refund.
    enum RefundDestination: String, NamedCase {
        case source, wallet

        var name: String { rawValue }
    }

    @Sendable static func refundDraft(_ body: inout Body) -> RefundDraft {
        let tickets = body.optional(
            "ticketIds",
            .list(of: .id(TicketID.self), 1...Int(ReservationDraft.placesLimit)),
            "The tickets that end. Defaults to all remaining ones, or to none if there is an `amount`."
        )
        let amount = body.alternative(
            "amount",
            IntegerRule(range: 0...Money.greatestAmount, unit: "minor units"),
            "For organizers. It may be 0 with `ticketIds`. Defaults to the tickets' price, less any money that has gone "
                + "back without ending a ticket."
        )
        let destination = body.optional(
            "to",
            .choice(RefundDestination.self),
            "Buyers can have a card payment refunded to their wallet. Defaults to `source`."
        )
        let reason = body.optional("reason", .text(1...500, lines: true))
        return RefundDraft(tickets: tickets, amount: amount, reason: reason, isForWallet: destination == .wallet)
    }

    // MARK: Bodies

    private static let holdSeconds: ClosedRange<Int64> = 1...Int64.secondsPerDay
    private static let quantities = 1...ReservationDraft.placesLimit

    /// A request to reserve or give away places.
    struct Wanted: Sendable {
        let draft: ReservationDraft
        let isComplimentary: Bool
        let receiver: UserID?
    }

    @Sendable static func wanted(_ body: inout Body) -> Wanted {
        let draft = draft(&body)
        let isComplimentary = body.alternative(
            "complimentary",
            .flag,
            "Gives the places away. For organizers. Ignores sale times and `maxPerUser`; uses blocked places first."
        )
        let receiver = body.alternative(
            "userId",
            .id(UserID.self),
            "The recipient of complimentary places. Defaults to the caller."
        )
        let isGiven = isComplimentary ?? false
        body.check(receiver == nil || isGiven, at: "userId", code: "either-or", "requires complimentary")
        body.check(
            draft.promoCode == nil || !isGiven,
            at: "promoCode",
            code: "either-or",
            "cannot be used with complimentary"
        )
        return Wanted(draft: draft, isComplimentary: isGiven, receiver: receiver)
    }

    private static func draft(_ body: inout Body) -> ReservationDraft {
        ReservationDraft(
            event: body.required("eventId", .id()),
            items: body.required(
                "items",
                .list(of: .object(item), 1...ReservationDraft.itemsLimit, unit: "ticket types"),
                "At most \(ReservationDraft.placesLimit) places together."
            ),
            promoCode: body.optional("promoCode", .text(1...40), "Case-insensitive.")?.composed,
            holdSeconds: body.optional(
                "holdSeconds",
                .integer(holdSeconds),
                "How long to hold the places. Defaults to the maximum, and for a guest's free places to at least 1,800."
            )
        )
    }

    @Sendable private static func item(_ body: inout Body) -> ReservationDraft.Item {
        ReservationDraft.Item(
            type: body.required("ticketTypeId", .id()),
            quantity: body.required("quantity", .integer(quantities))
        )
    }

    @Sendable package static func payment(_ body: inout Body) -> GiftSource? {
        body.optional("source", .giftSource, "The caller's wallet, a card token or a checkout. Free places need none.")
    }
}
