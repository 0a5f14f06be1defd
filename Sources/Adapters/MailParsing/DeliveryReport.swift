/// A delivery status notification for a permanently failed email (RFC 3464).
///
///     multipart/report
///     ├ text/plain                  human-readable explanation
///     ├ message/delivery-status     one block of fields per recipient, separated by empty lines
///     └ message/rfc822              the original email, or only its header (text/rfc822-headers)
///
/// A complaint (RFC 5965) has the same structure, with a `message/feedback-report` in the middle.
package struct DeliveryReport: Hashable, Sendable {
    /// The status and diagnostic code, such as `5.1.1 smtp; 550 no such mailbox`. Nil for a complaint.
    package let failure: String?
    /// The value of `Gala-Proof` in the original email's header.
    package let proof: String

    private typealias Part = (type: String, content: [UInt8])

    private static let depthLimit = 5
    private static let partsLimit = 100
    private static let blocksLimit = 100
    // The `global` types are for internationalized addresses (RFC 6533).
    private static let statusTypes = ["message/delivery-status", "message/global-delivery-status"]
    private static let originalTypes = [
        "message/rfc822", "text/rfc822-headers", "message/global", "message/global-headers",
    ]
    private static let feedbackType = "message/feedback-report"

    /// Returns nil unless the mail is a failure report or a complaint about an email that carried a proof.
    ///
    /// It blocks, so servers call ``MailParser/findReport(in:)``.
    package init?(_ mail: [UInt8]) {
        let source = MailSource(mail)
        guard !source.isTooComplex else { return nil }
        var parts: [Part] = []
        MIMEEntity.withParsed(source.bytes) { root in Self.collect(root, depth: 0, into: &parts) }
        let originals = parts.filter { Self.originalTypes.contains($0.type) }
        guard let proof = originals.compactMap({ Self.fields(["Gala-Proof"], in: $0.content)["Gala-Proof"] }).first
        else { return nil }
        self.proof = proof
        failure = parts.filter { Self.statusTypes.contains($0.type) }.compactMap { Self.failure(in: $0.content) }.first
        guard failure != nil || parts.contains(where: Self.isComplaint) else { return nil }
    }

    private static func collect(_ entity: MIMEEntity, depth: Int, into parts: inout [Part]) {
        guard depth <= depthLimit, parts.count < partsLimit else { return }
        let type = entity.mediaType
        if statusTypes.contains(type) || originalTypes.contains(type) || type == feedbackType {
            parts.append((type, entity.content))
        }
        for child in entity.children ?? [] { collect(child, depth: depth + 1, into: &parts) }
    }

    /// Other types of feedback, such as `auth-failure` and `not-spam`, are no objection by the recipient.
    private static func isComplaint(_ part: Part) -> Bool {
        guard part.type == feedbackType else { return false }
        let type = fields(["Feedback-Type"], in: part.content)["Feedback-Type"]?.lowercased()
        return type == "abuse" || type == "fraud"
    }

    /// Returns the reason if a status says that the email has failed. Gala's emails have only one recipient.
    private static func failure(in status: [UInt8]) -> String? {
        let lines = status.filter { $0 != UInt8(ascii: "\r") }.split(separator: 10, omittingEmptySubsequences: false)
        for block in lines.split(whereSeparator: \.isEmpty).prefix(blocksLimit) {
            let found = fields(["Action", "Status", "Diagnostic-Code"], in: Array(block.joined(separator: [10])))
            guard found["Action"]?.lowercased() == "failed", let status = found["Status"] else { continue }
            let diagnostic = found["Diagnostic-Code"].map { " " + $0 } ?? ""
            return String((status + diagnostic).filter { !$0.isNewline }.prefix(300))
        }
        return nil
    }

    /// Returns the first value of each of these names in a header, not decoded.
    private static func fields(_ names: [String], in header: [UInt8]) -> [String: String] {
        var values: [String: String] = [:]
        // GMime skips a malformed line, such as a mailbox's `>From`, only after a valid one. The line break before a
        // boundary belongs to the boundary, so the last field may have none.
        let lines = Array("MIME-Version: 1.0\n".utf8) + header + [10]
        MIMEEntity.withParsed(MailSource(lines).header) { entity in
            for name in names { values[name] = entity.headers(name).first }
        }
        return values
    }
}
