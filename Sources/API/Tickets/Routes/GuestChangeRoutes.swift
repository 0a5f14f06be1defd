import APIRequestHandling
import APISiteServices

/// Routes with which staff and the host of a table correct or replace guests, and email their tickets again.
struct GuestChangeRoutes: SimpleRouteGroup {
    static let title = "Changing guests"
    static let about = """
        Each place has a guest. A guest with an address holds their ticket; one without is kept by the host or by the \
        organization. A new address or a new guest gives the ticket a new code, and ends the old one and its links. \
        Required answers may be left for the guest to give.
        """
    static let problems = [guestChanged]

    private static let guestChanged = ProblemKind("guest-changed", 409, "The place has another guest by now.")
    private static let refusals = [guestChanged, TicketGuestRoutes.notChangeable, .forbidden]
    private static let changing = """
        A member that is absent stays as it is, and null removes it. Nothing is saved if a member is invalid. \
        Repeating the request changes nothing.
        """

    let platform: Platform
    private var guests: GuestList { platform.tickets.guests }

    var routes: [Route] { ofStaff + ofHosts }

    private var ofStaff: [Route] {
        [
            Route(
                .post("/v1/events/{event}/guests/changes"),
                "Corrects or replaces guests. For organizers; door staff can only name and replace them.",
                details: """
                    \(Self.changing) Paddles are set last, so `paddle-taken` leaves the other changes saved. Up to 500 \
                    changes are committed ten at a time, so repeat a request that fails partway through.
                    """,
                for: .users(foreign: 404),
                bodyBytesLimit: 512 << 10,
                body: Self.readChanges,
                reply: .nothing,
                problems: Self.refusals + [SeatingRoutes.paddleTaken]
            ) { call in
                try await guests.change(call.body, as: .staff(of: call.id("event")), by: call.user())
            },
            Route(
                .sendTickets,
                "Mails valid tickets to their holders again. For organizers of the event.",
                for: .users(foreign: 404),
                key: .required,
                body: Self.readTickets,
                reply: .recorded(Self.mails, statuses: [200]),
                problems: [.forbidden]
            ) { call in
                let editor = GuestList.Editor.staff(of: try call.id("event"))
                return try await guests.send(call.body, as: editor, once: call.requiredKey, answer: Self.sent)
            },
        ]
    }

    private var ofHosts: [Route] {
        [
            Route(
                .get("/v1/reservations/{reservation}/guests"),
                "Returns the places at a reservation's tables, with what the host has entered. For the host.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .value(Self.hosted)
            ) { call in
                try await guests.hosted(call.id("reservation"), by: call.user())
            },
            Route(
                .post("/v1/reservations/{reservation}/guests/changes"),
                "Corrects or replaces the guests at a table, until they are admitted. For the host.",
                details: Self.changing + " Seats, paddles and notes are the organizers'.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                bodyBytesLimit: 128 << 10,
                body: Self.readChanges,
                reply: .nothing,
                problems: Self.refusals
            ) { call in
                try await guests.change(call.body, as: .host(of: call.id("reservation")), by: call.user())
            },
            Route(
                .sendHostedTickets,
                "Mails tickets again to the guests whom the host has named. For the host.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                key: .required,
                body: Self.readTickets,
                reply: .recorded(Self.mails, statuses: [200])
            ) { call in
                let editor = GuestList.Editor.host(of: try call.id("reservation"))
                return try await guests.send(call.body, as: editor, once: call.requiredKey, answer: Self.sent)
            },
        ]
    }

    // MARK: Schemas

    @Sendable static func sent(_ count: Int) -> RecordedResponse { mails.recorded(count, status: 200) }

    private static let mails = ResponseSchema<Int>(
        "TicketMails",
        [
            .integer("mails", "A buyer gets one for all their tickets. A guest without an address gets none.") {
                Int64($0)
            }
        ]
    )

    private static let hosted = ResponseSchema<[HostedGuest]>(
        "HostedGuests",
        [.member("guests", .list(of: place)) { $0 }]
    )

    private static let place = ResponseSchema<HostedGuest>(
        "HostedGuest",
        about: "A place at a table. It has no details if somebody else has named its guest.",
        [
            .id("ticketId") { $0.ticket },
            .integer("guestNumber", "See `replaces`.") { Int64($0.guestNumber) },
            .flag("withHost", "Whether the host holds the ticket.") { $0.isWithHost },
            .text("firstName", .orAbsent) { $0.entry?.attendee.guestName?.first },
            .text("lastName", .orAbsent) { $0.entry?.attendee.guestName?.last },
            .text("email", .orAbsent) { $0.entry?.email },
            .member("answers", .list(of: TicketGuestSchemas.answer)) { $0.entry?.attendee.answers ?? [] },
        ]
    )

    @Sendable private static func readTickets(_ body: inout Body) -> [TicketID] {
        body.required("ticketIds", .list(of: .id(TicketID.self), 1...GuestList.mailsLimit))
    }

    @Sendable private static func readChanges(_ body: inout Body) -> [GuestChange] {
        body.required("guests", .list(of: .object(readChange), 1...GuestChange.limit))
    }

    @Sendable private static func readChange(_ body: inout Body) -> GuestChange {
        let part: TextRule = .text(1...TicketAttendee.nameLimit)
        var change = GuestChange(body.required("ticketId", .id(TicketID.self)))
        change.replaces = body.alternative(
            "replaces",
            IntegerRule(range: 0...Int64.max, unit: ""),
            "The present guest's `guestNumber`, if another person takes the place. Seat and unused paddle stay."
        ).map { UInt64($0) }
        let first = body.optional("firstName", part, "Needs `lastName`.")
        let last = body.removableChange("lastName", part, "Replaces the whole name.")
        change.name = patched(last.map { GuestName(first: first ?? "", last: $0) })
        body.check(
            first == nil || change.name??.last != nil,
            at: "lastName",
            code: "missing",
            "is required with firstName"
        )
        change.email = patched(body.removableChange("email", .email, "The guest is mailed their ticket."))
        change.answers = body.alternative("answers", .list(of: .object(readAnswer), 0...TicketQuestions.limit)) ?? []
        change.note = patched(body.removableChange("note", .text(1...GuestChange.noteLimit), "For staff."))
        change.table = patched(body.removableChange("table", .integer(DiningTable.numbers)))
        change.paddle = patched(body.removableChange("paddle", .integer(Paddle.numbers), "Guests can share one."))
        return change
    }

    @Sendable private static func readAnswer(_ body: inout Body) -> TicketAttendee.Answer {
        TicketAttendee.Answer(
            UInt64(body.required("questionId", TicketGuestSchemas.questionID)),
            body.optional("answer", .text(1...TicketAttendee.answerLimit), "Absent to remove the answer.") ?? ""
        )
    }

    private static func patched<Value>(_ change: Change<Value>) -> Value?? {
        switch change {
        case .keep: .none
        case .set(let value): .some(value)
        case .remove: .some(nil)
        }
    }
}

extension Endpoint {
    static let sendTickets = Endpoint.post("/v1/events/{event}/guests/mails")
    static let sendHostedTickets = Endpoint.post("/v1/reservations/{reservation}/guests/mails")
}
