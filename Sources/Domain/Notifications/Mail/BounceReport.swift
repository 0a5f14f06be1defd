/// What a mail server reports later about an email: a permanent failure, or the recipient's complaint. The web layer
/// reads it from the server's mail.
package struct BounceReport: Hashable, Sendable {
    /// The status and diagnostic code, such as `5.1.1 smtp; 550 no such mailbox`.
    let reason: String
    /// The proof from the original email's header. See ``Bounces``.
    let proof: String
    /// Whether the recipient has marked the email as spam.
    let isComplaint: Bool

    /// - Parameter failure: The ``reason``, or nil for a complaint.
    package init(failure: String?, proof: String) {
        reason = failure ?? ""
        self.proof = proof
        isComplaint = failure == nil
    }

    /// Whether the mailbox does not exist. Other failures, such as a full mailbox, say nothing about later emails.
    var isUnknownMailbox: Bool { reason.hasPrefix("5.") && MailRejection(reason) == .unknownMailbox }
}
