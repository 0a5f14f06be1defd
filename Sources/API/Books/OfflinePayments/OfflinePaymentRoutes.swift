import APIGiving
import APIRequestHandling
import APISiteServices

struct OfflinePaymentRoutes: SimpleRouteGroup {
    static let title = "Offline payments"
    static let about = """
        The money of an offline gift, a promise or a staff order, with its dated movements. Its id is that of the offline \
        gift or the offline sale. Books, deposits, amounts due and receipts follow each change. For managers and owners.
        """
    static let problems: [ProblemKind] = []

    enum Status: String, NamedCase {
        case received, bounced, removed

        var name: String { rawValue }

        init(of payment: OfflinePayment) {
            self = payment.bouncedOn != nil ? .bounced : payment.isVoid ? .removed : .received
        }

        /// Returns nil for a bounce without its day.
        func resolved(bouncedOn day: CalendarDate?) -> OfflinePayment.Status? {
            switch self {
            case .received: .received
            case .bounced: day.map { .bounced(on: $0) }
            case .removed: .removed
            }
        }
    }

    /// Whether a refund was paid from the bank account, or from the cheques and cash in hand.
    enum RefundSource: String, NamedCase {
        case bank, hand

        var name: String { rawValue }
    }

    let platform: Platform
    private var payments: OfflinePayments { platform.offlinePayments }

    var routes: [Route] {
        [
            Route(
                .offlinePayment,
                "Returns an offline payment.",
                for: .users(foreign: 404),
                reply: .value(Self.payment)
            ) { call in
                let id: OfflineGiftID = try call.id("payment")
                return try await payments.payment(.init(id, of: call.id("id")), for: call.user())
            },
            route(
                .correctOfflinePayment,
                "Corrects or removes a wrong record, or its bounce or refunds. Absent members stay as they are.",
                details: """
                    Moving a payment to or from a ticket order gives it a new `id`. A payment with refunds cannot be \
                    moved in this way, or removed.
                    """,
                problems: [.balanceLimit, .paymentInProgress]
            ) { .correct(Self.correction(&$0)) },
            route(
                .bounceOfflinePayment,
                "Records that the bank took it back. What it paid is due again. Idempotent.",
                details: """
                    The income is reversed on `date`, which cannot be before the payment's deposit. Refunds stay in \
                    the books, and a gift leaves all totals.
                    """
            ) {
                .bounce(on: $0.required("date", .date, "The day on which the bank took it back."))
            },
            route(
                .refundOfflinePayment,
                "Records that the organization has paid some of it back.",
                details: """
                    A payment can have 20 refunds. Only cash or a whole cheque can be refunded from `hand`, and not \
                    after its deposit.
                    """
            ) {
                .refund(Self.refund(&$0))
            },
        ]
    }

    private func route(
        _ endpoint: Endpoint,
        _ summary: String,
        details: String,
        problems: [ProblemKind] = [],
        _ body: @escaping @Sendable (inout Body) -> PaymentChange
    ) -> Route {
        Route(
            endpoint,
            summary,
            details: details,
            for: .users(foreign: 404),
            key: .optional,
            body: body,
            reply: .recorded(Self.payment, statuses: [200]),
            problems: [.illegalTransition] + problems
        ) { call in
            let target = try OfflinePayments.Target(call.id("payment", as: OfflineGiftID.self), of: call.id("id"))
            return try await payments.apply(call.body, to: target, by: call.user(), once: call.key, answer: Self.answer)
        }
    }

    // MARK: Schemas

    private static let amount = IntegerRule(range: 1...OfflineGift.maxAmount, unit: "minor units")

