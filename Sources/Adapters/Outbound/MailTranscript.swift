import CCurl

/// Records an SMTP dialogue for an operator. It never holds credentials.
final class MailTranscript {
    private(set) var lines: [String] = []
    /// The password or access token.
    var secret: String?

    private static let maxLines = 200
    private static let maxLineBytes = 1_000

    /// Records what libcurl sends and receives while it opens the connection, until ``leave(_:)``.
    func apply(to handle: CurlHandle) {
        let callback: curl_debug_callback = { _, type, bytes, count, context in
            guard let bytes, let context, type == CURLINFO_HEADER_OUT || type == CURLINFO_HEADER_IN else { return 0 }
            let transcript = Unmanaged<MailTranscript>.fromOpaque(context).takeUnretainedValue()
            for line in UnsafeRawBufferPointer(start: bytes, count: count).split(separator: UInt8(ascii: "\n")) {
                let printable = line.filter { $0 >= 32 && $0 != 127 }.prefix(MailTranscript.maxLineBytes)
                let text = String(decoding: printable, as: UTF8.self)
                if type == CURLINFO_HEADER_OUT { transcript.sentInHandshake(text) } else { transcript.received(text) }
            }
            return 0
        }
        handle.check(gala_curl_set_debug(handle.raw, callback, Unmanaged.passUnretained(self).toOpaque()))
        handle.set(CURLOPT_VERBOSE, 1)
    }

    func leave(_ handle: CurlHandle) {
        handle.set(CURLOPT_VERBOSE, 0)
        handle.check(gala_curl_set_debug(handle.raw, nil, nil))
    }

    func sent(_ command: String) { append("C: " + command) }

    func received(_ reply: MailReply) {
        for (index, line) in reply.lines.enumerated() {
            received("\(reply.code)\(index == reply.lines.count - 1 ? " " : "-")\(line)")
        }
    }

    /// Shows only commands that are known to be harmless, because a response to a challenge has no verb.
    private func sentInHandshake(_ line: String) {
        let words = line.split(separator: " ")
        switch words.first {
        case "EHLO", "HELO", "STARTTLS", "QUIT": sent(line)
        case "AUTH": sent(words.prefix(2).joined(separator: " ") + (words.count > 2 ? " [hidden]" : ""))
        default: sent("[hidden]")
        }
    }

    private func received(_ line: String) { append("S: " + line.hiding(secret)) }

    private func append(_ line: String) { if lines.count < Self.maxLines { lines.append(line) } }
}

extension String {
    /// Removes a password from a server's reply, which may quote what it was sent.
    func hiding(_ password: String?) -> String {
        guard let password, !password.isEmpty else { return self }
        return replacing(password, with: "[hidden]")
    }
}
