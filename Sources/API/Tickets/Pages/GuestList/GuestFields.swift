import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The inputs for one guest in a form with many, for the partial `guest-row-fields`.
struct GuestFields: Sendable {
    struct Input: Sendable {
        let name: String
        let label: String
        let value: String
        let error: String?
        /// The `type` of an `<input>`; nil for a choice or a checkbox.
        let kind: String?
        let isCheckbox: Bool
        let isTicked: Bool
        let options: [AttendeeFields.Option]
    }

    /// What the form offers to change. A detail that is nil has no input.
    struct Details {
        var name: GuestName?
        var email: String?
        var questions: [TicketQuestion] = []
        var attendee: TicketAttendee?
        var note: String?
        /// The outer nil omits the input, and the inner nil shows it empty. The same holds for ``paddle``.
        var table: Int64??
        var paddle: Int64??

        fileprivate var texts: [Field] {
            var fields = [
                Field(name: "first", label: tr("First name"), stored: name?.first),
                Field(name: "last", label: tr("Last name"), stored: name?.last),
            ]
            if let email { fields.append(Field(name: "email", label: tr("Email"), stored: email)) }
            fields += questions.map {
                Field(name: "answer\($0.id)", label: $0.label, stored: attendee?.answer(to: $0), question: $0)
            }
            if let note { fields.append(Field(name: "note", label: "Note for staff", stored: note)) }
            return fields
        }

        fileprivate var numbers: [Field] {
            [("table", table), ("paddle", paddle)].compactMap { name, number in
                number.map { Field(name: name, label: CountText.capital(name), stored: $0?.description) }
            }
        }

        /// - Parameter key: Distinguishes the guests of a form.
        func suggest(_ key: String, in form: inout Form) {
            // Without a baseline, the form would overwrite every row that it shows.
            form.requireBaseline()
            for field in texts + numbers {
                form.suggest(field.stored, for: "guest\(key)-\(field.name)")
                form.describe("guest\(key)-\(field.name)", label: field.label)
            }
        }
    }

    struct Field {
        let name: String
        let label: String
        let stored: String?
        var question: TicketQuestion?
    }

    let prefix: String
    /// The value of a hidden field: the `guestNumber` of the guest whom the form first showed. The form can replace
    /// only that guest.
    let shown: String
    let inputs: [Input]
    /// The table and the paddle, which only organizers can change.
    let numbers: [Input]
    /// Whether the user has ticked that another person takes this place.
    let isReplaced: Bool
    /// Whether a rejected form has changes or errors in these inputs.
    let isTouched: Bool

    /// - Parameter key: Distinguishes the guests of a form.
    init(_ key: String, guestNumber: UInt64, _ details: Details, _ form: Form) {
        let prefix = "guest\(key)-"
        func input(_ field: Field) -> Input {
            let name = prefix + field.name
            let value = form.text(name) ?? ""
            let kind = field.question?.kind ?? .text
            // An answer stays after the organizer has removed its choice.
            let choices = field.question?.choices ?? []
            let options = choices + (kind != .choice || value.isEmpty || choices.contains(value) ? [] : [value])
            return Input(
                name: name,
                label: field.label,
                value: value,
                error: form.faults.first { $0.name == name }?.detail,
                kind: kind != .text ? nil : field.name == "email" ? "email" : "text",
                isCheckbox: kind == .checkbox,
                isTicked: !value.isEmpty,
                options: options.map { .init(text: $0, isChosen: $0 == value) }
            )
        }
        self.prefix = prefix
        inputs = details.texts.map(input)
        numbers = details.numbers.map(input)
        shown = String(Self.shownNumber(prefix, form) ?? guestNumber)
        isReplaced = form.isTicked(prefix + "replace")
        let hasError = form.faults.contains { $0.name.hasPrefix(prefix) }
        let isChanged = (inputs + numbers).contains { form.isChanged($0.name) }
        isTouched = isReplaced || hasError || isChanged
    }

    // MARK: Reading

