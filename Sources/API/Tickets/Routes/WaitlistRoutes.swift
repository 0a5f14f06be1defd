package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Waitlists for ticket types that have fewer places left than a buyer wants.
package struct WaitlistRoutes: PlatformRouteGroup {
    package static let title = "Waitlist"
    package static let about = """
        Users can join the waitlist of a ticket type that has fewer places left than they want. Returned places are \
        offered in joining order to the entries whose whole quantity fits. Each offer is a reservation that must be \
        paid before it expires. To accept free places, send a payment with the body `{}`.
        """
    package static let problems = [available, waiting]

    package static let available = ProblemKind("available", 409, "Places are available; reserve them instead.")
    package static let waiting = ProblemKind("already-waiting", 409, "The caller is already on this waitlist.")

    private let waitlist: Waitlist

    package init(_ services: APIServices, _ platform: Platform) {
        waitlist = platform.tickets.waitlist
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/events/{event}/waitlist"),
                "Lists an event's waitlist in joining order. For its organizers.",
                for: .users(foreign: 404),
                reply: .page(Self.entry)
            ) { call in
                try await waitlist.queue(of: call.id("event"), for: call.user(), call.page)
            },
            Route(
                .joinWaitlist,
                "Joins the waitlist of a ticket type that has too few places left.",
                details: """
                    An entry ends without an offer if that would exceed the user's `maxPerUser`. An offer lasts a day \
                    by default. It is shortened to half of the time that remains until the event starts or the sale \
                    ends, but not to less than an ordinary hold, and it never outlasts the sale. After the event has \
                    started, an offer lasts as long as an ordinary hold, unless the event will still be running when a \
                    full offer ends.
                    """,
                for: .users(foreign: 200),
                key: .optional,
                body: JoinRequest.read,
                reply: .recorded(Self.entry),
                problems: [
                    Self.available, Self.waiting, .eventClosed, ReservationRoutes.notOnSale,
                    ReservationRoutes.limitReached,
                ]
            ) { call in
                try await waitlist.join(
                    call.id("event"),
                    for: call.body.type,
                    quantity: call.body.quantity,
                    once: call.key,
                    by: call.user()
                ) { joined in
                    Self.entry.recorded(joined, location: "/v1/users/me/waitlist")
                }
            },
            Route(
                .get("/v1/users/me/waitlist"),
                "Lists the caller's current and past waitlist entries, newest first.",
                for: .users,
                reply: .page(Self.entry)
            ) { call in
                try await waitlist.list(of: call.user(), call.page)
            },
            Route(
                .delete("/v1/waitlist/{entry}"),
                "Leaves a waitlist. Offered places go to the next in line. Idempotent.",
                details: "Fails while a payment for the offer is in progress.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [ProblemKind.paymentInProgress]
            ) { call in
                try await waitlist.leave(call.id("entry"), by: call.user())
            },
        ]
    }

    package static let entry = ResponseSchema<Waitlist.Shown>(
        "WaitlistEntry",
        [
            .id("id") { $0.entry.id },
            .id("eventId") { $0.entry.event },
            .id("ticketTypeId") { $0.entry.type },
            .integer("quantity") { $0.entry.quantity },
            .choice("status", WaitlistEntry.Status.allCases.map(\.name)) { $0.status.name },
            .id("reservationId", .orAbsent, "The reservation that holds the offered places.") {
                $0.entry.reservation
            },
            .id("userId") { $0.entry.user },
            .time("createdAt") { $0.entry.made },
        ]
    )

    private struct JoinRequest: Sendable {
        let type: TicketTypeID
        let quantity: Int64

        private static let quantities = 1...TicketTypeDetails.greatestPlacesPerUser

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                type: body.required("ticketTypeId", .id()),
                quantity: body.required(
                    "quantity",
                    .integer(quantities),
                    "The number of places, or of tables. Partial offers are not made."
                )
            )
        }
    }
}

extension Endpoint {
    package static let joinWaitlist = Endpoint.post("/v1/events/{event}/waitlist")
}
