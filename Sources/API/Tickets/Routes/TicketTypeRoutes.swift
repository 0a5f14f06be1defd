import APIPageFramework
package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Ticket types and their availability.
struct TicketTypeRoutes: SimpleRouteGroup {
    static let title = "Ticket types"
    static let about = """
        An event has up to \(TicketType.limit) ticket types. Whoever can see the event can read its types and their \
        availability, and its organizers can update them. A ticket counts against both its type's quantity and the \
        event's capacity.
        """
    static let problems = [tooMany]

    private static let tooMany = ProblemKind("too-many-ticket-types", 409, "The event has too many ticket types.")

    let platform: Platform
    private var types: TicketTypes { platform.tickets.types }
    private var events: Events { platform.events }

    var routes: [Route] { ofAll + ofOne }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/events/{event}/ticket-types"),
                "Lists the ticket types of an event, oldest first.",
                for: .optional,
                reply: .page(TicketTypeSchemas.type.found())
            ) { call in
                try await events.event(call.id("event"), visibleTo: try? call.actor())
                return try await types.list(of: call.id("event"), call.page)
            },
            Route(
                .createTicketType,
                "Creates a ticket type. For organizers of the event.",
                for: .users(foreign: 403),
                key: .optional,
                body: TicketTypeInput.fields.read,
                reply: .recorded(TicketTypeSchemas.type, hasVersion: true),
                problems: [.capacityBelowSold, .eventClosed, Self.tooMany]
            ) { call in
                let event: EventID = try call.id("event")
                let input = call.body.applied(to: TicketTypeInput())
                let details = { (event: Event) in try input.details(in: event.currency) }
                return try await types.make(of: event, by: call.user(), once: call.key, details) { type in
                    let location = "/v1/events/\(event)/ticket-types/\(type.id)"
                    return TicketTypeSchemas.type.recorded(RecordResponse(type), location: location)
                }
            },
            Route(
                .get("/v1/events/{event}/availability"),
                "Returns the number of places left at an event.",
                for: .optional,
                reply: .value(TicketTypeSchemas.availability)
            ) { call in
                try await events.event(call.id("event"), visibleTo: try? call.actor())
                return try await types.availability(of: call.id("event"))
            },
        ]
    }

    private var ofOne: [Route] {
        [
            Route(
                .get("/v1/events/{event}/ticket-types/{type}"),
                "Returns a ticket type.",
                for: .optional,
                reply: .stored(TicketTypeSchemas.type.found(), .shared)
            ) { call in
                try await events.event(call.id("event"), visibleTo: try? call.actor())
                return try await types.type(call.id("type"), of: call.id("event"))
            },
            Route(
                .patch("/v1/events/{event}/ticket-types/{type}"),
                "Updates a ticket type. Held places keep their price. For organizers of the event.",
                for: .users(foreign: 403),
                hasVersion: true,
                body: TicketTypeInput.changeable.readChanges,
                reply: .stored(TicketTypeSchemas.type.found()),
                problems: [.capacityBelowSold]
            ) { call in
                try await types.change(call.id("type"), of: call.id("event"), seen: call.version, by: call.user()) {
                    try call.body.applied(to: TicketTypeInput(details: $0.details)).details(in: $0.currency)
                }
            },
        ]
    }
}

extension Endpoint {
    package static let createTicketType = Endpoint.post("/v1/events/{event}/ticket-types")
}
