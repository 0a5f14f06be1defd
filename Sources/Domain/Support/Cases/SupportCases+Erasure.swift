package import DomainAccounts
import DomainAttachments
import DomainCore
import KVStore

/// Erases cases and their messages. Each method takes commits of its own, because deleting files and indexed words
/// takes many operations.
extension SupportCases {
    /// Erases a case with all that are merged with it. A job erases the messages. Requires an agent. Idempotent.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`), or a store error.
    package func erase(_ id: SupportCaseID, by actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            guard let found = try await txn.supportCase(following: id) else { throw DomainError.notFound }
            guard try await role(of: actor, in: found, txn) == .agent else { throw DomainError.forbidden }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            if found.requester.user == nil { try await editor.pass(to: SupportRequester(party: .erased), in: txn) }
            try await editor.erase(by: actor.user)
            let job = SupportCaseErasure(found.id, editor.thread)
            try txn.scheduleUnconditionally(job, at: Home(of: found.id), due: editor.now)
        }
    }

    /// Closes a case, and removes its requester's words from its record.
    func eraseRecord(_ id: SupportCaseID) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await txn.supportCase(id)?.record else { return }
            try await txn.indexRequester(of: found)
            guard found.erased != found || found.status.isActive else { return }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            try await editor.erase(by: nil)
        }
    }

    /// Removes a requester's words from the record of a case that their organization goes on using.
    func eraseSubject(of id: SupportCaseID) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await txn.supportCase(id)?.record else { return }
            try await txn.indexRequester(of: found)
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            editor.current.subject = SupportMessage.erasedText
            editor.current.category = nil
            editor.current.rating?.comment = nil
            editor.forgetMailID()
            try await editor.save()
        }
    }

    /// Makes the case of a user's address their own, which the erasure of their account then includes.
    func adopt(_ id: SupportCaseID, for person: SupportPerson) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await txn.supportCase(following: id), found.requester.user == nil,
                person.matches(found.requester)
            else { return }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            try await editor.pass(to: SupportRequester(party: .user(person.user)), in: txn)
            try await editor.save()
        }
    }

    func removeCorrespondent(_ address: String, from id: SupportCaseID) async throws {
        _ = try await services.database.transact { txn in
            guard let old = try await txn.supportCase(id)?.record, old.correspondents.contains(address) else { return }
            var editor = try await SupportCaseEditor(old, settings, in: txn)
            editor.current.correspondents.removeAll { $0 == address }
            editor.forgetMailID()
            try await editor.save()
            try await txn.indexRequester(of: editor.current)
        }
    }

    func eraseMessage(_ locator: SupportMessageLocator) async throws {
        _ = try await services.database.transact { txn in
            guard let old = try await txn.record(SupportMessage.self, at: locator.key)?.record else { return }
            try await txn.removeAttachments(old.attachments + [old.envelope?.original].compactMap(\.self))
            var message = old
            message.erase()
            if message != old { txn.put(message, at: locator.key) }
        }
        try await SupportIndexer(services.database).messageChanged(locator)
    }
}

extension SupportCase {
    fileprivate var erased: SupportCase {
        var erased = self
        erased.subject = SupportMessage.erasedText
        erased.category = nil
        erased.correspondents = []
        erased.rating?.comment = nil
        return erased
    }
}

extension SupportCaseEditor {
    fileprivate mutating func erase(by agent: UserID?) async throws {
        current = current.erased
        forgetMailID()
        try record(.erased, by: agent)
        try await save()
    }
}
