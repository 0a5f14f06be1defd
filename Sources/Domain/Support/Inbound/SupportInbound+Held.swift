package import DomainAccounts
import DomainAttachments
package import DomainCore
import DomainNotifications
import KVStore

/// The queue of held emails. Only agents use it.
extension SupportInbound {
    /// The most notices about held replies for one agent a day. It ends a loop with a program that answers each one.
    private static let heldNoticesPerDay = 10

    /// Holds an email for an agent's review.
    func hold(
        _ message: InboundMessage,
        _ reason: HeldMail.Reason,
        claiming claim: InboundMatcher.Match? = nil
    ) async throws -> Outcome {
        try await requireAllowance(for: message)
        let original = try await stageOriginal(of: message)
        let id: SupportCaseID = try await services.ids.mint()
        return try await commit(message) {
            try await hold(message, reason, claiming: claim, as: id, original: original, in: $0)
        }
    }

    func hold(
        _ message: InboundMessage,
        _ reason: HeldMail.Reason,
        claiming claim: InboundMatcher.Match? = nil,
        as id: SupportCaseID,
        original: AttachmentID,
        in txn: Transaction
    ) async throws -> Outcome {
        var held = HeldMail(
            id,
            message,
            reason,
            original: original,
            digest: digest(of: message),
            at: try await txn.now()
        )
        if let claim {
            held.setReply(message, claim)
            if !message.isAutomatic { try await notifyAgent(of: held, claim, in: txn) }
        }
        try await txn.bindAttachments([original], to: held.owner, by: nil)
        try await txn.insert(held)
        return .held(id)
    }

    /// Tells an agent that their reply was not sent. It goes to their account, because the sender is not verified.
    private func notifyAgent(of held: HeldMail, _ claim: InboundMatcher.Match, in txn: Transaction) async throws {
        guard let agent = claim.author.user, let found = try await txn.supportCase(following: claim.caseID),
            try await cases.mayHandle(agent, found, txn)
        else { return }
        let allowance = Allowance.messages(to: "held replies \(agent)", perDay: Self.heldNoticesPerDay)
        guard try await allowance.take(at: held.createdAt, txn) else { return }
        try await txn.notify(agent, ofUnsentReply: held.id.rawValue, in: found, objection: nil)
    }

    /// Lists the held emails, newest first.
    package func held(_ page: PageRequest, for actor: Actor) async throws -> Page<Stored<HeldMail>> {
        try actor.require(.agent)
        return try await services.database.snapshot().records(under: SupportKeys.heldMails, page)
    }

    /// Deletes a held email with its original. Idempotent.
    package func discard(_ id: SupportCaseID, by actor: Actor) async throws {
        try actor.require(.agent)
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            _ = try await txn.removeHeldMail(id)
        }
    }
}
