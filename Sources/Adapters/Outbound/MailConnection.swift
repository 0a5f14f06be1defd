import CCurl
import DomainNotifications
import Glibc

/// An SMTP connection. libcurl handles DNS, TLS, the greeting, `EHLO`, `STARTTLS` and authentication.
///
/// The commands of each mail are sent directly over that connection. A mail can be sent again without the risk of a
/// duplicate only if the server cannot have received its end, and libcurl's own mail API does not report whether the
/// end was written. `curl_easy_send` returns the number of bytes that the kernel has accepted.
final class MailConnection {
    /// An error that makes the connection unusable.
    struct Lost: Error {
        let reason: String
        /// Whether the server offers a login, but by none of the allowed mechanisms. No credentials were sent.
        var offersOtherMechanisms = false
    }

    /// The SASL mechanisms by which a password may be sent, as values of `CURLOPT_LOGIN_OPTIONS`.
    ///
    /// Of those that the server offers, libcurl prefers GSSAPI, DIGEST-MD5, CRAM-MD5 and NTLM, and does not try another
    /// after a refusal. Many servers offer these although they cannot check a password with them. PLAIN and LOGIN are safe
    /// here, because the connection has TLS or stays on this machine.
    enum Mechanisms: String {
        case plainOrLogin = "AUTH=PLAIN;AUTH=LOGIN"
        case any = "AUTH=*"
    }

    /// The number of mails after which a connection is replaced, since many servers impose a limit.
    static let maxMails = 100
    /// The size of one TLS record. The peer cannot read a partially sent record.
    private static let chunkBytes = 16 << 10

    private let handle: CurlHandle
    private let rule: SocketRule
    private let socket: curl_socket_t
    private var received: [UInt8] = []
    /// The extensions from the last `EHLO` reply, in upper case: `SMTPUTF8`, `8BITMIME`, `SIZE 10240000`.
    let extensions: [String]
    /// The number of mails attempted on this connection.
    var mails = 0
    var idleSince = ContinuousClock.now
    /// Nil unless the dialogue is being recorded.
    let transcript: MailTranscript?
    private let token: MailAccessTokens.Token?

    /// A server may end the session when the token that opened it expires.
    var isExpired: Bool { token.map { $0.usableUntil <= .now } ?? false }

    /// Connects, and authenticates if credentials are configured.
    init(
        _ server: MailServer,
        _ token: MailAccessTokens.Token?,
        _ time: CallDeadline,
        mechanisms: Mechanisms = .plainOrLogin,
        transcript: MailTranscript?
    ) throws(Lost) {
        let secret = token?.value ?? server.login?.password
        transcript?.secret = secret
        self.token = token
        self.transcript = transcript
        let handle = CurlHandle()
        let rule = SocketRule(server.security == .plainToLoopback ? .loopbackOnly : .all)
        let handshake = Handshake(time)
        rule.apply(to: handle)
        handshake.apply(to: handle)
        transcript?.apply(to: handle)
        let host = server.host.contains(":") ? "[\(server.host)]" : server.host
        handle.set(CURLOPT_PROTOCOLS_STR, "smtp,smtps")
        // libcurl sends the URL's path in `EHLO`.
        let name = MailClientName.first(of: [MailClientName.machine] + server.clientNames)
        let path = name.replacing("[", with: "%5B").replacing("]", with: "%5D")
        handle.set(CURLOPT_URL, "\(server.security == .tls ? "smtps" : "smtp")://\(host):\(server.port)/\(path)")
        handle.set(CURLOPT_CONNECT_ONLY, 1)
        if server.security == .startTLS { handle.set(CURLOPT_USE_SSL, Int(CURLUSESSL_ALL.rawValue)) }
        if let authority = server.authority { handle.set(CURLOPT_CAINFO, authority) }
        if let oauth = server.oauth, let token {
            handle.set(CURLOPT_USERNAME, oauth.username)
            handle.set(CURLOPT_XOAUTH2_BEARER, token.value)
            handle.set(CURLOPT_LOGIN_OPTIONS, "AUTH=XOAUTH2")
        } else if let login = server.login {
            handle.set(CURLOPT_USERNAME, login.username)
            handle.set(CURLOPT_PASSWORD, login.password)
            handle.set(CURLOPT_LOGIN_OPTIONS, mechanisms.rawValue)
        }
        handle.set(CURLOPT_TIMEOUT_MS, max(1, time.milliseconds(isAllSent: false)))
        let code = withExtendedLifetime((rule, handshake)) { curl_easy_perform(handle.raw) }
        // The callbacks' context does not outlive this call, but the handle does.
        handshake.leave(handle)
        transcript?.leave(handle)
        guard code == CURLE_OK else {
            if let refused = rule.refused {
                throw Lost(
                    reason: "\(refused) is no loopback address, and the mail server is to be reached without TLS"
                )
            }
            throw Lost(
                reason: Self.reason(code, handle, handshake).hiding(secret),
                offersOtherMechanisms: code == CURLE_LOGIN_DENIED && handshake.unusedOffer != nil
            )
        }
        // libcurl skips the login if the server offers none. Such a server may accept only mail to its own domains.
        guard secret == nil || handshake.isLoggedIn else {
            throw Lost(
                reason: MailDeferral.loginPrefix
                    + "it offers no login on this port; use its submission port, or remove the credentials"
            )
        }
        var socket: curl_socket_t = -1
        guard gala_curl_get_socket(handle.raw, &socket) == CURLE_OK, socket >= 0 else {
            throw Lost(reason: "the connection to the mail server has ended")
        }
        self.handle = handle
        self.rule = rule
        self.socket = socket
        extensions = handshake.extensions
    }

