package import APIKit
package import APIPlatform
internal import HTTPTypes

/// Discount codes for tickets.
package struct PromoCodeRoutes: RouteGroup {
    package static let title = "Promo codes"
    package static let about = """
        A promo code discounts the tickets of one event. Buyers enter it when they reserve, and case and \
        accents are ignored. `budget` and `maxTickets` limit its use, including held places.
        """
    package static let problems = [ProblemKind.promoCodeTaken]

    private let codes: PromoCodes

    package init?(_ services: APIServices) {
        guard let platform = services.platform else { return nil }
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
                body: Draft.read,
                reply: .recorded(Self.code, statuses: [201]),
                problems: [ProblemKind.promoCodeTaken]
            ) { call in
                let event: EventID = try call.id("event")
                return try await codes.make(call.body.code(for: event), by: call.user(), once: call.key) { code in
                    Self.code.recorded(code, location: "/v1/events/\(event)/promo-codes")
                }
            },
            Route(
                .replacePromoCode,
                "Replaces the terms of a promo code. Held and sold places keep their discount. For organizers of the event.",
                details: "A limit or date that is absent is removed, so an ended code is valid again without `endsAt`.",
                for: .users(foreign: 404),
                key: .optional,
                body: Draft.read,
                reply: .recorded(Self.code, statuses: [200])
            ) { call in
                let terms = call.body.code(for: try call.id("event"))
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
        body.required("code", .text(1...40)).composed
    }

    @Sendable package static func changed(_ used: PromoCodes.Used) -> RecordedResponse {
        code.recorded(used, status: 200)
    }

    package static let code = ResponseSchema<PromoCodes.Used>(
        "PromoCode",
        [
            .text("code") { $0.code.code },
            .integer("percentOff", .orAbsent, "Applied per ticket and rounded down.") {
                if case .percent(let percent) = $0.code.discount { percent } else { nil }
            },
            .money("amountOff", .orAbsent, "For each ticket, at most its price.") { used in
                if case .amount(let amount) = used.code.discount { Money(amount, used.currency) } else { nil }
            },
            .money("budget", .orAbsent) { used in used.code.budget.map { Money($0, used.currency) } },
            .integer("maxTickets", .orAbsent) { $0.code.ticketLimit },
            .member("ticketTypeIds", .list(of: .id), .orAbsent, "All types if absent.") {
                $0.code.types.isEmpty ? nil : $0.code.types.map(\.rawValue)
            },
            .time("startsAt", .orAbsent) { $0.code.starts }, .time("endsAt", .orAbsent) { $0.code.ends },
            .member("discounted", .money, "The sum of all discounts so far.") { Money($0.discount, $0.currency) },
            .integer("tickets", "The number of places discounted so far.") { $0.tickets },
            .time("createdAt") { $0.code.made },
        ]
    )

    private struct Draft: Sendable {
        let code: String
        let discount: PromoCode.Discount
        let budget: Int64?
        let ticketLimit: Int64?
        let types: [TicketTypeID]
        let starts: Instant?
        let ends: Instant?

        private static let percents: ClosedRange<Int64> = 1...100
        private static let tickets = 1...TicketTypeDetails.greatestQuantity

        @Sendable static func read(_ body: inout Body) -> Self {
            let code = body.required("code", .text(1...40), "Must not contain spaces.")
            let percent = body.optional("percentOff", .integer(percents), "Applied per ticket and rounded down.")
            let amount = body.alternative("amountOff", .amount, "Minor units for each ticket, at most its price.")
            body.check(
                (percent == nil) != (amount == nil),
                at: "percentOff",
                code: "either-or",
                "exactly one of percentOff and amountOff is required"
            )
            return Self(
                code: code,
                discount: percent.map { PromoCode.Discount.percent($0) } ?? .amount(amount ?? 1),
                budget: body.optional("budget", .amount, "The maximum total discount, in minor units."),
                ticketLimit: body.optional("maxTickets", .integer(tickets)),
                types: body.optional(
                    "ticketTypeIds",
                    .list(of: .id(), 1...TicketType.limit),
                    or: [],
                    "All types if absent."
                ),
                starts: body.optional("startsAt", .time),
                ends: body.optional("endsAt", .time)
            )
        }

        func code(for event: EventID) -> PromoCode {
            PromoCode(
                code.composed,
                for: event,
                discount: discount,
                budget: budget,
                ticketLimit: ticketLimit,
                types: types,
                starts: starts,
                ends: ends
            )
        }
    }
}

extension Endpoint {
    package static let createPromoCode = Endpoint.post("/v1/events/{event}/promo-codes")
    // The code is in the body, because paths are logged and a code may be `..` or contain a slash.
    package static let replacePromoCode = Endpoint.post("/v1/events/{event}/promo-codes/replace")
    package static let endPromoCode = Endpoint.post("/v1/events/{event}/promo-codes/end")
}
