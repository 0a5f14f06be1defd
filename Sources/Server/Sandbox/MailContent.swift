import Domain
import FoundationEssentials

/// A mail's headers, text and links, decoded for display (RFC 5322, 2045, 2047). Parsing never fails: undecodable
/// content is kept as is.
struct MailContent: Equatable {
    private(set) var headers: [MailPart.Field] = []
    /// The first plain text, or the first HTML without its tags.
    private(set) var text = ""
    /// The first HTML part, unmodified.
    private(set) var html = ""
    /// Unique URLs in the text and HTML, in order.
    private(set) var links: [String] = []

    private static let maxDepth = 5
    private static let maxParts = 100

    init(_ source: [UInt8]) {
        var partsLeft = Self.maxParts
        let top = MailPart(source[...])
        headers = top.decodedFields
        read(top, depth: 0, &partsLeft)
        links = MailLinks.find(text: text, html: html)
        if text.isEmpty { text = MailLinks.withoutTags(html) }
    }

    /// Returns the subject, parsing only the header.
    static func subject(of source: [UInt8]) -> String? {
        MailPart(source[...]).decodedFields.first { $0.name.lowercased() == "subject" }?.value
    }

    private mutating func read(_ part: MailPart, depth: Int, _ partsLeft: inout Int) {
        guard partsLeft > 0, depth <= Self.maxDepth else { return }
        partsLeft -= 1
        let type = part.type.name
        let inner = part.parts
        if !inner.isEmpty {
            for part in inner { read(MailPart(part), depth: depth + 1, &partsLeft) }
        } else if part.isAttachment {
            return
        } else if type == "text/html" {
            if html.isEmpty { html = part.decodedText }
        } else if type.hasPrefix("text/"), text.isEmpty {
            text = part.decodedText
        }
    }
}

extension MailPart {
    fileprivate var decodedFields: [Field] {
        fields.map { Field(name: $0.name, value: EncodedWords.decode($0.value)) }
    }

    fileprivate var isAttachment: Bool { value("content-disposition")?.lowercased().hasPrefix("attachment") == true }

    fileprivate var decodedText: String {
        let bytes: [UInt8]
        switch value("content-transfer-encoding").map({ Self.trimmed($0[...]).lowercased() }) {
        case "quoted-printable": bytes = EncodedWords.quotedPrintable(body)
        case "base64":
            bytes =
                Data(base64Encoded: Data(body), options: .ignoreUnknownCharacters).map { [UInt8]($0) }
                ?? Array(body)
        default: bytes = Array(body)
        }
        return EncodedWords.text(bytes, charset: type.parameters["charset"] ?? "utf-8")
    }
}
