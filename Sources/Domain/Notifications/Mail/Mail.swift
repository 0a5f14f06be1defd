import DomainCore

/// An email with plain text and HTML versions of one text (RFC 5322, RFC 2045 to 2047).
///
/// Every attempt has the same `Message-ID` and `Date`, but renders the text and the ``MailContent`` anew. The subject,
/// the names and the text are encoded, so they cannot inject a header or a tag. Addresses and additional header fields
/// are written as they are, and must have no line break.
///
/// Gala writes MIME itself, because the same input must give the same bytes, also in the simulator. A binding to GMime
/// would be about as long.
struct Mail: Sendable {
    let id: DeliveryID
    let from: NotificationSettings.Sender
    let to: String
    let date: Instant
    let subject: String
    /// The plain text. A line that consists only of a URL becomes a link.
    let text: String
    /// Additional header fields, such as `Gala-*`. Values must be ASCII.
    var fields: [(name: String, value: String)] = []
    /// Threading headers, further text, the calendar part and attachments.
    var content = MailContent()

    private static let lineBreak: [UInt8] = [13, 10]

    /// Adds the fields by which programs recognize an email and its repetitions.
    mutating func describe(_ notice: Notice, about subject: NoticeSubject, repeatedAttempt attempt: Int?) {
        fields += [("Gala-Notice", notice.name), ("Gala-About", "\(subject.type)/\(subject.id)")]
        if let attempt { fields.append(("Gala-Repeat", "\(attempt)")) }
    }

    /// Adds the fields for one-click unsubscribing (RFC 8058).
    mutating func offerUnsubscribing(at url: String) {
        fields += [("List-Unsubscribe", "<\(url)>"), ("List-Unsubscribe-Post", "List-Unsubscribe=One-Click")]
    }

    /// The message, with CRLF at the end of each line.
    var message: [UInt8] {
        let domain = from.address.split(separator: "@").last.map { String($0) } ?? "localhost"
        let boundary = "gala-\(id)"
        let subject = content.subject ?? subject
        let names = [content.author.map { String($0.prefix(60)) } ?? "", content.senderName ?? from.name]
        let name = names.filter { !$0.isEmpty }.joined(separator: " - ")
        var lines = [
            "From: \(Self.mailbox(.init(name: name, address: from.address)))",
            "To: \(to)",
            "Subject: \(Self.encoded(subject))",
            "Date: \(date.mailText)",
            "Message-ID: <\(id)@\(domain)>",
        ]
        if let own = content.messageID.flatMap(MailContent.bracketed) { lines[lines.count - 1] = "Message-ID: \(own)" }
        lines += (content.fields + fields).map { "\($0.name): \($0.value)" }
        lines.append(content.author == nil ? "Auto-Submitted: auto-generated" : "X-Auto-Response-Suppress: OOF")
        lines.append("MIME-Version: 1.0")
        // Neither boundary may begin with the other (RFC 2046, section 5.1.1).
        let outer = "files-\(boundary)"
        if !content.attachments.isEmpty {
            lines += ["Content-Type: multipart/mixed; boundary=\"\(outer)\"", "", "--\(outer)"]
        }
        lines += ["Content-Type: multipart/alternative; boundary=\"\(boundary)\"", ""]
        let body = MailBody(subject: subject, text: text, content: content)
        for (type, content) in [("plain", body.plain), ("html", body.html)] {
            lines += [
                "--\(boundary)",
                "Content-Type: text/\(type); charset=utf-8",
                "Content-Transfer-Encoding: quoted-printable",
                "",
                Self.quotedPrintable(content),
            ]
        }
        if let calendar = content.calendar {
            // Mail programs show an invitation's buttons only if it is an alternative of the text.
            lines += [
                "--\(boundary)",
                "Content-Type: text/calendar; charset=utf-8; method=\(calendar.method)",
                "Content-Transfer-Encoding: base64",
                "",
            ]
            lines += Self.base64Lines(Array(calendar.text.utf8))
        }
        lines += ["--\(boundary)--", ""]
        for file in content.attachments {
            lines += [
                "--\(outer)",
                "Content-Type: \(file.mediaType);\r\n \(file.nameParameter("name"))",
                "Content-Disposition: attachment;\r\n \(file.nameParameter("filename"))",
                "Content-Transfer-Encoding: base64",
                "",
            ]
            lines += Self.base64Lines(file.bytes)
        }
        if !content.attachments.isEmpty { lines += ["--\(outer)--", ""] }
        return Array(lines.joined(separator: "\r\n").utf8)
    }

    private static func mailbox(_ sender: NotificationSettings.Sender) -> String {
        sender.name.isEmpty ? sender.address : "\(encoded(sender.name)) <\(sender.address)>"
    }

    /// Encodes header text as encoded words of at most 75 characters (RFC 2047). Short, plain text is returned
    /// unchanged.
    static func encoded(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { byte in
            (0x20..<0x7F).contains(byte) && !"=?\"(),.:;<>@[\\]".utf8.contains(byte)
        }
        if isPlain, text.utf8.count <= 60 { return text }
        var words: [String] = []
        var part: [UInt8] = []
        func end() {
            if !part.isEmpty { words.append("=?utf-8?B?\(Base64.encodePadded(part))?=") }
            part = []
        }
        for scalar in text.unicodeScalars {
            let bytes = Array(String(scalar).utf8)
            if part.count + bytes.count > 45 { end() }
            part += bytes
        }
        end()
        return words.joined(separator: "\r\n ")
    }

    /// Encodes bytes as base64, in lines of at most 76 characters (RFC 2045, section 6.8).
    private static func base64Lines(_ bytes: [UInt8]) -> [String] {
        let encoded = Array(Base64.encodePadded(bytes).utf8)
        var text: [UInt8] = []
        text.reserveCapacity(encoded.count + encoded.count / 38)
        for start in stride(from: 0, to: encoded.count, by: 76) {
            if start > 0 { text += lineBreak }
            text += encoded[start..<min(start + 76, encoded.count)]
        }
        // An attachment has hundreds of lines, which are too costly as separate strings.
        return text.isEmpty ? [] : [String(decoding: text, as: UTF8.self)]
    }

    /// Encodes text as quoted-printable, in lines of at most 76 characters (RFC 2045, section 6.7).
    static func quotedPrintable(_ text: String) -> String {
        let digits = Array("0123456789ABCDEF".utf8)
        var output: [UInt8] = []
        var length = 0
        let bytes = Array(text.utf8)
        for (index, byte) in bytes.enumerated() {
            if byte == UInt8(ascii: "\n") {
                output += lineBreak
                length = 0
                continue
            }
            let isLast = index + 1 == bytes.count || bytes[index + 1] == UInt8(ascii: "\n")
            let isBlank = byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\t")
            let isPlain = (33...126).contains(byte) && byte != UInt8(ascii: "=") || isBlank && !isLast
            // Dot-stuffing is left to the SMTP client.
            let width = isPlain ? 1 : 3
            if length + width > 75 {
                output += [UInt8(ascii: "="), 13, 10]
                length = 0
            }
            output.append(isPlain ? byte : UInt8(ascii: "="))
            if !isPlain { output += [digits[Int(byte >> 4)], digits[Int(byte & 15)]] }
            length += width
        }
        return String(decoding: output, as: UTF8.self)
    }
}
