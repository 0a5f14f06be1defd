import Domain
import FoundationEssentials
import GalaCertificates
import NIOSSL
import TestAssertions
import Testing

@testable import Outbound

/// TLS and login at the mail server.
@Suite(.timeLimit(.minutes(2))) final class MailSecurityTests {
    private typealias Script = [ScriptedServer.Step]

    private static let mail: Script = [
        .expect("MAIL"), .expect("\r\n"), .say("250 ok\r\n"), .expect("RCPT"), .expect("\r\n"), .say("250 ok\r\n"),
        .expect("DATA\r\n"), .say("354 go on\r\n"), .expect("\r\n.\r\n"), .say("250 taken\r\n"),
    ]
    private static let login: Script = [
        .expect("EHLO"), .expect("\r\n"), .say("250-here\r\n250 AUTH PLAIN\r\n"), .expect("AUTH PLAIN"),
        .expect("\r\n"), .say("334 \r\n"), .expect("\r\n"),
    ]
    private static let upgrade: Script = [
        .say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), .say("250-here\r\n250 STARTTLS\r\n"),
        .expect("STARTTLS\r\n"), .say("220 go on\r\n"), .startTLS,
    ]

    private let directory =
        "\(FileManager.default.temporaryDirectory.path)/gala-outside-\(UInt64.random(in: 0 ... .max))"

    init() throws { try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true) }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    /// An authority, and a server's certificate from it for 127.0.0.1.
    private func certificate(_ name: String = "a") throws -> (authority: String, context: NIOSSLContext) {
        let place = "\(directory)/\(name)"
        let files = try CertificateAuthority.create(in: place).issue(node: 1, in: place)
        let chain = try NIOSSLCertificate.fromPEMFile(files.certificate).map { NIOSSLCertificateSource.certificate($0) }
        let key = try NIOSSLPrivateKey(file: files.key, format: .pem)
        let configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain,
            privateKey: .privateKey(key)
        )
        return (files.authority, try NIOSSLContext(configuration: configuration))
    }

    private func send(
        _ server: ScriptedServer,
        _ security: MailServer.Security,
        _ authority: String?,
        username: String = "gala"
    ) async -> CallResult {
        let mailServer = MailServer(
            host: "127.0.0.1",
            port: server.port,
            security: security,
            authority: authority,
            login: MailServer.Login(username: username, password: "secret")
        )
        let outbound = CurlTransport(OutboundOptions(mail: mailServer, allowsPrivateAddresses: false))
        let message = Array("x: y\r\n\r\nz\r\n".utf8)
        let result = await outbound.send(
            OutgoingMail(sender: "a@example.org", recipient: "b@example.org", message: message)
        )
        await outbound.shutDown()
        await server.stop()
        return result
    }

    @Test func theSessionUpgradesToTLSAndLogsIn() async throws {
        let (authority, context) = try certificate()
        let script = Self.upgrade + Self.login + [.say("235 hello gala\r\n")] + Self.mail
        let server = try await ScriptedServer.start(script, tls: context)
        await expectEqual(send(server, .startTLS, authority), .done)
        // "\0gala\0secret" in base64.
        expectContains(server.seen.received, "\r\nAGdhbGEAc2VjcmV0\r\n")
    }

    @Test(arguments: ["235 hello gala", "535 5.7.8 secret is wrong"])
    func aTracedDialogueHasNoCredentials(reply: String) async throws {
        let (authority, context) = try certificate()
        let isAccepted = reply.hasPrefix("235")
        let script = Self.upgrade + Self.login + [.say(reply + "\r\n")] + (isAccepted ? Self.mail : [.stall])
        let server = try await ScriptedServer.start(script, tls: context)
        let login = MailServer.Login(username: "gala", password: "secret")
        let mailServer = MailServer(
            host: "127.0.0.1",
            port: server.port,
            security: .startTLS,
            authority: authority,
            login: login
        )
        let outbound = CurlTransport(OutboundOptions(mail: mailServer, allowsPrivateAddresses: false))
        let message = Array("x: y\r\n\r\nz\r\n".utf8)
        let trace = await outbound.sendTracing(
            OutgoingMail(sender: "a@example.org", recipient: "b@example.org", message: message)
        )
        await outbound.shutDown()
        await server.stop()
        expectEqual(trace.result == .done, isAccepted)
        expectEqual(trace.dialogue.first, "S: 220 here")
        expect(trace.dialogue.contains(["C: AUTH PLAIN", "S: 334 ", "C: [hidden]"]))
        expectEqual(trace.dialogue.contains(["C: RCPT TO:<b@example.org>", "S: 250 ok"]), isAccepted)
        let text = trace.dialogue.joined() + (trace.result.reason ?? "")
        expectNotContains(text, "secret")
        expectNotContains(text, "AGdhbGEAc2VjcmV0")
    }

    @Test func theSessionStartsWithTLS() async throws {
        let (authority, context) = try certificate()
        let script = [.say("220 here\r\n")] + Self.login + [.say("235 hello gala\r\n")] + Self.mail
        let server = try await ScriptedServer.start(script, tls: context, isTLSFromStart: true)
        await expectEqual(send(server, .tls, authority), .done)
    }

    /// libcurl considers GSSAPI only for a user name with a domain. The server rejects any unexpected mechanism.
    @Test(arguments: [
        ("GSSAPI NTLM LOGIN", "LOGIN"), ("GSSAPI PLAIN", "PLAIN"), ("CRAM-MD5 PLAIN", "PLAIN"),
        ("DIGEST-MD5 CRAM-MD5 LOGIN", "LOGIN"), ("CRAM-MD5", "CRAM-MD5"),
    ])
    func theLoginUsesPlainOrLoginIfEitherIsOffered(offer: String, mechanism: String) async throws {
        let (authority, context) = try certificate()
        let challenge: Script = [.say("334 PDFAaGVyZT4=\r\n"), .expect("\r\n")]
        var script = Self.upgrade + [.expect("EHLO"), .expect("\r\n"), .say("250-here\r\n250 AUTH \(offer)\r\n")]
        script += [.require("AUTH \(mechanism)\r\n", else: "535 5.7.8 cannot check that\r\n")] + challenge
        if mechanism == "LOGIN" { script += challenge }
        script += [.say("235 hello gala\r\n")] + Self.mail
        let server = try await ScriptedServer.start(script, tls: context)
        await expectEqual(send(server, .startTLS, authority, username: "gala@example.org"), .done)
        expectEqual(server.seen.connections, mechanism == "CRAM-MD5" ? 2 : 1)
    }

    /// A wrong password is a configuration error, so the mail stays queued.
    @Test func aRejectedLoginIsReportedAndRetryable() async throws {
        let (authority, context) = try certificate()
        let script = Self.upgrade + Self.login + [.say("535 5.7.8 wrong password\r\n"), .stall]
        let server = try await ScriptedServer.start(script, tls: context)
        let expected = CallResult.refusedForNow(reason: "the mail server refuses the login: 535 5.7.8 wrong password")
        await expectEqual(send(server, .startTLS, authority), expected)
        expectEqual(server.seen.connections, 1, "a second attempt would count towards the server's lockout")
    }

    @Test func aServerThatOffersNoLoginGetsNoMail() async throws {
        let greeting: Script = [.say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), .say("250 here\r\n")]
        let server = try await ScriptedServer.start(greeting + Self.mail)
        let reason = try require(await send(server, .plainToLoopback, nil).reason)
        expectContains(reason, "offers no login")
        expectEqual(MailDeferral(reason).party, .account)
        expectNotContains(server.seen.received, "MAIL")
    }

    @Test func aServerFromAnotherAuthorityGetsNothing() async throws {
        let (_, context) = try certificate()
        let (other, _) = try certificate("b")
        let server = try await ScriptedServer.start(Self.upgrade + Self.login, tls: context)
        expect(isRefusedForNow(await send(server, .startTLS, other)))
        expectNotContains(server.seen.received, "AUTH")
    }

    @Test func withoutTLSNothingIsSent() async throws {
        let server = try await ScriptedServer.start([.say("220 here\r\n")] + Self.login)
        let expected = CallResult.refusedForNow(reason: "the mail server does not offer STARTTLS")
        await expectEqual(send(server, .startTLS, nil), expected)
        expectNotContains(server.seen.received, "AUTH")
    }
}
