/// Why an agent's answer must not go to the requester. The case's page and the API then refuse the answer, and an
/// emailed one becomes a note.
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
