package import DomainCore
import KVStore

/// The questions that an organizer asks about each ticket of an event. They are stored in ``TicketSales``.
package struct TicketQuestions: Record, Hashable {
    /// Whether each ticket needs a name. Otherwise a name is optional. A ticket can still lack a required name or
    /// answer, as when it was sold before the requirement.
    package var requiresNames = false
    package var questions: [TicketQuestion] = []
    /// The removed questions, with the most recently removed last. Their answers stay in the export.
    private(set) var archived: [TicketQuestion] = []
    /// The highest id given to a question. Ids are not reused, because tickets keep the answers to removed questions.
    private(set) var lastID: UInt64 = 0
    package var unknownFields = UnknownFields()

    package static let limit = 10
    private static let archiveLimit = 50

    package init(requiresNames: Bool = false, questions: [TicketQuestion] = []) {
        self.requiresNames = requiresNames
        self.questions = questions
    }

    package var isEmpty: Bool { !requiresNames && questions.isEmpty }

    package func questions(for type: TicketTypeID) -> [TicketQuestion] { questions.filter { $0.type ?? type == type } }

    /// Validates these questions and returns them as the successors of `old`. A question without an id takes the id of
    /// the old question with the same label. A repeated request therefore changes nothing, and a question that is added
    /// again gets its answers back.
    @inline(never)
    func replacing(_ old: TicketQuestions, types: [TicketTypeID]) throws(DomainError) -> TicketQuestions {
        var faults = ValidationErrorCollector()
        if questions.count > Self.limit {
            faults.add("/questions", "out-of-range", "must be at most \(Self.limit) questions")
        }
        var new = self
        new.lastID = old.lastID
        new.unknownFields = old.unknownFields
        for (position, question) in questions.prefix(Self.limit).enumerated() {
            let pointer = "/questions/\(position)"
            let earlier = questions[..<position]
            question.validate(at: pointer, types: types, &faults)
            if earlier.contains(where: { $0.label.searchable == question.label.searchable }) {
                faults.add(pointer + "/label", "duplicate", "must differ from the other questions")
            }
            if question.id == 0 {
                let same = (old.questions + old.archived.reversed()).first { known in
                    known.label.searchable == question.label.searchable && !questions.contains { $0.id == known.id }
                }
                if same == nil { new.lastID += 1 }
                new.questions[position].id = same?.id ?? new.lastID
            } else if !old.questions.contains(where: { $0.id == question.id })
                || earlier.contains(where: { $0.id == question.id })
            {
                faults.add(pointer + "/id", "unknown-question", "must be a question of the event, named once")
            }
        }
        try faults.finish()
        let known = old.archived + old.questions
        let removed = known.filter { question in !new.questions.contains { $0.id == question.id } }
        new.archived = removed.suffix(Self.archiveLimit).map { TicketQuestion(id: $0.id, $0.label) }
        return new
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        requiresNames = try reader.flag(1)
        questions = try reader.records(2)
        lastID = try reader.number(3)
        archived = try reader.records(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.flag(1, requiresNames)
        writer.records(2, questions)
        writer.number(3, lastID)
        writer.records(4, archived)
    }
}

package struct TicketQuestion: Record, Hashable {
    /// The id, which is unique within the event, or 0 if the question is new.
    package var id: UInt64
    package var label: String
    package var kind: Kind
    /// The possible answers of a ``Kind/choice``.
    package var choices: [String]
    package var isRequired: Bool
    /// The only ticket type for which the question is asked, or nil for all types.
    package var type: TicketTypeID?
    package var unknownFields = UnknownFields()

    package static let choicesLimit = 20
    /// The answer of a ticked checkbox. An unticked one has no answer.
    package static let ticked = "yes"

    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case text = 1
        case choice = 2
        case checkbox = 3

        package var name: String { "\(self)" }
    }

    package init(
        id: UInt64 = 0,
        _ label: String,
        _ kind: Kind = .text,
        choices: [String] = [],
        isRequired: Bool = false,
        type: TicketTypeID? = nil
    ) {
        self.id = id
        self.label = label
        self.kind = kind
        self.choices = choices
        self.isRequired = isRequired
        self.type = type
    }

    fileprivate func validate(at pointer: String, types: [TicketTypeID], _ faults: inout ValidationErrorCollector) {
        faults.check(pointer + "/label", label, characters: 1...200)
        if kind != .choice, !choices.isEmpty {
            faults.add(pointer + "/choices", "either-or", "must be empty unless the question is a choice")
        } else if kind == .choice, !(2...Self.choicesLimit).contains(choices.count) {
            faults.add(pointer + "/choices", "out-of-range", "must be 2 to \(Self.choicesLimit) answers")
        } else if Set(choices.map(\.searchable)).count < choices.count {
            faults.add(pointer + "/choices", "duplicate", "must name each answer once")
        } else {
            for (position, choice) in choices.enumerated() {
                faults.check(pointer + "/choices/\(position)", choice, characters: 1...100)
            }
        }
        if let type, !types.contains(type) {
            faults.add(pointer + "/ticketTypeId", "unknown-ticket-type", "must be a ticket type of the event")
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        label = try reader.text(2)
        kind = try reader.choice(3)
        choices = try reader.texts(4)
        isRequired = try reader.flag(5)
        type = try reader.id(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.text(2, label)
        writer.choice(3, kind)
        writer.texts(4, choices)
        writer.flag(5, isRequired)
        writer.id(6, type)
    }
}
