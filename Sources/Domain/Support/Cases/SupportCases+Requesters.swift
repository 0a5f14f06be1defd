package import DomainAccounts
package import DomainCore
import KVStore

/// Lets agents open a case for a person who has telephoned, and change a case's requester.
extension SupportCases {
    /// What a caller said.
    package struct PhoneCall: Sendable {
        let caller: SupportContact
        let subject: String
        let text: String

        package init(from caller: SupportContact, subject: String, text: String) {
            self.caller = caller
            self.subject = subject
            self.text = text
        }
    }

    /// Opens a case for somebody who has telephoned. Requires an agent.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `invalid`), or a store error.
    package func log(
        _ call: PhoneCall,
        by actor: Actor,
        once key: RequestKey?,
        answer: (SupportCase) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try actor.require(.agent)
        let ids = try await services.ids.mint(2)
        let id = SupportCaseID(ids[0])
        let number = SupportCaseNumber()
        return try await requests.run(key, .init(.supportCase, id)) { txn in
            // If this request was made before, throwing here replays its recorded result without using up a number.
            if let key, try await txn.get(key.place.bytes) != nil { throw DomainError.notFound }
            let caller = try await call.caller.resolve(txn)
            var first = SupportMessageDraft(SupportMessageID(ids[1]), text: call.text, author: caller.party)
            first.authorName = caller.name
            first.envelope = SupportEnvelope(.call)
            first.envelope?.loggedBy = actor.user
            return answer(try await open(id, number: number, subject: call.subject, first, in: txn))
        }
    }

    /// Gives a case, and those merged into it, to another requester. Requires an agent. Idempotent. The requester is
    /// fixed if a user raised one of these cases, or if the case belongs to an organization.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `requester-fixed`), or a store error.
    package func setRequester(
        of id: SupportCaseID,
        to contact: SupportContact,
        by actor: Actor
    ) async throws -> SupportCase {
        try await services.database.transact { txn in
            let (stored, role) = try await find(id, for: actor, txn)
            guard role == .agent else { throw DomainError.forbidden }
            let found = stored.record
            let new = try await contact.resolve(txn)
            if new.party == found.requester, new.name == found.requesterName { return found }
            try found.requireChangeableRequester()
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            try await editor.pass(to: new, in: txn)
            if let user = new.party.user, found.assignee == user { editor.current.assignee = nil }
            let change = SupportHistoryEntry.Change("requesterId", new.party.user?.description)
            try editor.record(.edited, by: actor.user, about: change, keepsStatus: true)
            try editor.announce(.edited, by: actor.user, to: .agents)
            try await editor.save()
            return editor.current
        }.value
    }
}

extension SupportCase {
    fileprivate func requireChangeableRequester() throws(DomainError) {
        guard canChangeRequester else { throw .requesterFixed("A case stays with the user who raised it.") }
        guard mergedInto == nil else { throw .requesterFixed("Change the case that this one was merged into.") }
        guard requesterRevision < SupportLimits.requesterChanges else {
            throw .requesterFixed("A requester can be changed \(SupportLimits.requesterChanges) times.")
        }
    }
}
