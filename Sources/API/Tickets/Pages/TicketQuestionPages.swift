internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import HTTPTypes
internal import Hummingbird

/// The editor for what an organizer asks about each ticket. One form holds all questions and an empty one.
struct TicketQuestionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] { [PageRoute("/organize/{event}/questions", for: .users, show: show, send: save)] }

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
        var form = call.form
        if !form.isTicked("id0") {
            Self.fill(&form, with: try await platform.tickets.attendees.questions(of: event.id))
        }
        let rows = (0..<TicketQuestions.limit).filter { form.isTicked("id\($0)") }.map { index in
            func field(_ stem: String) -> FormField {
                let name = stem + String(index)
                let error = form.faults.first { $0.name == name }?.detail
                return FormField(name: name, value: form.text(name) ?? "", error: error)
            }
            let (isNew, type) = (field("id").value.isEmpty, field("type"))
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

    private static func fill(_ form: inout Form, with stored: TicketQuestions) {
        if stored.requiresNames { form.put("yes", for: "names") }
        for (index, question) in stored.questions.enumerated() {
            form.put(String(question.id), for: "id\(index)")
            form.put(question.label, for: "label\(index)")
            form.put(question.kind.name, for: "kind\(index)")
            form.put(question.choices.joined(separator: "\n"), for: "choices\(index)")
            form.put(question.type?.description ?? "", for: "type\(index)")
            if question.isRequired { form.put("yes", for: "required\(index)") }
        }
        form.put("", for: "id\(stored.questions.count)")
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record.id
        let rows = (0..<TicketQuestions.limit).filter { call.form.text("label\($0)") != nil }
        let questions = try call.read { form in
            for index in 0..<TicketQuestions.limit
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
                    throw FormRejection(form: form.withNotice("The questions have changed. Please open the page again"))
                }
                let label = parts[2] == "label" ? "Question" : "Answers"
                form.refuse("\(parts[2])\(rows[position])", label, CountText.capital(fault.detail) + ".")
            }
            throw FormRejection(form: form)
        }
        return .redirect("/organize/\(event)/questions?saved")
    }

    private static func read(_ index: Int, _ form: inout Form) -> TicketQuestion {
        let id = form.text("id\(index)").flatMap { UInt64($0) }
        var kind = form.optional("kind\(index)", "Answer type", .choice(TicketQuestion.Kind.self)) ?? .text
        let choices = (form.text("choices\(index)") ?? "").split(separator: "\n").map { String($0).trimmed }
            .filter { !$0.isEmpty }
        // Whoever types answers for a new question wants them offered.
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
