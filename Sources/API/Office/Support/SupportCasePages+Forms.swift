import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainSupport
import KVStore

/// Handles the forms of a support case's page: messages, steps, edits, merging, erasure and the rating.
extension SupportCasePages {
    /// All forms of a case's page post to it, and name what they do in `step`.
    @Sendable func send(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let reader = try await cases.read(call.id("case"), for: actor)
        let id = reader.record.id
        switch call.form.text("step") ?? "message" {
        case "message" where call.form.isTicked("save"):
            return try await showKeepingDraft(id, saveFields(reader, call))
        case "message":
            try await post(call, reader)
            return .redirect((reader.record.mergedInto ?? id).page + "#reply")
        case "merge": return .redirect(try await merge(reader, call).page)
        case "requester": try await setRequester(reader, call)
        case "erase": try await erase(reader, call)
        case "rate": try await rate(id, call)
        case let name:
            guard let step = SupportCases.Step(rawValue: name) else {
                throw FormRejection(form: call.form.withNotice("Please choose an action"))
            }
            let saved = try await saveFields(reader, call)
            try await take(step, id, saved)
            return try await showKeepingDraft(id, saved)
        }
        return .redirect(id.page)
    }

    /// Redirects to the case, unless that would lose an unsent message.
    private func showKeepingDraft(_ id: SupportCaseID, _ call: PageCall) async throws -> PageReply {
        if call.form.text("text") == nil, call.form.attachmentIDs.isEmpty { return .redirect(id.page) }
        var call = call
        call.form = call.form.renewed()
        call.form.put("yes", for: "unsent")
        ReadScope.renew()
        return try await show(call)
    }

    private func post(_ call: PageCall, _ reader: SupportCaseReader) async throws {
        let actor = try call.actor()
        let id = reader.record.id
        var post = try call.read { form in
            SupportCases.Post(
                text: form.supportText(tr("Your message")),
                isInternal: form.text("to") == "note",
                attachments: form.attachmentIDs,
                then: form.text("then").flatMap(SupportCases.Step.init)
            )
        }
        let colleagues = ["seen-assignee", "assigneeId"].compactMap(call.form.text).compactMap { UserID($0) }
        post.seen = SeenSupportCase(requester: call.form.text("seen-requester"), agents: [actor.user] + colleagues)
        let saved = try await saveFields(reader, call)
        let fields = JSONInput.supportFields(["text", "to", "then"], of: call.form)
        let key = try call.key(for: Endpoint.postCaseMessage.with(id), choosing: fields)
        do {
            _ = try await call.runIdempotent {
                try await cases.post(post, to: id, by: actor, once: key, answer: SupportSchemas.posted)
            }
        } catch let error as DomainError where error.matches(.alreadyClaimed) {
            // The page of a merged case has no form.
            let choice = reader.record.mergedInto == nil ? ": send it anyway, or leave it as an internal note." : "."
            let colleague = error.possible.first.flatMap { UserID($0) }
            throw try await takenFirst(by: colleague, "Your text is still below" + choice, saved)
        } catch let error as DomainError where error.matches(.requesterChanged) {
            let notice = "Your answer was not sent, because the case now has another requester. Check your text below."
            throw FormRejection(form: saved.form.renewed().withNotice(notice), status: 409)
        }
    }

    private func take(_ step: SupportCases.Step, _ id: SupportCaseID, _ call: PageCall) async throws {
        let actor = try call.actor()
        let key = try call.key(for: Endpoint.caseStep(step).with(id), nil)
        do {
            _ = try await call.runIdempotent {
                try await cases.take(step, in: id, by: actor, once: key, answer: SupportSchemas.changed)
            }
        } catch let error as DomainError where error.matches(.alreadyClaimed) {
            throw try await takenFirst(by: error.possible.first.flatMap { UserID($0) }, "", call)
        }
    }

    private func takenFirst(by other: UserID?, _ advice: String, _ call: PageCall) async throws -> FormRejection {
        let name = try await SupportNames([other], platform.services.database.snapshot()).agent(other)
        return FormRejection(
            form: call.form.renewed().withNotice("\(name) took this case first. \(advice)"),
            status: 409
        )
    }

