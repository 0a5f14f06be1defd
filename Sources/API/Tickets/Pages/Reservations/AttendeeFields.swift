import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The name and the organizer's questions for one ticket, for the partial `attendee-fields`.
struct AttendeeFields: Sendable {
    let legend: String
    let fields: [Field]

    struct Field: Sendable {
        let name: String
        let label: String
        let value: String
        let error: String?
        let isRequired: Bool
        let isText: Bool
        let isChoice: Bool
        let isCheckbox: Bool
        let isTicked: Bool
        let maxLength: Int
        let options: [Option]
    }

    struct Option: Sendable {
        let text: String
        let isChosen: Bool
    }

    /// - Parameters:
    ///   - place: The ticket's position in the form.
    ///   - attendee: The values to show unless the form was submitted.
    init(
        _ legend: String,
        place: Int,
        _ questions: TicketQuestions,
        for type: TicketTypeID,
        _ attendee: TicketAttendee?,
        _ form: Form
    ) {
        self.legend = legend
        fields = Self.asked(questions, type).map { question in
            let name = Self.name(place, question)
            let stored = question.id == 0 ? attendee?.name : attendee?.answer(to: question)
            let value = (Self.isSubmitted(form) ? form.text(name) : stored) ?? ""
            return Field(
                name: name,
                label: question.label,
                value: value,
                error: form.faults.first { $0.name == name }?.detail,
                isRequired: question.isRequired,
                isText: question.kind == .text,
                isChoice: question.kind == .choice,
                isCheckbox: question.kind == .checkbox,
                isTicked: !value.isEmpty,
                maxLength: Self.limit(question),
                options: question.choices.map { Option(text: $0, isChosen: $0 == value) }
            )
        }
    }

    /// Fills in the form of a single ticket.
    static func suggest(_ ticket: Ticket, _ questions: TicketQuestions, in form: inout Form) {
        for question in asked(questions, ticket.type) {
            let stored = question.id == 0 ? ticket.attendee?.name : ticket.attendee?.answer(to: question)
            form.suggest(stored, for: name(0, question))
            form.describe(name(0, question), label: question.label)
        }
    }

    /// Whether the form had these fields. An unticked checkbox is not sent, so a hidden field says so.
    static func isSubmitted(_ form: Form) -> Bool { form.isTicked("attendees") }

    static func isBlank(_ form: Form, place: Int) -> Bool {
        form.names(like: "guest\(place + 1)-*").allSatisfy { form.text($0) == nil }
    }

    static func read(
        _ form: inout Form,
        place: Int,
        _ questions: TicketQuestions,
        for type: TicketTypeID
    ) -> TicketAttendee {
        var attendee = TicketAttendee()
        for question in asked(questions, type) {
            let name = Self.name(place, question)
            // A pasted answer may have tabs or several spaces.
            if question.kind == .text, let text = form.text(name) {
                form.put(text.split(whereSeparator: \.isWhitespace).joined(separator: " "), for: name)
            }
            guard form.text(name) != nil else {
                if question.isRequired { form.refuse(name, question.label, missing(question.kind)) }
                continue
            }
            guard let text = form.optional(name, question.label, .text(1...limit(question))) else { continue }
            if question.kind == .choice, !question.choices.contains(text) {
                form.refuse(name, question.label, missing(.choice))
            } else if question.id == 0 {
                attendee.name = text
            } else {
                attendee.answers.append(.init(question.id, question.kind == .checkbox ? TicketQuestion.ticked : text))
            }
        }
        return attendee
    }

    /// The name comes first, as a question with the id 0.
    private static func asked(_ questions: TicketQuestions, _ type: TicketTypeID) -> [TicketQuestion] {
        [TicketQuestion(tr("Name on the ticket"), isRequired: questions.requiresNames)] + questions.questions(for: type)
    }

    private static func name(_ place: Int, _ question: TicketQuestion) -> String {
        "guest\(place + 1)-" + (question.id == 0 ? "name" : "answer\(question.id)")
    }

    private static func limit(_ question: TicketQuestion) -> Int {
        question.id == 0 ? TicketAttendee.nameLimit : TicketAttendee.answerLimit
    }

    private static func missing(_ kind: TicketQuestion.Kind) -> String {
        switch kind {
        case .text: tr("Please fill this in.")
        case .choice: tr("Please choose one of the answers.")
        case .checkbox: tr("Please tick this box.")
        }
    }
}

/// The fields for a reservation's places, for the partial `attendees`. A table's guests are named after the sale.
struct AttendeesView: Sendable {
    let guests: [AttendeeFields]
    /// Whether the fields start collapsed, because the organizer asks nothing and no name has been entered.
    let isFolded: Bool

    /// Returns nil if all places are at tables.
    init?(_ reservation: Reservation, _ catalog: EventCatalog, _ form: Form, _ platform: Platform) async throws {
        let questions = try await platform.tickets.attendees.questions(of: reservation.event)
        let named = reservation.typesOfPlaces.enumerated().filter { !reservation.isNamedLater($0.offset) }
        if named.isEmpty { return nil }
        let guests = named.map { place, type in
            let legend = tr("Ticket \(place + 1): \(catalog.name(type))")
            return AttendeeFields(legend, place: place, questions, for: type, reservation.attendee(at: place), form)
        }
        self.guests = guests
        isFolded = questions.isEmpty && guests.allSatisfy { $0.fields[0].value.isEmpty }
    }

    /// Stores the names and answers of a submitted form while the places are still held.
    static func save(_ call: PageCall, _ id: ReservationID, _ platform: Platform) async throws {
        guard AttendeeFields.isSubmitted(call.form) else { return }
        let shown = try await platform.tickets.reservations.reservation(id, for: call.user())
        guard shown.status == .held else { return }
        let questions = try await platform.tickets.attendees.questions(of: shown.reservation.event)
        let attendees = try call.read { form in
            shown.reservation.typesOfPlaces.enumerated().map { place, type in
                if shown.reservation.isNamedLater(place) {
                    return shown.reservation.attendee(at: place) ?? TicketAttendee()
                }
                return AttendeeFields.read(&form, place: place, questions, for: type)
            }
        }
        let stored = attendees.indices.map { shown.reservation.attendee(at: $0) ?? TicketAttendee() }
        guard attendees != stored else { return }
        do {
            try await call.repeating {
                try await platform.tickets.attendees.setAttendees(attendees, of: id, by: call.user())
            }
        } catch let error as DomainError where ReservationPages.stateErrorCodes.contains(where: error.matches) {
            // A second submission has overtaken this one. The payment that follows reports the state.
        }
    }
}