    /// Returns what the user has changed about each guest, in a merged form. Guests without a change are included.
    static func changes(
        of guests: [(key: String, ticket: TicketID, guestNumber: UInt64)],
        _ form: inout Form
    ) -> [(key: String, change: GuestChange)] {
        let changed = form.changedNames
        return guests.map { key, ticket, guestNumber in
            let prefix = "guest\(key)-"
            let fields = changed.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
            var change = read(fields, prefix, of: ticket, &form)
            if form.isTicked(prefix + "replace") { readReplacement(of: guestNumber, prefix, &change, &form) }
            return (key, change)
        }
    }

    private static func read(
        _ fields: [String],
        _ prefix: String,
        of ticket: TicketID,
        _ form: inout Form
    ) -> GuestChange {
        var change = GuestChange(ticket)
        for field in fields {
            let name = prefix + field
            // A pasted text may have tabs or several spaces.
            form.put((form.text(name) ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " "), for: name)
            switch field {
            case "first", "last": change.name = .some(Self.name(prefix, form))
            case "email": change.email = .some(form.optional(name, tr("Email"), .email))
            case "note": change.note = .some(form.text(name))
            case "table": change.table = .some(form.number(name, "Table", DiningTable.numbers))
            case "paddle": change.paddle = .some(form.number(name, "Paddle", Paddle.numbers))
            default:
                guard let question = UInt64(field.trimmingPrefix("answer")) else { continue }
                change.answers.append(.init(question, form.text(name) ?? ""))
            }
        }
        return change
    }

    /// Reads only the leading digits, because a form from another release may have checksums after them.
    private static func shownNumber(_ prefix: String, _ form: Form) -> UInt64? {
        form.text(prefix + "shown").flatMap { UInt64($0.prefix(while: \.isNumber)) }
    }

    /// Reads a guest's name. The user may type the whole name into the first field.
    private static func name(_ prefix: String, _ form: Form) -> GuestName? {
        let first = form.text(prefix + "first")
        let last = form.text(prefix + "last")
        return last.map { GuestName(first: first ?? "", last: $0) } ?? first.map(GuestName.init)
    }

    private static func readReplacement(
        of guestNumber: UInt64,
        _ prefix: String,
        _ change: inout GuestChange,
        _ form: inout Form
    ) {
        change.replaces = shownNumber(prefix, form)
        // The service recognizes a repeated form by the name, which the place already has.
        if change.replaces != guestNumber { change.name = .some(name(prefix, form)) }
        guard change.name == nil, form.text(prefix + "last") != nil else { return }
        form.refuse(prefix + "last", tr("Last name"), tr("Enter the new guest’s name, or empty both name fields."))
    }

    /// Saves changes, and puts each of the service's errors beside its input.
    ///
    /// - Parameter changes: With the key of each guest.
    static func save(
        _ changes: [(key: String, change: GuestChange)],
        as editor: GuestList.Editor,
        _ call: PageCall,
        _ platform: Platform
    ) async throws {
        if changes.isEmpty { return }
        do {
            try await call.repeating {
                try await platform.tickets.guests.change(changes.map(\.change), as: editor, by: call.user())
            }
        } catch let error as DomainError where error.kind != .stale {
            var form = call.form.renewed()
            for (index, path, detail) in error.faultsOfGuests where changes.indices.contains(index) {
                let (key, change) = changes[index]
                var field = path[0]
                var label = CountText.capital(path[0])
                if field == "lastName" || field == "ticketId" {
                    field = "last"
                    label = tr("Last name")
                }
                if field == "answers", let position = path.dropFirst().first.flatMap({ Int($0) }) {
                    field = "answer\(change.answers[position].question)"
                    label = tr("Answer")
                }
                form.refuse("guest\(key)-\(field)", label, Form.sentence(detail))
            }
            if error.matches(SeatingRoutes.paddleTaken) {
                throw FormRejection(form: form.withNotice(error.detail + " Your other changes are saved."), status: 409)
            }
            if form.faults.isEmpty { throw error }
            throw FormRejection(form: form)
        }
    }
}

extension DomainError {
    /// The validation errors of ``GuestList/change(_:as:by:)`` that concern one change, with its index.
    var faultsOfGuests: [(index: Int, path: [String], detail: String)] {
        faults.compactMap { fault in
            let parts = fault.pointer.split(separator: "/").map(String.init)
            guard parts.count > 2, parts[0] == "guests", let index = Int(parts[1]) else { return nil }
            return (index, Array(parts.dropFirst(2)), fault.detail)
        }
    }
}