    /// Sends a command and returns the reply.
    func sendCommand(_ command: String, _ time: CallDeadline) throws(Lost) -> MailReply {
        transcript?.sent(command)
        try send(Array((command + "\r\n").utf8), time)
        return try reply(time, isAllSent: false)
    }

    /// Sends bytes and returns once the kernel has accepted them all. If it throws, the last byte was not sent.
    func send(_ bytes: [UInt8], _ time: CallDeadline) throws(Lost) {
        var sent = 0
        while sent < bytes.count {
            let wanted = min(Self.chunkBytes, bytes.count - sent)
            var taken = 0
            // TLS requires a retry with the same bytes.
            let code = bytes.withUnsafeBytes {
                curl_easy_send(handle.raw, $0.baseAddress.map { $0 + sent }, wanted, &taken)
            }
            switch code {
            case CURLE_OK: sent += taken
            case CURLE_AGAIN:
                guard Self.wait(socket, Int16(POLLOUT), time, isAllSent: false) else {
                    throw Lost(reason: "time was over before the mail server had taken the data")
                }
            default: throw Lost(reason: "the mail server has closed the connection: \(handle.reason(code))")
            }
        }
    }

    /// Waits for the next reply.
    func reply(_ time: CallDeadline, isAllSent: Bool) throws(Lost) -> MailReply {
        while true {
            if let reply = try buffered() { return reply }
            guard try receive() || Self.wait(socket, Int16(POLLIN), time, isAllSent: isAllSent) else {
                throw Lost(reason: "the mail server did not answer in time")
            }
        }
    }

    /// Returns a reply that has already arrived. A server may reject a message and close before receiving all of it.
    func earlyReply() -> MailReply? {
        while let isMore = try? receive(), isMore {}
        return (try? buffered()) ?? nil
    }

    /// Sends `QUIT` without waiting for the reply.
    func quit() {
        transcript?.sent("QUIT")
        var taken = 0
        _ = curl_easy_send(handle.raw, "QUIT\r\n", 6, &taken)
    }

    private func buffered() throws(Lost) -> MailReply? {
        do throws(MailReply.Malformed) {
            let reply = try MailReply.take(from: &received)
            if let reply { transcript?.received(reply) }
            return reply
        } catch {
            throw Lost(reason: "what the mail server answered is not SMTP")
        }
    }

