package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Names and questions on tickets, the guest list, and admission by name. An event's *organizers* are the managers and
/// owners of its organization, and its *staff* are all members. A personal event has only its owner as both.
package struct TicketGuestRoutes: PlatformRouteGroup {
    package static let title = "Guest list"
    package static let about = """
        A ticket can carry a name and answers to the organizer's questions. If some are required, set them with \
        `PUT /v1/reservations/{reservation}/attendees` before paying. If an event has questions or requires names, \
        free places are held too, and are issued by a payment without a source.
        """
    package static let problems = [attendeesMissing, notChangeable, noTicketTypes, QRCodeReader.notInstalled]

    package static let attendeesMissing = ProblemKind("attendees-missing", 409, "Names or answers are missing.")
    static let notChangeable = ProblemKind("not-changeable", 409, "The ticket cannot be changed.")
    private static let noTicketTypes = ProblemKind("no-ticket-types", 409, "The event has no ticket types.")
    private static let search = QueryParameter(
        "q",
        .bytes(0...800),
        "Words of a name, company, ticket type or (for organizers) address; a ticket or reservation id; or a paddle."
    )
    private static let arrived = QueryParameter("arrived", .flag, "true: only used tickets. false: only valid ones.")
    private static let table = QueryParameter("table", .integer(DiningTable.numbers), "Only the guests at this table.")
    private static let usedAt = QueryParameter("usedAt", .time, "Only undo the admission at this time.")

    private let platform: Platform

    private var tickets: Tickets { platform.tickets }

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    package var routes: [Route] { ofQuestions + ofAttendees + ofLists + ofDoors }

    private var ofQuestions: [Route] {
        [
            Route(
                .get("/v1/events/{event}/ticket-questions"),
                "Returns what the organizer asks about each ticket.",
                for: .optional,
                reply: .value(TicketGuestSchemas.questions)
            ) { call in
                let event = try await platform.events.event(call.id("event"), visibleTo: try? call.context.actor())
                return try await tickets.attendees.questions(of: event.record.id)
            },
            Route(
                .put("/v1/events/{event}/ticket-questions"),
                "Replaces the questions. For organizers of the event.",
                details: "Tickets that are already sold stay valid without the new answers.",
                for: .users(foreign: 403),
                bodyBytesLimit: 64 << 10,
                body: TicketGuestSchemas.readQuestions,
                reply: .value(TicketGuestSchemas.questions),
                problems: [Self.noTicketTypes]
            ) { call in
                try await tickets.attendees.setQuestions(call.body, of: call.id("event"), by: call.user())
            },
        ]
    }

    private var ofAttendees: [Route] {
        [
            Route(
                .put("/v1/reservations/{reservation}/attendees"),
                "Sets the names and answers for held places. For their holder.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                bodyBytesLimit: 128 << 10,
                body: TicketGuestSchemas.readAttendees,
                reply: .nothing,
                problems: [
                    ProblemKind.alreadyPaid, ProblemKind.paymentInProgress, ReservationRoutes.holdExpired,
                    .eventClosed,
                ]
            ) { call in
                try await tickets.attendees.setAttendees(call.body, of: call.id("reservation"), by: call.user())
            },
            Route(
                .put("/v1/tickets/{ticket}/attendee"),
                "Replaces the name and the answers on a ticket. For its holder and organizers of the event.",
                details: "A holder can replace a name only if the ticket is transferable, or is at their own table.",
                for: .users(foreign: 404),
                guests: .object(.ticket),
                body: TicketGuestSchemas.readAttendee,
                reply: .nothing,
                problems: [Self.notChangeable]
            ) { call in
                try await tickets.attendees.setAttendee(call.body, of: call.id("ticket"), by: call.user())
            },
        ]
    }

    private var ofLists: [Route] {
        [
            Route(
                .get("/v1/events/{event}/guests"),
                "Lists an event's tickets with their names, oldest first. For staff of the event.",
                for: .users(foreign: 404),
                query: [Self.search, Self.arrived, Self.table],
                reply: .page(TicketGuestSchemas.guest)
            ) { call in
                let search = try call.parameter(Self.search) ?? ""
                var filter = GuestFilter(arrival: try call.parameter(Self.arrived).map { $0 ? .arrived : .expected })
                if let table = try call.parameter(Self.table) { filter.table = table }
                return try await tickets.guests.entries(
                    of: call.id("event"),
                    matching: search,
                    filter,
                    for: call.user(),
                    call.page
                )
            }.allowingKeys(.readTickets),
            Route(
                .get("/v1/events/{event}/guests/export"),
                "Returns the guest list as CSV, with a column for each question. For organizers of the event.",
                for: .users(foreign: 404),
                reply: .guestList
            ) { call in
                try await GuestListFile(of: call.id("event"), for: call.user(), tickets.guests)
            }.allowingKeys(.readTickets),
        ]
    }

    private var ofDoors: [Route] {
        [
            Route(
                .put("/v1/tickets/{ticket}/check-in"),
                "Admits a ticket's holder without a code, as a scan would. For staff of the event.",
                for: .users(foreign: 404),
                body: TicketGuestSchemas.Admission.read,
                reply: .value(TicketSchemas.result)
            ) { call in
                let result = try await tickets.doors.admit(
                    call.id("ticket"),
                    gate: call.body.gate,
                    nonce: call.body.nonce,
                    by: call.user()
                )
                return DoorVerdict(result)
            }.allowingKeys(.checkIn),
            Route(
                .delete("/v1/tickets/{ticket}/check-in"),
                "Undoes an admission, so that the ticket is valid again. Idempotent. For staff of the event.",
                for: .users(foreign: 404),
                query: [Self.usedAt],
                reply: .nothing
            ) { call in
                try await tickets.doors.undoAdmission(
                    call.id("ticket"),
                    usedAt: call.parameter(Self.usedAt),
                    by: call.user()
                )
            }.allowingKeys(.checkIn),
            Route(
                .post("/v1/events/{event}/door/frames"),
                "Finds the QR codes in a camera frame. For staff of the event.",
                details: "It changes nothing. Send a code to `POST /v1/check-ins`.",
                for: .users(foreign: 404),
                bodyBytesLimit: 64 << 10,
                body: TicketGuestSchemas.readFrame,
                reply: .value(TicketGuestSchemas.frame),
                problems: [QRCodeReader.notInstalled]
            ) { call in
                try await tickets.doors.requireStaff(call.user(), of: call.id("event"))
                return try await QRCodeReader.shared.codes(inBase64: call.body)
            },
        ]
    }
}
