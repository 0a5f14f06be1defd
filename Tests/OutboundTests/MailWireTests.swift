import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

/// SMTP encoding and decoding agree under any fragmentation.
@Suite struct MailWireTests {
    private static let pieces = [
        ".", "..", "\r\n", "\r\n.", "\r\n.\r\n", "\n", "\r", "\n.\n", "\r.\r", "x", "QUIT\r\n", "ü",
    ]

    /// Lone CR and LF as CRLF, and a line end at the end.
    private func normal(_ message: [UInt8]) -> [UInt8] {
        // CR and LF together are one character.
        var lines = String(decoding: message, as: UTF8.self).split(omittingEmptySubsequences: false) {
            $0 == "\r\n" || $0 == "\r" || $0 == "\n"
        }
        if lines.last?.isEmpty == true { lines.removeLast() }
        return lines.flatMap { Array($0.utf8) + [13, 10] }
    }

    @Test func messagesRoundTrip() throws {
        var random = SeededGenerator(seed: 2)
        for _ in 0..<2_000 {
            let text = String(decoding: random.bytes(of: Self.pieces, upTo: 12), as: UTF8.self)
            let message = Array(text.utf8)
            let data = MailData.encode(message)
            var session = SMTPSession()
            _ = session.receive("EHLO a\r\nMAIL FROM:<a@b>\r\nRCPT TO:<c@d>\r\nDATA\r\n".utf8)
            var actions: [SMTPSession.Action] = []
            var rest = data[...]
            while !rest.isEmpty {
                let count = Int.random(in: 1...rest.count, using: &random)
                actions += session.receive(rest.prefix(count))
                rest = rest.dropFirst(count)
            }
            let expected = SMTPSession.Mail(sender: "a@b", recipients: ["c@d"], source: normal(message))
            expectEqual(actions, [.keep(expected)], "\(text.debugDescription)")
            // No message can inject a command, even into a server that accepts bare LF.
            let lines = String(decoding: data, as: UTF8.self).unicodeScalars.split(separator: "\n")
            expectAll(lines.dropLast()) { String($0) != ".\r" && String($0) != "." }
        }
    }

    @Test func aWholeMessageIsNotChanged() {
        let message = Array("Subject: x\r\n\r\n.\r\n..a\r\nb\r\n\r\n".utf8)
        expectEqual(normal(message), message)
        expectEqual(MailData.encode(message), Array("Subject: x\r\n\r\n..\r\n...a\r\nb\r\n\r\n.\r\n".utf8))
        expectEqual(MailData.encode([]), Array(".\r\n".utf8))
    }

    @Test func fragmentedRepliesAreParsed() throws {
        var received = Array("250-one\r\n250 t".utf8)
        try expectNil(MailReply.take(from: &received))
        received += Array("wo\r\n354\r\n".utf8)
        try expectEqual(MailReply.take(from: &received), MailReply(code: 250, lines: ["one", "two"]))
        try expectEqual(MailReply.take(from: &received), MailReply(code: 354, lines: [""]))
        expectEmpty(received)
    }

    @Test func malformedRepliesAreRejected() {
        for text in [
            "hello\r\n", "25 x\r\n", "\r\n", "150 x\r\n", "999 x\r\n", "250x\r\n",
            String(repeating: "x", count: 20_000),
        ] {
            expectThrows(MailReply.Malformed.self, "\(text.prefix(10))") {
                var received = Array(text.utf8)
                _ = try MailReply.take(from: &received)
            }
        }
        var random = SeededGenerator(seed: 3)
        for _ in 0..<5_000 {
            var received = random.bytes(of: ["250", "-", " ", "\r\n", "5.1.1", "x", "\n"], upTo: 10)
            let before = received
            if let reply = try? MailReply.take(from: &received) {
                expect((200..<600).contains(reply.code), "\(reply.code)")
                expectComparison(received.count, <, before.count)
            } else {
                expectEqual(received, before)
            }
        }
    }

    @Test func internationalizedDomainsHaveAnASCIIForm() {
        expectEqual(MailCalls.address("ada@bücher.example"), "ada@xn--bcher-kva.example")
        expectEqual(MailCalls.address("adä@example.org"), "adä@example.org")
        expectEqual(MailCalls.address("ada+list@[127.0.0.1]"), "ada+list@[127.0.0.1]")
        expectEqual(MailCalls.address("o'neil@example.org"), "o'neil@example.org")
    }

    @Test func aFullySentCallMayWaitForItsResponse() {
        let ending = ShutdownSignal()
        let time = CallDeadline(ending)
        expectEqual(time.milliseconds(isAllSent: false, now: time.start), 30_001)
        expectEqual(time.milliseconds(isAllSent: false, now: time.start + .seconds(30)), 0)
        ending.begin(gracePeriod: .seconds(5))
        let now = ending.begun?.time ?? .now
        expectEqual(time.milliseconds(isAllSent: false, now: now), 0)
        expect(
            (4_000...5_001).contains(time.milliseconds(isAllSent: true, now: now)),
            "\(time.milliseconds(isAllSent: true, now: now))"
        )
        expectEqual(time.milliseconds(isAllSent: true, now: now + .seconds(5)), 0)
    }

    @Test func theHeaderHasInternationalDomainsInASCII() {
        let message = "From: a@münchen.example\r\nTo: b@bücher.example\r\n\r\nb@bücher.example"
        let sent = MailCalls.withASCIIDomains(Array(message.utf8), of: ["b@bücher.example", "a@münchen.example"])
        let expected = "From: a@xn--mnchen-3ya.example\r\nTo: b@xn--bcher-kva.example\r\n\r\nb@bücher.example"
        expectEqual(String(decoding: sent, as: UTF8.self), expected)
    }
}
