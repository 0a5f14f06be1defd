import APIGiving
package import APIRequestHandling
package import APISiteServices

package struct EventCopyRoutes: PlatformRouteGroup {
    package static let title = "Event copies"
    package static let about =
        "A copy is a draft with another event's details, story, ticket types, questions and tables."
    package static let problems: [ProblemKind] = []

    private struct Changes: Sendable {
        let name: String?
        let starts: Instant?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                name: body.optional("name", .text(1...200), "Defaults to the same name."),
                starts: body.optional("startsAt", .time, "Other dates are kept and moved if both events have a start.")
            )
        }
    }

    private let copies: EventCopies

    package init(_ services: APIServices, _ platform: Platform) {
        copies = platform.eventCopies
    }

    package var routes: [Route] {
        [
            Route(
                .copyEvent,
                "Copies an event. For its organizers.",
                for: .users(foreign: 404),
                key: .optional,
                body: Changes.read,
                reply: .recorded(EventSchemas.event, hasVersion: true)
            ) { call in
                try await copies.copy(
                    call.id("event"),
                    name: call.body.name,
                    starts: call.body.starts,
                    by: call.user(),
                    once: call.key,
                    answer: Self.created
                )
            }
        ]
    }

    @Sendable package static func created(_ event: Event) -> RecordedResponse {
        EventSchemas.event.recorded(RecordResponse(event), location: "/v1/events/\(event.id)")
    }
}

extension Endpoint {
    package static let copyEvent = Endpoint.post("/v1/events/{event}/copies")
}

extension Platform {
    package var eventCopies: EventCopies { registry[EventCopies.self] }
}
