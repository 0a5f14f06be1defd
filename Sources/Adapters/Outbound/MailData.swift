/// Encodes messages for `DATA` (RFC 5321, 4.5.2) and validates addresses, so that user input cannot end a message or
/// inject a command.
enum MailData {
    /// Dot-stuffs the message and appends the terminator, which therefore occurs nowhere else.
    ///
    /// Bare CR and LF become CRLF, because some servers treat `LF.LF` as the terminator and what follows as commands
    /// ("SMTP smuggling").
    static func encode(_ message: [UInt8]) -> [UInt8] {
        let cr = UInt8(ascii: "\r")
        let lf = UInt8(ascii: "\n")
        let dot = UInt8(ascii: ".")
        var data: [UInt8] = []
        data.reserveCapacity(message.count + message.count / 64 + 8)
        var start = 0
        while start < message.count {
            var end = start
            while end < message.count, message[end] != cr, message[end] != lf { end += 1 }
            if message[start] == dot { data.append(dot) }
            data += message[start..<end]
            data.append(cr)
            data.append(lf)
            let isCRLF = end + 1 < message.count && message[end] == cr && message[end + 1] == lf
            start = end + (isCRLF ? 2 : 1)
        }
        data += [dot, cr, lf]
        return data
    }

    /// Whether the address is safe between `<` and `>`: it cannot end or extend the command.
    static func isAddress(_ text: String) -> Bool {
        guard let at = text.utf8.lastIndex(of: UInt8(ascii: "@")), at != text.startIndex,
            text.utf8.index(after: at) != text.endIndex, text.utf8.count <= 320
        else { return false }
        return text.utf8.allSatisfy { $0 > 32 && $0 != 127 && $0 != UInt8(ascii: "<") && $0 != UInt8(ascii: ">") }
    }
}
