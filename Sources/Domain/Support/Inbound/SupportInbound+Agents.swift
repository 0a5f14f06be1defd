import DomainAccounts
import DomainAttachments
import DomainCore
import DomainNotifications
import KVStore

/// Agents' replies to their notifications.
///
/// A reply goes to the requester only if the case's page would accept it from an agent who has seen only that
/// notification, and only if it is certain whom the reply is for and where it ends:
///
///     it has a ``SupportAnswerObjection``    ──▶ a note in the case
///     its sender or its text is in doubt     ──▶ held, until an agent has reviewed it
///
/// The agent is notified in both cases. Notices about held replies have a daily limit, and an automatic email causes
/// none.
extension SupportInbound {
    /// A reply after its comparison with the case.
    struct ReviewedReply {
        var message: InboundMessage
        /// Its kind is a note if there is an objection.
        var match: InboundMatcher.Match
        var objection: SupportAnswerObjection?
    }

    /// Applies the guards of an answer to a reply.
    ///
    /// - Parameter colleague: An assignee of whom the author knows. A notification names none.
    func review(
        _ message: InboundMessage,
        as match: InboundMatcher.Match,
        knowing colleague: UserID? = nil,
        _ snapshot: Snapshot
    ) async throws -> ReviewedReply {
        var reply = ReviewedReply(message: message, match: match)
        guard match.kind == .answer, let found = try await snapshot.supportCase(match.caseID)?.record,
            let target = try await snapshot.supportCase(following: found.id)
        else { return reply }
        let quoted = try await QuotedNotification(message.agentReply.quotation, about: found, mailSettings, snapshot)
        reply.message.hasChangedQuotation = !quoted.isUnchanged
        if let requester = quoted.requester {
            let agents = [match.author.user, colleague].compactMap(\.self)
            reply.match.seen = SeenSupportCase(requester: requester.identity, agents: agents)
        }
        reply.objection = reply.match.seen.objection(in: target) ?? objection(toMail: reply.message, as: match)
        if reply.objection != nil { reply.match.kind = .note }
        return reply
    }

    /// Returns the objections that the page's form makes impossible.
    private func objection(toMail message: InboundMessage, as match: InboundMatcher.Match) -> SupportAnswerObjection? {
        guard message.isAddressedOnly(toTagOf: ownMailbox) else { return .otherAddressees }
        // Such a reply is held with its quotation, and the agent then chooses the text.
        if message.hasChangedQuotation { return nil }
        let content = InboundContent(
            message.fromAgent(as: .answer),
            joining: match,
            hasEnvelope: true,
            fileBytesLimit: attachments.bytesLimit
        )
        return content.isComplete ? nil : .tooLarge
    }

    /// Adds or holds the reply of a verified agent. Returns nil if its case cannot take it.
    func take(verified reply: ReviewedReply) async throws -> Outcome? {
        if let reason = reasonToHold(reply) { return try await hold(reply.message, reason, claiming: reply.match) }
        return try await add(reply.message.fromAgent(as: reply.match.kind), to: reply.match, objection: reply.objection)
    }

    private func reasonToHold(_ reply: ReviewedReply) -> HeldMail.Reason? {
        let message = reply.message
        let text = message.agentReply
        if reply.match.kind == .answer, let reason = text.reasonToHold { return reason }
        // A person's reply quotes the notification or asks for a note. An out-of-office reply does neither.
        return message.isRedirected && !text.hasMarker && !message.isMarkedAsNote ? .automaticReply : nil
    }
}

extension Transaction {
    /// Tells an agent that the requester has not received their reply.
    ///
    /// - Parameters:
    ///   - objection: Why the reply is a note in the case, or nil if it is held.
    ///   - id: The id of the note or of the held mail.
    func notify(
        _ agent: UserID,
        ofUnsentReply id: UInt64,
        in found: SupportCase,
        objection: SupportAnswerObjection?
    ) async throws {
        let facts = SupportNotices.facts(
            nil,
            news: objection == nil ? SupportNotices.held : SupportNotices.notSent,
            number: found.number,
            mailNumber: id,
            takesReplies: true,
            objection: objection
        )
        let subject = NoticeSubject(SupportNotices.subjectType, found.id.rawValue)
        let now = try await now()
        try notify([agent], SupportNotices.notice(for: .edited), about: subject, facts: facts, revision: id, at: now)
    }
}
