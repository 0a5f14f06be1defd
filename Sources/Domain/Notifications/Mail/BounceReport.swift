/// A delivery status notification for a permanently failed email (RFC 3464).
///
///     multipart/report
///     ├ text/plain                  human-readable explanation
///     ├ message/delivery-status     one block of fields per recipient, separated by empty lines
///     └ message/rfc822              the original email, or only its header (text/rfc822-headers)
///
/// A complaint (RFC 5965) has the same structure, with a `message/feedback-report` in the middle.
struct BounceReport: Hashable {
    /// The status and diagnostic code, such as `5.1.1 smtp; 550 no such mailbox`.
    let reason: String
    /// The proof from the original email's header. See ``Bounces``.
    let proof: String

    /// Whether the mailbox does not exist. Other failures, such as a full mailbox, say nothing about later emails.
    var isUnknownMailbox: Bool { reason.hasPrefix("5.") && MailRejection(reason) == .unknownMailbox }

    /// Whether the recipient has marked the email as spam.
    var isComplaint: Bool { reason == Self.complaint }

    private static let complaint = "complaint"
    private static let maxDepth = 5
    private static let maxParts = 100

    /// Parses an email. Returns nil unless it is a failure report or a complaint about an email that carried a proof.
    init?(_ mail: [UInt8]) {
        var found = Found()
        var partsLeft = Self.maxParts
        Self.read(MailPart(mail[...]), depth: 0, &partsLeft, &found)
        guard let reason = found.reason, let proof = found.proof else { return nil }
        self.reason = reason
        self.proof = proof
    }

    private struct Found {
        var reason: String?
        var proof: String?
    }

    private static func read(_ part: MailPart, depth: Int, _ partsLeft: inout Int, _ found: inout Found) {
        guard partsLeft > 0, depth <= maxDepth else { return }
        partsLeft -= 1
        switch part.type.name {
        // The `global` types are for internationalized addresses (RFC 6533).
        case "message/delivery-status", "message/global-delivery-status":
            found.reason = found.reason ?? reason(in: part.body)
        case "message/feedback-report":
            // Other types, such as `auth-failure` and `not-spam`, are no objection by the recipient.
            let type = MailPart(part.body).value("feedback-type").map { MailPart.trimmed($0[...]).lowercased() }
            if type == "abuse" || type == "fraud" { found.reason = found.reason ?? complaint }
        case "message/rfc822", "text/rfc822-headers", "message/global", "message/global-headers":
            found.proof = found.proof ?? MailPart(part.body).value(Bounces.proofField).map { MailPart.trimmed($0[...]) }
        default:
            for inner in part.parts { read(MailPart(inner), depth: depth + 1, &partsLeft, &found) }
        }
    }

    /// Returns the reason if the report says that the email has failed. Our emails have only one recipient.
    private static func reason(in status: ArraySlice<UInt8>) -> String? {
        var rest = status
        while !rest.isEmpty {
            let recipient = MailPart(rest)
            rest = recipient.body
            guard recipient.value("action").map({ MailPart.trimmed($0[...]).lowercased() }) == "failed",
                let status = recipient.value("status")
            else { continue }
            let diagnostic = recipient.value("diagnostic-code").map { " " + $0 } ?? ""
            return String((status + diagnostic).filter { !$0.isNewline }.prefix(300))
        }
        return nil
    }
}
