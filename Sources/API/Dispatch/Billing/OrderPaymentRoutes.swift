import APIGiving
import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// Paying and refunding orders.
struct OrderPaymentRoutes: SimpleRouteGroup {
    static let title = "Order payments"
    static let about = """
        The requester pays an order after the work, from their wallet, by card or in cash. The commit that closes the \
        order also books it and issues its invoice. An order whose total is 0 closes at once, unless a manager must \
        first state its minutes.
        """
    static let problems = [BillingRoutes.cashDisputed, BillingRoutes.requesterErased, BillingRoutes.billChanged]

    private static let refusals: [ProblemKind] = [
        ProblemKind.alreadyPaid, ProblemKind.paymentInProgress, .illegalTransition, BillingRoutes.cashDisputed,
        .balanceLimit, BillingRoutes.billChanged,
    ]
    private static let paymentRefusals: [ProblemKind] = [
        .insufficientFunds, .paymentDeclined, .tooManyUnsettled,
    ]

    let platform: Platform
    private var payments: OrderPayments { platform.orderPayments }
    private var refunds: OrderRefunds { platform.orderRefunds }

    var routes: [Route] { [pay, confirmCash, refund, listRefunds] }

    private var pay: Route {
        Route(
            .payOrder,
            "Pays an order. For its requester.",
            details: """
                Returns 202 while the gateway has not decided, and for cash, which the associate confirms. Announced \
                cash excludes other payments for the service's `paymentSeconds`, or until the associate denies it. A \
                card cannot pay a total that is not in its currency's steps, unless a tip rounds it up.
                """,
            for: .users(foreign: 404),
            key: .required,
            body: PaymentBody.read,
            reply: .recorded(OrderSchemas.order, statuses: [200, 202]),
            problems: Self.refusals + Self.paymentRefusals + ProblemKind.cardProblems
        ) { call in
            try await DispatchResponses.order.run(storing: BillSchemas.paid) {
                try await payments.pay(
                    call.id("order"),
                    with: call.body.source,
                    tip: call.body.tip,
                    seen: call.body.maxTotal,
                    by: call.actor(),
                    once: call.requiredKey,
                    answer: $0
                )
            }
        }
    }

    private var confirmCash: Route {
        Route(
            .confirmCash,
            "Records whether an order was paid in cash. For its associate and managers.",
            details: """
                `true` closes the order, and takes commission and tax from the associate's balance. A manager can send \
                it only if the seller owns the site. `false` makes `payment.status` `disputed`. If a manager other than \
                the associate sends `false` again, the order is to be paid anew.
                """,
            for: .users(foreign: 404),
            key: .required,
            body: CashBody.read,
            reply: .recorded(OrderSchemas.order, statuses: [200]),
            problems: Self.refusals
        ) { call in
            try await DispatchResponses.order.run(storing: OrderSchemas.changed) {
                try await payments.confirmCash(
                    call.id("order"),
                    received: call.body.received,
                    tip: call.body.tip,
                    seen: call.body.maxTotal,
                    by: call.actor(),
                    once: call.requiredKey,
                    answer: $0
                )
            }
        }
    }

    private var refund: Route {
        Route(
            .refundOrder,
            "Refunds an order in full or in part, and issues a credit note. For managers.",
            details: """
                Every part of the bill is reversed in proportion. Cash must be returned by hand. If the seller owns \
                the site, admins can refund too, and earnings that were paid out become the associate's debt. It is \
                refused with `disputed` while any part is charged back. The amount is divided among price, tax and tip \
                by largest remainder. Discount and commission are reversed in proportion, rounded down, and the last \
                refund reverses what remains of them. For cash, the ledger reverses only tax, discount and commission; \
                the returned amounts first repay any debt, and then reverse what was written off since the order was \
                paid.

                If a refund to a card or wallet exceeds the associate's balance, and the seller owns the site, \
                requested payouts are cancelled, newest first. Any other seller gets `insufficient-funds` once the \
                associate has an open or paid payout. A refund in the gateway's dashboard is booked in the same way, \
                and so is a chargeback, which has no credit note. These two can always take the balance below zero.
                """,
            for: .users(foreign: 404),
            key: .required,
            isBodyOptional: true,
            body: RefundBody.read,
            reply: .recorded(BillSchemas.refund, statuses: [201, 202]),
            problems: [
                .refundTooLarge, .notPaid, .insufficientFunds, RefundRoutes.disputed, BillingRoutes.requesterErased,
            ]
        ) { call in
            try await DispatchResponses.refund.run(storing: BillSchemas.refunded) {
                try await refunds.refund(
                    call.id("order"),
                    amount: call.body.amount,
                    reason: call.body.reason,
                    by: call.actor(),
                    once: call.requiredKey,
                    answer: $0
                )
            }
        }
    }

    private var listRefunds: Route {
        Route(
            .get("/v1/orders/{order}/refunds"),
            "Lists an order's refunds with their credit notes, oldest first.",
            for: .users(foreign: 404),
            reply: .page(BillSchemas.refund)
        ) { call in
            try await refunds.list(of: call.id("order"), for: call.actor(), call.page)
        }
    }

    // MARK: Bodies

    private static func maxTotal(_ body: inout Body) -> Int64? {
        body.optional(
            "maxTotal",
            OrderSchemas.price,
            "The total that the user has seen, without a tip. A higher bill is refused."
        )
    }

    private struct PaymentBody: Sendable {
        let source: OrderPaymentSource
        let tip: Int64
        let maxTotal: Int64?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                source: body.required("source", OrderSourceRule(), "How the requester pays."),
                tip: body.optional("tip", BillSchemas.tip, or: 0, "All of it goes to the associate."),
                maxTotal: OrderPaymentRoutes.maxTotal(&body)
            )
        }
    }

    private struct CashBody: Sendable {
        let received: Bool
        let tip: Int64?
        let maxTotal: Int64?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                received: body.required("received", .flag),
                tip: body.optional("tip", BillSchemas.tip, "Defaults to the tip that the requester has announced."),
                maxTotal: OrderPaymentRoutes.maxTotal(&body)
            )
        }
    }

    private struct RefundBody: Sendable {
        let amount: Int64?
        let reason: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                amount: body.optional("amount", .amount, "Minor units. Defaults to the entire remainder."),
                reason: body.optional("reason", .text(1...500, lines: true))
            )
        }
    }
}

/// The source of a donation, or `{"type": "cash"}`.
private struct OrderSourceRule: Rule {
    private static let types = ["wallet", "card", "checkout", "cash"]

    var schema: Schema { GiftSourceRule.schema(types: Self.types) }
    var example: JSONInput { GiftSourceRule().example }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> OrderPaymentSource? {
        if case .object(let members) = input,
            case .string(let type)? = members.first(where: { $0.name == "type" })?.value
        {
            if type == "cash" {
                return Body.read(input, &errors) { body in
                    _ = body.required("type", .bytes(1...32, example: "cash"))
                    return .cash
                }
            }
            if !Self.types.contains(type), (1...32).contains(type.utf8.count) {
                errors.add("must be wallet, card, checkout or cash", code: "unsupported-source", at: "/type")
                return nil
            }
        }
        switch GiftSourceRule().read(input, &errors) {
        case .card(let card): return .card(card)
        case .wallet: return .wallet
        case nil: return nil
        }
    }
}
