package import APIRequestHandling
package import APISiteServices

/// Routes with which organizers add a guest or a table (a staff order), and record offline payments for it.
package struct StaffOrderRoutes: PlatformRouteGroup {
    package static let title = "Staff orders"
    package static let about = """
        Organizers add a guest or a table: free, paid offline, unpaid with an invoice, or held until the guest pays \
        through a mailed link. Offline money is in the organization's books and not in the ledger. It is never paid out \
        or refunded to a card.
        """
    package static let problems: [ProblemKind] = []

    /// How a staff order is paid. `link` holds the places until the guest pays through an emailed link. `invoice`
    /// issues the tickets at once, unpaid.
    package enum Method: String, NamedCase {
        case free, cheque, transfer, cash, link, invoice

        package var name: String { rawValue }

        package var offline: OfflineSale.Method? { OfflineSale.Method.allCases.first { $0.name == name } }
    }

    private let orders: StaffOrders
    private let payments: OfflinePayments

    package init(_ services: APIServices, _ platform: Platform) {
        orders = platform.staffOrders
        payments = platform.registry[OfflinePayments.self]
    }

    package var routes: [Route] { ofOrders + ofSales }

    private var ofOrders: [Route] {
        [
            Route(
                .addStaffOrder,
                "Adds a guest or a table. For organizers of the event.",
                details: """
                    It uses blocked places first, and ignores sale times and `maxPerUser`.

                    With `free`, the reservation is `paid` and `complimentary`. With `cheque`, `transfer` or `cash`, \
                    it is `paid`, and has `paidOffline` and any rest as `due`. With `invoice`, it is `paid` and has \
                    its tickets, but is an unpaid order with an amount `due`. With `link`, which needs an `email`, it \
                    is `held` until `payBy`, without tickets.
                    """,
                for: .users(foreign: 404),
                key: .required,
                body: Self.draft,
                reply: .recorded(ReservationSchemas.reservation),
                problems: [ReservationRoutes.soldOut, .eventClosed]
            ) { call in
                try await orders.add(call.body, to: call.id("event"), once: call.requiredKey, answer: Self.created)
            },
            Route(
                .payStaffOrderOffline,
                "Records an offline payment of an unpaid or held staff order. For organizers of the event.",
                details: """
                    A part payment leaves the rest due. Any payment of a held order issues its tickets. Money for a \
                    cancelled event issues none, and is due back.

                    An unpaid order takes up to 51 payments, and never expires. A payment that bounces or is removed \
                    is due again. A price that a `final` payment has set stays when the payment bounces, changes when \
                    its amount is corrected, and no longer applies when it is removed. The webhook `reservation.paid` \
                    is sent each time that a payment, a correction or a cancelled ticket leaves nothing due.
                    """,
                for: .users(foreign: 404),
                key: .required,
                body: Self.entry,
                reply: .recorded(ReservationSchemas.reservation, statuses: [200]),
                problems: [
                    ProblemKind.alreadyPaid, ProblemKind.paymentInProgress, ReservationRoutes.holdExpired,
                    .eventClosed,
                ]
            ) { call in
                try await orders.recordPayment(
                    call.body,
                    of: call.id("reservation"),
                    once: call.requiredKey,
                    answer: { ReservationSchemas.reservation.recorded($0, status: 200) }
                )
            },
        ]
    }

    private var ofSales: [Route] {
        [
            Route(
                .get("/v1/events/{event}/offline-sales"),
                "Lists the money that staff have received for tickets, newest first. For organizers of the event.",
                for: .users(foreign: 404),
                reply: .page(Self.sale)
            ) { call in
                try await orders.offlineSales(of: call.id("event"), for: call.user(), call.page)
            },
            Route(
                .post("/v1/events/{event}/offline-sales/{reservation}/return"),
                "Records that staff have given the money back. Idempotent. For organizers of the event.",
                details: "The path names the payment's `id`. Cancel the tickets separately, by a refund.",
                for: .users(foreign: 404),
                body: Self.day,
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                let change = PaymentChange.refundRest(on: call.body)
                try await payments.apply(change, to: call.id("reservation"), at: call.id("event"), by: call.user())
            },
            Route(
                .post("/v1/events/{event}/offline-sales/{reservation}/void"),
                "Records that the money never arrived, as when a cheque bounces. Idempotent. For organizers of the event.",
                details: "The path names the payment's `id`. It no longer pays for the tickets, which stay valid.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                try await payments.apply(.void, to: call.id("reservation"), at: call.id("event"), by: call.user())
            },
        ]
    }

    // MARK: Schemas

    @Sendable package static func created(_ order: VisibleReservation) -> RecordedResponse {
        ReservationSchemas.reservation.recorded(order, location: "/v1/reservations/\(order.reservation.id)")
    }

    private static let amount = IntegerRule(range: OfflineSale.Entry.amounts, unit: "minor units")
    private static let reference = TextRule.text(OfflineSale.Entry.referenceCharacters)
    private static let aboutPostmark = "When it was mailed, for its receipt. Give it in the United States and Canada."
    private static let aboutFinal = "Settles the order at any amount. Its price becomes what was paid."
    private static let aboutExcess = "Staff must return the excess."

    @Sendable private static func draft(_ body: inout Body) -> StaffOrders.Draft {
        let type = body.required("ticketTypeId", .id(TicketTypeID.self))
        let quantities = 1...ReservationDraft.placesLimit
        let quantity = body.alternative("quantity", .integer(quantities), "Defaults to 1.")
        let item = ReservationDraft.Item(type: type, quantity: quantity ?? 1)
        let name = body.required("name", .text(1...TicketAttendee.nameLimit), "The guest, or the host of a table.")
        let email = body.optional("email", EmailRule.email, "Gets the tickets. Without it, the organizers keep them.")
        let method = body.required("payment", .choice(Method.self))
        let amount = body.alternative(
            "amount",
            amount,
            "What was paid offline. Defaults to the price. Any rest stays due."
        )
        let date = body.alternative("date", .date, "When it was paid offline.")
        let reference = body.alternative("reference", reference, "Such as the cheque's number.")
        let postmark = body.alternative("postmarkedOn", .date, aboutPostmark)
        let isFinal = body.alternative("final", .rareFlag, aboutFinal) ?? false
        let allowsExcess =
            body.alternative("allowExcess", .rareFlag, "Accepts more than the price. " + aboutExcess) ?? false
        let payBy = body.alternative(
            "payBy",
            .time,
            "For an invoice or a link. By default two weeks; for a link, until the event if sooner, but at least a day."
        )
        let hasDetails = amount != nil || date != nil || reference != nil || postmark != nil || isFinal || allowsExcess
        body.check(
            method.offline != nil || !hasDetails,
            at: "payment",
            code: "either-or",
            "must be offline with these details"
        )
        body.check(
            method.offline == nil || date != nil,
            at: "date",
            code: "missing",
            "is required for an offline payment"
        )
        let isLater = method == .link || method == .invoice
        body.check(isLater || payBy == nil, at: "payBy", code: "either-or", "requires a link or an invoice")
        var settlement: StaffOrders.Draft.Settlement = method == .link ? .link(payBy: payBy) : .free
        if method == .invoice { settlement = .invoice(payBy: payBy) }
        if let offline = method.offline, let date {
            var entry = OfflineSale.Entry(amount: amount, method: offline, date: date, reference: reference)
            entry.postmarkedOn = postmark
            entry.isFinal = isFinal
            entry.allowsExcess = allowsExcess
            settlement = .offline(entry)
        }
        var draft = StaffOrders.Draft(item, name: name, email: email, settlement)
        let billing = SaleRoutes.billing(&body)
        if billing != BillingDetails() { draft.billing = billing }
        return draft
    }

    @Sendable private static func entry(_ body: inout Body) -> OfflineSale.Entry {
        var entry = OfflineSale.Entry(
            amount: body.optional("amount", amount, "Defaults to all that is to pay."),
            method: body.required("method", .choice(OfflineSale.Method.self)),
            date: body.required("date", .date),
            reference: body.optional("reference", reference, "Such as the cheque's number.")
        )
        entry.postmarkedOn = body.alternative("postmarkedOn", .date, aboutPostmark)
        entry.isFinal = body.optional("final", .rareFlag, or: false, aboutFinal)
        let excess =
            "Accepts more than is due, also for an expired order or a sale that is paid in any way. "
        entry.allowsExcess = body.optional("allowExcess", .rareFlag, or: false, excess + aboutExcess)
        return entry
    }

    @Sendable private static func day(_ body: inout Body) -> CalendarDate {
        body.required("date", .date, "The day on which it was returned.")
    }

    private static let sale = ResponseSchema<ListedOfflineSale>(
        "OfflineSale",
        [
            .id("id", "For an order's first payment, the reservation's id.") { $0.sale.id },
            .id("reservationId") { $0.sale.order },
            .text("name", .orAbsent) { $0.name },
            .integer("amount") { $0.sale.money.amount },
            .currency("currency") { $0.sale.money.currency },
            .choice("method", OfflineSale.Method.allCases.map(\.name)) { $0.sale.method.name },
            .member("date", .date) { $0.sale.date },
            .text("reference", .orAbsent) { $0.sale.reference },
            .date("returnedOn", .orAbsent) { $0.sale.returnedOn },
            .flag("void") { $0.sale.isVoid },
            .flag("dueBack", "Whether staff must return some, as when the event or tickets were cancelled.") {
                $0.isDueBack
            },
            .integer("amountDueBack") { $0.dueBack },
        ]
    )
}

extension OfflineSale.Method: NamedCase {}

extension Endpoint {
    package static let addStaffOrder = Endpoint.post("/v1/events/{event}/staff-orders")
    package static let payStaffOrderOffline = Endpoint.post("/v1/reservations/{reservation}/offline-payment")
}

extension Platform {
    package var staffOrders: StaffOrders { registry[StaffOrders.self] }
}
