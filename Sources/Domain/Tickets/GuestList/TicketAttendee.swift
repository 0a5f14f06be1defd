package import DomainCore

/// The person that a ticket is for, with their answers to the organizer's questions.
///
/// The attendee is stored in the reservation while the places are held, and moves into the ticket with the sale.
package struct TicketAttendee: Record, Hashable {
    package var name: String?
    /// The last name, which is the end of ``name``. It is set only if ``GuestName`` would split the name differently.
    var lastName: String?
    package var answers: [Answer]
    package var unknownFields = UnknownFields()

    package static let nameLimit = 200
    package static let answerLimit = 500
    /// The maximum size of all attendees of one request, in bytes. It keeps a reservation far below the store's limit
    /// for a value.
    static let bytesLimit = 64 << 10

    package struct Answer: Record, Hashable {
        package let question: UInt64
        package let text: String
        package var unknownFields = UnknownFields()

        package init(_ question: UInt64, _ text: String) {
            self.question = question
            self.text = text
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            question = try reader.number(1)
            text = try reader.text(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.number(1, question)
            writer.text(2, text)
        }
    }

    package init(name: String? = nil, answers: [Answer] = []) {
        self.name = name
        self.answers = answers
    }

    package var isEmpty: Bool { name == nil && answers.isEmpty }

    package func answer(to question: TicketQuestion) -> String? { answers.first { $0.question == question.id }?.text }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(ifPresent: 1)
        answers = try reader.records(2)
        lastName = try reader.text(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.records(2, answers)
        writer.text(3, lastName)
    }
}

extension TicketQuestions {
    /// Validates attendees, and returns them with each choice spelled as the organizer wrote it.
    ///
    /// - Parameters:
    ///   - types: The ticket type of each attendee.
    ///   - mayStayEmpty: Returns whether the attendee at a position may be left empty despite required answers.
    ///   - pointer: Returns the JSON pointer of the attendee at a position.
    @inline(never)
    func checked(
        _ attendees: [TicketAttendee],
        types: [TicketTypeID],
        mayStayEmpty: (Int) -> Bool = { _ in false },
        at pointer: (Int) -> String
    ) throws(DomainError) -> [TicketAttendee] {
        var faults = ValidationErrorCollector()
        if attendees.count != types.count {
            faults.add("/attendees", "out-of-range", "must be \(types.count): one for each place")
        } else if attendees.reduce(0, { $0 + $1.encoded.count }) > TicketAttendee.bytesLimit {
            faults.add("/attendees", "too-long", "must have at most \(TicketAttendee.bytesLimit) bytes in total")
        }
        try faults.finish()
        let result = attendees.indices.map { place in
            if attendees[place].isEmpty, mayStayEmpty(place) { return attendees[place] }
            return checked(attendees[place], types[place], at: pointer(place), &faults)
        }
        try faults.finish()
        return result
    }

    private func checked(
        _ attendee: TicketAttendee,
        _ type: TicketTypeID,
        at pointer: String,
        _ faults: inout ValidationErrorCollector
    ) -> TicketAttendee {
        if let name = attendee.name {
            faults.check(pointer + "/name", name, characters: 1...TicketAttendee.nameLimit)
        } else if requiresNames {
            faults.add(pointer + "/name", "missing", "is required")
        }
        var result = TicketAttendee(name: attendee.name)
        for (position, answer) in attendee.answers.enumerated() where answer.text.isEmpty {
            faults.check(pointer + "/answers/\(position)/answer", "", characters: 1...TicketAttendee.answerLimit)
        }
        result.answers = checked(changed: attendee.answers, type, at: pointer, &faults)
        for question in questions(for: type) where question.isRequired && result.answer(to: question) == nil {
            faults.add(pointer + "/answers", "missing", "must answer question \(question.id): \(question.label)")
        }
        return result
    }

    /// Validates changed answers, and returns them with each choice spelled as the organizer wrote it. An empty text
    /// stands for no answer.
    func checked(
        changed answers: [TicketAttendee.Answer],
        _ type: TicketTypeID,
        at pointer: String,
        _ faults: inout ValidationErrorCollector
    ) -> [TicketAttendee.Answer] {
        let asked = questions(for: type)
        var result = TicketAttendee()
        for (position, answer) in answers.enumerated() {
            let pointer = pointer + "/answers/\(position)"
            guard let question = asked.first(where: { $0.id == answer.question }), result.answer(to: question) == nil
            else {
                faults.add(pointer + "/questionId", "unknown-question", "must be a question for the ticket, named once")
                continue
            }
            guard question.kind != .text, !answer.text.isEmpty else {
                faults.check(pointer + "/answer", answer.text, characters: 0...TicketAttendee.answerLimit)
                result.answers.append(answer)
                continue
            }
            let choices = question.kind == .choice ? question.choices : [TicketQuestion.ticked]
            let choice = choices.first { $0.searchable == answer.text.searchable }
            if choice == nil {
                faults.add(pointer + "/answer", "unknown-choice", "must be one of " + choices.joined(separator: ", "))
            }
            result.answers.append(.init(question.id, choice ?? answer.text))
        }
        return result.answers
    }

    /// Returns whether an attendee has everything that is required.
    package func isAnswered(by attendee: TicketAttendee?, for type: TicketTypeID) -> Bool {
        (!requiresNames || attendee?.name != nil)
            && questions(for: type).allSatisfy { !$0.isRequired || attendee?.answer(to: $0) != nil }
    }
}

extension Reservation {
    /// The ticket type of each place, in the order of the tickets.
    package var typesOfPlaces: [TicketTypeID] {
        items.flatMap { Array(repeating: $0.type, count: Int($0.places)) }
    }

    /// Returns whether a place is at a table, whose guests can be named after the sale.
    package func isNamedLater(_ place: Int) -> Bool {
        var end: Int64 = 0
        for item in items {
            end += item.places
            if place < end { return item.admits > 1 }
        }
        return false
    }

    package func attendee(at place: Int) -> TicketAttendee? {
        attendees.indices.contains(place) && !attendees[place].isEmpty ? attendees[place] : nil
    }

    func hasAnswers(for sales: TicketSales) -> Bool {
        guard let questions = sales.questions else { return true }
        return typesOfPlaces.enumerated().allSatisfy { place, type in
            isNamedLater(place) || questions.isAnswered(by: attendee(at: place), for: type)
        }
    }

    @inline(never)
    func requireAnswers(for sales: TicketSales) throws(DomainError) {
        if hasAnswers(for: sales) { return }
        throw DomainError(.conflict, "attendees-missing", "The organizer needs a name or answers for each ticket.")
    }
}
