/// The server-side SMTP state machine (RFC 5321): bytes in, actions out. Supports `8BITMIME`, `SMTPUTF8`, `SIZE` and
/// `PIPELINING`.
struct SMTPSession {
    struct Mail: Equatable {
        var sender: String
        var recipients: [String] = []
        var source: [UInt8] = []
    }

    enum Action: Equatable {
        /// Send a line.
        case reply(String)
        /// Store a mail, then call ``kept(_:)``. No input is processed until then.
        case keep(Mail)
        /// Flush and close.
        case close
    }

    static let maxRecipients = 100
    private static let maxCommandBytes = 4_096

    private enum Phase {
        case commands
        case data
        case keeping
        case closed
    }

    private let maxMailBytes: Int
    private let admitsMail: () -> Bool
    private var phase = Phase.commands
    private var received: [UInt8] = []
    /// The offset at which the search for the end-of-data marker resumes.
    private var searched = 0
    private var mail: Mail?

    static let greeting = "220 gala sandbox ESMTP"

    init(maxMailBytes: Int = 25 << 20, admitsMail: @escaping () -> Bool = { true }) {
        self.maxMailBytes = maxMailBytes
        self.admitsMail = admitsMail
    }

    mutating func receive(_ bytes: some Sequence<UInt8>) -> [Action] {
        if phase == .closed { return [] }
        received.append(contentsOf: bytes)
        return act()
    }

    /// Resumes after the attempt to store a mail.
    mutating func kept(_ isKept: Bool) -> [Action] {
        guard phase == .keeping else { return [] }
        phase = .commands
        mail = nil
        let reply = isKept ? "250 2.0.0 kept" : "452 4.3.1 the mail cannot be written to the outbox"
        return [.reply(reply)] + act()
    }

    private mutating func act() -> [Action] {
        var actions: [Action] = []
        while true {
            switch phase {
            case .commands:
                guard let line = takeLine() else {
                    if received.count > Self.maxCommandBytes {
                        phase = .closed
                        actions += [.reply("500 5.5.2 the line is too long"), .close]
                    }
                    return actions
                }
                actions += command(line)
            case .data:
                guard let action = takeMessage() else { return actions }
                actions.append(action)
            case .keeping:
                // Buffer at most one mail's worth of pipelined input.
                guard received.count > maxMailBytes else { return actions }
                phase = .closed
                return actions + [.close]
            case .closed: return actions
            }
        }
    }

    private mutating func takeLine() -> String? {
        guard let end = received.prefix(Self.maxCommandBytes).firstIndex(of: UInt8(ascii: "\n")) else { return nil }
        let line = received[..<end]
        let text = String(decoding: line.last == UInt8(ascii: "\r") ? line.dropLast() : line, as: UTF8.self)
        received.removeFirst(end + 1)
        return text
    }

    private mutating func command(_ line: String) -> [Action] {
        let verb = line.prefix { $0 != " " }.uppercased()
        let rest = line.dropFirst(verb.count).drop { $0 == " " }
        switch verb {
        case "EHLO":
            mail = nil
            return [
                .reply("250-gala sandbox"), .reply("250-8BITMIME"), .reply("250-SMTPUTF8"), .reply("250-PIPELINING"),
                .reply("250 SIZE \(maxMailBytes)"),
            ]
        case "HELO":
            mail = nil
            return [.reply("250 gala sandbox")]
        case "MAIL": return [.reply(sender(rest))]
        case "RCPT": return [.reply(recipient(rest))]
        case "DATA":
            guard mail?.recipients.isEmpty == false else { return [.reply("503 5.5.1 MAIL and RCPT come first")] }
            phase = .data
            searched = 0
            return [.reply("354 end with a line that has only a dot")]
        case "RSET":
            mail = nil
            return [.reply("250 2.0.0 forgotten")]
        case "NOOP": return [.reply("250 2.0.0 ok")]
        case "HELP": return [.reply("214 this server keeps every mail and sends none on")]
        case "VRFY": return [.reply("252 2.1.5 every address is taken")]
        case "QUIT":
            phase = .closed
            return [.reply("221 2.0.0 goodbye"), .close]
        default: return [.reply("502 5.5.1 no such command")]
        }
    }

