internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird

/// An event's guest list, for its organizers.
struct GuestListPages: PageGroup {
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
            PageRoute("/organize/{event}/guests", for: .users, keeping: ["q"], show: show),
            PageRoute("/organize/{event}/guests.csv", for: .users) { call in
                let file = try await GuestListFile(of: call.id("event"), for: call.user(), platform.tickets.guests)
                return .other(try file.download(within: budget))
            },
        ]
    }

    private struct View: Sendable {
        let list: GuestListView
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let questions = try await platform.tickets.attendees.questions(of: event.id).questions
        let list = try await GuestListView(event, questions, call, platform)
        let view = View(list: list)
        return .page("event-guests", view, title: "Guests: " + event.details.name)
    }
}

/// One page of the guests that match `?q=`.
struct GuestListView: Sendable {
    let guests: [Row]
    let search: String?
    let more: String?

    struct Row: Sendable {
        let id: String
        let reservation: String
        let who: String
        let what: String
        let email: String?
        let answers: [Answer]
        let state: String
        let tone: String
        let isValid: Bool
        /// The time of an admission that can be undone.
        let usedAt: String?
    }

    struct Answer: Sendable {
        let label: String
        let text: String
    }

    init(_ event: Event, _ questions: [TicketQuestion], _ call: PageCall, _ platform: Platform) async throws {
        let search = call.form.text("q").map { String($0.prefix(200)) }
        let page = try await platform.tickets.guests.entries(
            of: event.id,
            matching: search ?? "",
            for: call.user(),
            call.page(limit: 50)
        )
        let clock = EventTimeFormatter(event, platform.services.now)
        self.search = search
        more = call.next(page).map { $0 + (search.map { "&q=" + URLText.encoded($0) } ?? "") }
        guests = page.items.map { entry in
            let ticket = entry.ticket
            let buyer = entry.buyerName.flatMap { $0 == entry.name || entry.name == nil ? nil : ", bought by \($0)" }
            let (state, tone): (String, String) =
                switch ticket.status {
                case .valid: ("Expected", "")
                case .used: ("In" + (ticket.use.map { " since " + clock.text($0.at) } ?? ""), "good")
                case .refunded where ticket.price.amount > 0: ("Refunded", "bad")
                case .refunded, .cancelled: ("Cancelled", "bad")
                case .suspended: ("Payment disputed", "wait")
                }
            return Row(
                id: ticket.id.description,
                reservation: ticket.reservation.description,
                who: entry.label,
                what: [entry.typeName + (buyer ?? ""), entry.seatAndPaddle].compactMap(\.self).joined(separator: ". "),
                email: entry.email,
                answers: questions.compactMap { question in
                    ticket.attendee?.answer(to: question).map { Answer(label: question.label, text: $0) }
                },
                state: state,
                tone: tone,
                isValid: ticket.status == .valid,
                usedAt: ticket.status == .used ? ticket.use?.at.description : nil
            )
        }
    }
}
