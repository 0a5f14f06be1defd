internal import APIFrame
internal import APIKit
internal import APIPlatform

/// The inputs for one guest in a form with many, for the partial `guest-row-fields`.
///
/// A hidden field has a checksum of each value as it was shown. Only what the user has changed is saved, so that two
/// people can work on the same list.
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
        var table: Int64??
        var paddle: Int64??
    }

    let prefix: String
    let shown: String
    let inputs: [Input]
    /// The table and the paddle, which only staff can change.
    let numbers: [Input]
    let isReplaced: Bool
    /// Whether a rejected form has changes or errors in these inputs.
    let isTouched: Bool

    /// - Parameter key: Distinguishes the guests of a form.
    init(_ key: String, guestNumber: UInt64, _ details: Details, _ form: Form) {
        let prefix = "guest\(key)-"
        let submitted = form.text(prefix + "shown")
        var checksums = ["\(guestNumber)"]
        func input(_ field: String, _ label: String, _ stored: String, _ question: TicketQuestion? = nil) -> Input {
            checksums.append(Self.checksum(field, stored))
            let value = submitted == nil ? stored : form.text(prefix + field) ?? ""
            let kind = question?.kind ?? .text
            // An answer stays after the organizer has removed its choice.
            let choices = question?.choices ?? []
            let options = choices + (kind != .choice || value.isEmpty || choices.contains(value) ? [] : [value])
            return Input(
                name: prefix + field,
                label: label,
                value: value,
                error: form.faults.first { $0.name == prefix + field }?.detail,
                kind: kind != .text ? nil : field == "email" ? "email" : "text",
                isCheckbox: kind == .checkbox,
                isTicked: !value.isEmpty,
                options: options.map { .init(text: $0, isChosen: $0 == value) }
            )
        }
        var inputs = [
            input("first", tr("First name"), details.name?.first ?? ""),
            input("last", tr("Last name"), details.name?.last ?? ""),
        ]
        if let email = details.email { inputs.append(input("email", tr("Email"), email)) }
        inputs += details.questions.map {
            input("answer\($0.id)", $0.label, details.attendee?.answer(to: $0) ?? "", $0)
        }
        if let note = details.note { inputs.append(input("note", "Note for staff", note)) }
        numbers = [("table", "Table", details.table), ("paddle", "Paddle", details.paddle)].compactMap {
            field,
            label,
            number in
            number.map { input(field, label, $0.map { "\($0)" } ?? "") }
        }
        (self.prefix, self.inputs) = (prefix, inputs)
        shown = submitted ?? checksums.joined(separator: " ")
        isReplaced = form.isTicked(prefix + "replace")
        let hasError = form.faults.contains { $0.name.hasPrefix(prefix) }
        isTouched = isReplaced || hasError || !Self.changedFields(prefix, form).isEmpty
    }

    /// FNV-1a of the text as a browser sends it back.
    private static func checksum(_ field: String, _ text: String) -> String {
        let hash = text.utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
        return field + "." + (text.isEmpty ? "" : String(hash, radix: 36))
    }

    private static func changedFields(_ prefix: String, _ form: Form) -> [String] {
        (form.text(prefix + "shown") ?? "").split(separator: " ").dropFirst().compactMap { shown in
            let field = String(shown.prefix { $0 != "." })
            return checksum(field, form.text(prefix + field) ?? "") == shown ? nil : field
        }
    }

    // MARK: Reading

    /// Returns what the user has changed about one guest; nil if nothing.
    static func change(_ key: String, of ticket: TicketID, _ form: inout Form) -> GuestChange? {
        let prefix = "guest\(key)-"
        var change = GuestChange(ticket)
        let fields = changedFields(prefix, form)
        for field in fields {
            let name = prefix + field
            // A pasted text may have tabs or several spaces.
            form.put((form.text(name) ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " "), for: name)
            switch field {
            case "first", "last":
                let (first, last) = (form.text(prefix + "first"), form.text(prefix + "last"))
                // A whole name may be typed into the first field.
                change.name = .some(last.map { GuestName(first: first ?? "", last: $0) } ?? first.map(GuestName.init))
            case "email": change.email = .some(form.optional(name, tr("Email"), .email))
            case "note": change.note = .some(form.text(name))
            case "table": change.table = .some(form.number(name, "Table", DiningTable.numbers))
            case "paddle": change.paddle = .some(form.number(name, "Paddle", Paddle.numbers))
            default:
                guard let question = UInt64(field.trimmingPrefix("answer")) else { continue }
                change.answers.append(.init(question, form.text(name) ?? ""))
            }
        }
        if form.isTicked(prefix + "replace") {
            change.replaces = form.text(prefix + "shown").flatMap { UInt64($0.prefix { $0 != " " }) }
            if change.name == nil, form.text(prefix + "last") != nil {
                form.refuse(
                    prefix + "last",
                    tr("Last name"),
                    tr("Enter the new guest’s name, or empty both name fields.")
                )
            }
        }
        return change.isEmpty ? nil : change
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
        } catch let error as DomainError {
            var form = call.form.renewed()
            for (index, path, detail) in error.faultsOfGuests where changes.indices.contains(index) {
                let (key, change) = changes[index]
                var (field, label) = (path[0], CountText.capital(path[0]))
                if field == "lastName" || field == "ticketId" { (field, label) = ("last", tr("Last name")) }
                if field == "answers", let position = path.dropFirst().first.flatMap({ Int($0) }) {
                    (field, label) = ("answer\(change.answers[position].question)", tr("Answer"))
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
