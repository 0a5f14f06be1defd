import APIPageFramework
package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// `/v1/events`. Events are public unless they are drafts or hidden. Their organizers can update, close and cancel
/// them.
struct EventRoutes: SimpleRouteGroup {
    static let title = "Events"
    static let about = """
        An event accepts donations in one currency until it is closed or cancelled. Events are public unless they \
        are drafts or an admin hides them. An event's organizers can update it: the managers and owners of its \
        organization, or the creator of a personal event.
        """
    static let problems: [ProblemKind] = []

    private static let status = QueryParameter("status", .choice(Event.Status.self), "Only events with this status.")
    private static let organization = QueryParameter(
        "organizationId",
        .id(OrganizationID.self),
        "Only events of this organization."
    )
    private static let owner = QueryParameter("ownerId", .id(UserID.self), "Only events created by this user.")
    private static let words = QueryParameter(
        "search",
        .text(1...200),
        "Only events with all these words in their name, location or description. Ignores case, accents "
            + "and punctuation. A word may be a part of a word in the name or location, or the beginning of one in the "
            + "description."
    )
    private static let nextStatus = QueryParameter(
        "status",
        .choice(Event.Status.self),
        "The status that the event would get. Defaults to `closed`."
    )

    let platform: Platform
    private var events: Events { platform.events }

    var routes: [Route] { ofAll + ofOne }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/events"),
                "Lists the public events, newest first.",
                details: """
                    With a filter, a page may be short or empty and still have a `nextCursor`.

                    The search ignores words after the sixteenth, and does not read stories. In a name or location, a \
                    word also matches a later part that begins at least three letters (fewer outside ASCII) before the \
                    word's end. In Chinese, Japanese, Korean and Thai, it matches any part of a description too.
                    """,
                for: .optional,
                query: [Self.status, Self.organization, Self.owner, Self.words],
                reply: .page(EventSchemas.event.found(), .unspecified)
            ) { call in
                var filter = Events.Filter()
                filter.status = try call.parameter(Self.status)
                filter.organization = try call.parameter(Self.organization)
                filter.owner = try call.parameter(Self.owner)
                filter.words = try call.parameter(Self.words)
                return try await events.list(call.page, filter)
            },
            Route(
                .createEvent,
                "Creates an event.",
                for: .users,
                key: .optional,
                bodyBytesLimit: 64 << 10,
                body: EventSchemas.Draft.read,
                reply: .recorded(EventSchemas.event, hasVersion: true)
            ) { call in
                var draft = Events.Draft(
                    owner: try call.user(),
                    organization: call.body.organization,
                    currency: call.body.currency,
                    details: call.body.details
                )
                draft.isDraft = call.body.isDraft
                return try await events.make(draft, once: call.key) { event in
                    EventSchemas.event.recorded(RecordResponse(event), location: "/v1/events/\(event.id)")
                }
            },
        ]
    }

    private var ofOne: [Route] {
        [
            Route(
                .get("/v1/events/{event}"),
                "Returns an event.",
                for: .optional,
                reply: .stored(EventSchemas.event.found(), .shared)
            ) { call in
                try await events.event(call.id("event"), visibleTo: try? call.actor())
            },
            Route(
                .patch("/v1/events/{event}"),
                "Updates an event, unless it is cancelled.",
                details: """
                    A change of `startsAt` or `endsAt` moves `saleStartsAt`, `saleEndsAt` and `refundableUntil` of the \
                    ticket types, and the dates of the promo codes that have not ended, in the same commit. A date \
                    before the event's day stays the same number of days before it, at the same time of day. A later \
                    date keeps its distance from the start or, if it is at or after the end, from the end.

                    A date that has passed does not move, unless it is the end of a sale or a deadline for returns on \
                    one of the event's own days. A start that would move into the past becomes the present. A deadline \
                    that would do so keeps its date, but is no later than the event's new start or, if the event has \
                    begun, its end. No date moves if the start is added or removed, or if the event is already over \
                    with its new dates.

                    A second change within 24 hours sets all dates as if it had been the only one, except in a type or \
                    code whose dates were edited in between. Tickets that were sold in between keep their deadline for \
                    returns.
                    """,
                for: .users(foreign: 403),
                hasVersion: true,
                bodyBytesLimit: 64 << 10,
                body: EventInput.fields.readChanges,
                reply: .stored(EventSchemas.event.found()),
                problems: [.illegalTransition, .capacityBelowSold]
            ) { call in
                try await events.change(call.id("event"), seen: call.version, by: call.user()) { event in
                    let input = call.body.applied(to: EventInput(details: event.details))
                    try event.currency.require(input.goalCurrency, at: "/goal/currency")
                    return input.details
                }
            },
            Route(
                .get("/v1/events/{event}/dependents"),
                "Lists what closing or cancelling an event affects, such as recurring gifts and unpaid promises.",
                details: "For the event's organizers and for admins. It is empty if the event cannot get that status.",
                for: .users(foreign: 403),
                query: [Self.nextStatus],
                reply: .value(EventSchemas.dependents)
            ) { call in
                let event = try await events.event(call.id("event")).record
                let status = try call.parameter(Self.nextStatus) ?? .closed
                return try await events.dependents(of: .becoming(status), event, for: call.actor())
            },
            ending(.closeEvent, "Closes an event to new donations and ticket sales. It refunds nothing.", as: .closed),
            ending(.cancelEvent, "Cancels an event. It refunds online ticket sales, but no donations.", as: .cancelled),
        ]
    }

    private func ending(_ endpoint: Endpoint, _ summary: String, as status: Event.Status) -> Route {
        Route(
            endpoint,
            summary,
            details: "For the event's organizers and for admins.",
            for: .users(foreign: 403),
            key: .optional,
            reply: .recorded(EventSchemas.event, statuses: [200], hasVersion: true),
            problems: [.illegalTransition]
        ) { call in
            try await events.bring(call.id("event"), to: status, by: call.actor(), once: call.key) { event in
                EventSchemas.event.recorded(RecordResponse(event), status: 200)
            }
        }
    }
}

extension Event.Status: NamedCase {}

extension Endpoint {
    package static let createEvent = Endpoint.post("/v1/events")
    package static let closeEvent = Endpoint.post("/v1/events/{event}/close")
    package static let cancelEvent = Endpoint.post("/v1/events/{event}/cancel")
}
