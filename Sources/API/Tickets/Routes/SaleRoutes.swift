import APIPageFramework
package import APIRequestHandling
package import APISiteServices

/// Routes for sales, which are reservations with their price and payments, and for their invoices and reminders.
package struct SaleRoutes: PlatformRouteGroup {
    package static let title = "Sales"
    package static let about = """
        A sale is a reservation with its price and its money, whether it is paid by card, from a wallet or offline, is \
        free, or is unpaid. It has the reservation's id.
        """
    package static let problems: [ProblemKind] = []

    private static let unpaid = QueryParameter(
        "unpaid",
        .flag,
        "Selects the orders that have tickets and an amount due."
    )

    private let orders: StaffOrders

    package init(_ services: APIServices, _ platform: Platform) {
        orders = platform.staffOrders
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/events/{event}/sales"),
                "Lists an event's sales and holds, newest first. For organizers of the event.",
                for: .users(foreign: 404),
                query: [Self.unpaid],
                reply: .page(Self.sale)
            ) { call in
                let selection: StaffOrders.Selection = try call.parameter(Self.unpaid) == true ? .unpaid : .all
                return try await orders.sales(selection, of: call.id("event"), for: call.user(), call.page)
            },
            Route(
                .get("/v1/reservations/{reservation}/sale"),
                "Returns a sale. For its buyer and organizers of the event.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .value(Self.sale)
            ) { call in
                try await orders.sale(call.id("reservation"), for: call.user())
            },
            Route(
                .put("/v1/reservations/{reservation}/billing"),
                "Asks for an invoice, or corrects its recipient. For the buyer and organizers of the event.",
                details: """
                    A sale gets its invoice at once, and a hold when it is paid. An earlier invoice is cancelled. \
                    Absent members are cleared. After the sale, a buyer can set or change the details five times. To \
                    have an invoice show the organization's new profile or settings, an organizer sends the same \
                    details again.
                    """,
                for: .users(foreign: 404),
                guests: .object(.reservation),
                body: Self.billing,
                reply: .value(Self.sale),
                problems: [.notPaid, ReservationRoutes.limitReached]
            ) { call in
                try await orders.setBilling(call.body, of: call.id("reservation"), by: call.user())
                return try await orders.sale(call.id("reservation"), for: call.user())
            },
            Route(
                .remindOfPayment,
                "Mails the request to pay for an unpaid order again. For organizers of the event.",
                for: .users(foreign: 404),
                key: .required,
                body: Self.dueDate,
                reply: .recorded(ReservationSchemas.reservation, statuses: [200]),
                problems: [ProblemKind.alreadyPaid, .eventClosed]
            ) { call in
                let id: ReservationID = try call.id("reservation")
                return try await orders.remind(id, payBy: call.body, once: call.requiredKey, answer: Self.answer)
            },
        ]
    }

    @Sendable static func answer(_ order: VisibleReservation) -> RecordedResponse {
        ReservationSchemas.reservation.recorded(order, status: 200)
    }

    @Sendable static func billing(_ body: inout Body) -> BillingDetails {
        BillingDetails.fields.read(&body).applied(to: BillingDetails())
    }

    @Sendable private static func dueDate(_ body: inout Body) -> Instant? {
        body.alternative("payBy", .time, "A new due date, within the next year.")
    }

    private static let sale = ResponseSchema<Sale>(
        "Sale",
        [
            .id("id") { $0.reservation.id },
            .id("eventId") { $0.reservation.event },
            .choice("status", Reservation.Status.allCases.map(\.name), "An unpaid order with tickets is `paid`.") {
                $0.reservation.status.name
            },
            .integer("places") { $0.reservation.places },
            .member("price", .money) { $0.price },
            .member("paid", .money, "All that has arrived, except offline money for a sale paid online.") { $0.paid },
            .member("returned", .money, "Refunds, chargebacks, and what staff have given back.") { $0.returned },
            .member("due", .money, "What an unpaid order still owes.") { $0.due },
            .time("payBy", .orAbsent) { $0.reservation.isUnpaid ? $0.reservation.staffOrder?.payBy : nil },
            .text("method", .orAbsent, "Of the latest payment, such as `card`, `wallet` or `cheque`.") { $0.method },
            .member("offlinePayments", .list(of: payment)) { $0.offlinePayments },
            .text("company", .orAbsent) { $0.reservation.company },
            .text("address", .orAbsent) { $0.reservation.billing?.address },
            .text("buyerReference", .orAbsent) { $0.reservation.billing?.reference },
            .time("createdAt") { $0.reservation.made },
        ]
    )

    /// An offline payment. The schema omits its reference, which is a staff note that the buyer must not see.
    private static let payment = ResponseSchema<OfflineSale>(
        "SalePayment",
        [
            .id("id") { $0.id },
            .integer("amount") { $0.money.amount },
            .choice("method", OfflineSale.Method.allCases.map(\.name)) { $0.method.name },
            .member("date", .date) { $0.date },
            .date("returnedOn", .orAbsent) { $0.returnedOn },
            .flag("void") { $0.isVoid },
        ]
    )
}

extension BillingDetails {
    private static let aboutCompany = "For the invoice and the receipt. Defaults to the buyer."
    private static let aboutReference = "For the invoice, such as a purchase order."

    /// The invoice's fields. The pages require the buyer's address, but the API keeps it optional for compatibility.
    static let fields = InputFields<Self> {
        InputField("company", \.company, .text(companyCharacters), aboutCompany).inForm(tr("Company"))
        InputField("address", \.address, .text(addressCharacters, lines: true), "The postal address on the invoice.")
            .inForm(tr("Billing address"), required: true)
        InputField("buyerReference", \.reference, .text(referenceCharacters), aboutReference)
            .inForm(tr("Purchase order or reference"))
    }
}

extension Endpoint {
    static let remindOfPayment = Endpoint.post("/v1/reservations/{reservation}/payment-reminder")
}
