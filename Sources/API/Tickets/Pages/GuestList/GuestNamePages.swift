import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The page on which organizers enter many guests at once, pasted or from a file, for one party or the whole event.
struct GuestNamePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/guests/names", for: .users, keeping: ["order"], show: show, send: save)
                .acceptingUpload(bytesLimit: 256 << 10)
        ]
    }

    private struct View: Sendable {
        let party: String?
        let example: String
        let types: [SelectOption]
    }

    /// Returns the guests whose tickets have not ended, even if they have arrived: those of the form's order, or all.
    private func guests(of event: EventID, _ call: PageCall) async throws -> [GuestListEntry] {
        let guests = try await platform.seating.chart(of: event, for: call.user()).guests
        guard let order = call.form.text("order") else { return guests }
        let party = guests.filter { "\($0.ticket.reservation)" == order }
        if party.isEmpty { throw Problem.notFound() }
        return party
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let party = call.form.text("order") == nil ? [] : try await guests(of: event.id, call)
        let choices = try await platform.tickets.attendees.questions(of: event.id).questions.compactMap(\.choices.first)
        let types = try await platform.tickets.types.all(of: event.id).map(\.record).filter { $0.details.admits == 1 }
        let view = View(
            party: party.first.map {
                "\($0.company ?? $0.buyerName ?? "This party"), \(DonorsText.count(party.count, "place"))"
            },
            example: (["Priya Nair", "priya@example.org"] + choices).joined(separator: ", "),
            types: types.map {
                SelectOption(value: "\($0.id)", text: $0.details.name, isChosen: "\($0.id)" == call.form.text("type"))
            }
        )
        return .page("guest-names", view, title: "Enter names: " + event.details.name)
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record.id
        let order = call.form.text("order")
        let file = call.uploads.first.map { Array($0.content) } ?? []
        let pasted = PastedGuests(
            file.isEmpty ? Array((call.form.text("names") ?? "").utf8) : file,
            try await platform.tickets.attendees.questions(of: event).questions
        )
        try refuse(
            pasted.lines.isEmpty && pasted.errors.isEmpty ? ["Enter a name, or choose a file."] : pasted.errors,
            call
        )
        var places = pasted.places(among: try await guests(of: event, call), isOneParty: order != nil)
        let unplaced = zip(pasted.lines, places).filter { $1 == nil }.map(\.0)
        let type = order == nil ? call.form.text("type").flatMap { TicketTypeID($0) } : nil
        try refuse(
            unplaced.compactMap { Self.whyUnplaced($0, isOneParty: order != nil, addsGuests: type != nil) },
            call
        )
        if let type, !unplaced.isEmpty {
            for line in unplaced { try await add(line, type, to: event, call) }
            places = pasted.places(among: try await guests(of: event, call), isOneParty: false)
        }
        let changes = zip(pasted.lines, places).compactMap { line, guest in
            guest.map(line.change).flatMap { $0.isEmpty ? nil : (line: line.number, change: $0) }
        }
        do {
            try await call.repeating {
                try await platform.tickets.guests.change(changes.map(\.change), as: .staff(of: event), by: call.user())
            }
        } catch let error as DomainError {
            let faults = error.faultsOfGuests.map { index, path, detail in
                "Line \(changes[index].line): the \(["lastName": "name", "answers": "answer"][path[0]] ?? path[0]) \(detail)."
            }
            try refuse(faults, call)
            throw error
        }
        let count = Set(changes.map(\.line) + unplaced.map(\.number)).count
        return .redirect("/organize/\(event)/guests?saved=\(count)" + (order.map { "&q=" + URLText.encoded($0) } ?? ""))
    }

    private static func whyUnplaced(_ line: PastedGuests.Line, isOneParty: Bool, addsGuests: Bool) -> String? {
        if line.ticket != nil {
            // An export also lists the tickets that have ended.
            return line.hasEnded
                ? nil : "Line \(line.number): no expected guest has this ticket number, or it occurs twice."
        }
        if isOneParty || line.party != nil { return "Line \(line.number): the party has no place left without a name." }
        return addsGuests
            ? nil : "Line \(line.number): nobody has this name. Name their party, or choose a ticket for new guests."
    }

    /// Adds a guest who matches no place, as a free staff order.
    private func add(_ line: PastedGuests.Line, _ type: TicketTypeID, to event: EventID, _ call: PageCall) async throws
    {
        guard line.ticket == nil, let name = line.names.first?.full else { return }
        let draft = StaffOrders.Draft(.init(type: type, quantity: 1), name: name, email: line.email, .free)
        let key = try call.key(for: .addStaffOrder.with(event), choosing: .string("\(line.number) \(type) \(name)"))
        do {
            _ = try await call.runIdempotent {
                try await platform.staffOrders.add(draft, to: event, once: key, answer: StaffOrderRoutes.created)
            }
        } catch let error as DomainError {
            let reason = error.faults.first.map { "The \($0.pointer.dropFirst()) \($0.detail)." } ?? error.detail
            try refuse(
                ["Line \(line.number): \(reason) The new guests above it are added; they will not be added twice."],
                call
            )
        }
    }

    private func refuse(_ errors: [String], _ call: PageCall) throws(FormRejection) {
        var form = call.form.renewed()
        for error in errors.prefix(10) { form.refuse("names", "Names", error) }
        try form.finish()
    }
}
