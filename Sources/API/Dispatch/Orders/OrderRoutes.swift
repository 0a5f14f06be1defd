import APIPositions
package import APIRequestHandling
import APISiteServices
package import DomainDispatch
import DomainPositions
import HTTPTypes
import KVStore

/// The routes that read orders and take their steps. See also ``OrderPaymentRoutes`` and ``FeedbackRoutes``.
struct OrderRoutes: PlatformRouteGroup {
    static let title = "Orders"
    static let about = """
        An order begins when an associate accepts an offer, or when an accepted assignment is due. Its requester, its \
        associate and the organization's managers can read it. Repeating the last step changes nothing. Any other step \
        that the status does not allow is `illegal-transition`, with the caller's legal steps in `possible`.
        """
    static let problems: [ProblemKind] = []

    private static let list = QueryParameter(
        "list",
        .choice(OrderList.self),
        "An order is `ongoing` until it has an outcome, and `archived` 90 days later unless it is unpaid. "
            + "By default, all that are not archived."
    )

    let orders: Orders
    let positions: Positions
    let authentication: Authentication
    private let platform: Platform

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        orders = platform.orders
        positions = platform.positions
        authentication = services.sessions.authentication
    }

    var routes: [Route] { readRoutes + stepRoutes + [feedRoute] }

    private var readRoutes: [Route] {
        [
            Route(
                .get("/v1/orders"),
                "Lists the orders that the caller has requested or accepted, newest first.",
                for: .users,
                query: [Self.list],
                reply: .page(OrderSchemas.order)
            ) { call in
                try await orders.list(call.parameter(Self.list), of: call.actor(), call.page)
            },
            Route(
                .get("/v1/organizations/{id}/orders"),
                "Lists an organization's orders, newest first.",
                details: "For managers.",
                for: .users(foreign: 404),
                query: [Self.list],
                reply: .page(OrderSchemas.order)
            ) { call in
                try await orders.list(call.parameter(Self.list), in: call.id("id"), for: call.actor(), call.page)
            },
            Route(
                .get("/v1/orders/{order}"),
                "Returns an order.",
                details: """
                    `bill` is an estimate until `endedAt`, and stays as invoiced; `netBill` deducts refunds and \
                    chargebacks. The associate gets offers again at `releasedAt`: when the order closes, at a \
                    cancellation or a no-show, and at the latest `paymentSeconds` after the work.

                    An associate who does not manage the organization no longer sees the place, address, recipient, \
                    skills and note from `releasedAt` on. Once they have left the organization, the requester's name \
                    is `[withheld]` too, also on invoices and credit notes. A retry of a request returns only the \
                    personal data that the caller may read at that time.
                    """,
                for: .users(foreign: 404),
                reply: .value(OrderSchemas.order)
            ) { call in
                try await orders.order(call.id("order"), for: call.actor())
            },
            Route(
                .get("/v1/orders/{order}/history"),
                "Lists every change of an order, oldest first.",
                for: .users(foreign: 404),
                reply: .page(OrderSchemas.historyEntry)
            ) { call in
                try await orders.history(of: call.id("order"), for: call.actor(), call.page)
            },
        ]
    }

    private var stepRoutes: [Route] {
        let tries = "On a caller's order, also for managers. After five wrong codes, one try a minute is allowed."
        return [
            route(
                .arrive,
                "Reports that the associate is at the place.",
                """
                Needs the code, or a current position whose distance and accuracy are both within \
                \(OrderLimits.arrivalMeters) m. A position that was typed into a page never counts. An arrival after \
                `arriveBy`, which is 30 minutes after `acceptedAt`, forfeits `cancelFee`. \(tries)
                """,
                problems: [.tooFar, .wrongOrderCode, .rateLimited]
            ) { .arrive(code: $0.optional("code", OrderSchemas.code, "The four digits that the requester sees.")) },
            route(.start, "Starts the work.", "For the associate. " + tries, problems: [.wrongOrderCode, .rateLimited])
            {
                .start(code: $0.required("code", OrderSchemas.code, "The four digits that the requester sees."))
            },
            stopRoute,
            route(
                .cancel,
                "Gives an order back before the work starts.",
                "For the associate. The request searches again. Requesters and managers cancel the request instead."
            ),
            route(
                .noShow,
                "Reports that nobody came, and bills the cancellation fee.",
                "For the associate, `noShowSeconds` after both the arrival and `startsAt`. After an arrival later "
                    + "than `arriveBy`, or without a position at the place, it cancels the order and its request "
                    + "without a fee.",
                problems: [.tooEarly]
            ),
            route(.waive, "Closes an unpaid order without payment or invoice.", "For managers and admins.") {
                .waive(reason: $0.required("reason", OrderSchemas.reason))
            },
            route(
                .reassign,
                "Takes an order from its associate. Its request searches again.",
                "For managers, until the work has ended. If work may have been done, the order becomes `unpaid` with a "
                    + "total of 0, until a manager corrects or waives it. Otherwise it is `cancelled`. To choose an "
                    + "associate who is offline or booked, assign the request afterwards.",
                problems: [.associateUnavailable, .upgradeNotFinished]
            ) { .reassign(to: $0.alternative("associateId", .id(UserID.self), "Gets the first offer.")) },
            route(
                .correct,
                "Corrects an unpaid bill, or ends an ongoing order and bills its `minutes`.",
                """
                For managers. `minutes` must be within `minimumMinutes` and `maximumMinutes`, and at most the time \
                from the arrival to the end of the order. That time counts from `acceptedAt` if there was no arrival, \
                and also after a late one if the order is for a caller or the seller owns the site. Work that was \
                never started can be billed only after the arrival or `arriveBy`, and for at most the greater of the \
                request's `minutes` and `minimumMinutes`, unless it is for a caller or the seller owns the site.

                `price` lowers the bill's gross to that amount. Discount, tax and commission follow, and a total of 0 \
                closes the order. A raised bill gets a higher discount as far as the promo code's budget allows. Cash \
                must be announced again, and a dispute about cash must be decided first.

                A closed or cancelled order cannot be billed. An order that may hide unbilled work therefore ends as \
                `unpaid` with a total of 0, and waits for this route or for `waive`. That happens if its start is \
                overdue when the requester cancels, the engagement ends, a party is blocked or the service is hidden. \
                It also happens if a manager reassigns it after its start or while the start is overdue, and if the \
                start came late and a promo code covers the recorded minutes. For a caller, or a seller that owns the \
                site, an overdue arrival counts like an overdue start. If no work was done and `cancelFee` was due, \
                send the fee as `price`, without `minutes`.

                While the order waits, nobody can pay it, its promo code stays reserved, and its parties cannot erase \
                their accounts. If the request searches again, the code applies only to its next order. \
                `paymentSeconds` count from the manager's bill.
                """
            ) { body in
                let correction = BillCorrection(
                    minutes: body.optional("minutes", MatchingRules.minutes, "The minutes to bill."),
                    price: body.optional("price", OrderSchemas.price, "Before discount and tax."),
                    reason: body.required("reason", OrderSchemas.reason)
                )
                return .correct(correction)
            },
        ]
    }

    private var stopRoute: Route {
        Route(
            .orderStep(.stop),
            "Ends the work and bills it.",
            details: """
                For either party, and for managers. `at` can only lower the bill. It does so even if the work was \
                stopped meanwhile, unless the bill is paid or being paid, cash is announced, or a manager has \
                corrected it. A requester's `at` is ignored, and so is a former associate's.
                """,
            for: .users(foreign: 404),
            key: .optional,
            isBodyOptional: true,
            body: Self.stopTime,
            reply: .recorded(OrderSchemas.order, statuses: [200]),
            problems: [.illegalTransition]
        ) { call in
            // The order's times are cluster time, which can lag behind the Date header after an outage.
            let tappedAt = call.body.map { positions.now.advanced(by: $0.duration(since: positions.deviceNow)) }
            return try await take(.stop, tappedAt: tappedAt, call)
        }
    }

    @Sendable private static func stopTime(_ body: inout Body) -> Instant? {
        body.alternative("at", .time, "When the work ended, on a clock set by the Date header.")
    }

    private func route(_ step: OrderStep, _ summary: String, _ details: String, problems: [ProblemKind] = []) -> Route {
        Route(
            .orderStep(step.kind),
            summary,
            details: details,
            for: .users(foreign: 404),
            key: .optional,
            reply: .recorded(OrderSchemas.order, statuses: [200]),
            problems: [.illegalTransition] + problems
        ) { call in
            try await take(step, call)
        }
    }

    private func route(
        _ kind: OrderStep.Kind,
        _ summary: String,
        _ details: String,
        problems: [ProblemKind] = [],
        body: @escaping @Sendable (inout Body) -> OrderStep
    ) -> Route {
        Route(
            .orderStep(kind),
            summary,
            details: details,
            for: .users(foreign: 404),
            key: .optional,
            isBodyOptional: kind == .arrive || kind == .reassign,
            body: body,
            reply: .recorded(OrderSchemas.order, statuses: [200]),
            problems: [.illegalTransition] + problems
        ) { call in
            try await take(call.body, call)
        }
    }

    private func take(
        _ step: OrderStep,
        tappedAt: Instant? = nil,
        _ call: Call<some Sendable>
    ) async throws -> IdempotentResult {
        try await DispatchResponses.order.run(storing: OrderSchemas.changed) {
            try await orders.take(
                step,
                on: call.id("order"),
                by: call.actor(),
                tappedAt: tappedAt,
                once: call.key,
                answer: $0
            )
        }
    }
}

extension Endpoint {
    package static func orderStep(_ kind: OrderStep.Kind) -> Endpoint { .post("/v1/orders/{order}/\(kind.rawValue)") }
}

extension ProblemKind {
    /// It shares its code, and so its title, with the problem of a second factor.
    package static let wrongOrderCode = ProblemKind(wrongCode.code, 422, wrongCode.title)
    package static let tooFar = ProblemKind("too-far", 409, "The associate is not at the place.")
    package static let associateUnavailable = ProblemKind(
        "associate-unavailable",
        409,
        "The associate cannot be asked now."
    )
    package static let tooEarly = ProblemKind("too-early", 409, "It is too early to report a no-show.")
    package static let orderOver = ProblemKind("order-over", 410, "The order has ended.")
}

extension TooManyOrderCodes: ProblemConvertible {
    package var problem: Problem {
        var problem = Problem.rateLimited(retryAfterSeconds: retryAfterSeconds)
        problem.detail = "After five wrong codes, one try a minute is allowed. Try again in \(retryAfterSeconds) s."
        return problem
    }
}
