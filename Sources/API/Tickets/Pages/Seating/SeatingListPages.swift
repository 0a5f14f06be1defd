import APIGiving
import APIPageFramework
import APISiteServices
import Hummingbird
import KVStore

/// Lists to print for the night: guests by last name and by table, the answers for the kitchen, and place cards.
struct SeatingListPages: OrganizerPageGroup {
    private static let kinds = [("name", "By name"), ("table", "By table"), ("meal", "Meals"), ("card", "Place cards")]

    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organize/{event}/seating/lists", for: .users, show: show)] }

    private struct View: Sendable {
        let headline: String
        let eventName: String
        let columns: [String]
        let sections: [Section]
        let cards: [Row]
        let filters: [MenuLink]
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
        let kind = call.query["by"] ?? "name"
        let filters = Self.kinds.map {
            MenuLink(address: "\(call.request.uri.path)?by=\($0)", text: $1, isCurrent: $0 == kind)
        }
        func view(_ headline: String, _ columns: [String], _ sections: [Section], cards: [Row] = []) -> PageReply {
            let view = View(
                headline: headline,
                eventName: event.details.name,
                columns: columns,
                sections: sections,
                cards: cards,
                filters: filters
            )
            return .page("seating-list", view, title: "\(headline): \(event.details.name)")
        }
        switch kind {
        case "table":
            let sections = groups.map { title, guests in
                let rows = Self.byLastName(guests).map {
                    Row(head: $0.label, cells: [$0.company ?? $0.buyerName ?? "", Self.text($0.paddle)])
                }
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
        case "card":
            let cards = groups.flatMap { Self.byLastName($0.guests) }.map {
                Row(head: $0.label, cells: [$0.ticket.tableNumber.map { "Table \($0)" }].compactMap(\.self))
            }
            return view("Place cards", [], [], cards: cards)
        default:
            let rows = Self.byLastName(chart.guests).map { guest in
                let name = guest.guestName.map { $0.first.isEmpty ? $0.last : "\($0.last), \($0.first)" }
                let remarks = [guest.isUnpaid ? "Unpaid" : nil, guest.ticket.note].compactMap(\.self)
                let cells = [
                    Self.text(guest.ticket.tableNumber), Self.text(guest.paddle), remarks.joined(separator: ". "),
                ]
                return Row(head: name ?? guest.label, cells: cells)
            }
            return view("Guests by name", ["Guest", "Table", "Paddle", "Note"], [Section(title: nil, rows: rows)])
        }
    }

    /// Sorts guests by last name. A guest without a name follows their host.
    private static func byLastName(_ guests: [GuestListEntry]) -> [GuestListEntry] {
        guests.map { (order: $0.guestName?.sortKey ?? GuestName($0.buyerName ?? "").sortKey + "\t", guest: $0) }
            .sorted { $0.order < $1.order }.map(\.guest)
    }

    private static func text(_ number: Int64?) -> String { number.map { "\($0)" } ?? "–" }

    /// Counts each answer. Waiters need names too, so an answer of up to 12 guests lists them.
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
