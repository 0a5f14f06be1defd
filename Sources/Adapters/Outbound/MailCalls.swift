import CCurl
import DomainCore
import DomainNotifications
import KVStore
import NIOConcurrencyHelpers

/// Sends mail over a pool of reusable connections.
final class MailCalls: Sendable {
    /// The idle time after which a connection is closed.
    static let idleTimeout = Duration.seconds(30)

    /// The time for which a refused login is not repeated. One attempt for each waiting mail could lock the account.
    private static let loginPause = Duration.seconds(10)

    private let server: MailServer
    private let tokens: MailAccessTokens?
    private let refusedLogin = NIOLockedValueBox<(error: MailConnection.Lost, until: ContinuousClock.Instant)?>(nil)
    private let idle = NIOLockedValueBox(Idle())

    /// Idle connections. Each is used only by the thread that removed it from the pool.
    private struct Idle: @unchecked Sendable {
        var connections: [MailConnection] = []
    }

    init(_ server: MailServer, _ options: OutboundOptions, _ database: Database?) {
        self.server = server
        tokens = server.oauth.map { MailAccessTokens($0, options, database) }
    }

    /// Sends a mail over a connection of its own, and records the dialogue. Blocks the thread.
    func sendTracing(_ mail: OutgoingMail, _ time: CallDeadline) -> MailTrace {
        let transcript = MailTranscript()
        refusedLogin.withLockedValue { $0 = nil }
        return MailTrace(result: send(mail, time, transcript: transcript), dialogue: transcript.lines)
    }

    /// Sends a mail. Blocks the thread.
    func send(_ mail: OutgoingMail, _ time: CallDeadline, transcript: MailTranscript? = nil) -> CallResult {
        // An empty sender is the null reverse-path (RFC 5321, 4.5.5).
        guard let sender = mail.sender.isEmpty ? "" : Self.address(mail.sender) else {
            return .refusedForNow(reason: "the sender is no mail address")
        }
        guard let recipient = Self.address(mail.recipient) else {
            return .refusedForGood(reason: "the recipient is no mail address")
        }
        let connection: MailConnection
        do throws(MailConnection.Lost) {
            let pooled = transcript == nil ? reused(time) : nil
            if let pooled {
                connection = pooled
            } else {
                connection = try connect(time, transcript)
            }
        } catch {
            return .refusedForNow(reason: error.reason)
        }
        if !recipient.utf8.allSatisfy({ $0 < 128 }), !connection.extensions.contains("SMTPUTF8") {
            release(connection)
            return .refusedForGood(reason: "the mail server takes no address with such letters")
        }
        connection.mails += 1
        let message = Self.withASCIIDomains(mail.message, of: [mail.recipient, mail.sender])
        let end = MailTransaction(sender: sender, recipient: recipient, message: message).run(over: connection, time)
        if end.isConnectionUsable { release(connection) }
        return end.result
    }

    private func connect(
        _ time: CallDeadline,
        _ transcript: MailTranscript?
    ) throws(MailConnection.Lost) -> MailConnection {
        if let refused = refusedLogin.withLockedValue({ $0 }), .now < refused.until { throw refused.error }
        do throws(MailConnection.Lost) { return try logIn(time, transcript) } catch {
            let deferral = MailDeferral(error.reason)
            if deferral.isAboutLogin, deferral.party == .account {
                refusedLogin.withLockedValue { $0 = (error, .now + Self.loginPause) }
            }
            throw error
        }
    }

    private func logIn(
        _ time: CallDeadline,
        _ transcript: MailTranscript?
    ) throws(MailConnection.Lost) -> MailConnection {
        guard let tokens else { return try logInWithoutToken(time, transcript) }
        let token = try tokens.token(time)
        do throws(MailConnection.Lost) { return try MailConnection(server, token, time, transcript: transcript) } catch
        {
            // A cached token may have been revoked.
            guard MailDeferral(error.reason).isAboutLogin, token.fetchedAt < time.start else { throw error }
            return try MailConnection(server, tokens.token(replacing: token, time), time, transcript: transcript)
        }
    }

    /// libcurl needs the allowed mechanisms before the server has named its own. A server that offers neither PLAIN nor
    /// LOGIN therefore takes a second connection.
    private func logInWithoutToken(
        _ time: CallDeadline,
        _ transcript: MailTranscript?
    ) throws(MailConnection.Lost) -> MailConnection {
        do throws(MailConnection.Lost) {
            return try MailConnection(server, nil, time, transcript: transcript)
        } catch {
            guard error.offersOtherMechanisms else { throw error }
            return try MailConnection(server, nil, time, mechanisms: .any, transcript: transcript)
        }
    }

    var hasIdle: Bool { idle.withLockedValue { !$0.connections.isEmpty } }

    /// Closes expired idle connections, or all of them.
    func closeIdle(all isAll: Bool = false) {
        let limit = ContinuousClock.now - Self.idleTimeout
        let closing = idle.withLockedValue { idle in
            let closing = idle.connections.filter { isAll || $0.idleSince <= limit }
            idle.connections.removeAll { isAll || $0.idleSince <= limit }
            return Idle(connections: closing)
        }
        for connection in closing.connections { connection.quit() }
    }

    private func release(_ connection: MailConnection) {
        guard connection.mails < MailConnection.maxMails, connection.transcript == nil else { return connection.quit() }
        connection.idleSince = .now
        idle.withLockedValue { $0.connections.append(connection) }
    }

    /// Returns a pooled connection that still responds, if any. `RSET` also clears the state left by a rejected mail.
    private func reused(_ time: CallDeadline) -> MailConnection? {
        while true {
            let taken = idle.withLockedValue { Idle(connections: $0.connections.popLast().map { [$0] } ?? []) }
            guard let connection = taken.connections.first else { return nil }
            if connection.isExpired {
                connection.quit()
            } else if let reply = try? connection.sendCommand("RSET", time), reply.code == 250 {
                return connection
            }
        }
    }

    /// Writes the addresses' domains in the header as in the envelope. Raw UTF-8 there needs SMTPUTF8 on every hop.
    static func withASCIIDomains(_ message: [UInt8], of addresses: [String]) -> [UInt8] {
        var message = message
        for original in addresses {
            guard let ascii = address(original), ascii != original, let end = message.firstRange(of: [13, 10, 13, 10]),
                let old = original.split(separator: "@").last, let new = ascii.split(separator: "@").last
            else { continue }
            let header = Array(message[..<end.lowerBound]).replacing(Array("@\(old)".utf8), with: Array("@\(new)".utf8))
            message.replaceSubrange(..<end.lowerBound, with: header)
        }
        return message
    }

    /// Returns the address as used in SMTP commands; nil if invalid. A non-ASCII domain is converted with IDNA, which
    /// every server understands; the local part has no ASCII form.
    static func address(_ text: String) -> String? {
        guard MailData.isAddress(text), let at = text.lastIndex(of: "@") else { return nil }
        let domain = text[text.index(after: at)...]
        if domain.utf8.allSatisfy({ $0 < 128 }) { return text }
        gala_prepare_thread()
        CurlHandle.begin()
        guard let parts = curl_url() else { return nil }
        defer { curl_url_cleanup(parts) }
        var ascii: UnsafeMutablePointer<CChar>?
        guard curl_url_set(parts, CURLUPART_HOST, String(domain), 0) == CURLUE_OK,
            curl_url_get(parts, CURLUPART_HOST, &ascii, UInt32(CURLU_PUNYCODE)) == CURLUE_OK, let ascii
        else { return nil }
        defer { curl_free(ascii) }
        return text[...at] + String(cString: ascii)
    }
}
