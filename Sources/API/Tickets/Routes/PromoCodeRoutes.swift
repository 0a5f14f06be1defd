import APIPageFramework
package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Discount codes for tickets. A code's usage includes held places. Neither a refund nor new terms lower it.
package struct PromoCodeRoutes: PlatformRouteGroup {
    package static let title = "Promo codes"
    package static let about = """
        A promo code discounts the tickets of one event. Buyers enter it when they reserve, and case and \
        accents are ignored. `budget` and `maxTickets` limit its use, including held places.
        """
    package static let problems = [ProblemKind.promoCodeTaken]

    private let codes: PromoCodes

    package init(_ services: APIServices, _ platform: Platform) {
        codes = platform.tickets.promoCodes
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/events/{event}/promo-codes"),
                "Lists the promo codes of an event. For its organizers.",
                for: .users(foreign: 404),
                reply: .page(Self.code)
            ) { call in
                try await codes.list(of: call.id("event"), for: call.user(), call.page)
            },
            Route(
                .createPromoCode,
                "Creates a promo code. For organizers of the event.",
                for: .users(foreign: 404),
                key: .optional,
                body: PromoCode.fields.read,
                reply: .recorded(Self.code, statuses: [201]),
                problems: [ProblemKind.promoCodeTaken]
            ) { call in
                let event: EventID = try call.id("event")
                let terms = call.body.applied(to: .blank(for: event))
                return try await codes.make(terms, by: call.user(), once: call.key) { code in
                    Self.code.recorded(code, location: "/v1/events/\(event)/promo-codes")
                }
            },
            Route(
                .replacePromoCode,
                "Replaces the terms of a promo code. Held and sold places keep their discount. For organizers of the event.",
                details: "A limit or date that is absent is removed, so an ended code is valid again without `endsAt`.",
                for: .users(foreign: 404),
                key: .optional,
                body: PromoCode.fields.read,
                reply: .recorded(Self.code, statuses: [200])
            ) { call in
                let terms = call.body.applied(to: .blank(for: try call.id("event")))
                return try await codes.replace(terms, by: call.user(), once: call.key, answer: Self.changed)
            },
            Route(
                .endPromoCode,
                "Ends a promo code now. Held and sold places keep their discount. For organizers of the event.",
                for: .users(foreign: 404),
                key: .optional,
                body: Self.readCode,
                reply: .recorded(Self.code, statuses: [200])
            ) { call in
                try await codes.end(
                    call.body,
                    of: call.id("event"),
                    by: call.user(),
                    once: call.key,
                    answer: Self.changed
                )
            },
        ]
    }

    // MARK: Schemas

    @Sendable private static func readCode(_ body: inout Body) -> String {
        body.required("code", PromoCode.codeRule).composed
    }

    @Sendable package static func changed(_ used: PromoCodes.Used) -> RecordedResponse {
        code.recorded(used, status: 200)
    }

    package static let code = ResponseSchema<PromoCodes.Used>(
        "PromoCode",
        [
            .text("code") { $0.code.code },
            .integer("percentOff", .orAbsent, "Applied per ticket and rounded down.") { $0.code.percentOff },
            .money("amountOff", .orAbsent, "For each ticket, at most its price.") { used in
                used.code.amountOff.map { Money($0, used.currency) }
            },
            .money("budget", .orAbsent) { used in used.code.budget.map { Money($0, used.currency) } },
            .integer("maxTickets", .orAbsent) { $0.code.ticketLimit },
            .member("ticketTypeIds", .list(of: .id), .orAbsent, "All types if absent.") {
                $0.code.types.isEmpty ? nil : $0.code.types.map(\.rawValue)
            },
            .time("startsAt", .orAbsent) { $0.code.starts },
            .time("endsAt", .orAbsent) { $0.code.ends },
            .member("discounted", .money, "The sum of all discounts so far.") { Money($0.discount, $0.currency) },
            .integer("tickets", "The number of places discounted so far. A table counts as one.") { $0.tickets },
            .time("createdAt") { $0.code.made },
        ]
    )
}

extension Endpoint {
    package static let createPromoCode = Endpoint.post("/v1/events/{event}/promo-codes")
    // The code is in the body, because paths are logged and a code may be `..` or contain a slash.
    package static let replacePromoCode = Endpoint.post("/v1/events/{event}/promo-codes/replace")
    package static let endPromoCode = Endpoint.post("/v1/events/{event}/promo-codes/end")
}
