import Domain
import FoundationEssentials
import TestAssertions
import Testing

@testable import GalaServer

/// How the sandbox displays a mail.
@Suite struct OutboxEntryTests {
    private static let mail = """
        Subject: =?utf-8?Q?Caf=C3=A9_?= =?UTF-8?B?w7xiZXI=?= & <b>
        From: Gala
         <gala@example.org>
        Content-Type: multipart/alternative; boundary="=_x"

        preamble
        --=_x
        Content-Type: text/plain; charset=utf-8
        Content-Transfer-Encoding: quoted-printable

        Hello =C3=84da, see https://example.org/a#token=3Dabc=
        def. Or (http://127.0.0.1:7001/b).
        --=_x
        Content-Type: text/html; charset=utf-8
        Content-Transfer-Encoding: base64

        PGEgaHJlZj0iaHR0cHM6Ly9leGFtcGxlLm9yZy9jP3g9MSZhbXA7eT0yIj5jPC9hPg==
        --=_x--
        epilogue
        """

    private static func entry(_ source: [UInt8]) -> GalaServer.OutboxEntry {
        let item = OutboxItem(id: "1", receivedAt: .distantPast, bytes: 1, details: OutboxItem.Details(kind: .mail))
        return OutboxEntry(item, content: source)
    }

    @Test func textAndLinksAreDecoded() {
        let content = Self.entry(Array(Self.mail.replacing("\n", with: "\r\n").utf8))
        expectEqual(content.headers["subject"], "Café über & <b>")
        expectEqual(content.headers["from"], "Gala <gala@example.org>")
        expectEqual(content.text, "Hello Äda, see https://example.org/a#token=abcdef. Or (http://127.0.0.1:7001/b).")
        expectEqual(
            content.links,
            [
                "https://example.org/a#token=abcdef", "http://127.0.0.1:7001/b", "https://example.org/c?x=1&y=2",
            ]
        )
    }

    @Test func htmlAloneIsReadAsText() {
        let content = Self.entry(Array("Content-Type: text/html\r\n\r\n<p>1 &lt; 2</p><script>".utf8))
        expectEqual(content.text, "1 < 2")
        expectEmpty(Self.entry(Array("no header".utf8)).text)
        expectEmpty(Self.entry([]).headers)
    }

    /// Any input is accepted as a mail.
    @Test func parsingNeverFails() {
        var random = SeededGenerator(seed: 5)
        let pieces = [
            "Content-Type: ", "multipart/mixed; boundary=b", "text/html", "\r\n", "\r\n\r\n", "--b", "--b--",
            "=?utf-8?Q?", "?=",
            "=", "=4", "Content-Transfer-Encoding: base64", "quoted-printable", "<a href=\"https://x/", "\"", "http://",
            "é", ":",
        ]
        for _ in 0..<5_000 {
            let content = Self.entry(random.bytes(of: pieces, upTo: 25))
            expectAll(content.links) { MailLinks.isAddress($0[...]) }
        }
    }

    @Test func textIsEscapedOnPages() {
        let nasty = #"<script>alert("1")</script>'&"#
        let details = OutboxItem.Details(kind: .mail, from: nasty, to: [nasty], subject: nasty)
        let item = OutboxItem(id: "1", receivedAt: .distantPast, bytes: 1, details: details)
        let source = Array("Subject: x\r\n\r\n\(nasty) https://x.example/\"onclick='x'".utf8)
        let entry = OutboxEntry(item, content: source)
        var filter = OutboxFilter()
        filter.to = nasty
        for page in [
            OutboxPage.entry(entry, source: source),
            OutboxPage.list(OutboxList(items: [entry], nextCursor: "1"), filter),
        ] {
            expectNotContains(page, "<script")
            expectNotContains(page, "\"onclick")
            expectContains(page, "&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt;&#39;&amp;")
        }
    }
}
