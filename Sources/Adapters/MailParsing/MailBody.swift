/// Walks the parts of a mail, joins their text, and collects their files.
struct MailBody {
    /// The most that is read of a mail's plain text, and again of its HTML. The HTML parser takes quadratic time for some
    /// input. A part that is cut short is also kept as a file.
    static let textBytesLimit = 256 << 10
    private static let depthLimit = 20
    private static let calendarsLimit = 4
    private static let calendarTypes = ["text/calendar", "application/ics"]
    private static let reportTypes = ["message/delivery-status", "message/global-delivery-status"]
    /// Signatures and Apple's resource forks mean nothing without the mail around them.
    private static let omittedTypes = [
        "application/applefile", "application/pgp-signature", "application/pkcs7-signature",
        "application/x-pkcs7-signature",
    ]
    private static let extensions = [
        "application/pdf": "pdf", "image/gif": "gif", "image/jpeg": "jpg", "image/png": "png", "message/rfc822": "eml",
        "text/calendar": "ics", "text/html": "html", "text/plain": "txt",
    ]

    private(set) var files: [ParsedMail.File] = []
    private(set) var calendars: [String] = []
    private(set) var hasReport = false
    /// The text of alternatives that say something else than the chosen one.
    private(set) var otherTexts: [String] = []
    private var plainBytesLeft = textBytesLimit
    private var htmlBytesLeft = textBytesLimit

    struct Text {
        let text: String
        let isFromHTML: Bool
    }

    /// Returns an entity's text, or nil if it has none.
    mutating func text(of entity: MIMEEntity, depth: Int = 0) -> Text? {
        guard let children = entity.children else { return text(ofLeaf: entity) }
        guard depth < Self.depthLimit else { return nil }
        // The boundary is missing or wrong, so everything is prologue.
        if children.isEmpty { return entity.prologue.flatMap { plain(Array($0.utf8), of: entity) } }
        // Every alternative is visited, because Apple Mail puts attachments inside the HTML alternative.
        let texts = children.compactMap { text(of: $0, depth: depth + 1) }
        if entity.mediaType == "multipart/alternative" { return choose(among: texts) }
        guard !texts.isEmpty else { return nil }
        return Text(text: texts.map(\.text).joined(separator: "\n\n"), isFromHTML: texts.contains(where: \.isFromHTML))
    }

    /// Prefers plain text. Another alternative counts as different if a quarter of its words are not in the chosen one.
    private mutating func choose(among alternatives: [Text]) -> Text? {
        guard let chosen = alternatives.first(where: { !$0.isFromHTML }) ?? alternatives.last else { return nil }
        guard alternatives.count > 1 else { return chosen }
        let words = { (text: Text) in Set(text.text.split { !$0.isLetter && !$0.isNumber }) }
        let known = words(chosen)
        for other in alternatives where other.text != chosen.text {
            let all = words(other)
            if 4 * all.count(where: { !known.contains($0) }) > all.count { otherTexts.append(other.text) }
        }
        return chosen
    }

    private mutating func text(ofLeaf entity: MIMEEntity) -> Text? {
        let type = entity.mediaType
        let name = entity.fileName
        if Self.reportTypes.contains(type) { hasReport = true }
        guard !Self.omittedTypes.contains(type) else { return nil }
        let content = entity.content
        if name == nil, !entity.isAttachment {
            if type == "text/plain" { return plain(content, of: entity) }
            if type == "text/html" { return html(content, of: entity) }
        }
        let isCalendar = Self.calendarTypes.contains(type) || name?.lowercased().hasSuffix(".ics") == true
        if isCalendar, calendars.count < Self.calendarsLimit, content.count <= Self.textBytesLimit {
            calendars.append(Charset.text(content[...], labelled: entity.parameter("charset")))
        }
        if name != nil || !content.isEmpty { keep(content, type: type, name: name) }
        return nil
    }

    private mutating func plain(_ content: [UInt8], of entity: MIMEEntity) -> Text? {
        if content.count > plainBytesLeft { keep(content, type: "text/plain", name: nil) }
        var text = Charset.text(content.prefix(plainBytesLeft), labelled: entity.parameter("charset"))
        plainBytesLeft -= min(plainBytesLeft, content.count)
        if entity.parameter("format") == "flowed" {
            text = FlowedText.unwrapped(text, deletesSpace: entity.parameter("delsp") == "yes")
        }
        return text.allSatisfy(\.isWhitespace) ? nil : Text(text: text, isFromHTML: false)
    }

    private mutating func html(_ content: [UInt8], of entity: MIMEEntity) -> Text? {
        if content.count > htmlBytesLeft { keep(content, type: "text/html", name: nil) }
        let text = HTMLToText.text(
            of: Charset.text(content.prefix(htmlBytesLeft), labelled: entity.parameter("charset"))
        )
        htmlBytesLeft -= min(htmlBytesLeft, content.count)
        return text.allSatisfy(\.isWhitespace) ? nil : Text(text: text, isFromHTML: true)
    }

    private mutating func keep(_ content: [UInt8], type: String, name: String?) {
        let fallback = "part-\(files.count + 1)" + (Self.extensions[type].map { ".\($0)" } ?? "")
        files.append(ParsedMail.File(name: name ?? fallback, mediaType: type, content: content))
    }
}
