/// An SMTP reply (RFC 5321, 4.2): a code and one or more lines.
struct MailReply: Equatable {
    let code: Int
    /// The text of each line, without the code.
    let lines: [String]

    static let maxBytes = 16 << 10

    /// Consumes one reply from the start of the buffer; nil if it is incomplete.
    static func take(from received: inout [UInt8]) throws(Malformed) -> MailReply? {
        var rest = received[...]
        var lines: [String] = []
        while let end = rest.firstIndex(of: UInt8(ascii: "\n")) {
            var line = rest[..<end]
            if line.last == UInt8(ascii: "\r") { line.removeLast() }
            rest = rest[(end + 1)...]
            let code = line.prefix(3)
            guard code.count == 3, code.allSatisfy({ (48...57).contains($0) }),
                let number = Int(String(decoding: code, as: UTF8.self)), (200..<600).contains(number)
            else { throw Malformed() }
            let separator = line.dropFirst(3).first
            lines.append(Self.text(line.dropFirst(4)))
            if separator == UInt8(ascii: "-") { continue }
            guard separator == nil || separator == UInt8(ascii: " ") else { throw Malformed() }
            received.removeFirst(rest.startIndex)
            return MailReply(code: number, lines: lines)
        }
        if received.count > maxBytes { throw Malformed() }
        return nil
    }

    /// The received bytes are not an SMTP reply.
    struct Malformed: Error {}

    /// Whether the server requires authentication, which is a configuration error and not a problem with the mail.
    var isAboutLogin: Bool { [530, 534, 535, 538].contains(code) }

    /// The code and all lines, on one line.
    var fullText: String { "\(code) \(lines.joined(separator: " "))" }

    /// A summary for the delivery log.
    var description: String { String(fullText.prefix(300)) }

    /// Decodes text, dropping control characters.
    private static func text(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.filter { $0 >= 32 && $0 != 127 }, as: UTF8.self)
    }
}
