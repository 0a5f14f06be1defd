/// A file that a mail carries.
package struct MailAttachment: Sendable {
    /// The file name. Characters other than ASCII letters, digits, `.`, `-` and `_` are replaced.
    package let name: String
    /// The value of `Content-Type`, in ASCII. It must not come from a user.
    package let mediaType: String
    package let bytes: [UInt8]

    package init(name: String, mediaType: String, bytes: [UInt8]) {
        let safe = name.unicodeScalars.prefix(60).map { scalar -> Character in
            let isSafe =
                scalar.properties.isAlphabetic || ("0"..."9").contains(scalar) || scalar == "." || scalar == "_"
            return scalar.isASCII && isSafe ? Character(scalar) : "-"
        }
        self.name = String(safe)
        self.mediaType = mediaType
        self.bytes = bytes
    }
}

/// A document to attach to a mail. It is rendered outside the domain when the mail is sent.
package struct MailDocument: Hashable, Sendable {
    /// Selects the printer, such as `receipt`.
    package let kind: String
    package let id: UInt64

    package init(kind: String, id: UInt64) {
        self.kind = kind
        self.id = id
    }
}

/// Renders a document. If it returns nil, the mail goes without it. If it throws, the mail is retried.
package typealias MailPrinter = @Sendable (MailDocument, MailContext) async throws -> MailAttachment?

/// The printer for all kinds of documents. By default it renders none.
package struct MailPrinting: Sendable {
    let print: MailPrinter

    package init(_ print: @escaping MailPrinter = { _, _ in nil }) { self.print = print }
}
