/// A mail or one of its MIME parts, decoded and otherwise as it was sent. The sandbox shows mails in this form, while
/// ``ParsedMail`` interprets those that a node receives.
package struct MailPart: Sendable {
    package struct Field: Hashable, Sendable {
        /// The name in its original case.
        package let name: String
        /// The value, unfolded and decoded (RFC 2047).
        package let value: String
    }

    private static let depthLimit = 5

    /// The header's fields in their original order.
    package private(set) var fields: [Field] = []
    /// The type and subtype, in lowercase.
    package private(set) var mediaType = "text/plain"
    package private(set) var fileName: String?
    package private(set) var isAttachment = false
    /// The body without its transfer encoding. A multipart has none.
    package private(set) var content: [UInt8] = []
    /// The body of a `text/` part, converted from its character set.
    package private(set) var text = ""
    /// The parts of a multipart.
    package private(set) var parts: [MailPart] = []

    /// Parses a mail, and blocks meanwhile. Never fails: of a mail that is too complex, only the header is read.
    package init(_ mail: [UInt8]) {
        let source = MailSource(mail)
        guard !source.isTooComplex else {
            self.init(headerOf: mail)
            return
        }
        self.init()
        MIMEEntity.withParsed(source.bytes) { root in self = MailPart(root, depth: 0) }
    }

    /// Reads only the ``fields`` of a mail.
    package init(headerOf mail: [UInt8]) {
        self.init()
        MIMEEntity.withParsed(MailSource(mail).header) { root in fields = root.fields }
    }

    private init() {}

    private init(_ entity: MIMEEntity, depth: Int) {
        fields = entity.fields
        mediaType = entity.mediaType
        fileName = entity.fileName
        isAttachment = entity.isAttachment
        content = entity.content
        if mediaType.hasPrefix("text/") {
            text = String(decoding: Charset.utf8(content[...], labelled: entity.parameter("charset")), as: UTF8.self)
        }
        if depth < Self.depthLimit { parts = (entity.children ?? []).map { MailPart($0, depth: depth + 1) } }
    }

    /// Returns the value of the first field with this name, ignoring case.
    package func value(_ name: String) -> String? {
        let name = name.lowercased()
        return fields.first { $0.name.lowercased() == name }?.value
    }

    /// The parts at any depth that are no multiparts, in order. A mail without parts is its own leaf.
    package var leaves: [MailPart] { parts.isEmpty ? [self] : parts.flatMap(\.leaves) }
}
