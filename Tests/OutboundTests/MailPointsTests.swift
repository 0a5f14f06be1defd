import Domain
import TestAssertions
import Testing

@testable import Outbound

/// Depending on the SMTP stage, a lost connection means either that the mail was not accepted or that the outcome is
/// unknown.
@Suite(.timeLimit(.minutes(2))) struct MailPointsTests {
    private static let conversation: [ScriptedServer.Step] = [
        .say("220 here\r\n"), .expect("EHLO"), .expect("\r\n"), .say("250-here\r\n250 SIZE 1000\r\n"),
        .expect("MAIL FROM:<a@example.org>"), .expect("\r\n"), .say("250 ok\r\n"),
        .expect("RCPT TO:<b@example.org>\r\n"), .say("250 ok\r\n"), .expect("DATA\r\n"), .say("354 go on\r\n"),
        .expect("hello\r\n.\r\n"), .say("250 taken\r\n"),
    ]

    /// Each step at which the server replies, and whether it has the whole mail by then.
    private static let points = [(0, false), (3, false), (6, false), (8, false), (10, false), (12, true)]

    private func mail(_ message: String = "Subject: x\r\n\r\nhello\r\n") -> OutgoingMail {
        OutgoingMail(sender: "a@example.org", recipient: "b@example.org", message: Array(message.utf8))
    }

    private func outside(_ port: Int) -> CurlTransport {
        let server = MailServer(host: "127.0.0.1", port: port, security: .plainToLoopback)
        return CurlTransport(OutboundOptions(mail: server, allowsPrivateAddresses: true))
    }

    @Test(arguments: points) func theServerStopsResponding(place: Int, hasMail: Bool) async throws {
        let server = try await ScriptedServer.start(Self.conversation[..<place] + [.stall])
        let outside = outside(server.port)
        async let result = outside.send(mail())
        await server.hasEnded()
        // Simulates the call's timeout.
        await outside.shutDown(gracePeriod: .zero)
        let end = await result
        expectEqual(isUnanswered(end), hasMail, "\(end)")
        expectComparison(isRefusedForNow(end), !=, hasMail, "\(end)")
        await server.stop()
    }

    @Test(arguments: points) func aServerCloses(place: Int, hasMail: Bool) async throws {
        let server = try await ScriptedServer.start(Self.conversation[..<place] + [.close])
        let outside = outside(server.port)
        let end = await outside.send(mail())
        expectEqual(isUnanswered(end), hasMail, "\(end)")
        expectComparison(isRefusedForNow(end), !=, hasMail, "\(end)")
        await outside.shutDown()
        await server.stop()
    }

    /// The end-of-data marker is never sent, however much the kernel buffers.
    @Test func aServerStopsReadingInTheMessage() async throws {
        let script = Self.conversation[..<10] + [.stopReading, .say("354 go on\r\n"), .stall]
        let server = try await ScriptedServer.start(Array(script))
        let outside = outside(server.port)
        let line = String(repeating: "x", count: 998) + "\r\n"
        async let result = outside.send(mail(String(repeating: line, count: 8_000)))
        await server.hasEnded()
        await outside.shutDown(gracePeriod: .zero)
        let end = await result
        expect(isRefusedForNow(end), "\(end)")
        await server.stop()
    }

    @Test(arguments: [
        (6, "451 4.7.1 later", CallResult.refusedForNow(reason: "451 4.7.1 later")),
        (6, "550 5.7.1 not you", .refusedForNow(reason: "550 5.7.1 not you")),
        (6, "530 5.7.0 log in first", .refusedForNow(reason: "530 5.7.0 log in first")),
        (8, "550 5.1.1 no such user", .refusedForGood(reason: "550 5.1.1 no such user", isRecipient: true)),
        (8, "550 no such user", .refusedForGood(reason: "550 no such user", isRecipient: true)),
        (8, "554 5.7.1 no relay", .refusedForNow(reason: "554 5.7.1 no relay")),
        (8, "450 greylisted", .refusedForNow(reason: "the mail server defers the recipient: 450 greylisted")),
        (10, "554 no", .refusedForNow(reason: "554 no")), (12, "452 full", .refusedForNow(reason: "452 full")),
        (12, "554-spam\r\n554 really", .refusedForNow(reason: "554 spam really")), (12, "250 taken", .done),
        (12, "354 what?", .unanswered(reason: "354 what?")),
        (12, "hello", .unanswered(reason: "what the mail server answered is not SMTP")),
    ])
    func repliesAreClassified(place: Int, answer: String, result: CallResult) async throws {
        let server = try await ScriptedServer.start(Self.conversation[..<place] + [.say(answer + "\r\n"), .stall])
        let outside = outside(server.port)
        await expectEqual(outside.send(mail()), result)
        await outside.shutDown()
        await server.stop()
    }

    @Test func theConnectionIsRefused() async throws {
        let port = try ClosedPort()
        defer { port.end() }
        let outside = outside(port.number)
        expect(isRefusedForNow(await outside.send(mail())))
        await outside.shutDown()
        expect(isRefusedForNow(await outside.send(mail())))
    }

    /// Mails, and a refused one in between, need one connection. When the server has closed it, the next mail opens another and
    /// does not fail.
    @Test func connectionsAreReused() async throws {
        let again: [ScriptedServer.Step] = [.expect("RSET\r\n"), .say("250 ok\r\n")]
        let refused: [ScriptedServer.Step] = [
            .expect("MAIL"), .expect("\r\n"), .say("250 ok\r\n"), .expect("RCPT"), .expect("\r\n"),
            .say("550 5.1.1 no\r\n"),
        ]
        let second = again + refused
        let third = again + Self.conversation[4...]
        let server = try await ScriptedServer.start(
            Self.conversation + second + third + [.expect("RSET\r\n"), .close]
        )
        let outside = outside(server.port)
        await expectEqual(outside.send(mail()), .done)
        await expectEqual(outside.send(mail()), .refusedForGood(reason: "550 5.1.1 no", isRecipient: true))
        await expectEqual(outside.send(mail()), .done)
        expectEqual(server.seen.connections, 1)
        await expectEqual(outside.send(mail()), .done)
        expectEqual(server.seen.connections, 2)
        await outside.shutDown()
        await server.stop()
    }

    @Test(arguments: ["", "a", "a@", "@b", "a b@c", "a@b>\r\nDATA", "a@b\n", "a@b\0", "<a@b>", "a@b> SIZE=1"])
    func nothingIsSentToAnInvalidAddress(address: String) async throws {
        let server = try await ScriptedServer.start(Self.conversation)
        let outside = outside(server.port)
        let mail = OutgoingMail(sender: "a@example.org", recipient: address, message: [])
        let expected = CallResult.refusedForGood(reason: "the recipient is no mail address")
        await expectEqual(outside.send(mail), expected)
        expectEqual(server.seen.connections, 0)
        await outside.shutDown()
        await server.stop()
    }
}

func isUnanswered(_ result: CallResult) -> Bool {
    if case .unanswered = result { true } else { false }
}

func isRefusedForNow(_ result: CallResult) -> Bool {
    if case .refusedForNow = result { true } else { false }
}
