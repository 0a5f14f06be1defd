package import DomainAccounts
internal import DomainAttachments
package import DomainCore
internal import KVStore

/// The queue of held mail. Only agents use it.
extension SupportInbound {
    /// Below level 4 it throws, so that the mail server keeps the mail.
    func hold(_ message: InboundMessage, _ reason: HeldMail.Reason) async throws -> Outcome {
        try cases.requireMailLevel()
        try await requireAllowance(for: message)
        let original = try await stageOriginal(of: message)
        let id: SupportCaseID = try await services.ids.mint()
        return try await commit(message) { try await hold(message, reason, as: id, original: original, in: $0) }
    }

    func hold(
        _ message: InboundMessage,
        _ reason: HeldMail.Reason,
        as id: SupportCaseID,
        original: AttachmentID,
        in txn: Transaction
    ) async throws -> Outcome {
        let held = HeldMail(
            id,
            message,
            reason,
            original: original,
            digest: digest(of: message),
            at: try await txn.now()
        )
        try await txn.bindAttachments([original], to: held.owner, by: nil)
        try await txn.insert(held)
        return .held(id)
    }

    /// Lists the held mails, newest first.
    package func held(_ page: PageRequest, for actor: Actor) async throws -> Page<Stored<HeldMail>> {
        try actor.require(.agent)
        return try await services.database.snapshot().records(under: SupportKeys.heldMails, page)
    }

    /// Deletes a held mail with its original. Idempotent.
    package func discard(_ id: SupportCaseID, by actor: Actor) async throws {
        try actor.require(.agent)
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            _ = try await txn.removeHeldMail(id)
        }
    }

    /// Opens a case for a held mail, without an acknowledgement. Idempotent.
    ///
    /// - Parameter parse: Reads the original.
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or a store error.
    package func release(
        _ id: SupportCaseID,
        by actor: Actor,
        parse: ([UInt8]) async throws -> InboundMessage
    ) async throws -> SupportCase {
        try actor.require(.agent)
        let snapshot = try await services.database.snapshot()
        if let held = try await snapshot.record(HeldMail.self, at: SupportKeys.heldMail(id))?.record,
            let original = try await snapshot.attachments([held.original]).first
        {
            var message = try await parse(snapshot.content(of: original))
            message.avoid(mailbox: ownMailbox)
            message.wantsAcknowledgement = false
            let author = doubt(aboutSenderOf: message) == nil ? message.requester : .chat(InboundMessage.unknownSender)
            let (draft, number) = (try await stage(message, by: author, joining: nil), SupportCaseNumber())
            do {
                _ = try await services.database.transact { txn in
                    guard try await txn.removeHeldMail(id) else { return }
                    try await open(id, number, for: message, draft, in: txn)
                    txn.put(InboundReceipt(id), at: receiptKey(message))
                }
            } catch TransactionError.refused(.checkFailed, let key) where key == SupportKeys.supportCase(id).bytes {
                // A concurrent release has opened the case.
            }
        }
        return try await cases.read(id, for: actor).record
    }
}
