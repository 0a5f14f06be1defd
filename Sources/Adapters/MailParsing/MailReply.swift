/// What the sender of a reply wrote, without the history that their mail program appended.
///
/// No standard marks the history, so this follows the two common forms, and keeps the text in any doubt:
///
///     On Monday, Gala <gala@example.org> wrote:          From: Gala <gala@example.org>
///     > …                                                Sent: Monday …
///                                                        …
///
/// A quotation that is followed by more text stays, because that text refers to it.
package struct MailReply: Hashable, Sendable {
    package let text: String
    /// Whether the history had no `>` marks. The sender may then have written into it without a trace.
    package let hasUnmarkedQuote: Bool
}

extension MailReply {
    init(_ text: String, subject: String) {
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)
        let prefix = subject.prefix { $0 != ":" }.lowercased()
        guard !Self.forwardPrefixes.contains(prefix), !lines.contains(where: Self.isForwardMark) else {
            self.init(text: text, hasUnmarkedQuote: false)
            return
        }
        let header = Self.copiedHeader(in: lines)
        if let header { lines.removeSubrange(header...) }
        if let quote = Self.finalQuote(in: lines) { lines.replaceSubrange(quote, with: [""]) }
        let reply = lines.joined(separator: "\n").trimmedLines
        self.init(text: reply.isEmpty ? text : reply, hasUnmarkedQuote: header != nil && !reply.isEmpty)
    }

    // MARK: Outlook's form

    /// Returns the first line of a copied header, including the rule above it.
    private static func copiedHeader(in lines: [Substring]) -> Int? {
        lines.indices.first { isCopiedHeader(at: $0, in: lines) }.map { includingRule(above: $0, in: lines) }
    }

    static func isCopiedHeader(at index: Int, in lines: [Substring]) -> Bool {
        fromLabels.contains(label(of: lines[index]))
            && lines[(index + 1)...].prefix(5).contains { dateLabels.contains(label(of: $0)) }
    }

    static func includingRule(above start: Int, in lines: [Substring]) -> Int {
        guard let above = lines[..<start].lastIndex(where: { !$0.isEmpty }) else { return start }
        let rule = lines[above].withoutOuterSpace
        return rule.hasPrefix("____") || rule.hasPrefix("---") ? above : start
    }

    static func label(of line: Substring) -> String {
        let beginning = line.prefix(24)
        guard let colon = beginning.firstIndex(where: { $0 == ":" || $0 == "：" }) else { return "" }
        return beginning[..<colon].filter { $0 != "*" }.withoutOuterSpace.lowercased()
    }

    // MARK: Marked quotations

    /// Returns the last quotation and its attribution, if at most a signature follows.
    private static func finalQuote(in lines: [Substring]) -> Range<Int>? {
        guard let last = lines.lastIndex(where: { $0.first == ">" }),
            (lines[(last + 1)...].first { !$0.isEmpty } ?? "--") == "--",
            let above = lines[..<last].lastIndex(where: { $0.first != ">" && !$0.isEmpty })
        else { return nil }
        if let start = attribution(endingAt: above, in: lines) { return start..<last + 1 }
        // Without an attribution, the sender quotes something on purpose, such as an error message. It is further up
        // if they answer line by line, and Apple Mail puts it inside the quotation.
        guard !endsInColon(lines[above]), (0..<last).contains(where: { attribution(endingAt: $0, in: lines) != nil })
        else { return nil }
        return above + 1..<last + 1
    }

    /// Returns the first line of an attribution such as "On Monday, Gala wrote:".
    static func attribution(endingAt end: Int, in lines: [Substring]) -> Int? {
        guard endsInColon(lines[end]) else { return nil }
        // Gmail wraps a long attribution, at most twice.
        let paragraph = (max(0, end - 2)...end).reversed().prefix { !lines[$0].isEmpty }
        let start = paragraph.first { index in
            lines[index].first?.isNumber == true || openings.contains { lines[index].hasPrefix($0) }
        }
        let text = lines[(start ?? end)...end].joined(separator: " ").lowercased()
        let namesMailbox = text.contains("@") && text.contains(">") && text.contains(where: \.isNumber)
        return namesMailbox || verbs.contains(where: { text.contains($0) }) ? start ?? end : nil
    }

    private static func endsInColon(_ line: Substring) -> Bool { line.last == ":" || line.last == "：" }

    static func isForwardMark(_ line: Substring) -> Bool {
        guard line.hasPrefix("--") || line.last == ":", line.first != ">", line.utf8.count < 80 else { return false }
        let text = line.lowercased()
        return forwardMarks.contains { text.contains($0) }
    }

    // MARK: Languages

    private static let fromLabels: Set = [
        "from", "von", "de", "da", "van", "från", "fra", "od", "lähettäjä", "от", "发件人", "差出人", "보낸 사람",
    ]
    private static let dateLabels: Set = [
        "sent", "date", "gesendet", "datum", "envoyé", "enviado", "enviado el", "enviada", "enviada em", "fecha",
        "inviato", "data", "verzonden", "skickat", "sendt", "dato", "wysłane", "wysłano", "lähetetty", "отправлено",
        "дата", "发送时间", "日期", "送信日時", "보낸 날짜",
    ]
    private static let openings = ["On ", "Am ", "Le ", "El ", "Il ", "Op ", "Em ", "Den ", "W dniu "]
    private static let verbs = [
        "wrote:", "schrieb", "a écrit", "escribió", "ha scritto", "schreef", "escreveu", "skrev", "napisał", "pisze:",
        "kirjoitti", "написал", "пишет:", "写道",
    ]
    private static let forwardPrefixes: Set = ["fw", "fwd", "wg", "tr", "rv", "enc"]
    private static let forwardMarks = [
        "forwarded message", "weitergeleitete", "message transféré", "message réexpédié", "mensaje reenviado",
        "messaggio inoltrato", "doorgestuurd bericht", "mensagem encaminhada",
    ]
}
