import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which the buyer of a table names its guests, and sends them their tickets.
struct TableGuestPages: SimplePageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/reservations/{reservation}/guests",
                for: .users,
                guests: .object(.reservation),
                performing: [.post("/v1/reservations/{reservation}/guests/changes"), .sendHostedTickets],
                show: show,
                send: save
            )
        ]
    }

    private struct View: Sendable {
        struct Row: Sendable {
            let legend: String
            let state: String?
            let guest: GuestFields?
            /// Whether the place has a guest who can be replaced.
            let isNamed: Bool
            let resend: String?
        }

        let eventName: String
        let rows: [Row]
        let sent: String?
        let done: String?
        let back: String
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let places = try await platform.tickets.guests.hosted(id, by: call.user())
        let sale = try await platform.tickets.reservations.reservation(id, for: call.user()).reservation
        guard sale.hasTables else { throw Problem.notFound() }
        let event = try await platform.events.event(sale.event).record
        try await PageScope.host([event], platform)
        let questions = try await platform.tickets.attendees.questions(of: event.id)
        let form = call.form.editing { Self.suggest(places.filter(\.isChangeable), of: sale, questions, in: &$0) }
        let rows = zip(Self.keys(of: places, sale), places).map { key, place in
            let details = Self.details(of: place, questions)
            return View.Row(
                legend: tr("Guest \(key)"),
                state: !place.isChangeable
                    ? tr("This guest has arrived.")
                    : place.entry == nil ? tr("This guest’s details are not shown to you.") : nil,
                guest: place.isChangeable ? GuestFields(key, guestNumber: place.guestNumber, details, form) : nil,
                isNamed: !place.isWithHost || details.name != nil,
                resend: place.isChangeable && place.entry != nil && !place.isWithHost ? "\(place.ticket)" : nil
            )
        }
        let sent = places.count { !$0.isWithHost }
        let done = ["saved": tr("Your guests are saved."), "sent": tr("The ticket is on its way.")]
        let view = View(
            eventName: event.details.name,
            rows: rows,
            sent: sent == 0 ? nil : tr(sent, "{n} guest has their ticket.", "{n} guests have their tickets."),
            done: call.request.isRead && !rows.isEmpty ? call.query["done"].flatMap { done[$0] } : nil,
            back: "/reservations/\(id)"
        )
        return .page("table-guests", view, title: tr("Name your guests"), form: form)
    }

    private static func details(of place: HostedGuest, _ questions: TicketQuestions) -> GuestFields.Details {
        GuestFields.Details(
            name: place.entry?.attendee.guestName,
            email: place.entry?.email ?? "",
            questions: questions.questions(for: place.type),
            attendee: place.entry?.attendee
        )
    }

    private static func suggest(
        _ places: [HostedGuest],
        of sale: Reservation,
        _ questions: TicketQuestions,
        in form: inout Form
    ) {
        for (key, place) in zip(keys(of: places, sale), places) {
            details(of: place, questions).suggest(key, in: &form)
        }
    }

    /// Numbers the places as in the sale, so that a refund between showing and saving does not shift the rows.
    private static func keys(of places: [HostedGuest], _ sale: Reservation) -> [String] {
        places.map { "\((sale.tickets.firstIndex(of: $0.ticket) ?? 0) + 1)" }
    }

    private func saveChanges(
        of id: ReservationID,
        _ call: PageCall
    ) async throws -> [(key: String, change: GuestChange)] {
        let guests = platform.tickets.guests
        let places = try await guests.hosted(id, by: call.user())
        let sale = try await platform.tickets.reservations.reservation(id, for: call.user()).reservation
        let questions = try await platform.tickets.attendees.questions(of: sale.event)
        let rows = zip(Self.keys(of: places, sale), places).filter { call.form.isTicked("guest\($0.0)-shown") }
            .map { (key: $0, ticket: $1.ticket, guestNumber: $1.guestNumber) }
        let shown = Set(rows.map(\.ticket))
        // A ticket that has ended or is suspended has no row, so its edits would be lost without a message.
        let gone = sale.tickets.indices.filter { !shown.contains(sale.tickets[$0]) }.map { "guest\($0 + 1)-" }
            .filter { call.form.isTicked($0 + "shown") }
        let edited = call.form.changedNames.filter { !$0.hasSuffix("-shown") }
        if edited.contains(where: { name in gone.contains { name.hasPrefix($0) } }) {
            let notice = tr("Nothing is saved, because a ticket that you changed is no longer valid.")
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        }
        // The service skips a ticket that it cannot send, and reports no error.
        if let ticket = call.form.text("resend").flatMap({ TicketID($0) }),
            !places.contains(where: { $0.ticket == ticket && $0.isChangeable && $0.entry != nil })
        {
            let notice = tr("Nothing is saved or sent, because you can no longer send this ticket.")
            throw FormRejection(form: call.form.renewed().withNotice(notice), status: 409)
        }
        let stored: PageCall.StoredFields = { form in
            let current = try await guests.hosted(id, by: call.user()).filter { shown.contains($0.ticket) }
            Self.suggest(current, of: sale, questions, in: &form)
        }
        return try await call.savingChanges(to: stored) { call in
            let changes = try call.read { GuestFields.changes(of: rows, &$0) }.filter { !$0.change.isEmpty }
            try await GuestFields.save(changes, as: .host(of: id), call, platform)
            return changes
        }
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let changes = try await saveChanges(of: id, call)
        guard let ticket = call.form.text("resend").flatMap({ TicketID($0) }) else {
            return .redirect("/reservations/\(id)/guests?done=saved")
        }
        // If the change set a new email address, it has already sent the ticket there.
        if !changes.contains(where: { $0.change.ticket == ticket && $0.change.email != nil }) {
            let key = try call.key(for: .sendHostedTickets.with(id), choosing: .string("\(ticket)"))
            _ = try await call.runIdempotent {
                try await platform.tickets.guests.send(
                    [ticket],
                    as: .host(of: id),
                    once: key,
                    answer: GuestChangeRoutes.sent
                )
            }
        }
        return .redirect("/reservations/\(id)/guests?done=sent")
    }
}
