import APIRequestHandling
import APISiteServices
import DomainDispatch
import HTTPTypes
import KVStore

/// The admins' routes that list, create and end promo codes for orders. Only the budget limits how often a code is
/// used, even by one requester.
struct DispatchPromoRoutes: SimpleRouteGroup {
    static let title = "Promo codes for orders"
    static let about = """
        The platform pays a code's discounts from its budget. A request reserves `maxDiscount`, and what its bill does \
        not use returns. Codes are case-insensitive.
        """
    static let problems: [ProblemKind] = []

    private static let percents: ClosedRange<Int64> = 1...100

    let platform: Platform
    private var codes: DispatchPromoCodes { platform.dispatchPromoCodes }

    var routes: [Route] {
        [
            Route(
                .get(Endpoint.createDispatchPromo.path),
                "Lists the promo codes for orders, alphabetically.",
                for: .admins,
                reply: .page(BillSchemas.promo)
            ) { call in
                try await codes.list(for: call.actor(), call.page)
            },
            Route(
                .createDispatchPromo,
                "Creates a promo code for orders.",
                details: """
                    A code can be ended, but not changed. It has no limit per user, and a refund returns nothing to \
                    its budget.
                    """,
                for: .admins,
                key: .optional,
                body: Self.read,
                reply: .recorded(BillSchemas.promo),
                problems: [ProblemKind.promoCodeTaken]
            ) { call in
                try await codes.create(call.body, by: call.actor(), once: call.key, answer: BillSchemas.created)
            },
            Route(
                .endDispatchPromo,
                "Ends a promo code now. Requests that already have it keep their discount.",
                for: .admins,
                key: .optional,
                body: Self.readCode,
                reply: .recorded(BillSchemas.promo, statuses: [200]),
                problems: [.notFound]
            ) { call in
                try await codes.end(call.body, by: call.actor(), once: call.key, answer: BillSchemas.ended)
            },
        ]
    }

    @Sendable private static func readCode(_ body: inout Body) -> String {
        body.required("code", .text(DispatchPromoDraft.codeCharacters))
    }

    @Sendable private static func read(_ body: inout Body) -> DispatchPromoDraft {
        let code = body.required("code", .text(DispatchPromoDraft.codeCharacters), "Must not contain spaces.")
        let currency = body.required("currency", .currency)
        let percent = body.optional("percentOff", .integer(percents), "Of the bill before tax, rounded down.")
        let amount = body.alternative("amountOff", .amount, "Minor units. It is capped at the bill before tax.")
        body.check(
            (percent == nil) != (amount == nil),
            at: "percentOff",
            code: "either-or",
            "exactly one of percentOff and amountOff is required"
        )
        return DispatchPromoDraft(
            code: code,
            organization: body.required("organizationId", .id(OrganizationID.self), "Only its services take the code."),
            currency: currency,
            percent.map { PromoTerms.Reduction.percent($0) } ?? .amount(amount ?? 1),
            maxDiscount: body.optional(
                "maxDiscount",
                .amount,
                "The most that one order saves. Required with `percentOff`. Defaults to `amountOff`."
            ),
            budget: body.required("budget", .amount, "The most that all orders save together."),
            startsAt: body.optional("startsAt", .time),
            endsAt: body.optional("endsAt", .time)
        )
    }
}
