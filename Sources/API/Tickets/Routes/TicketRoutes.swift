package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Tickets and check-in.
struct TicketRoutes: SimpleRouteGroup {
    static let title = "Tickets"
    static let about = """
        A ticket admits one person once. Its code is signed with the event's key, so that a scanner can verify it \
        offline. Staff are the members of the event's organization, or the event's owner if it has no organization.
        """
    static let problems = [notTransferable]

    private static let notTransferable = ProblemKind("not-transferable", 409, "The ticket cannot be transferred.")
    private static let flagged = QueryParameter("flagged", .flag, "true: only scans that need review.")

    let platform: Platform
    private var holders: TicketHolders { platform.tickets.holders }
    private var doors: Doors { platform.tickets.doors }

    var routes: [Route] { ofHolders + [give] + ofDoors }

    private var ofHolders: [Route] {
        [
            Route(
                .get("/v1/users/me/tickets"),
                "Lists the caller's tickets, newest first.",
                for: .users,
                guests: .address,
                reply: .page(TicketSchemas.ticket)
            ) { call in
                try await holders.list(of: call.user(), call.page)
            },
            Route(
                .get("/v1/tickets/{ticket}"),
                "Returns a ticket. For its holder and, without the code, organizers of the event.",
                details: "Organizers count as the holder of a ticket that their organization keeps for a guest.",
                for: .users(foreign: 404),
                guests: .object(.ticket),
                reply: .value(TicketSchemas.ticket)
            ) { call in
                try await holders.ticket(call.id("ticket"), for: call.user())
            },
            Route(
                .get("/v1/tickets/{ticket}/qr"),
                "Returns a ticket's QR code. For its holder.",
                for: .users(foreign: 404),
                guests: .object(.ticket),
                reply: .qrCode
            ) { call in
                guard let code = try await holders.ticket(call.id("ticket"), for: call.user()).code else {
                    throw Problem.notFound()
                }
                return QRCode(code)
            },
        ]
    }

    private var give: Route {
        Route(
            .transferTicket,
            "Transfers a ticket to a user or a mail address. The ticket gets a new code, and the old one becomes invalid.",
            details: """
                The ticket must be valid and unused, and loses its name and answers. A refund still goes to the buyer. \
                A type that is not `transferable` refuses transfers, except by the buyer of a table. Organizers can \
                transfer only the tickets that their organization keeps, whatever the type's terms.
                """,
            for: .users(foreign: 404),
            guests: .object(.ticket),
            key: .required,
            body: TicketSchemas.Receiver.read,
            reply: .recorded(TicketSchemas.ticket, statuses: [200]),
            problems: [Self.notTransferable, .unknownUser]
        ) { call in
            if let address = call.body.email?.trimmed {
                return try await holders.give(
                    call.id("ticket"),
                    toAddress: address,
                    name: call.body.name,
                    once: call.requiredKey,
                    answer: TicketSchemas.transferred
                )
            }
            guard let username = Username(call.body.username?.trimmed ?? "") else {
                throw DomainError(.absent, "unknown-user", "There is no such user.")
            }
            return try await holders.give(
                call.id("ticket"),
                toUser: username,
                once: call.requiredKey,
                answer: TicketSchemas.transferred
            )
        }
    }

    private var ofDoors: [Route] {
        [
            Route(
                .post("/v1/check-ins"),
                "Scans a ticket at a door. For staff of the event.",
                details: """
                    Exactly one scan of a valid ticket returns `valid`. If a response is lost, resend the scan with \
                    the same `nonce` to get the same result.

                    The result `already-redeemed` has the `gate` and `at` of the earlier scan. `cancelled` has the \
                    `reason` `transferred`, `refunded`, `event-cancelled` or `disputed`. `wrong-event` means that the \
                    ticket is for an event other than `eventId`, or that the caller is not staff of its event. \
                    `unknown` means that no ticket has this code. Neither the event's dates nor an unpaid invoice \
                    prevent admission.
                    """,
                for: .users,
                body: TicketSchemas.scan,
                reply: .value(TicketSchemas.result)
            ) { call in
                try await doors.verdict(on: call.body, by: call.user())
            }.allowingKeys(.checkIn),
            Route(
                .get("/v1/events/{event}/door"),
                "Lists all tickets of an event, for offline scanning. For staff of the event.",
                details: """
                    Check the signature of a code with `publicKey` (Ed25519), then look up the ticket. Upload each scan later, with its \
                    `nonce` and `scannedAt`.
                    """,
                for: .users(foreign: 404),
                reply: .doorList
            ) { call in
                try await doors.list(of: call.id("event"), for: call.user(), call.page)
            }.allowingKeys(.readTickets, .checkIn),
            Route(
                .get("/v1/events/{event}/check-ins"),
                "Lists the scans at an event's doors, newest first. For staff of the event.",
                for: .users(foreign: 404),
                query: [Self.flagged],
                reply: .page(TicketSchemas.checkIn)
            ) { call in
                let isFlagged = try call.parameter(Self.flagged) ?? false
                return try await doors.checkIns(
                    at: call.id("event"),
                    isFlagged: isFlagged,
                    for: call.user(),
                    call.page
                )
            }.allowingKeys(.readTickets),
        ]
    }
}

extension Reply where Result == Doors.DoorList {
    /// A page of tickets, with the public key that verifies their codes.
    static var doorList: Reply {
        let key = Schema.string().described(
            "Checks the signatures of the event's tickets: Ed25519, 32 bytes in base64url."
        )
        let schema = Schema.page(
            of: TicketSchemas.listed.schema,
            more: [.init(name: "publicKey", schema: key, isRequired: true)]
        )
        let success = ResponseDescription(status: 200, about: "A page of the tickets.", schema: schema)
        return Reply([success], isPage: true) { list, context in
            try Lists.response(
                list.tickets,
                of: context.request,
                in: context.budget,
                headers: Caching.never.headers,
                more: [("publicKey", .string(Base64.encodeForAddresses(list.publicKey)))],
                TicketSchemas.listed.write
            )
        }
    }
}

extension Endpoint {
    package static let transferTicket = Endpoint.post("/v1/tickets/{ticket}/transfer")
}