    /// Saves the fields that an agent has changed. Returns the call with the saved case as its form's baseline.
    private func saveFields(_ reader: SupportCaseReader, _ call: PageCall) async throws -> PageCall {
        guard reader.role == .agent, call.form.isTicked("baseline"),
            SupportDeskView.fields.contains(where: call.form.isChanged)
        else { return call }
        let id = reader.record.id
        let actor = try call.actor()
        return try await call.savingChanges {
            let current = try await cases.read(id, for: actor)
            let names = try await SupportNames([current.record.assignee], current.snapshot)
            let merged = try call.merging { SupportDeskView.fill(&$0, with: current.record, names) }
            let edit = try merged.read(Self.readEdit)
            var saved = current.record
            try await call.repeating {
                saved = try await cases.edit(id, edit, seen: current.stored.version, by: actor).record
            }
            return try merged.merging { SupportDeskView.fill(&$0, with: saved, names) }
        }
    }

    /// Omits the unchanged fields, so that a new category can select its team.
    private static func readEdit(_ form: inout Form) -> SupportCases.Edit {
        var edit = SupportCases.Edit()
        if form.isChanged("category") {
            edit.category = .some(form.optional("category", "Category", SupportSchemas.category))
        }
        if form.isChanged("priority") {
            edit.priority = form.required("priority", "Priority", .choice(SupportCase.Priority.self))
        }
        if form.isChanged("team") { edit.team = form.required("team", "Team", SupportSchemas.teamName) }
        if form.isChanged("assigneeId") {
            edit.assignee = .some(form.optional("assigneeId", "Agent", IdentifierRule<UserID>()))
        }
        return edit
    }

    private func merge(_ reader: SupportCaseReader, _ call: PageCall) async throws -> SupportCaseID {
        guard reader.role == .agent else { throw DomainError.forbidden }
        let number = call.form.text("into").flatMap { UInt64($0.filter { $0 != "#" && !$0.isWhitespace }) }
        guard let number, let target = try await reader.snapshot.supportCase(number: number)?.record.id else {
            var form = call.form
            form.refuse("into", "The other case", "There is no case with this number.")
            throw FormRejection(form: form)
        }
        let actor = try call.actor()
        let id = reader.record.id
        let fields = JSONInput.supportFields(["into", "changeRequester"], of: call.form)
        let key = try call.key(for: Endpoint.mergeCase.with(id), choosing: fields)
        _ = try await call.runIdempotent {
            try await cases.merge(
                id,
                into: target,
                changesRequester: call.form.isTicked("changeRequester"),
                by: actor,
                once: key,
                answer: SupportSchemas.changed
            )
        }
        return target
    }

    private func setRequester(_ reader: SupportCaseReader, _ call: PageCall) async throws {
        guard reader.role == .agent else { throw DomainError.forbidden }
        let contact = try call.read { $0.supportContact() }
        try await call.repeating {
            _ = try await cases.setRequester(of: reader.record.id, to: contact, by: call.actor())
        }
    }

    /// Erases the case, and all cases that are merged with it.
    private func erase(_ reader: SupportCaseReader, _ call: PageCall) async throws {
        guard reader.role == .agent else { throw DomainError.forbidden }
        guard call.form.isTicked("confirmed") else {
            throw FormRejection(form: call.form.withNotice("Tick the box to erase the case"))
        }
        try await call.repeating { try await cases.erase(reader.record.id, by: call.actor()) }
    }

    private func rate(_ id: SupportCaseID, _ call: PageCall) async throws {
        let rating = try call.read { form in
            SupportRating(
                score: Int(form.required("score", tr("How did we do?"), SupportSchemas.score)),
                comment: form.optional("comment", tr("Comment"), SupportSchemas.comment)
            )
        }
        let fields = JSONInput.supportFields(["score", "comment"], of: call.form)
        let actor = try call.actor()
        let key = try call.key(for: Endpoint.rateCase.with(id), choosing: fields)
        _ = try await call.runIdempotent {
            try await cases.rate(id, rating, by: actor, once: key) { SupportSchemas.rated($0, id) }
        }
    }
}
