import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// An event's guest list, in the office and at the door. It is one form: every button first saves the edited rows. The
/// office's list and the CSV file are for organizers, and the door's list is for all of the event's staff. Door staff
/// can admit guests, undo an admission and change names. Only organizers can change other details or email tickets.
struct GuestListPages: PageGroup {
    /// The query parameters that keep the search, the filters and the door's name across requests.
    private static let kept = ["q", "arrival", "table", "gate"]

    private let lookup: OrganizerLookup
    private let budget: MemoryBudget

    private var platform: Platform { lookup.platform }

    init?(_ services: PageServices) {
        guard let lookup = OrganizerLookup(services) else { return nil }
        self.lookup = lookup
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/guests",
                for: .users,
                keeping: Self.kept,
                performing: [
                    .post("/v1/events/{event}/guests/changes"), .sendTickets, .put("/v1/tickets/{ticket}/check-in"),
                    .delete("/v1/tickets/{ticket}/check-in"),
                ],
                show: show,
                send: act
            ),
            PageRoute(
                "/events/{event}/door/guests",
                for: .users,
                keeping: Self.kept,
                performing: [
                    .post("/v1/events/{event}/guests/changes"), .sendTickets, .put("/v1/tickets/{ticket}/check-in"),
                    .delete("/v1/tickets/{ticket}/check-in"),
                ],
                show: show,
                send: act
            ),
            PageRoute("/organize/{event}/guests.csv", for: .users) { call in
                let file = try await GuestListFile(of: call.id("event"), for: call.user(), platform.tickets.guests)
                return .other(try file.download(within: budget))
            },
        ]
    }

    private static func isAtDoor(_ call: PageCall) -> Bool { call.request.uri.path.hasSuffix("/door/guests") }

    private func event(_ call: PageCall) async throws -> Event {
        guard Self.isAtDoor(call) else { return try await lookup.event(call).record }
        try await platform.tickets.doors.requireStaff(call.user(), of: call.id("event"))
        return try await platform.events.event(call.id("event")).record
    }

    private static func search(_ form: Form) -> String { String((form.text("q") ?? "").prefix(200)) }

    /// The query that shows the same rows again. If an edit has removed the search's last match, as a substitute's name
    /// does, it shows that guest's party.
    private func query(_ call: PageCall, _ event: EventID, edited: TicketID?) async throws -> String {
        var form = call.form
        if let edited, case let search = Self.search(form), !search.isEmpty {
            let guests = platform.tickets.guests
            let user = try call.user()
            let found = try await guests.entries(of: event, matching: search, for: user, PageRequest(limit: 1))
            if found.items.isEmpty, found.next == nil,
                let guest = try await guests.entry(edited, of: event, for: user)
            {
                form.put("\(guest.ticket.reservation)", for: "q")
                return form.query(Self.kept)
            }
        }
        let cursor = call.query["cursor"].map { ["cursor=" + URLText.encoded($0)] } ?? []
        return ([form.query(Self.kept)].filter { !$0.isEmpty } + cursor).joined(separator: "&")
    }

    // MARK: Showing

    private struct View: Sendable {
        let event: String
        let path: String
        let action: String
        let gateQuery: String
        let isAtDoor: Bool
        let isOrganizer: Bool
        let warning: String?
        let notes: [String]
        let isFiltered: Bool
        /// Whether more than the search narrows the list.
        let hasFilter: Bool
        let tables: [SelectOption]
        let parties: [GuestListParty]
        let count: String
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await event(call)
        let guests = platform.tickets.guests
        let isAtDoor = Self.isAtDoor(call)
        let isOrganizer = try await isAtDoor ? guests.isOrganizer(call.user(), of: event) : true
        let questions = try await platform.tickets.attendees.questions(of: event.id)
        let search = Self.search(call.form)
        let table = call.form.text("table")
        let filter = GuestFilter(
            arrival: call.form.text("arrival").flatMap(GuestFilter.Arrival.init),
            table: table.map { Int64($0) }
        )
        // The whole page must fit into one form.
        let limit = isAtDoor || questions.questions.count > 3 ? 50 : 80
        let page = try await guests.entries(
            of: event.id,
            matching: search,
            filter,
            for: call.user(),
            call.page(limit: limit)
        )
        let numbers = try await guests.tableNumbers(of: event.id).map { "\($0)" }
        let choices = numbers.isEmpty ? [] : [("none", "Without a seat")] + numbers.map { ($0, "Table \($0)") }
        let form = call.form.editing {
            Self.suggest(page.items.filter(\.isChangeable), isOrganizer ? questions : nil, in: &$0)
        }
        let rows = GuestListParty.Context(
            questions: isOrganizer ? questions : nil,
            hasSeats: !numbers.isEmpty || page.items.contains { $0.paddle != nil || $0.ticket.tableNumber != nil },
            clock: EventTimeFormatter(event, platform.services.now),
            form: form
        )
        let view = View(
            event: event.id.description,
            path: call.request.uri.path,
            action: call.rowAction,
            gateQuery: URLText.encoded(DoorPages.gate(call)),
            isAtDoor: isAtDoor,
            isOrganizer: isOrganizer,
            warning: isAtDoor || call.query["admitted"] != nil ? event.doorWarning(at: platform.services.now) : nil,
            notes: call.request.isRead ? try await notes(call, event.id, page.items) : [],
            isFiltered: !search.isEmpty || filter != GuestFilter(),
            hasFilter: filter != GuestFilter(),
            tables: choices.map { SelectOption(value: $0, text: $1, isChosen: $0 == table) },
            parties: GuestListParty.all(page.items, rows),
            count: DonorsText.count(page.items.count(where: \.isChangeable), "guest"),
            more: call.next(page).map { $0 + "&" + call.form.query(Self.kept) }
        )
        let title = "Guests: " + event.details.name
        return .page("guest-list", view, title: title, form: form, style: isAtDoor ? "door" : nil)
    }

    private static func suggest(_ entries: [GuestListEntry], _ questions: TicketQuestions?, in form: inout Form) {
        for entry in entries { GuestFields.Details(entry, questions).suggest("\(entry.ticket.id)", in: &form) }
    }

    /// Reports what the last action has done.
    private func notes(_ call: PageCall, _ event: EventID, _ shown: [GuestListEntry]) async throws -> [String] {
        var notes: [String] = []
        func count(_ name: String, _ noun: String) -> String? {
            call.query[name].flatMap { Int($0) }.map { DonorsText.count($0, noun) }
        }
        if let saved = count("saved", "guest") { notes.append("Saved: \(saved).") }
        // Warn about a shared paddle: after a mistyped number, the wrong person would be asked to pay.
        for number in (call.query["paddles"] ?? "").split(separator: ",").prefix(GuestList.mailsLimit) {
            let sharing = try await platform.tickets.guests
                .entries(of: event, matching: String(number), for: call.user(), PageRequest(limit: 10))
                .items.filter { $0.paddle == Int64(number) }.map(\.label)
            if sharing.count > 1 { notes.append("Paddle \(number) is shared: \(sharing.joined(separator: ", ")).") }
        }
        if let mails = count("mails", "email") { notes.append("Sending \(mails). Guests without an address get none.") }
        let admitted = Self.tickets(in: call.query["admitted"])
        if !admitted.isEmpty {
            let entries = try await platform.tickets.guests.entries(admitted, of: event, for: call.user())
            let seats = Set(entries.compactMap(\.ticket.tableNumber)).sorted().map { "table \($0)" }
            let parts =
                entries.count == 1
                ? [entries[0].label, entries[0].seatAndPaddle ?? ""]
                : [DonorsText.count(entries.count, "guest"), CountText.capital(seats.joined(separator: ", "))]
            let unpaid = entries.contains(where: \.isUnpaid) ? ["Unpaid"] : []
            notes.append("Come in: " + (parts + unpaid).filter { !$0.isEmpty }.joined(separator: ". ") + ".")
        }
        if let refused = count("refused", "ticket") {
            notes.append("Not let in: \(refused), already used or not valid.")
        }
        if call.query["undone"] != nil {
            notes.append("Undone. The ticket can be used again.")
        } else if notes.isEmpty, Self.isAtDoor(call), let first = shown.first?.ticket.id,
            first == call.form.text("q").flatMap(TicketID.init(typed:))
        {
            notes.append("This is the ticket’s number, not its code. Ask for the guest’s name before you let them in.")
        }
        return notes
    }

    // MARK: Acting

    private static func tickets(in text: String?) -> [TicketID] {
        (text ?? "").split(separator: ",").prefix(GuestList.mailsLimit).compactMap { TicketID(String($0)) }
    }

    /// The ticked guests, those of the ticked parties, or all.
    private static func selected(_ form: Form) -> [TicketID] {
        let ticked = Set(form.names(like: "select-*").flatMap { tickets(in: form.text($0)) })
        return rows(form).filter { form.isTicked("all") || ticked.contains($0) }
    }

    private static func rows(_ form: Form) -> [TicketID] {
        form.names(like: "guest*").filter { $0.hasSuffix("-shown") }.prefix(GuestList.mailsLimit).compactMap {
            TicketID(String($0.dropFirst("guest".count).dropLast("-shown".count)))
        }
    }

    private static func changes(
        of entries: [GuestListEntry],
        _ form: inout Form
    ) -> [(key: String, change: GuestChange)] {
        let step = form.text("step")
        let selected = selected(form)
        if step != nil, selected.isEmpty { form.refuse("all", "Guests", "Tick at least one guest first.") }
        let table = step == "seat" ? form.requiredNumber("seat", "Seat at table", DiningTable.numbers) : nil
        let guests = entries.map { ("\($0.ticket.id)", $0.ticket.id, $0.ticket.guestNumber) }
        return GuestFields.changes(of: guests, &form).compactMap { key, typed in
            var change = typed
            if let table, selected.contains(change.ticket) { change.table = table }
            return change.isEmpty ? nil : (key: key, change: change)
        }
    }

    /// Reads only the rows that may change, because most submissions just let a guest in.
    private func saveChanges(at event: Event, _ call: PageCall) async throws -> [(key: String, change: GuestChange)] {
        let guests = platform.tickets.guests
        let user = try call.user()
        let edited = call.form.changedNames.filter { !$0.hasSuffix("-shown") }
        let seated = call.form.text("step") == "seat" ? Self.selected(call.form) : []
        let ids = Self.rows(call.form).filter { id in
            seated.contains(id) || edited.contains { $0.hasPrefix("guest\(id)-") }
        }
        if ids.isEmpty { return try call.read { Self.changes(of: [], &$0) } }
        let isOrganizer = try await Self.isAtDoor(call) ? guests.isOrganizer(user, of: event) : true
        let questions = isOrganizer ? try await platform.tickets.attendees.questions(of: event.id) : nil
        let entries = try await guests.entries(ids, of: event.id, for: user)
        let stored: PageCall.StoredFields = { form in
            Self.suggest(try await guests.entries(ids, of: event.id, for: user), questions, in: &form)
        }
        return try await call.savingChanges(to: stored) { call in
            let changes = try call.read { Self.changes(of: entries, &$0) }
            try await GuestFields.save(changes, as: .staff(of: event.id), call, platform)
            return changes
        }
    }

    @Sendable private func act(_ call: PageCall) async throws -> PageReply {
        let found = try await event(call)
        let event = found.id
        let form = call.form
        let changes = try await saveChanges(at: found, call)
        var results = changes.isEmpty ? [] : ["saved=\(changes.count)"]
        let paddles = Set(changes.compactMap { $0.change.paddle ?? nil }).sorted().map(String.init)
        if !paddles.isEmpty { results.append("paddles=" + paddles.joined(separator: ",")) }
        let step = form.text("step")
        results += try await admit(
            step == "admit" ? Self.selected(form) : Self.tickets(in: form.text("admit")),
            event,
            call
        )
        if step == "mail" { results.append("mails=\(try await mail(Self.selected(form), event, call))") }
        if let parts = form.text("undo")?.split(separator: " "), parts.count == 2 {
            guard let id = TicketID(String(parts[0])), let usedAt = Instant(rfc3339: String(parts[1])),
                try await platform.tickets.guests.entry(id, of: event, for: call.user()) != nil
            else { throw Problem.notFound() }
            try await call.repeating {
                try await platform.tickets.doors.undoAdmission(id, usedAt: usedAt, by: call.user())
            }
            results.append("undone=1")
        }
        let rows = try await self.query(call, event, edited: changes.first.flatMap { TicketID($0.key) })
        let query = ([rows] + results).filter { !$0.isEmpty }.joined(separator: "&")
        return .redirect(call.request.uri.path + (query.isEmpty ? "" : "?" + query))
    }

    private func admit(_ ids: [TicketID], _ event: EventID, _ call: PageCall) async throws -> [String] {
        if ids.isEmpty { return [] }
        var admitted: [String] = []
        let gate = DoorPages.gate(call)
        for entry in try await platform.tickets.guests.entries(ids, of: event, for: call.user()) {
            var result = ScanResult.unknown
            try await call.repeating {
                result = try await platform.tickets.doors.admit(
                    entry.ticket.id,
                    gate: gate,
                    nonce: call.form.attempt,
                    by: call.user()
                )
            }
            // A form from before an undo gets its recorded result, which no longer holds.
            guard case .known(let scan) = result, scan.result == .valid, scan.undoneAt == nil else { continue }
            admitted.append("\(scan.ticket)")
        }
        return (admitted.isEmpty ? [] : ["admitted=" + admitted.joined(separator: ",")])
            + (admitted.count == ids.count ? [] : ["refused=\(ids.count - admitted.count)"])
    }

    private func mail(_ ids: [TicketID], _ event: EventID, _ call: PageCall) async throws -> Int {
        var count = 0
        let key = try call.key(for: .sendTickets.with(event), choosing: .array(ids.map { .string("\($0)") }))
        let response = try await call.runIdempotent {
            try await platform.tickets.guests.send(
                ids,
                as: .staff(of: event),
                once: key,
                answer: GuestChangeRoutes.sent
            )
        }
        // The response's JSON has only one number, the count of emails, so its digits are read without parsing.
        for digit in response.content where (48...57).contains(digit) { count = 10 * count + Int(digit - 48) }
        return count
    }
}
