import GalaText

/// A file that an email carries.
package struct MailAttachment: Sendable {
    /// The size of all files of one email. Mail servers commonly refuse messages over 10 MB, and base64 adds a third.
    package static let bytesLimit = 7_000_000

    package let name: String
    /// The value of `Content-Type`.
    package let mediaType: String
    package let bytes: [UInt8]

    /// The name and the type may come from a user.
    package init(name: String, mediaType: String, bytes: [UInt8]) {
        // A shortened name keeps its end, where the extension is.
        let scalars = name.withoutPathSeparators.unicodeScalars.filter { $0.properties.generalCategory != .control }
        self.name = scalars.count > 60 ? String(scalars.prefix(48)) + String(scalars.suffix(12)) : String(scalars)
        // Composite types must not be encoded as base64 (RFC 2045, section 6.4).
        let isComposite = ["message/", "multipart/"].contains { mediaType.lowercased().hasPrefix($0) }
        let isSafe = mediaType.utf8.count <= 255 && mediaType.utf8.allSatisfy { (32...126).contains($0) }
        self.mediaType = isSafe && !isComposite && mediaType.contains("/") ? mediaType : "application/octet-stream"
        self.bytes = bytes
    }

    /// Returns the name as a header's parameter, which is percent-encoded if necessary (RFC 2231).
    func nameParameter(_ parameter: String) -> String {
        let encoded = PercentEncoding.encode(name.utf8, allowing: .portableName)
        return encoded == name ? "\(parameter)=\"\(name)\"" : "\(parameter)*=utf-8''\(encoded)"
    }
}

extension String {
    /// For a file name that another program will save under.
    package var withoutPathSeparators: String {
        String(unicodeScalars.map { $0 == "/" || $0 == "\\" ? "_" : Character($0) })
    }
}

/// A document to attach to an email. It is rendered outside the domain when the email is sent.
package struct MailDocument: Hashable, Sendable {
    /// Selects the printer, such as `receipt`.
    package let kind: String
    package let id: UInt64

    package init(kind: String, id: UInt64) {
        self.kind = kind
        self.id = id
    }
}

/// Renders a document. If it returns nil, the email goes without it. If it throws, the email is retried, and goes
/// without the document from the fifth attempt on.
package typealias MailPrinter = @Sendable (MailDocument, MailContext) async throws -> MailAttachment?

/// The printer for all kinds of documents. By default it renders none.
package struct MailPrinting: Sendable {
    let print: MailPrinter

    package init(_ print: @escaping MailPrinter = { _, _ in nil }) { self.print = print }
}
