import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// The editor for what an organizer asks about each ticket. One form holds all questions and an empty one.
struct TicketQuestionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/questions",
                for: .users,
                performing: [.put("/v1/events/{event}/ticket-questions")],
                show: show,
                send: save
            )
        ]
    }

    private struct View: Sendable {
        let hasTypes: Bool
        let isSaved: Bool
        let rows: [Row]
    }

    private struct Row: Sendable {
        let legend: String
        let isNew: Bool
        let id: FormField
        let label: FormField
        let kind: FormField
        let choices: FormField
        let required: FormField
        let typeField: String
        let types: [TypeOption]
    }

    private struct TypeOption: Sendable {
        let id: String
        let text: String
        let isChosen: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let types = try await platform.tickets.types.all(of: event.id)
        let stored = try await platform.tickets.attendees.questions(of: event.id)
        let form = call.form.editing { Self.fill(&$0, with: stored, for: call.form) }
        let numbers = Self.rows(of: stored, in: call.form)
        let added = numbers.others.filter { form.text("label\($0)") != nil || form.text("choices\($0)") != nil }
        let blank =
            added.isEmpty && stored.questions.count < TicketQuestions.limit ? [numbers.others.last ?? numbers.next] : []
        let rows = (numbers.stored + added + blank).map { index in
            func field(_ stem: String) -> FormField {
                let name = stem + String(index)
                let error = form.faults.first { $0.name == name }?.detail
                return FormField(name: name, value: form.text(name) ?? "", error: error)
            }
            let isNew = field("id").value.isEmpty
            let type = field("type")
            return Row(
                legend: isNew ? "New question" : "Question \(index + 1)",
                isNew: isNew,
                id: field("id"),
                label: field("label"),
                kind: field("kind"),
                choices: field("choices"),
                required: field("required"),
                typeField: type.name,
                types: types.map(\.record).map {
                    TypeOption(id: "\($0.id)", text: $0.details.name, isChosen: "\($0.id)" == type.value)
                }
            )
        }
        let view = View(
            hasTypes: !types.isEmpty,
            isSaved: call.query["saved"] != nil,
            rows: rows
        )
        return .page("ticket-questions", view, title: "Questions for guests", form: form)
    }

    private static func rows(of stored: TicketQuestions, in form: Form) -> FormRows {
        FormRows(stored.questions.map { ("\($0.id)", $0.label) }, fields: ("id", "label"), from: 0, in: form)
    }

    private static func fill(_ form: inout Form, with stored: TicketQuestions, for sent: Form) {
        if stored.requiresNames { form.put("yes", for: "names") }
        for (index, question) in zip(rows(of: stored, in: sent).stored, stored.questions) {
            form.put(String(question.id), for: "id\(index)")
            form.put(question.label, for: "label\(index)")
            form.put(question.kind.name, for: "kind\(index)")
            form.put(question.choices.joined(separator: "\n"), for: "choices\(index)")
            form.put(question.type?.description ?? "", for: "type\(index)")
            if question.isRequired { form.put("yes", for: "required\(index)") }
            form.describe("label\(index)", label: "Question")
            form.describe("kind\(index)", label: "Answer type")
            form.describe("choices\(index)", label: "Answers")
            form.describe("type\(index)", label: "Applies to", text: question.type.map { _ in "Another ticket type" })
        }
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record.id
        let attendees = platform.tickets.attendees
        let stored: PageCall.StoredFields = { form in
            Self.fill(&form, with: try await attendees.questions(of: event), for: call.form)
        }
        try await call.savingChanges(to: stored) { merged in
            let numbers = Self.rows(of: try await attendees.questions(of: event), in: merged.form)
            try await save(numbers.stored + numbers.others, of: event, merged)
        }
        return .redirect("/organize/\(event)/questions?saved")
    }

    private func save(_ numbers: [Int], of event: EventID, _ call: PageCall) async throws {
        let rows = numbers.filter { call.form.text("label\($0)") != nil }
        let questions = try call.read { form in
            for index in numbers
            where !rows.contains(index) && form.text("id\(index)") == nil && form.text("choices\(index)") != nil {
                form.refuse("label\(index)", "Question", "Please fill this in.")
            }
            return TicketQuestions(requiresNames: form.isTicked("names"), questions: rows.map { Self.read($0, &form) })
        }
        do {
            try await call.repeating {
                _ = try await platform.tickets.attendees.setQuestions(questions, of: event, by: call.user())
            }
        } catch let error as DomainError where !error.faults.isEmpty {
            var form = call.form
            for fault in error.faults {
                // The pointer is /questions/{position}/{member}.
                let parts = fault.pointer.split(separator: "/")
                guard parts.count > 2, let position = Int(parts[1]), ["label", "choices"].contains(parts[2]) else {
                    throw error
                }
                let label = parts[2] == "label" ? "Question" : "Answers"
                form.refuse("\(parts[2])\(rows[position])", label, CountText.capital(fault.detail) + ".")
            }
            throw FormRejection(form: form)
        }
    }

    private static func read(_ index: Int, _ form: inout Form) -> TicketQuestion {
        let id = form.text("id\(index)").flatMap { UInt64($0) }
        var kind = form.optional("kind\(index)", "Answer type", .choice(TicketQuestion.Kind.self)) ?? .text
        let choices = (form.text("choices\(index)") ?? "").split(separator: "\n").map { String($0).trimmed }
            .filter { !$0.isEmpty }
        // A new text question with typed answers becomes a choice, because the organizer wants to offer those answers.
        if id == nil, kind == .text, !choices.isEmpty { kind = .choice }
        return TicketQuestion(
            id: id ?? 0,
            form.required("label\(index)", "Question", .text(1...200)),
            kind,
            choices: kind == .choice ? choices : [],
            isRequired: form.isTicked("required\(index)"),
            type: form.optional("type\(index)", "Applies to", .id(TicketTypeID.self))
        )
    }
}
