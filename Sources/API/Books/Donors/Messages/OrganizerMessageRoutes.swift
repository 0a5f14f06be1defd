package import APIRequestHandling
package import APISiteServices
import KVStore

/// Routes for an organization's managers and owners.
struct OrganizerMessageRoutes: SimpleRouteGroup {
    static let title = "Messages from organizers"
    static let about = """
        An organization that an admin has approved can write to the donors who agreed to it, and to the ticket holders \
        of an event. Each address gets a message once, with a link that unsubscribes from the organization. Mails \
        beyond the setting `messages.mailsPerDay` are sent on the following days.
        """
    static let problems: [ProblemKind] = []

    let platform: Platform
    private var messages: OrganizerMessages { platform.organizerMessages }

    var routes: [Route] {
        let path = Endpoint.sendOrganizerMessage.path
        return [
            Route(
                .sendOrganizerMessage,
                "Starts sending a message. At most \(OrganizerMessages.messagesPerDay) a day.",
                for: .users(foreign: 404),
                key: .optional,
                bodyBytesLimit: 128 << 10,
                body: OrganizerMessageSchemas.draft,
                reply: .recorded(OrganizerMessageSchemas.message),
                problems: [
                    .organizationNotApproved, .organizationHidden, .noMailServer, .dailyLimitReached,
                ]
            ) { call in
                try await messages.send(
                    call.body,
                    from: call.id("id"),
                    by: call.user(),
                    once: call.key,
                    answer: OrganizerMessageSchemas.created
                )
            },
            Route(
                .get(path),
                "Lists an organization's messages, newest first.",
                for: .users(foreign: 404),
                reply: .page(OrganizerMessageSchemas.message.stored)
            ) { call in
                try await messages.list(of: call.id("id"), call.page, for: call.user())
            },
            Route(
                .get(path + "/{message}"),
                "Returns a message and its progress.",
                for: .users(foreign: 404),
                reply: .value(OrganizerMessageSchemas.message)
            ) { call in
                try await messages.message(call.id("message"), of: call.id("id"), for: call.user())
            },
            Route(
                .delete(path + "/{message}"),
                "Stops a message. It stays in the list. Idempotent.",
                details: "Drops its mails that the mail server has not accepted, also if its status is `sent`.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await messages.stop(call.id("message"), of: call.id("id"), by: call.user())
            },
        ]
    }
}

package enum OrganizerMessageSchemas {
    package static let subject = TextRule.text(1...OrganizerMessage.Draft.subjectCharacters)
    package static let text = TextRule.text(1...OrganizerMessage.Draft.textCharacters, lines: true)

    @Sendable static func draft(_ body: inout Body) -> OrganizerMessage.Draft {
        OrganizerMessage.Draft(
            audience: body.required("audience", .choice(OrganizerMessage.Audience.self)),
            event: body.optional(
                "eventId",
                .id(EventID.self),
                "Required for ticket holders. Limits donors to one cause."
            ),
            subject: body.required("subject", subject),
            text: body.required("text", text, "Plain text.")
        )
    }

    static let message = ResponseSchema<OrganizerMessage>("OrganizerMessage", content + progress)

    private static let content: [ResponseSchema<OrganizerMessage>.Member] = [
        .id("id") { $0.id },
        .choice("audience", OrganizerMessage.Audience.allCases.map(\.name)) { $0.draft.audience.name },
        .id("eventId", .orAbsent) { $0.draft.event },
        .text("subject") { $0.draft.subject },
        .text("text") { $0.draft.text },
    ]

    private static let progress: [ResponseSchema<OrganizerMessage>.Member] = [
        .choice("status", OrganizerMessage.Status.allCases.map(\.name)) { $0.status.name },
        .integer("recipients", "The addresses that it is queued for so far.") { Int64($0.recipients) },
        .time("resumesAt", .orAbsent, "While it waits for the daily limit.") { $0.resumesAt },
        .time("createdAt") { $0.createdAt },
    ]

    package static func created(_ made: OrganizerMessage) -> RecordedResponse {
        message.recorded(made, location: "/v1/organizations/\(made.organization)/messages/\(made.id)")
    }
}

extension Endpoint {
    package static let sendOrganizerMessage = Endpoint.post("/v1/organizations/{id}/messages")
}
