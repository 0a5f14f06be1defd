package import DomainAccounts
import DomainAttachments
import DomainCore
import KVStore

extension SupportInbound {
    /// What an agent's held reply becomes.
    package enum Release: Sendable {
        /// An answer if only its sender was in doubt and it still passes the guards, and otherwise a note.
        case asWritten
        /// A note with the releasing agent's text, or else the email's.
        case note(String?)
        /// An answer with the text that the releasing agent has reviewed.
        case answer(String)
    }

    /// Adds an agent's held reply, or an email held as spam, to the case that it answers. Any other email opens a case,
    /// without an acknowledgement. Idempotent.
    ///
    /// An agent's reply is added in the name of the caller, who vouches for it. A release with the caller's own text
    /// fails with `not-found` if another release came first, so that the text is not lost unnoticed.
    ///
    /// - Parameter parse: Reads the original.
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`, `case-full`, `illegal-transition`),
    ///   ``SupportAnswerObjection/otherRequester`` for an answer with the caller's text, or a store error.
    package func release(
        _ id: SupportCaseID,
        _ release: Release = .asWritten,
        by actor: Actor,
        parse: ([UInt8]) async throws -> InboundMessage
    ) async throws -> SupportCase {
        try actor.require(.agent)
        let snapshot = try await services.database.snapshot()
        let textKey = release.text.map { releaseKey(id, release, text: $0, by: actor.user) }
        if let held = try await snapshot.record(HeldMail.self, at: SupportKeys.heldMail(id))?.record,
            let original = try await snapshot.attachments([held.original]).first
        {
            var message = try await parse(snapshot.content(of: original))
            message.avoid(mailbox: ownMailbox)
            message.wantsAcknowledgement = false
            message.isAutomatic = false
            message.isSuspect = false
            var match: InboundMatcher.Match?
            if let named = held.caseID, let found = try await snapshot.supportCase(following: named) {
                guard try await cases.role(of: actor, in: found, snapshot) == .agent else {
                    throw DomainError.forbidden
                }
                // The caller has decided to act, so the case's assignee does not block the answer.
                let answer = InboundMatcher.Match(caseID: named, author: .user(actor.user), kind: .answer)
                let reply = try await review(message, as: answer, knowing: found.assignee, snapshot)
                let kind = try release.kind(of: held, reply)
                message = reply.message.fromAgent(as: kind)
                if let text = release.text { message.replyText = text }
                match = InboundMatcher.Match(caseID: found.id, author: .user(actor.user), kind: kind)
                match?.seen = SeenSupportCase(requester: found.requester.identity)
            } else if textKey != nil {
                throw DomainError.notFound
            } else if held.reason == .spam {
                match = try await matcher.match(message, snapshot)
                // Nobody has reviewed it as an answer.
                if match?.kind == .answer { match?.kind = .note }
            }
            try await replace(held, with: message, joining: match, textKey: textKey)
        }
        let joined = try await services.database.snapshot().record(InboundReceipt.self, at: textKey ?? releaseKey(id))
        guard joined != nil || textKey == nil else { throw DomainError.notFound }
        return try await cases.read(joined?.record.caseID ?? id, for: actor).record
    }

    private func replace(
        _ held: HeldMail,
        with message: InboundMessage,
        joining match: InboundMatcher.Match?,
        textKey: DomainKey?
    ) async throws {
        let sender = doubt(aboutSenderOf: message) == nil ? message.requester : .chat(InboundMessage.unknownSender)
        let draft = try await stage(message, by: match?.author ?? sender, joining: match)
        let number = SupportCaseNumber()
        do {
            _ = try await services.database.transact { txn in
                guard try await txn.removeHeldMail(held.id) else { return }
                var caseID = held.id
                if let match {
                    caseID = try await add(draft, to: match, in: txn).id
                    txn.put(InboundReceipt(caseID), at: releaseKey(held.id))
                    if let textKey { txn.put(InboundReceipt(caseID), at: textKey) }
                } else {
                    try await open(held.id, number, for: message, draft, in: txn)
                }
                txn.put(InboundReceipt(caseID), at: InboundReceipt.key(digest: held.digest))
            }
        } catch TransactionError.refused(.checkFailed, let key) where key == SupportKeys.supportCase(held.id).bytes {
            // A concurrent release has opened the case.
        }
    }

    /// The receipt by which a repeated release finds the case that the email has joined. No digest has a space.
    private func releaseKey(_ id: SupportCaseID) -> DomainKey { InboundReceipt.key(digest: "released \(id)") }

    /// The receipt that distinguishes a retry from a release by another agent, or with another text.
    private func releaseKey(_ id: SupportCaseID, _ release: Release, text: String, by agent: UserID) -> DomainKey {
        let kind = if case .answer = release { "answer" } else { "note" }
        let digest = matcher.secrets.digest(Array("\(agent) \(kind)\n\(text)".utf8), key: Array("release".utf8))
        return InboundReceipt.key(digest: "released \(id) \(Base64.encodeForAddresses(digest))")
    }
}

extension SupportInbound.Release {
    /// The releasing agent's own text.
    package var text: String? {
        switch self {
        case .answer(let text): text
        case .note(let text): text
        case .asWritten: nil
        }
    }

    fileprivate func kind(of held: HeldMail, _ reply: SupportInbound.ReviewedReply) throws -> SupportMessage.Kind {
        switch self {
        case .note: return .note
        case .answer:
            // The page of held emails does not show who the requester is.
            guard reply.objection != .otherRequester else { throw SupportAnswerObjection.otherRequester }
            return .answer
        case .asWritten:
            let isClear = reply.objection == nil && reply.message.agentReply.reasonToHold == nil
            return held.reason == .unverifiedAgent && !held.isNote && isClear ? .answer : .note
        }
    }
}
