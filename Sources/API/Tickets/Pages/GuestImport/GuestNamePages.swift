import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import APISpreadsheets

/// The page on which organizers enter many guests at once, pasted or from a file, for one party or the whole event.
///
/// Sending the form shows a preview. Nothing is saved or emailed until the organizer confirms a ``GuestImport`` that has
/// no open choice and no error. The preview's form carries the file's text, so the file is never stored.
struct GuestNamePages: OrganizerPageGroup {
    private static let maxWorkbookBytes = 2 << 20
    /// In Base64, this much text fits among a form's fields.
    private static let maxTextBytes = 512 << 10

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/guests/names",
                for: .users,
                keeping: ["order"],
                performing: [.post("/v1/events/{event}/guests/changes"), .addStaffOrder],
                show: show,
                send: send
            )
            .acceptingUpload(bytesLimit: Self.maxWorkbookBytes)
        ]
    }

    private struct View: Sendable {
        let party: String?
        let example: String
        let types: [SelectOption]
        let hasFile: Bool
        let preview: Preview?
    }

    private struct Preview: Sendable {
        let stop: GuestImport.Stop?
        let openChoices: [GuestTable.Choice]
        let otherChoices: [GuestTable.Choice]
        let errors: [String]
        let rows: [GuestImport.Row]
        /// Nil unless the import can be confirmed.
        let digest: String?
        let summary: String

        init(_ plan: GuestImport) {
            stop = plan.stop
            openChoices = plan.table.choices.filter(\.isOpen)
            otherChoices = plan.table.choices.filter { !$0.isOpen }
            errors = plan.errors
            rows = plan.rows
            digest = openChoices.isEmpty && errors.isEmpty ? plan.digest : nil
            summary =
                "This changes \(DonorsText.count(plan.changes.count, "guest")), adds \(plan.newGuests.count), "
                + "and emails \(DonorsText.count(plan.emailCount, "ticket"))."
        }
    }

    /// Returns the guests whose tickets have not ended, even if they have arrived: those of the form's order, or all.
    private func guests(of event: EventID, _ call: PageCall) async throws -> [GuestListEntry] {
        let guests = try await platform.seating.chart(of: event, for: call.user()).guests
        guard let order = call.form.text("order") else { return guests }
        let party = guests.filter { "\($0.ticket.reservation)" == order }
        if party.isEmpty { throw Problem.notFound() }
        return party
    }

    private func types(of event: EventID) async throws -> [TicketType] {
        try await platform.tickets.types.all(of: event).map(\.record).filter { $0.details.admits == 1 }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply { try await page(nil, call) }

    private func page(_ plan: GuestImport?, _ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let party = call.form.text("order") == nil ? [] : try await guests(of: event.id, call)
        let choices = try await platform.tickets.attendees.questions(of: event.id).questions.compactMap(\.choices.first)
        let view = View(
            party: party.first.map {
                "\($0.company ?? $0.buyerName ?? "This party"), \(DonorsText.count(party.count, "place"))"
            },
            example: (["Priya Nair", "priya@example.org"] + choices).joined(separator: ", "),
            types: try await types(of: event.id).map {
                SelectOption(value: "\($0.id)", text: $0.details.name, isChosen: "\($0.id)" == call.form.text("type"))
            },
            hasFile: call.form.text("fileText") != nil,
            preview: plan.map { Preview($0) }
        )
        return .page("guest-names", view, title: "Enter names: " + event.details.name, form: call.form)
    }

    @Sendable private func send(_ submitted: PageCall) async throws -> PageReply {
        let event = try await lookup.event(submitted).record.id
        var call = submitted
        let guests = try await guests(of: event, call)
        if let file = call.uploads.first?.content, !file.isEmpty {
            call.form = try await Self.form(carrying: Array(file), call)
        }
        let plan = try await plan(among: guests, at: event, call)
        let confirmed = call.form.text("confirm")
        // A confirmation that is sent again finds nothing left to do, and so has another digest.
        guard let confirmed, let digest = Preview(plan).digest, confirmed == digest || plan.count == 0 else {
            call.form = call.form.renewed()
            if confirmed != nil { call.form = call.form.withNotice("The result has changed. Check it again") }
            return try await page(plan, call)
        }
        if let stop = try await save(plan, at: event, call) {
            var rest = try await self.plan(among: self.guests(of: event, call), at: event, call)
            rest.stop = stop
            call.form = call.form.renewed()
            return try await page(rest, call)
        }
        let search = call.form.text("order").map { "&q=" + URLText.encoded($0) } ?? ""
        return .redirect("/organize/\(event)/guests?saved=\(plan.count)" + search)
    }

    // MARK: Reading

    /// Returns a form with the text of a new file, and without the answers about an earlier one.
    private static func form(carrying file: [UInt8], _ call: PageCall) async throws -> Form {
        var source = ImportSource(sheet: call.form.text("sheet"), listing: .list { GuestTable.hasHeadings($0) })
        var unread = Optional(file)
        var text: [UInt8] = []
        while let piece = try await source.next(from: { unread.take() }) {
            text += piece
            guard text.count <= maxTextBytes else {
                throw DomainError.invalid("/file", "too-large", "must have at most \(maxTextBytes >> 10) KiB of text")
            }
        }
        var form = Form(for: call.visitor, ["fileText": Base64.encodeForAddresses(text)])
        for name in ["order", "type"] { form.suggest(call.form.text(name), for: name) }
        return form
    }

    private func plan(among guests: [GuestListEntry], at event: EventID, _ call: PageCall) async throws -> GuestImport {
        let file = call.form.text("fileText").flatMap { Base64.decodeForAddresses($0) }
        let table = try GuestTable(
            file ?? Array(call.form.field("names").value.utf8),
            isTyped: file == nil,
            try await platform.tickets.attendees.questions(of: event).questions,
            answers: call.form
        )
        if table.choices.isEmpty, table.errors.isEmpty {
            try refuse("Enter a name, or choose a file with names.", call)
        }
        let isOneParty = call.form.text("order") != nil
        let type = try await types(of: event).first { !isOneParty && "\($0.id)" == call.form.text("type") }?.id
        var plan = GuestImport(table, among: guests, isOneParty: isOneParty, adding: type)
        guard plan.count <= GuestChange.limit else { return plan }
        do {
            try await platform.tickets.guests.check(
                plan.changes.map(\.change),
                adding: plan.newGuests.map(\.newGuest),
                as: type,
                at: event,
                by: call.user()
            )
        } catch let error as DomainError where error.kind != .absent {
            plan.add(error)
        }
        return plan
    }

    // MARK: Saving

    /// Issues the new guests' tickets first, because they may sell out meanwhile, and then saves everybody's details.
    ///
    /// - Returns: Nil if everything is saved.
    private func save(_ plan: GuestImport, at event: EventID, _ call: PageCall) async throws -> GuestImport.Stop? {
        var orders: [ReservationID] = []
        do {
            for start in stride(from: 0, to: plan.newGuests.count, by: StaffOrders.ordersPerCommit) {
                guard let type = plan.type else { preconditionFailure("new guests must have a ticket type") }
                let lines = Array(plan.newGuests[start...].prefix(StaffOrders.ordersPerCommit))
                orders += try await add(lines, type, to: event, call)
            }
            let guests = orders.isEmpty ? [] : try await guests(of: event, call)
            let details = zip(plan.newGuests, orders).compactMap { line, order in
                guests.first { $0.ticket.reservation == order }.map(line.change)
            }
            let changes = plan.changes.map(\.change) + details.filter { !$0.isEmpty }
            try await call.repeating {
                try await platform.tickets.guests.change(changes, as: .staff(of: event), by: call.user())
            }
            return nil
        } catch let error as DomainError {
            // All lines were checked, so the event has changed since, as when somebody has bought the last ticket.
            return GuestImport.Stop(of: plan, added: orders.count, because: error)
        }
    }

    /// Gives each line a free staff order, in one commit.
    private func add(
        _ lines: [GuestLine],
        _ type: TicketTypeID,
        to event: EventID,
        _ call: PageCall
    ) async throws -> [ReservationID] {
        let drafts = lines.map {
            StaffOrders.Draft(.init(type: type, quantity: 1), name: $0.fullName, email: $0.email, .free)
        }
        let choice = lines.map { "\($0.number) \(type) \($0.fullName)" }.joined(separator: "\n")
        let key = try call.key(for: .addStaffOrder.with(event), choosing: .string(choice))
        let response = try await call.runIdempotent {
            try await platform.staffOrders.add(all: drafts, to: event, once: key) { AddedOrders($0).response }
        }
        return try AddedOrders(from: response, count: lines.count).ids
    }

    private func refuse(_ error: String, _ call: PageCall) throws(FormRejection) -> Never {
        var form = call.form.renewed()
        form.refuse("names", "Names", error)
        throw FormRejection(form: form)
    }
}