    private mutating func sender(_ text: Substring) -> String {
        guard mail == nil else { return "503 5.5.1 another mail has begun" }
        guard let (address, parameters) = Self.path(text, behind: "FROM:") else {
            return "501 5.1.7 MAIL FROM:<address>"
        }
        for parameter in parameters {
            let name = parameter.prefix { $0 != "=" }.uppercased()
            let value = parameter.dropFirst(name.count + 1)
            switch name {
            case "SIZE":
                if let size = Int(value), size > maxMailBytes { return "552 5.3.4 the mail is too large" }
            case "BODY", "SMTPUTF8": break
            default: return "555 5.5.4 \(name) is not known"
            }
        }
        guard admitsMail() else { return "454 Throttling failure: maximum sending rate exceeded" }
        mail = Mail(sender: address)
        return "250 2.1.0 ok"
    }

    private mutating func recipient(_ text: Substring) -> String {
        guard let count = mail?.recipients.count else { return "503 5.5.1 MAIL comes first" }
        guard let (address, _) = Self.path(text, behind: "TO:"), !address.isEmpty else {
            return "501 5.1.3 RCPT TO:<address>"
        }
        guard count < Self.maxRecipients else { return "452 4.5.3 too many recipients" }
        if address.lowercased().hasSuffix("@mistyped.invalid") { return "450 4.1.2 domain not found" }
        mail?.recipients.append(address)
        return "250 2.1.5 ok"
    }

    /// Parses `FROM:<address> NAME=VALUE`. Tolerates a space before the address and missing brackets, as typed by hand.
    private static func path(_ text: Substring, behind word: String) -> (address: String, parameters: [Substring])? {
        guard text.prefix(word.count).uppercased() == word else { return nil }
        var rest = text.dropFirst(word.count).drop { $0 == " " }
        var address: Substring
        if rest.first == "<" {
            guard let end = rest.firstIndex(of: ">") else { return nil }
            address = rest[rest.index(after: rest.startIndex)..<end]
            rest = rest[rest.index(after: end)...]
        } else {
            address = rest.prefix { $0 != " " }
            rest = rest[address.endIndex...]
            if address.isEmpty { return nil }
        }
        // A route before the address is ignored (RFC 5321, appendix C).
        if address.first == "@", let colon = address.firstIndex(of: ":") {
            address = address[address.index(after: colon)...]
        }
        let isPlain = address.unicodeScalars.allSatisfy { $0.value > 32 && $0.value != 127 && $0 != "\u{FFFD}" }
        guard isPlain, address.utf8.count <= 320 else { return nil }
        return (String(address), rest.split(separator: " "))
    }

    /// Consumes the message once its `CRLF.CRLF` terminator has arrived.
    private mutating func takeMessage() -> Action? {
        guard let end = endOfMessage() else {
            // Keep reading an oversized message to reject it cleanly, retaining only a possible partial terminator.
            if received.count > maxMailBytes + 5 {
                received.removeFirst(received.count - 5)
                searched = 0
                mail?.source = [0]
            }
            return nil
        }
        defer { received.removeFirst(end + 3) }
        guard var mail = self.mail, mail.source.isEmpty, end <= maxMailBytes else {
            self.mail = nil
            phase = .commands
            return .reply("552 5.3.4 the mail is too large")
        }
        mail.source = Self.withoutDots(received[..<end])
        phase = .keeping
        return .keep(mail)
    }

    /// Returns the offset of the terminating dot.
    private mutating func endOfMessage() -> Int? {
        let mark = Array(".\r\n".utf8)
        let isWhole = mail?.source.isEmpty == true
        while let dot = received[searched...].firstIndex(of: mark[0]) {
            let isAtStart = (dot == 0 && isWhole) || (dot >= 2 && received[dot - 2] == 13 && received[dot - 1] == 10)
            if isAtStart {
                guard received.count >= dot + 3 else {
                    searched = dot
                    return nil
                }
                if received[dot..<(dot + 3)] == mark[...] { return dot }
            }
            searched = dot + 1
        }
        searched = received.count
        return nil
    }

    /// Reverses dot-stuffing.
    private static func withoutDots(_ data: ArraySlice<UInt8>) -> [UInt8] {
        var source: [UInt8] = []
        source.reserveCapacity(data.count)
        var last: (UInt8, UInt8) = (13, 10)
        for byte in data {
            if byte != UInt8(ascii: ".") || last != (13, 10) { source.append(byte) }
            last = (last.1, byte)
        }
        return source
    }
}
