package import DomainCore

/// What an agent knew of a case when they wrote an answer.
///
/// ``SupportCases`` compares it with the case in the commit of each answer, whether that comes from the case's page, the
/// API or an email.
package struct SeenSupportCase: Sendable {
    /// Matches no case. It stands for an email that does not show for whom it was written.
    static let uncertain = SeenSupportCase(requester: "")

    /// The ``SupportParty/identity`` for whom the answer was written, or nil if it is for any requester.
    var requester: String?
    /// The author, and the colleagues whom they have seen or chosen as the assignee. Nil accepts any assignee.
    var agents: [UserID]?

    package init(requester: String? = nil, agents: [UserID]? = nil) {
        self.requester = requester
        self.agents = agents
    }

    /// Returns why the answer must not be sent in a case, or nil if it may be.
    func objection(in found: SupportCase) -> SupportAnswerObjection? {
        if let requester, requester != found.requester.identity { return .otherRequester }
        guard let agents, let assignee = found.assignee, !agents.contains(assignee) else { return nil }
        return .otherAgent
    }

    /// - Throws: `requester-changed` or `already-claimed`.
    func requireNoObjection(in found: SupportCase) throws(DomainError) {
        guard let objection = objection(in: found) else { return }
        if objection == .otherAgent, let assignee = found.assignee { throw .alreadyClaimed(by: assignee) }
        throw .requesterChanged
    }
}

extension SupportParty {
    /// The text by which a form remembers a requester.
    package var identity: String { user.map { "user \($0)" } ?? "address \(address ?? "")" }
}

extension DomainError {
    static let requesterChanged = DomainError(.conflict, "requester-changed", "The case now has another requester.")
}
