import TestAssertions
import Testing

@testable import GalaServer

/// The sandbox's side of SMTP.
@Suite struct SMTPSessionTests {
    /// An action of the session, without the text of a reply or the content of an email.
    enum Answer: Equatable {
        case reply(Int?)
        case keep(sender: String, recipients: [String])
        case close
    }

    private func answers(_ text: String) -> [Answer] {
        var session = SMTPSession()
        return session.receive(text.utf8).map { action in
            switch action {
            case .reply(let line): .reply(Int(line.prefix(3)))
            case .keep(let mail): .keep(sender: mail.sender, recipients: mail.recipients)
            case .close: .close
            }
        }
    }

    static let dialogues: [(String, [Answer])] = [
        (
            "MAIL FROM:<a@b>\r\nRCPT TO:<c@d>\r\nRCPT TO:<e@f>\r\nDATA\r\nx\r\n.\r\n",
            [.reply(250), .reply(250), .reply(250), .reply(354), .keep(sender: "a@b", recipients: ["c@d", "e@f"])]
        ),
        ("mail from: <ä@bücher.example> SMTPUTF8 BODY=8BITMIME\r\n", [.reply(250)]),
        ("MAIL FROM:a@b SIZE=10\r\nRCPT TO:c@d\r\n", [.reply(250), .reply(250)]),
        ("MAIL FROM:<>\r\nRCPT TO:<>\r\n", [.reply(250), .reply(501)]),
        ("MAIL FROM:<a@b> SIZE=99999999999\r\n", [.reply(552)]),
        ("MAIL FROM:<a@b> MAGIC=1\r\n", [.reply(555)]),
        ("MAIL FROM:<a b@c>\r\n", [.reply(501)]),
        ("MAIL\r\n", [.reply(501)]),
        ("MAIL FROM:\r\n", [.reply(501)]),
        ("DATA\r\n", [.reply(503)]),
        ("RCPT TO:<a@b>\r\n", [.reply(503)]),
        ("MAIL FROM:<a@b>\r\nMAIL FROM:<a@b>\r\n", [.reply(250), .reply(503)]),
        ("MAIL FROM:<a@b>\r\nRSET\r\nRCPT TO:<a@b>\r\n", [.reply(250), .reply(250), .reply(503)]),
        ("\r\n", [.reply(502)]),
        ("MAIL FROM:<a@b>\r\nRCPT TO:<c@mistyped.invalid>\r\nDATA\r\n", [.reply(250), .reply(450), .reply(503)]),
        ("STARTTLS\r\n", [.reply(502)]),
        ("QUIT\r\nNOOP\r\n", [.reply(221), .close]),
        ("NOOP\nVRFY x\nHELP\nHELO me\n", [.reply(250), .reply(252), .reply(214), .reply(250)]),
        (String(repeating: "x", count: 5_000), [.reply(500), .close]),
    ]

    @Test(arguments: dialogues)
    func commands(text: String, expected: [Answer]) {
        expectEqual(answers(text), expected)
    }

    @Test func mailBeyondTheRateIsRefusedOnAnyConnection() {
        let throttle = MailThrottle(perSecond: 2)
        let start = ContinuousClock.now
        let accepted = [0, 500, 999, 1_000, 1_400].map { (milliseconds: Int) in
            var session = SMTPSession { throttle.admit(at: start + .milliseconds(milliseconds)) }
            return session.receive("MAIL FROM:<a@b>\r\n".utf8) == [.reply("250 2.1.0 ok")]
        }
        expectEqual(accepted, [true, true, false, true, false])
    }

    @Test func pipelinedCommandsWaitUntilTheMailIsStored() {
        var session = SMTPSession()
        let mail = "MAIL FROM:<a@b>\r\nRCPT TO:<c@d>\r\nDATA\r\n.\r\n"
        expectEqual(session.receive((mail + mail).utf8).count, 4)
        expectEqual(session.kept(true).count, 5)
        expectEqual(session.kept(false), [.reply("452 4.3.1 the mail cannot be written to the outbox")])
    }

    @Test func anOversizedMailIsDrainedAndRejected() {
        var session = SMTPSession(maxMailBytes: 1_000)
        _ = session.receive("MAIL FROM:<a@b>\r\nRCPT TO:<c@d>\r\nDATA\r\n".utf8)
        for _ in 0..<1_000 { expectEmpty(session.receive("......\r\n".utf8)) }
        expectEqual(
            session.receive(".\r\nNOOP\r\n".utf8),
            [
                .reply("552 5.3.4 the mail is too large"), .reply("250 2.0.0 ok"),
            ]
        )
    }

    /// Garbage produces errors, and fragmenting it differently produces the same replies.
    @Test func fragmentationDoesNotChangeReplies() {
        var random = SeededGenerator(seed: 4)
        let pieces = [
            "MAIL FROM:<a@b>", "RCPT TO:<c@d>", "DATA", "RSET", "\r\n", "\r\n", "\r\n.\r\n", ".", "<", ">", ":", " ",
            "\n",
        ]
        for _ in 0..<2_000 {
            let bytes = random.bytes(of: pieces, upTo: 20)
            var whole = SMTPSession()
            var cut = SMTPSession()
            let expected = whole.receive(bytes)
            expectEqual(bytes.flatMap { cut.receive([$0]) }, expected)
        }
    }
}
