/// A reply to a mail that began with a marker line, so that its quotation is found without a guess.
///
///     Yes, it arrived.                 kept
///     On Monday, Gala wrote:           removed, because the marker follows
///     > MARKER                         removed, like all later lines that begin with `>`
///     Thank you!                       kept, unless the marker's line has no `>`
package struct MarkedReply: Hashable, Sendable {
    /// The text without the quotation.
    package let text: String
    package let hasMarker: Bool
    /// Whether ``text`` seems to quote another mail, or the sender may have written only inside the quotation.
    package let isDoubtful: Bool

    package init(_ whole: String, marker: String) {
        var lines = whole.split(separator: "\n", omittingEmptySubsequences: false)
        guard let index = lines.firstIndex(where: { $0.contains(marker) }) else {
            (text, hasMarker) = (whole, false)
            isDoubtful = lines.contains(where: Self.isQuoted) || Self.introducesMail(lines)
            return
        }
        let isMarked = Self.isQuoted(lines[index])
        let below = isMarked ? lines[index...].filter { !Self.isQuoted($0) } : []
        lines = Self.withoutIntroduction(Array(lines[..<index])) + [""] + below
        (text, hasMarker) = (lines.joined(separator: "\n").trimmedLines, true)
        isDoubtful = text.isEmpty || Self.introducesMail(lines)
    }

    private static func isQuoted(_ line: Substring) -> Bool { line.first { $0 != " " } == ">" }

    /// Removes what a mail program puts directly above a quotation: an attribution, or a copy of the header.
    private static func withoutIntroduction(_ above: [Substring]) -> [Substring] {
        var lines = above
        while let last = lines.last, last.isEmpty || isQuoted(last) { lines.removeLast() }
        guard let last = lines.indices.last else { return [] }
        let paragraph = lines.indices.reversed().prefix { !lines[$0].isEmpty }
        let header = paragraph.first { isHeader(at: $0, in: lines) }.map {
            MailReply.includingRule(above: $0, in: lines)
        }
        return Array(lines[..<(header ?? MailReply.attribution(endingAt: last, in: lines) ?? lines.count)])
    }

    /// A description of a transfer can also begin with `From:` and `Date:`, so a header needs one more sign.
    private static func isHeader(at index: Int, in lines: [Substring]) -> Bool {
        guard MailReply.isCopiedHeader(at: index, in: lines) else { return false }
        let fields = lines[index...].prefix(8).prefix { !$0.isEmpty }
        return MailReply.includingRule(above: index, in: lines) != index
            || fields.contains { $0.contains("@") || $0.contains("[#") || mailLabels.contains(MailReply.label(of: $0)) }
    }

    private static let mailLabels: Set = [
        "sent", "subject", "gesendet", "betreff", "envoyé", "objet", "enviado", "asunto",
    ]

    private static func introducesMail(_ lines: [Substring]) -> Bool {
        lines.indices.contains { index in
            if isHeader(at: index, in: lines) || MailReply.isForwardMark(lines[index]) { return true }
            // A sentence such as "The bank wrote:" has no date.
            guard let start = MailReply.attribution(endingAt: index, in: lines) else { return false }
            return lines[start...index].joined().contains(where: \.isNumber)
        }
    }
}
