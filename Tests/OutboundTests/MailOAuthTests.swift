import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import Outbound

@Suite(.timeLimit(.minutes(2))) struct MailOAuthTests {
    private typealias Script = [ScriptedServer.Step]

    private static let login: Script = [
        .say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), .say("250-here\r\n250 AUTH LOGIN XOAUTH2\r\n"),
        .expect("AUTH XOAUTH2\r\n"), .say("334 \r\n"), .expect("\r\n"),
    ]
    /// Closes the connection, so that each mail logs in.
    private static let accepting: Script = [
        .say("235 ok\r\n"), .expect("MAIL"), .expect("\r\n"), .say("250 ok\r\n"), .expect("RCPT"), .expect("\r\n"),
        .say("250 ok\r\n"), .expect("DATA\r\n"), .say("354 go on\r\n"), .expect("\r\n.\r\n"), .say("250 taken\r\n"),
        .close,
    ]
    private static let refusing: Script = [.say("535 5.7.3 t0ken is wrong\r\n"), .close]
    private static let token = #"{"access_token": "t0ken", "expires_in": 3599}"#

    /// Sends two mails.
    private func send(
        _ script: Script,
        status: Int = 200,
        response: String = token,
        refreshToken: String? = nil,
        database: Database? = nil,
        isTraced: Bool = false
    ) async throws -> (last: MailTrace, mail: ScriptedServer.Log, oauth: ScriptedServer.Log) {
        let smtp = try await ScriptedServer.start(Self.login + script)
        let oauth = try await ScriptedServer.start([
            .expect("scope=send"),
            .say("HTTP/1.1 \(status) X\r\nContent-Length: \(response.utf8.count)\r\n\r\n\(response)"),
        ])
        var server = MailServer(host: "127.0.0.1", port: smtp.port, security: .plainToLoopback)
        server.oauth = MailOAuth(
            username: "a@example.org",
            tokenURL: "http://127.0.0.1:\(oauth.port)/token",
            clientID: "gala",
            clientSecret: "s&cret",
            scope: "send",
            refreshToken: refreshToken
        )
        let transport = CurlTransport(OutboundOptions(mail: server, allowsPrivateAddresses: false), database: database)
        let mail = OutgoingMail(
            sender: "a@example.org",
            recipient: "b@example.org",
            message: Array("x: y\r\n\r\nz".utf8)
        )
        _ = await transport.send(mail)
        let last = await isTraced ? transport.sendTracing(mail) : MailTrace(result: transport.send(mail), dialogue: [])
        await transport.shutDown()
        await smtp.stop()
        await oauth.stop()
        return (last, smtp.seen, oauth.seen)
    }

    @Test func oneTokenServesSeveralLogins() async throws {
        let (last, mail, oauth) = try await send(Self.accepting)
        expectEqual(last.result, .done)
        expectEqual(mail.connections, 2)
        expectEqual(oauth.connections, 1)
        expectSuffix(oauth.received, "grant_type=client_credentials&client_id=gala&client_secret=s%26cret&scope=send")
        let credentials = Base64.encodePadded(Array("user=a@example.org\u{1}auth=Bearer t0ken\u{1}\u{1}".utf8))
        expectContains(mail.received, credentials)
    }

    @Test func anExpiringTokenIsRenewedWithTheLatestRefreshToken() async throws {
        let response = #"{"access_token": "t0ken", "expires_in": 30, "refresh_token": "second"}"#
        let (last, _, oauth) = try await send(Self.accepting, response: response, refreshToken: "first")
        expectEqual(last.result, .done)
        expectEqual(oauth.connections, 2)
        expectContains(oauth.received, "refresh_token=first")
        expectContains(oauth.received, "refresh_token=second")
    }

    /// Starts a node with the configured token, and returns the one that it presents. The provider returns `next`.
    private func presented(by configured: String, next: String, _ database: Database) async throws -> String? {
        let response = #"{"access_token": "t0ken", "expires_in": 3599, "refresh_token": "\#(next)"}"#
        let sent = try await send(Self.accepting, response: response, refreshToken: configured, database: database)
        expectEqual(sent.last.result, .done)
        return sent.oauth.received.firstMatch(of: #/&refresh_token=([^&]*)/#).map { String($0.1) }
    }

    @Test func aRotatedRefreshTokenOutlivesTheNodeAndIsStoredEncrypted() async throws {
        let database = Database(ModelBackend())
        try await expectEqual(presented(by: "first", next: "second", database), "first")
        try await expectEqual(presented(by: "first", next: "third", database), "second")
        try await expectEqual(presented(by: "first", next: "", database), "third")
        try await expectEqual(presented(by: "first", next: "third", database), "third")
        let rows = try await database.snapshot().scan(DomainKey.everything, limit: 10).entries
        expectEqual(rows.count, 1)
        for row in rows {
            guard case .bytes(let value) = row.entry.content else { throw CancellationError() }
            expectAll(["first", "third"]) { (row.key + value).firstRange(of: Array($0.utf8)) == nil }
        }
    }

    @Test func aNewlyConfiguredTokenWinsWhileOtherNodesKeepTheirs() async throws {
        let database = Database(ModelBackend())
        _ = try await presented(by: "old", next: "old2", database)
        try await expectEqual(presented(by: "new", next: "new2", database), "new")
        try await expectEqual(presented(by: "old", next: "old3", database), "old2")
        try await expectEqual(presented(by: "new", next: "new3", database), "new2")
    }

    @Test func aRefusedCachedTokenIsReplacedOnceAndNeverShown() async throws {
        let (last, mail, oauth) = try await send(Self.refusing, isTraced: true)
        expectEqual(mail.connections, 3)
        expectEqual(oauth.connections, 2)
        expectEqual(last.result.reason, MailDeferral.loginPrefix + "535 5.7.3 [hidden] is wrong")
        expectContains(last.dialogue, "C: [hidden]")
        expectNotContains(last.dialogue.joined(), "t0ken")
    }

    @Test func aRefusedClientIsExplainedAndNotTriedForEachMail() async throws {
        let response = #"{"error": "invalid_client", "error_description": "s&cret has expired.\r\nTrace ID: 1"}"#
        let (last, mail, oauth) = try await send(Self.accepting, status: 401, response: response)
        expectEqual(last.result.reason, MailDeferral.tokenPrefix + "HTTP 401, invalid_client, [hidden] has expired.")
        expectEqual(mail.connections, 0)
        expectEqual(oauth.connections, 1)
    }
}
