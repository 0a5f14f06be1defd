internal import APIFrame
internal import APIGiving
internal import APIKit
internal import APIPlatform
internal import KVStore

/// An event's tables and paddles, and the seats of one party.
struct SeatingPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/seating", for: .users, show: show, send: change),
            PageRoute("/organize/{event}/seating/{reservation}", for: .users, show: showParty, send: changeParty),
        ]
    }

    private struct PartyRow: Sendable {
        let id: String
        let name: String
        let details: String

        /// - Parameter count: The number of its guests in this list.
        init(_ party: SeatingChart.SeatedParty, count: Int) {
            id = party.id.description
            name = party.name ?? "No name"
            let part = count < party.guests.count ? "\(count) of " : ""
            details =
                part + DonorsText.count(party.guests.count, "guest") + (party.paddle.map { ", paddle \($0)" } ?? "")
        }
    }

    private struct TableRow: Sendable {
        let number: Int64
        let state: String
        let tone: String
        let parties: [PartyRow]
    }

    private struct View: Sendable {
        let summary: String
        let overfull: String?
        let unseated: [PartyRow]
        let tables: [TableRow]
        let withoutPaddle: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let chart = try await platform.seating.chart(of: event.id, for: call.user())
        var parties: [Int64?: [PartyRow]] = [:]
        for party in chart.parties {
            for (number, guests) in Dictionary(grouping: party.guests, by: \.ticket.tableNumber) {
                parties[number, default: []].append(PartyRow(party, count: guests.count))
            }
        }
        let tables = chart.tables.map { seated in
            TableRow(
                number: seated.table.number,
                state: "\(seated.guests.count) of \(seated.table.size)" + (seated.isOverfull ? ": overfull" : ""),
                tone: seated.isOverfull ? "bad" : seated.guests.count == seated.table.size ? "good" : "",
                parties: parties[seated.table.number] ?? []
            )
        }
        let overfull = chart.tables.filter(\.isOverfull).map { "table \($0.table.number)" }
        let (guests, missing) = (chart.guests.count, chart.parties.count { $0.paddle == nil })
        let view = View(
            summary: "\(guests - chart.unseated.count) of \(DonorsText.count(guests, "guest")) seated.",
            overfull: overfull.isEmpty ? nil : overfull.joined(separator: ", "),
            unseated: parties[nil] ?? [],
            tables: tables,
            withoutPaddle: missing == 0 ? nil : missing == 1 ? "One party has" : "\(missing) parties have"
        )
        var form = call.form
        form.suggest("\((chart.tables.last?.table.number ?? 0) + 1)", for: "first")
        form.suggest("\(chart.tables.last?.table.size ?? 10)", for: "size")
        form.suggest("1", for: "count")
        form.suggest("\(Seating.firstPaddle)", for: "paddle")
        return .page("seating", view, title: "Seating: " + event.details.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let (event, user, seating) = (try await lookup.event(call).record.id, try call.user(), platform.seating)
        switch call.form.text("step") {
        case "tables":
            let tables = try call.read(Self.tables)
            try await call.repeating { try await seating.setTables(tables, of: event, by: user) }
        case "remove":
            let number = try call.read { $0.requiredNumber("table", "Table", DiningTable.numbers) }
            try await call.repeating { try await seating.removeTable(number, of: event, by: user) }
        case "paddles":
            let first = try call.read { $0.requiredNumber("paddle", "First number", Paddle.numbers) }
            try await call.repeating { try await seating.assignPaddles(from: first, at: event, by: user) }
        default:
            guard let party = call.form.text("party").flatMap({ ReservationID($0) }) else { throw Problem.notFound() }
            let number = try call.read { $0.requiredNumber("table", "Table", DiningTable.numbers) }
            // Guests who are already seated keep their seats.
            let guests = try await seating.chart(of: event, for: user).unseated.filter {
                $0.ticket.reservation == party
            }
            let seats = guests.map { (ticket: $0.ticket.id, table: Int64?(number)) }
            try await call.repeating { try await seating.seat(seats, of: event, by: user) }
        }
        return .redirect("/organize/\(event)/seating")
    }

    private static func tables(_ form: inout Form) -> [DiningTable] {
        let first = form.requiredNumber("first", "First number", DiningTable.numbers)
        let count = form.requiredNumber("count", "How many", 1...Int64(DiningTable.limit))
        let size = form.requiredNumber("size", "Chairs at each", DiningTable.sizes)
        return (first..<first + count).map { DiningTable(number: $0, size: size) }
    }

    // MARK: One party

    private struct PartyView: Sendable {
        struct Guest: Sendable {
            let id: String
            let who: String
            let field: FormField
        }

        let name: String
        let guests: [Guest]
        let hasSeveral: Bool
    }

    private func party(_ call: PageCall) async throws -> (event: EventID, party: SeatingChart.SeatedParty) {
        let (event, id): (EventID, ReservationID) = (try await lookup.event(call).record.id, try call.id("reservation"))
        let chart = try await platform.seating.chart(of: event, for: call.user())
        guard let party = chart.parties.first(where: { $0.id == id }) else { throw Problem.notFound() }
        return (event, party)
    }

    private static func field(of guest: GuestListEntry) -> String { "table-\(guest.ticket.id)" }

    @Sendable private func showParty(_ call: PageCall) async throws -> PageReply {
        let party = try await party(call).party
        var form = call.form
        form.suggest(party.paddle.map { "\($0)" }, for: "paddle")
        for guest in party.guests { form.suggest(guest.ticket.tableNumber.map { "\($0)" }, for: Self.field(of: guest)) }
        let guests = party.guests.map { guest in
            let name = Self.field(of: guest)
            let field = FormField(
                name: name,
                value: form.text(name) ?? "",
                error: form.faults.first { $0.name == name }?.detail
            )
            return PartyView.Guest(id: guest.ticket.id.description, who: guest.label, field: field)
        }
        let view = PartyView(name: party.name ?? "No name", guests: guests, hasSeveral: guests.count > 1)
        return .page("seating-party", view, title: "Seating: " + view.name, form: form)
    }

    @Sendable private func changeParty(_ call: PageCall) async throws -> PageReply {
        let (event, party) = try await party(call)
        let (user, seating) = (try call.user(), platform.seating)
        var form = call.form
        let paddle = form.number("paddle", "Paddle", Paddle.numbers)
        let together = form.number("table", "Move all to table", DiningTable.numbers)
        var seats: [(ticket: TicketID, table: Int64?)] = []
        for guest in party.guests where together != nil || form.isTicked(Self.field(of: guest)) {
            seats.append(
                (guest.ticket.id, together ?? form.number(Self.field(of: guest), guest.label, DiningTable.numbers))
            )
        }
        try form.finish()
        if let paddle {
            try await call.repeating { try await seating.setPaddle(paddle, of: party.id, at: event, by: user) }
        }
        try await call.repeating { try await seating.seat(seats, of: event, by: user) }
        return .redirect("/organize/\(event)/seating")
    }
}
