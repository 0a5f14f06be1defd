/// A reply to a mail that began with a marker line, so that its quotation is found without a guess.
///
///     Yes, it arrived.                 kept
///     On Monday, Gala wrote:           removed, because the marker follows
///     > MARKER                         removed, like all later lines that begin with `>`
///     Thank you!                       kept, unless the marker's line has no `>`
///
/// The sender may have written inside the quotation. Only a caller who knows the quoted mail can find that out.
package struct MarkedReply: Hashable, Sendable {
    /// The text without the quotation.
    package let text: String
    /// The removed lines from the marker on, without the marker.
    package let quotation: String
    package let hasMarker: Bool
    /// Whether ``text`` is empty or seems to quote another mail, or the sender may have written in the introduction.
    package let isDoubtful: Bool

    package init(_ whole: String, marker: String) {
        let lines = whole.split(separator: "\n", omittingEmptySubsequences: false)
        guard let index = lines.firstIndex(where: { $0.contains(marker) }) else {
            text = whole
            quotation = ""
            hasMarker = false
            isDoubtful = whole.isEmpty || lines.contains(where: Self.isQuoted) || Self.introducesMail(lines)
            return
        }
        let isMarked = Self.isQuoted(lines[index])
        let above = Self.withoutIntroduction(Array(lines[..<index]))
        let kept = above + [""] + lines[index...].filter { isMarked && !Self.isQuoted($0) }
        let quoted = lines[index...].filter { !isMarked || Self.isQuoted($0) }
        text = kept.joined(separator: "\n").trimmedLines
        quotation = quoted.joined(separator: "\n").replacing(marker, with: "", maxReplacements: 1)
        hasMarker = true
        isDoubtful = text.isEmpty || Self.introducesMail(kept) || !Self.isOnlyIntroduction(lines[above.count..<index])
    }

    /// Returns whether the lines that were removed above the marker are just an attribution or a copy of the header.
    private static func isOnlyIntroduction(_ removed: ArraySlice<Substring>) -> Bool {
        let lines = removed.map { $0.drop { $0 == ">" || $0 == " " } }
            .filter { line in line.contains { $0.isLetter || $0.isNumber } }
        guard let last = lines.indices.last else { return true }
        if MailReply.attribution(endingAt: last, in: lines) == 0 { return true }
        return !removed.contains(where: isQuoted) && !MailReply.label(of: lines[last]).isEmpty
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
