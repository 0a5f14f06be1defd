internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import KVStore

/// The page on which the buyer of a table names its guests, and sends them their tickets.
struct TableGuestPages: PageGroup {
    private let platform: Platform

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}/guests",
                for: .users,
                guests: .object(.reservation),
                show: show,
                send: save
            )
        ]
    }

    private struct View: Sendable {
        struct Row: Sendable {
            let guest: AttendeeFields
            let email: FormField
        }

        let eventName: String
        let rows: [Row]
        let sent: String?
        let isSaved: Bool
        let back: String
    }

    private struct Tables {
        let sale: Reservation
        /// The tickets that the host still has, with their positions in the reservation.
        let unsent: [(place: Int, ticket: Ticket)]
        let sentCount: Int
    }

    private func tables(_ call: PageCall) async throws -> Tables {
        let shown = try await platform.tickets.reservations.reservation(call.id("reservation"), for: call.user())
        guard shown.reservation.holder == (try call.user()), shown.reservation.hasTables else {
            throw Problem.notFound()
        }
        let all = (shown.tickets ?? []).enumerated().map { (place: $0.offset, ticket: $0.element.ticket) }
        return Tables(
            sale: shown.reservation,
            unsent: all.filter { $0.ticket.isWithHost && $0.ticket.status == .valid },
            sentCount: all.count { $0.ticket.group != nil && !$0.ticket.isWithHost && $0.ticket.isLive }
        )
    }

    private static func emailField(_ place: Int) -> String { "guest\(place + 1)-email" }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let found = try await tables(call)
        let event = try await platform.events.event(found.sale.event).record
        try await PageScope.host([event], platform)
        let questions = try await platform.tickets.attendees.questions(of: event.id)
        let rows = found.unsent.map { place, ticket in
            let name = Self.emailField(place)
            let error = call.form.faults.first { $0.name == name }?.detail
            return View.Row(
                guest: AttendeeFields(
                    tr("Guest \(place + 1)"),
                    place: place,
                    questions,
                    for: ticket.type,
                    ticket.attendee,
                    call.form
                ),
                email: FormField(name: name, value: call.form.text(name) ?? "", error: error)
            )
        }
        let view = View(
            eventName: event.details.name,
            rows: rows,
            sent: found.sentCount == 0
                ? nil : tr(found.sentCount, "{n} guest has their ticket.", "{n} guests have their tickets."),
            isSaved: call.request.isRead && call.query["saved"] != nil,
            back: "/reservations/\(found.sale.id)"
        )
        return .page("table-guests", view, title: tr("Name your guests"))
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let found = try await tables(call)
        let questions = try await platform.tickets.attendees.questions(of: found.sale.event)
        var (form, guests) = (call.form, [(ticket: Ticket, attendee: TicketAttendee, email: String?)]())
        for (place, ticket) in found.unsent {
            if AttendeeFields.isBlank(form, place: place) {
                // A row may stay empty for now. Emptying it removes the guest, unless answers are required.
                if questions.isAnswered(by: nil, for: ticket.type) { guests.append((ticket, TicketAttendee(), nil)) }
                continue
            }
            let attendee = AttendeeFields.read(&form, place: place, questions, for: ticket.type)
            let email = form.optional(Self.emailField(place), tr("Email"), .email)
            if email != nil, attendee.name == nil, !questions.requiresNames {
                form.refuse("guest\(place + 1)-name", tr("Name on the ticket"), tr("Please fill this in."))
            }
            guests.append((ticket, attendee, email))
        }
        try form.finish()
        for (ticket, attendee, email) in guests {
            if attendee != ticket.attendee ?? TicketAttendee() {
                try await call.repeating {
                    try await platform.tickets.attendees.setAttendee(attendee, of: ticket.id, by: call.user())
                }
            }
            if let email { try await send(ticket, to: email, name: attendee.name, call) }
        }
        return .redirect("/reservations/\(found.sale.id)/guests?saved")
    }

    private func send(_ ticket: Ticket, to email: String, name: String?, _ call: PageCall) async throws {
        let key = try call.key(for: .transferTicket.with(ticket.id), choosing: .string(email))
        do {
            _ = try await call.runIdempotent {
                try await platform.tickets.holders.give(ticket.id, toAddress: email, name: name, once: key) {
                    TicketSchemas.ticket.recorded($0, status: 200)
                }
            }
        } catch let error as DomainError where error.code == "not-transferable" {
            // The host has entered their own address, and so has the ticket already.
        }
    }
}
