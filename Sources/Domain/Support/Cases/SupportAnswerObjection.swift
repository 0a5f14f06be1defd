package import DomainCore

/// Why an agent's answer must not go to the requester. The case's page then refuses the answer, and an emailed one
/// becomes a note.
///
/// The names are stored in notifications.
package enum SupportAnswerObjection: String, Error {
    /// The agent may have written for another person than the present requester.
    case otherRequester
    /// The case is assigned to a colleague of whom the agent did not know.
    case otherAgent
    /// An email does not have the case's reply address in `To`, or has somebody else in `To` or `Cc`.
    case otherAddressees
    /// An email has more text or files than the page accepts.
    case tooLarge
}

extension SupportCase {
    /// Compares the case with what an agent knew when they wrote an answer. The page and email both call this function.
    ///
    /// - Parameters:
    ///   - requester: The ``SupportParty/identity`` for whom the answer was written, or nil if that is uncertain.
    ///   - agents: The author, and the colleagues whom they have seen or chosen as the assignee.
    package func objection(toAnswerFor requester: String?, knowing agents: [UserID]) -> SupportAnswerObjection? {
        guard requester == self.requester.identity else { return .otherRequester }
        guard let assignee, !agents.contains(assignee) else { return nil }
        return .otherAgent
    }
}

extension SupportParty {
    /// The text by which a form remembers a requester.
    package var identity: String { user.map { "user \($0)" } ?? "address \(address ?? "")" }
}
