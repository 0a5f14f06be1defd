package import DomainAccounts
package import DomainCore
package import KVStore

extension SupportCases {
    /// A step in a case's life cycle that needs no further input.
    package enum Step: String, Hashable, Sendable, CaseIterable {
        case claim
        /// Sets the case to `pending`, so that it waits for the requester.
        case wait
        case close
        case reopen

        package var isForAgents: Bool { self == .claim || self == .wait }

        var news: SupportFact.News {
            switch self {
            case .claim: .assigned
            case .wait: .waiting
            case .close: .closed
            case .reopen: .reopened
            }
        }
    }

    /// Takes a step. A requester may only close and reopen. Repeating one changes nothing.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `illegal-transition`, `already-claimed`), or a store error.
    package func take(
        _ step: Step,
        in id: SupportCaseID,
        by actor: Actor,
        once key: RequestKey?,
        answer: (SupportCase) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await requests.run(key, .init(.changedSupportCase, id)) { txn in
            let (found, role) = try await find(id, for: actor, txn)
            var editor = try await SupportCaseEditor(found.record, settings, in: txn)
            // The handover of a former agent's cases may not have reached this one.
            if step == .claim, let assignee = found.record.assignee, try await txn.isFormerAgent(assignee) {
                editor.current.assignee = nil
            }
            if try editor.take(step, by: actor.user, as: role) {
                try editor.announce(step.news, by: actor.user, to: .everybody)
                try await editor.save()
            }
            return answer(editor.current)
        }
    }

    // MARK: Editing

    /// An agent's update. Nil leaves a field unchanged, and `.some(nil)` clears it.
    package struct Edit: Sendable {
        package var category: String??
        package var priority: SupportCase.Priority?
        package var team: String?
        package var assignee: UserID??

        package init() {}
    }

    /// Applies an agent's update. A new category also moves the case to its team, unless the update names one.
    ///
    /// - Parameter version: The version that the agent last read, or nil for any.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `precondition-failed`, `invalid`, `illegal-transition`), or
    ///   a store error.
    package func edit(
        _ id: SupportCaseID,
        _ edit: Edit,
        seen version: Timestamp?,
        by actor: Actor
    ) async throws -> Stored<SupportCase> {
        let committed = try await services.database.transact { txn -> (SupportCase, unchangedSince: Timestamp?) in
            let (found, role) = try await find(id, for: actor, txn)
            guard role == .agent else { throw DomainError.forbidden }
            guard found.version == version ?? found.version else { throw DomainError.stale }
            guard found.record.status != .archived else { throw found.record.illegalTransition }
            let edited = try await applying(edit, to: found.record, by: actor, txn)
            if edited == found.record { return (edited, found.version) }
            var editor = try await SupportCaseEditor(found.record, settings, in: txn)
            editor.current = edited
            try editor.record(.edited, by: actor.user, keepsStatus: edited.assignee == nil)
            let isTaken = editor.current.status != found.record.status
            let isAssigned = edited.assignee != nil && edited.assignee != found.record.assignee
            try editor.announce(isAssigned ? .assigned : .edited, by: actor.user, to: isTaken ? .everybody : .agents)
            try await editor.save()
            return (editor.current, nil)
        }
        return Stored(committed.value.0, version: committed.value.unchangedSince ?? committed.timestamp)
    }

    private func applying(
        _ edit: Edit,
        to found: SupportCase,
        by actor: Actor,
        _ txn: Transaction
    ) async throws -> SupportCase {
        var edited = found
        var errors = ValidationErrorCollector()
        edited.priority = edit.priority ?? found.priority
        if let category = edit.category, category != found.category {
            if let category { errors.check("/category", category, characters: 1...SupportLimits.categoryCharacters) }
            edited.category = category
            edited.team = try await txn.supportTeam(for: category)
        }
        if let name = edit.team {
            let team = name == found.team ? name : try await txn.supportTeam(named: name)
            if let team { edited.team = team } else { errors.add("/team", "unknown", "must be the name of a team") }
        }
        if let assignee = edit.assignee, assignee != found.assignee {
            edited.assignee = assignee
            if let assignee, assignee != actor.user, try await !mayHandle(assignee, found, txn) {
                errors.add("/assigneeId", "not-an-agent", "must be an agent who is not a requester of this case")
            }
        }
        try errors.finish()
        return edited
    }

    /// Returns whether a user is an agent and is not a party to the case.
    func mayHandle(_ user: UserID, _ found: SupportCase, _ view: some RecordView) async throws -> Bool {
        guard try await view.isAgent(user, for: .access(under: policy)) else { return false }
        return try await !view.isParty(user, to: found)
    }

    // MARK: Merging

