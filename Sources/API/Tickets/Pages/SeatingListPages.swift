internal import APIFrame
internal import APIGiving
internal import APIPlatform
internal import KVStore

/// Lists to print for the night: guests by name, guests by table, and the answers of each table for the kitchen.
struct SeatingListPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organize/{event}/seating/lists", for: .users, show: show)] }

    private struct View: Sendable {
        let headline: String
        let eventName: String
        let columns: [String]
        let sections: [Section]
    }

    private struct Section: Sendable {
        let title: String?
        let rows: [Row]
    }

    private struct Row: Sendable {
        let head: String
        let cells: [String]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let chart = try await platform.seating.chart(of: event.id, for: call.user())
        let groups =
            (chart.tables.map { (title: "Table \($0.table.number)", guests: $0.guests) }
            + [(title: "Without a seat", guests: chart.unseated)]).filter { !$0.guests.isEmpty }
        func view(_ headline: String, _ columns: [String], _ sections: [Section]) -> PageReply {
            let view = View(headline: headline, eventName: event.details.name, columns: columns, sections: sections)
            return .page("seating-list", view, title: "\(headline): \(event.details.name)")
        }
        switch call.query["by"] {
        case "table":
            let sections = groups.map { title, guests in
                let rows = guests.map { Row(head: $0.label, cells: [$0.buyerName ?? "", Self.text($0.paddle)]) }
                return Section(title: title, rows: rows)
            }
            return view("Guests by table", ["Guest", "Party", "Paddle"], sections)
        case "meal":
            let questions = try await platform.tickets.attendees.questions(of: event.id).questions
            let sections = ([(title: "All tables", guests: chart.guests)] + groups).map { title, guests in
                Section(
                    title: "\(title): \(DonorsText.count(guests.count, "guest"))",
                    rows: Self.answers(of: guests, to: questions)
                )
            }
            return view("Meals by table", ["Answer", "Count", "Who"], sections)
        default:
            let sorted = chart.guests.map { (order: $0.label.searchable, guest: $0) }.sorted { $0.order < $1.order }
                .map(\.guest)
            let rows = sorted.map {
                Row(head: $0.label, cells: [Self.text($0.ticket.tableNumber), Self.text($0.paddle)])
            }
            return view("Guests by name", ["Guest", "Table", "Paddle"], [Section(title: nil, rows: rows)])
        }
    }

    private static func text(_ number: Int64?) -> String { number.map { "\($0)" } ?? "–" }

    /// Counts each answer. Waiters need the names too, but not for a whole room.
    private static func answers(of guests: [GuestListEntry], to questions: [TicketQuestion]) -> [Row] {
        questions.flatMap { question -> [Row] in
            let asked = guests.filter { question.type ?? $0.ticket.type == $0.ticket.type }
            let groups = Dictionary(grouping: asked) { $0.ticket.attendee?.answer(to: question) ?? "" }
            let answers = groups.keys.filter { !$0.isEmpty }.sorted() + (question.kind == .choice ? [""] : [])
            return answers.compactMap { answer in
                guard let group = groups[answer] else { return nil }
                let names = group.count > 12 ? "" : group.map(\.label).joined(separator: ", ")
                return Row(
                    head: "\(question.label) – \(answer.isEmpty ? "no answer" : answer)",
                    cells: ["\(group.count)", names]
                )
            }
        }
    }
}