    /// Reads available bytes; returns false if there are none.
    private func receive() throws(Lost) -> Bool {
        var chunk = [UInt8](repeating: 0, count: 4 << 10)
        var count = 0
        switch curl_easy_recv(handle.raw, &chunk, chunk.count, &count) {
        case CURLE_OK where count > 0:
            received += chunk[..<count]
            return true
        case CURLE_AGAIN: return false
        default: throw Lost(reason: "the mail server has closed the connection")
        }
    }

    /// Waits until the socket is ready; returns false on timeout. Polls often enough to notice shutdown.
    private static func wait(_ socket: curl_socket_t, _ events: Int16, _ time: CallDeadline, isAllSent: Bool) -> Bool {
        while true {
            let left = time.milliseconds(isAllSent: isAllSent)
            if left == 0 { return false }
            var item = pollfd(fd: socket, events: events, revents: 0)
            if poll(&item, 1, Int32(min(left, 200))) > 0 { return true }
        }
    }

    private static func reason(_ code: CURLcode, _ handle: CurlHandle, _ handshake: Handshake) -> String {
        switch code {
        case CURLE_LOGIN_DENIED: MailDeferral.loginPrefix + handshake.loginRefusal
        case CURLE_USE_SSL_FAILED: "the mail server does not offer STARTTLS"
        case CURLE_ABORTED_BY_CALLBACK: "the node is ending"
        default:
            handshake.refusal.map { "the mail server refuses the connection: \($0)" }
                ?? "no connection to the mail server: \(handle.reason(code))"
        }
    }
}

/// Collects the server's replies while libcurl opens the connection.
private final class Handshake {
    private(set) var lines: [String] = []
    private let time: CallDeadline

    init(_ time: CallDeadline) { self.time = time }

    func apply(to handle: CurlHandle) {
        let context = Unmanaged.passUnretained(self).toOpaque()
        let header: curl_write_callback = { bytes, size, count, context in
            guard let bytes, let context else { return 0 }
            let line = UnsafeRawBufferPointer(start: bytes, count: size * count)
            Unmanaged<Handshake>.fromOpaque(context).takeUnretainedValue().take(line)
            return size * count
        }
        handle.check(gala_curl_set_header(handle.raw, header, context))
        let progress: curl_xferinfo_callback = { context, _, _, _, _ in
            guard let context else { return 1 }
            let time = Unmanaged<Handshake>.fromOpaque(context).takeUnretainedValue().time
            return time.milliseconds(isAllSent: false) == 0 ? 1 : 0
        }
        handle.check(gala_curl_set_progress(handle.raw, progress, context))
        handle.set(CURLOPT_NOPROGRESS, 0)
    }

    func leave(_ handle: CurlHandle) {
        handle.check(gala_curl_set_header(handle.raw, nil, nil))
        handle.set(CURLOPT_NOPROGRESS, 1)
    }

    private func take(_ line: UnsafeRawBufferPointer) {
        guard lines.count < 200 else { return }
        lines.append(String(decoding: line.filter { $0 >= 32 && $0 != 127 }.prefix(500), as: UTF8.self))
    }

    /// The last line, if it rejects the connection or `EHLO`.
    var refusal: String? { lines.last.flatMap { $0.hasPrefix("4") || $0.hasPrefix("5") ? $0 : nil } }

    var isLoggedIn: Bool { lines.last?.hasPrefix("235") == true }

    var loginRefusal: String { unusedOffer.map { "it offers only \($0)" } ?? lines.last ?? "" }

    /// The server's `AUTH` extension, if libcurl has sent no `AUTH` command because no mechanism fits.
    var unusedOffer: String? {
        lines.last?.hasPrefix("250") == true ? extensions.first { $0.hasPrefix("AUTH") } : nil
    }

    /// Only the last `EHLO` reply counts: anything received before STARTTLS is untrusted.
    var extensions: [String] {
        let end = lines.lastIndex { $0.hasPrefix("250") }.map { $0 + 1 } ?? 0
        let start = lines[..<end].lastIndex { !$0.hasPrefix("250") }.map { $0 + 1 } ?? 0
        return lines[start..<end].map { $0.dropFirst(4).uppercased() }
    }
}