    /// `alternative` reads a member like `optional`, and omits it from examples. Null clears a `removableChange`.
    private static func correction(_ body: inout Body) -> PaymentChange.Correction {
        var new = PaymentChange.Correction()
        new.amount = body.optional("amount", amount)
        new.date = body.alternative("date", .date, "The day on which it was received.")
        new.method = body.alternative("method", .choice(OfflinePayment.Method.self))
        switch body.removableChange("reference", OfflineGiftSchemas.reference) {
        case .keep: break
        case .set(let text): new.reference = text
        case .remove: new.reference = .some(nil)
        }
        switch body.removableChange("postmarkedOn", .date, "The day on which it was mailed, for its documents.") {
        case .keep: break
        case .set(let day): new.postmarkedOn = day
        case .remove: new.postmarkedOn = .some(nil)
        }
        new.donor = body.alternative("contactId", .id(DonorID.self), "The donor of a gift.")
        new.event = body.alternative("eventId", .id(EventID.self), "The cause. A sale is replaced by a new gift.")
        new.order = body.alternative(
            "reservationId",
            .id(ReservationID.self),
            "An unpaid order. The payment is replaced by a new one for that order."
        )
        body.check(
            new.event == nil || new.order == nil,
            at: "eventId",
            code: "either-or",
            "must be absent for an order"
        )
        new.isFinal = body.alternative("final", .flag, "Whether the payment settles its order, whatever its amount.")
        let status = body.alternative("status", .choice(Status.self))
        let day = body.alternative("bouncedOn", .date)
        let isComplete = status == nil || (status == .bounced) == (day != nil)
        body.check(isComplete, at: "bouncedOn", code: "conflict", "must be given if, and only if, it has bounced")
        new.status = (status ?? .bounced).resolved(bouncedOn: day)
        new.refunds = body.alternative(
            "refunds",
            .list(of: .object(refund), 0...OfflinePayments.maxRefunds, unit: "refunds"),
            "Replaces all its refunds."
        )
        return new
    }

    @Sendable private static func refund(_ body: inout Body) -> PaymentChange.Refund {
        let amount = body.required("amount", amount)
        let date = body.required("date", .date, "The day of the refund.")
        let source = body.alternative("from", .choice(RefundSource.self), "Defaults to `bank`.")
        let isDueAgain = body.alternative(
            "dueAgain",
            .flag,
            "Whether its order owes the amount again, or else costs less. Defaults to whether the order is unpaid. "
                + "Returning an overpayment never lowers the price."
        )
        return PaymentChange.Refund(amount, on: date, isFromHand: source == .hand, isDueAgain: isDueAgain)
    }

    static func answer(_ found: RecordedPayment) -> RecordedResponse {
        let location = "/v1/organizations/\(found.organization)/offline-payments/\(found.id)"
        return payment.recorded(found, status: 200, location: location)
    }

    private static let payment = ResponseSchema<RecordedPayment>("OfflinePayment", purpose + receipt + history)

    private static let purpose: [ResponseSchema<RecordedPayment>.Member] = [
        .member("id", .id) { $0.id },
        .id("eventId") { $0.event },
        .id("reservationId", .orAbsent) { $0.order?.id },
        .id("contactId", .orAbsent) { $0.gift?.contact },
        .flag("final") { $0.isFinal },
    ]

    private static let receipt: [ResponseSchema<RecordedPayment>.Member] = [
        .integer("amount") { $0.payment.money.amount },
        .currency("currency") { $0.payment.money.currency },
        .member("date", .date) { $0.payment.date },
        .choice("method", OfflinePayment.Method.allCases.map(\.name)) { $0.payment.method.name },
        .text("reference", .orAbsent) { $0.payment.reference },
        .member("postmarkedOn", .date, .orAbsent) { $0.payment.postmarkedOn },
    ]

    private static let history: [ResponseSchema<RecordedPayment>.Member] = [
        .choice("status", Status.allCases.map(\.name)) { Status(of: $0.payment).name },
        .date("bouncedOn", .orAbsent) { $0.payment.bouncedOn },
        .id("depositId", .orAbsent) { $0.isDeposited ? $0.deposit?.id : nil },
        .member("refunds", .list(of: recordedRefund)) { $0.payment.refunds },
        .member("movements", .list(of: movement)) { $0.movements },
    ]

    private static let recordedRefund = ResponseSchema<OfflineRefund>(
        "OfflinePaymentRefund",
        [
            .integer("amount") { $0.amount },
            .member("date", .date) { $0.date },
            .choice("from", RefundSource.allCases.map(\.name)) { $0.isFromHand ? "hand" : "bank" },
            .flag("dueAgain") { $0.isDueAgain },
        ]
    )

    private static let movement = ResponseSchema<RecordedPayment.Movement>(
        "OfflinePaymentMovement",
        [
            .choice("kind", RecordedPayment.Movement.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .member("date", .date) { $0.date },
            .integer("amount") { $0.money.amount },
            .text("debit") { $0.debit.name },
            .text("credit") { $0.credit.name },
        ]
    )
}

extension Endpoint {
    fileprivate static let offlinePayment = Endpoint.get("/v1/organizations/{id}/offline-payments/{payment}")
    static let correctOfflinePayment = Endpoint.post(offlinePayment.path + "/correct")
    static let bounceOfflinePayment = Endpoint.post(offlinePayment.path + "/bounce")
    static let refundOfflinePayment = Endpoint.post(offlinePayment.path + "/refunds")
}

extension Platform {
    var offlinePayments: OfflinePayments { registry[OfflinePayments.self] }
}
