import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// An event's tables, the parties that have none yet, and paddles. Single guests are seated in the guest list.
struct SeatingPages: OrganizerPageGroup {
    private static let seatsPerCommit = 200

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/seating",
                for: .users,
                performing: [
                    .post("/v1/events/{event}/tables"), .delete("/v1/events/{event}/tables/{table}"),
                    .post("/v1/events/{event}/paddles"), .post("/v1/events/{event}/seats"),
                ],
                show: show,
                send: change
            )
        ]
    }

    private struct PartyRow: Sendable {
        let id: String
        let name: String
        let details: String
        let field: FormField

        /// - Parameter guests: The party's guests at one table, or those without a seat.
        init(_ party: SeatingChart.SeatedParty, _ guests: [GuestListEntry], _ form: Form) {
            id = party.id.description
            name = guests[0].company ?? party.name ?? "No name"
            let part = guests.count < party.guests.count ? "\(guests.count) of " : ""
            let names = guests.compactMap(\.name).joined(separator: ", ")
            details =
                part + DonorsText.count(party.guests.count, "guest") + (guests[0].isUnpaid ? ", unpaid" : "")
                + (names.isEmpty || names == name ? "" : ": " + names)
            let key = "table-\(party.id)"
            field = FormField(
                name: key,
                value: form.text(key) ?? "",
                error: form.faults.first { $0.name == key }?.detail
            )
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
        let opensTables: Bool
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
                parties[number, default: []].append(PartyRow(party, guests, call.form))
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
        let guests = chart.guests.count
        let missing = chart.guests.count { $0.paddle == nil }
        let view = View(
            summary: "\(guests - chart.unseated.count) of \(DonorsText.count(guests, "guest")) seated",
            opensTables: tables.isEmpty || call.form.text("step") == "tables",
            overfull: overfull.isEmpty ? nil : overfull.joined(separator: ", "),
            unseated: parties[nil] ?? [],
            tables: tables,
            withoutPaddle: missing == 0 ? nil : missing == 1 ? "One guest has" : "\(missing) guests have"
        )
        var form = call.form
        form.suggest("\((chart.tables.last?.table.number ?? 0) + 1)", for: "first")
        form.suggest("\(chart.tables.last?.table.size ?? 10)", for: "size")
        form.suggest("1", for: "count")
        form.suggest("\(Seating.firstPaddle)", for: "paddle")
        return .page("seating", view, title: "Seating: " + event.details.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record.id
        let user = try call.user()
        let seating = platform.seating
        switch call.form.text("step") {
        case "tables":
            let tables = try call.read(Self.tables)
            try await call.repeating { try await seating.setTables(tables, of: event, by: user) }
        case "remove":
            let number = try call.read { $0.requiredNumber("table", "Table", DiningTable.numbers) }
            try await call.repeating { try await seating.removeTable(number, of: event, by: user) }
        case "paddles":
            let first = try call.read { $0.requiredNumber("paddle", "First number", Paddle.numbers) }
            try await call.repeating { try await seating.assignGuestPaddles(from: first, at: event, by: user) }
        default:
            let chart = try await seating.chart(of: event, for: user)
            let seats = try call.read { Self.seats(&$0, chart) }
            for start in stride(from: 0, to: seats.count, by: Self.seatsPerCommit) {
                let batch = Array(seats[start...].prefix(Self.seatsPerCommit))
                try await call.repeating { try await seating.seat(batch, of: event, by: user) }
            }
        }
        return .redirect("/organize/\(event)/seating")
    }

    /// Reads the table typed for each party, and assigns it to the party's guests who have no seat yet.
    private static func seats(_ form: inout Form, _ chart: SeatingChart) -> [(ticket: TicketID, table: Int64?)] {
        chart.parties.flatMap { party -> [(ticket: TicketID, table: Int64?)] in
            let field = "table-\(party.id)"
            let label = party.name ?? "Table"
            guard let number = form.number(field, label, DiningTable.numbers) else { return [] }
            if !chart.tables.contains(where: { $0.table.number == number }) {
                form.refuse(field, label, "There is no table \(number). Add it first, or enter another.")
            }
            return party.guests.filter { $0.ticket.tableNumber == nil }.map { ($0.ticket.id, number) }
        }
    }

    private static func tables(_ form: inout Form) -> [DiningTable] {
        let first = form.requiredNumber("first", "First number", DiningTable.numbers)
        let count = form.requiredNumber("count", "How many", 1...Int64(DiningTable.limit))
        let size = form.requiredNumber("size", "Chairs at each", DiningTable.sizes)
        return (first..<first + count).map { DiningTable(number: $0, size: size) }
    }
}