    /// Closes a case and continues it in another. A closed or pending target is reopened, unless both were pending.
    ///
    /// - Parameter changesRequester: Whether the case may pass to the other's requester, who can then read it. A case
    ///   that a user raised, or that belongs to an organization, never passes. The case of an address passes to the
    ///   user who has confirmed it even without this.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `illegal-transition`, `not-mergeable`), or a
    ///   store error.
    package func merge(
        _ id: SupportCaseID,
        into targetID: SupportCaseID,
        changesRequester: Bool = false,
        by actor: Actor,
        once key: RequestKey?,
        answer: (SupportCase) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await requests.run(key, .init(.changedSupportCase, id)) { txn in
            let (stored, role) = try await find(id, for: actor, txn)
            let found = stored.record
            guard role == .agent else { throw DomainError.forbidden }
            if found.mergedInto == targetID { return answer(found) }
            guard let other = try await txn.supportCase(targetID)?.record else {
                throw DomainError.invalid("/into", "unknown", "must be an existing case")
            }
            try found.requireMergeable(into: other)

            var source = try await SupportCaseEditor(found, settings, in: txn)
            if found.requester != other.requester || found.organization != other.organization {
                let isIntended = changesRequester ? true : try await isSamePerson(found, other, txn)
                // With another organization, other organizers would read this case's messages.
                guard isIntended, found.canChangeRequester else {
                    throw DomainError.notMergeable("The cases have different requesters.")
                }
                try await source.pass(to: SupportRequester(of: other), in: txn)
            }
            source.current.mergedInto = targetID
            try source.record(.merged, by: actor.user)
            try source.announce(.merged, by: actor.user, to: .everybody)
            try await source.save()

            var target = try await SupportCaseEditor(other, settings, in: txn)
            target.current.sources += [id] + found.sources
            target.current.addCorrespondents(source.current.correspondents.reversed())
            target.follow(source.thread.subscribers)
            try target.record(.absorbed, by: actor.user, about: .init("caseId", id.description))
            if other.status == .closed || other.status == .pending && found.status != .pending {
                try target.record(.reopened, by: actor.user)
                try target.announce(.reopened, by: actor.user, to: .agents)
            }
            try await target.save()
            try await SupportMergeIndexing.start(id, into: target.current, in: txn)
            return answer(source.current)
        }
    }

    private func isSamePerson(_ found: SupportCase, _ other: SupportCase, _ txn: Transaction) async throws -> Bool {
        guard let address = found.requester.mailAddress, let user = other.requester.user, other.organization == nil
        else { return false }
        return try await txn.user(user)?.confirmedSupportAddress == address
    }

    // MARK: Rating

    /// Records a requester's rating of a closed or archived case. A case is rated once.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `already-rated`, `not-closed`), or a store
    ///   error.
    package func rate(
        _ id: SupportCaseID,
        _ rating: SupportRating,
        by actor: Actor,
        once key: RequestKey?,
        answer: (SupportRating) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var errors = ValidationErrorCollector()
        if !SupportRating.scores.contains(rating.score) { errors.add("/score", "out-of-range", "must be from 1 to 5") }
        if let comment = rating.comment {
            errors.check("/comment", comment, characters: 0...SupportLimits.commentCharacters, lines: true)
        }
        try errors.finish()
        return try await requests.run(key, .init(.changedSupportCase, id)) { txn in
            let (found, role) = try await find(id, for: actor, txn)
            guard role == .requester else { throw DomainError.forbidden }
            guard found.record.rating == nil else { throw DomainError.alreadyRated }
            guard !found.record.status.isActive else { throw DomainError.caseNotClosed }
            var editor = try await SupportCaseEditor(found.record, settings, in: txn)
            editor.current.rating = rating
            if found.record.requester != .user(actor.user) {
                txn.put(SupportCaseEntry(id), at: SupportKeys.cases(ratedBy: actor.user).appending(id))
            }
            try editor.record(.rated, by: actor.user, about: .init("score", String(rating.score)))
            try await editor.save()
            return answer(rating)
        }
    }
}

extension SupportCaseEditor {
    /// - Returns: False if the step was taken before.
    mutating func take(_ step: SupportCases.Step, by user: UserID, as role: SupportRole) throws -> Bool {
        if step.isForAgents, role != .agent { throw DomainError.forbidden }
        let event: SupportCase.Event
        switch step {
        case .claim: return try claim(by: user)
        case .wait: event = .waiting
        case .close: event = .closed
        case .reopen: event = .reopened
        }
        if step == .reopen, current.mergedInto != nil { throw current.illegalTransition }
        guard try SupportCase.lifeCycle.next(from: current.status, on: event, naming: \.name) != nil else {
            return false
        }
        try record(event, by: user)
        return true
    }

    private mutating func claim(by user: UserID) throws -> Bool {
        if current.assignee == user { return false }
        if let assignee = current.assignee { throw DomainError.alreadyClaimed(by: assignee) }
        guard current.status.isActive else { throw current.illegalTransition }
        current.assignee = user
        try record(.claimed, by: user)
        return true
    }
}

extension SupportCase {
    fileprivate func requireMergeable(into target: SupportCase) throws(DomainError) {
        guard target.id != id else { throw .notMergeable("A case cannot be merged into itself.") }
        guard target.mergedInto == nil else { throw .notMergeable("The other case has been merged itself.") }
        guard status.isActive else { throw illegalTransition }
        guard target.status != .archived else { throw .notMergeable("The other case is archived.") }
        guard target.sources.count + sources.count < SupportLimits.mergedCases else {
            throw .notMergeable("At most \(SupportLimits.mergedCases) cases can be merged into one.")
        }
    }
}
