import FoundationEssentials
import MailParsing
import TestAssertions
import Testing

@Suite struct AccessLinksTests {
    private static func base64(_ text: String) -> String {
        Data(text.utf8).base64EncodedString(options: .lineLength76Characters)
    }

    /// Returns the ways in which a mail may have a link with a token of 43 characters.
    private static func spellings(of token: String) -> [String] {
        let head = token.prefix(10)
        let tail = token.dropFirst(10)
        let path = "https://example.org/confirm-email?token="
        return [
            "\(path)\(token)\nThanks",
            "> \(path)\(head) \r\n> \(tail)\r\n> Thanks",
            "> \(path)\n> \(token)",
            "/confirm-\n>> email?token=\(token)",
            "/conf=\r\nirm-email?token=3D\(head)=\r\n\(tail)=0AThanks",
            "/confirm-email?token=\n=3D\(token)",
            "?url=3Dexample.org%2=\nFconfirm-email%3Ftoken%3D\(token)&data=1",
            "<a href=\"\(path)\(token)\">/<wbr>confirm-email?token=<wbr>\(head)<wbr>\(tail)</a>",
            "Subject: =?utf-8?Q?=2Fconfirm-email=3Ftoken=3D\(head)?=\r\n =?utf-8?Q?\(tail)?=",
            "Subject: =?utf-8?B?\(base64(path + head))?=\r\n =?utf-8?B?\(base64(String(tail)))?=",
            "\n\n" + base64(path + token).replacing("\r\n", with: " \r\n"),
            (path + token).map { "\($0)\0" }.joined(),
        ]
    }

    @Test func onlyTheTokenChangesInEveryEncoding() {
        let token = "AB-_" + String(repeating: "s3c", count: 13)
        let pairs = zip(Self.spellings(of: token), Self.spellings(of: String(repeating: "x", count: 43)))
        for var (mail, expected) in pairs {
            for _ in 0..<3 {
                expectEqual(AccessLinks.masked(text: mail), expected)
                mail = "Content-Transfer-Encoding: base64\r\n\r\n\(Self.base64(mail))\r\n--part--"
                expected = "Content-Transfer-Encoding: base64\r\n\r\n\(Self.base64(expected))\r\n--part--"
            }
        }
    }

    @Test func aLinkWithEntitiesIsMaskedInTheText() async throws {
        let html = "Content-Type: text/html\n\n&#x2F;rsvps&#x2F;" + String(repeating: "a", count: 42)
        let mail = try await MailParser.shared.parse(Array(html.utf8), masking: { _ in false }).mail
        expectEqual(mail.text, "/rsvps/" + String(repeating: "x", count: 42))
        expectEqual(mail.reply.text, mail.text)
    }

    @Test func aSecretTagIsMaskedInEveryEncodingAndStaysInTheRecipients() async throws {
        let secret = String(repeating: "s3c", count: 14)
        let other = String(repeating: "oth", count: 14)
        func mail(_ tag: String) -> String {
            let wrapped = "gala+\(tag.prefix(9))=\r\n\(tag.dropFirst(9))@example.org"
            let header = "To: gala+\(tag)@example.org\nReferences: <gala+\(other)@example.org>\n"
            let body = "gala+\(tag)@example.org mailto:gala%2B\(tag)%40example.org \(wrapped)"
            return header + "Content-Transfer-Encoding: base64\n\n" + Self.base64(body)
        }
        let bytes = Array(mail(secret).utf8)
        let parsed = try await MailParser.shared.parse(bytes, masking: { $0 == secret })
        expectEqual(String(decoding: parsed.original, as: UTF8.self), mail(String(repeating: "x", count: 42)))
        expectEqual(parsed.mail.recipients, ["gala+\(secret)@example.org"])
    }

    @Test func otherLinksStay() {
        let text = "https://example.net/rsvps/new\n\nhttps://example.net/file?token=0123456789012345678901234567890"
        expectEqual(AccessLinks.masked(text: text), text)
    }

    @Test func anotherSitesInvitationStays() {
        let text = "https://example.net/rsvps/summer-gala-dinner-2027-london"
        expectEqual(AccessLinks.masked(text: text), text)
        let wrapped = "/rsvps/" + String(repeating: "a", count: 30) + "\n-- "
        expectNotContains(AccessLinks.masked(text: wrapped), "a")
    }

    @Test func aTruncatedMailKeepsItsLength() {
        for mail in Self.spellings(of: String(repeating: "a", count: 43)).map({ Array($0.utf8) }) {
            for end in mail.indices { expectEqual(AccessLinks.masked(Array(mail[..<end])).count, end) }
        }
    }
}
