import APIPageFramework
import APISiteServices

/// The guests of one order on a page of the guest list.
struct GuestListParty: Sendable {
    struct Context {
        /// Nil for door staff, who can only change names.
        let questions: TicketQuestions?
        /// Whether the event uses tables or paddles. If not, the rows have no inputs for them.
        let hasSeats: Bool
        let clock: EventTimeFormatter
        let form: Form
    }

    struct Row: Sendable {
        let id: String
        let who: String
        let lines: [String]
        let state: String
        let tone: String
        /// What staff should attend to.
        let warnings: [String]
        let isValid: Bool
        /// The ticket and the time of an admission that can be undone.
        let undo: String?
        let isSelected: Bool
        /// False only for a place at a table that its buyer has neither named nor handed out.
        let isNamed: Bool
        /// Whether the organization holds the ticket for a guest who has no email address. Staff can then print it.
        let isKept: Bool
        /// Nil if the ticket is cancelled or refunded.
        let guest: GuestFields?
    }

    let order: String
    /// Nil if the page has only one of its guests.
    let title: String?
    let tickets: String
    /// Whether the checkbox of the whole order is ticked.
    let isChosen: Bool
    /// The tickets that can be admitted together, if there are several.
    let expected: String?
    let expectedCount: Int
    let guests: [Row]

    static func all(_ entries: [GuestListEntry], _ context: Context) -> [Self] {
        var seen: Set<ReservationID> = []
        let groups = Dictionary(grouping: entries, by: \.ticket.reservation)
        return entries.map(\.ticket.reservation).filter { seen.insert($0).inserted }.compactMap { order in
            groups[order].map { Self(order, $0, context) }
        }
    }

    private init(_ id: ReservationID, _ entries: [GuestListEntry], _ context: Context) {
        let valid = entries.filter { $0.ticket.status == .valid }.map { "\($0.ticket.id)" }
        order = "\(id)"
        title = entries.count > 1 ? entries[0].company ?? entries[0].buyerName ?? "Order \(id)" : nil
        tickets = entries.map { "\($0.ticket.id)" }.joined(separator: ",")
        isChosen = context.form.isTicked("select-\(id)")
        expected = valid.count > 1 ? valid.joined(separator: ",") : nil
        expectedCount = valid.count
        guests = entries.map { Self.row($0, context) }
    }

    private static func row(_ entry: GuestListEntry, _ context: Context) -> Row {
        let ticket = entry.ticket
        let (state, tone): (String, String) =
            switch ticket.status {
            case .valid: ("Expected", "")
            case .used: ("In" + (ticket.use.map { " since " + context.clock.text($0.at) } ?? ""), "good")
            case .refunded, .cancelled: ("Cancelled", "bad")
            case .suspended: ("Payment disputed", "wait")
            }
        let questions = context.questions?.questions(for: ticket.type) ?? []
        let email = entry.hasOwnAddress ? entry.email : nil
        var details = GuestFields.Details(entry, context.questions)
        if !context.hasSeats {
            details.table = nil
            details.paddle = nil
        }
        let buyer = entry.buyerName.flatMap { $0 == entry.name || entry.name == nil ? nil : "bought by \($0)" }
        let lines: [String?] = [
            [entry.typeName, buyer, entry.company].compactMap(\.self).joined(separator: ", "),
            entry.seatAndPaddle, email, ticket.note,
        ]
        let answers = questions.map { question in
            ticket.attendee?.answer(to: question).map { "\(question.label) – \($0)" }
        }
        let warnings = [
            (entry.isUnpaid, "Unpaid"), (entry.mail?.isFailure == true, "Email not delivered"),
            (entry.mail == .delayed, "Email delayed"),
            (entry.name != nil && zip(questions, answers).contains { $0.isRequired && $1 == nil }, "Answers missing"),
        ]
        let isChangeable = entry.isChangeable
        return Row(
            id: "\(ticket.id)",
            who: entry.label,
            lines: (lines + answers).compactMap(\.self),
            state: state,
            tone: tone,
            warnings: isChangeable ? warnings.filter(\.0).map(\.1) : [],
            isValid: ticket.status == .valid,
            undo: ticket.status == .used ? ticket.use.map { "\(ticket.id) \($0.at)" } : nil,
            isSelected: context.form.isTicked("select-\(ticket.id)"),
            isNamed: entry.name != nil || !ticket.isWithHost,
            isKept: ticket.isKeptByOrganization && ticket.status == .valid,
            guest: isChangeable
                ? GuestFields("\(ticket.id)", guestNumber: ticket.guestNumber, details, context.form) : nil
        )
    }
}

extension GuestListEntry {
    var isChangeable: Bool { ticket.isLive || ticket.status == .suspended }
}

extension GuestFields.Details {
    /// - Parameter questions: Nil for door staff, who can change only names.
    init(_ entry: GuestListEntry, _ questions: TicketQuestions?) {
        let ticket = entry.ticket
        self.init(name: entry.guestName, attendee: ticket.attendee)
        guard let questions else { return }
        self.questions = questions.questions(for: ticket.type)
        email = entry.hasOwnAddress ? entry.email ?? "" : ""
        note = ticket.note ?? ""
        table = .some(ticket.tableNumber)
        paddle = .some(entry.paddle)
    }
}
