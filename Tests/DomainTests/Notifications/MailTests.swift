import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

/// The wire format of mails.
@Suite struct MailTests {
    private static func mail(subject: String = "Receipt", text: String = "Thank you.") -> String {
        var mail = Mail(
            id: DeliveryID(77),
            from: .init(name: "Gala für alle", address: "gala@example.org"),
            to: "ada@example.org",
            date: Instant(milliseconds: 1_772_366_400_000),
            subject: subject,
            text: text
        )
        mail.fields = [("Gala-Notice", "donation-receipt")]
        return String(decoding: mail.message, as: UTF8.self)
    }

    @Test func standardHeadersAreWritten() {
        let lines = Self.mail().split(separator: "\r\n", omittingEmptySubsequences: false)
        expectContains(lines, "Date: Sun, 01 Mar 2026 12:00:00 +0000")
        expectContains(lines, "Message-ID: <77@example.org>")
        expectContains(lines, "From: =?utf-8?B?R2FsYSBmw7xyIGFsbGU=?= <gala@example.org>")
        expectContains(lines, "Subject: Receipt")
        expectContains(lines, "Auto-Submitted: auto-generated")
        expectAll(lines) { !$0.contains("\n") && $0.utf8.count <= 998 }
    }

    @Test func userTextIsEscaped() {
        let message = Self.mail(
            subject: "A\r\nBcc: eve@example.org",
            text: "<b>O'Neil</b> & \"co\"\n.\nhttps://a.org/?b=1&c=2\nhttps://eve.org was cancelled"
        )
        let head = message.firstRange(of: "\r\n\r\n").map { message[..<$0.lowerBound] } ?? ""
        expectNotContains(head, "\r\nBcc:")
        expectContains(message, "&lt;b&gt;O&#39;Neil&lt;/b&gt; &amp; &quot;co&quot;")
        expectContains(message, "<a href=3D\"https://a.org/?b=3D1&amp;c=3D2\">")
        // This URL could be an event's name.
        expectNotContains(message, "<a href=3D\"https://eve.org")
    }

    @Test func longTextsAreFoldedAndRoundTrip() {
        let text = String(repeating: "Müller = Söhne \u{1F469}\u{200D}\u{1F467} ", count: 20) + " \nend "
        let folded = Mail.quotedPrintable(text)
        expectAll(folded.split(separator: "\r\n")) { $0.utf8.count <= 76 }
        expectEqual(Self.decode(folded), text)
        let words = Mail.encoded(text.replacing("\n", with: ""))
        expectAll(words.split(separator: "\r\n ")) { $0.utf8.count <= 75 && $0.hasPrefix("=?utf-8?B?") }
    }

    private static func decode(_ text: String) -> String? {
        var bytes: [UInt8] = []
        var rest = Array(text.replacing("=\r\n", with: "").replacing("\r\n", with: "\n").utf8)[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "=") else {
                bytes.append(byte)
                continue
            }
            guard let decoded = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else { return nil }
            bytes.append(decoded)
            rest = rest.dropFirst(2)
        }
        return String(validating: bytes, as: UTF8.self)
    }
}
