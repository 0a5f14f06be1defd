import FoundationEssentials
import Raft
import TestAssertions
import Testing

@testable import MailParsing

/// Mail in the forms that common programs write.
@Suite struct ParsedMailTests {
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures")

    private static func fixture(_ name: String) throws -> [UInt8] {
        Array(try Data(contentsOf: folder.appending(path: name + ".eml")))
    }

    private static func mail(_ header: String = "", _ body: String = "Hello") -> ParsedMail {
        ParsedMail(Array("From: ada@example.org\n\(header.isEmpty ? "" : header + "\n")\n\(body)".utf8))
    }

    private static let replies = [
        ("gmail-reply", "It was the gift of 25 € on Sunday."),
        (
            "gmail-html-only",
            "Merci !\n\nIl manque deux reçus :\n\n- janvier\n- février\n\n"
                + "Voir mes dons <https://example.org/dons?a=1&b=2> et example.org"
        ),
        ("gmail-inline-image", "I see this:\n[image: image.png]"),
        ("outlook-html-only", "Es geht um die „große“ Spende – 500 €.\n\nViele Grüße\nJürgen"),
        ("outlook-plain", "Sí, la donación de 30 €. ¡Gracias!"),
        ("apple-attachment", "Here is the statement."),
        ("iphone-photo", "The code does not scan:\n\nSent from my iPhone"),
        (
            "thunderbird-flowed",
            "Am 01.03.27 um 09:02 schrieb Gala:\n> Which gift do you mean?\n\n"
                + "The one that I made at the door, shortly before the concert began on Sunday."
        ),
    ]

    @Test(arguments: replies) func readsTheSendersText(name: String, text: String) throws {
        let bytes = try Self.fixture(name)
        let withCRLF = bytes.flatMap { $0 == 10 ? [13, 10] : [$0] }
        let piped = Array("From ada@example.org  Mon Mar  1 10:15:00 2027\n".utf8) + bytes
        for mail in [bytes, withCRLF, piped].map(ParsedMail.init) {
            expectEqual(mail.reply.text, text)
            expectEqual(mail.messageID, "\(name)@example.org")
            expect(!mail.isAutomatic)
            expect(!mail.isReport)
            expectEqual(mail.reply.hasUnmarkedQuote, name.hasPrefix("outlook"))
        }
    }

    @Test func decodesTheHeader() throws {
        let mail = ParsedMail(try Self.fixture("outlook-html-only"))
        expectEqual(mail.from, .init(name: "Müller, Jürgen", address: "Juergen.Mueller@Example.org"))
        expectEqual(mail.subject, "AW: [#1001] Spendenbestätigung – 2026")
        expectEqual(mail.references, ["answer@gala.example.org", "answer@gala.example.org", "first@example.org"])
        expectSuffix(mail.text, "Which gift do you mean?")
        let group = Self.mail("To: Team: a@example.org, b@example.org;\nDelivered-To: c@example.org\nMessage-ID: bare")
        expectEqual(group.recipients, ["a@example.org", "b@example.org", "c@example.org"])
        expectEqual(group.messageID, "bare")
        expectEqual(ParsedMail(Array("Subject: Gr".utf8) + [0xFC, 0xDF] + Array("e\n\n".utf8)).subject, "Grüße")
    }

    @Test func decodesEachPaddedWord() {
        let words = "=?UTF-8?B?R3LDvMOfZSBhdXMgS8O2bG4=?=\n =?utf-8?b?IHVuZCBaw7xyaWNo?="
        let text = "Grüße aus Köln und Zürich"
        expectEqual(Self.mail("Subject: Re: \(words) ok?").subject, "Re: \(text) ok?")
        expectEqual(Self.mail("Reply-To: \(words) <a@example.org>").replyTo?.name, text)
        expectEqual(Self.mail("Content-Disposition: attachment; filename=\"\(words)\"").files.map(\.name), [text])
        expectEqual(Self.mail("Subject: =?UTF-8?B?S8M=?= =?UTF-8?B?tmxu?=").subject, "Köln")
    }

    @Test(arguments: ["Ada King", "King, Ada"]) func readsASenderWithoutAngleBrackets(name: String) {
        let mail = ParsedMail(Array("From: \(name) ada@example.org\n\nHello".utf8))
        expectEqual(mail.from, .init(name: name, address: "ada@example.org"))
    }

    @Test func ignoresTheReplyAddressOfAList() {
        expectNil(Self.mail("Reply-To: all@example.org\nList-Post: <mailto:all@example.org>").replyTo)
    }

    @Test func findsFilesAndTheirNames() throws {
        let files = { try ParsedMail(Self.fixture($0)).files }
        try expectEqual(files("gmail-inline-image").map(\.name), ["image.png", "Überweisung März.pdf"])
        try expectEqual(files("iphone-photo").map(\.name), ["part-1.png"])
        let content = Array("%PDF-1.4 sample".utf8)
        let statement = ParsedMail.File(name: "Relevé de février.pdf", mediaType: "application/pdf", content: content)
        try expectEqual(files("apple-attachment"), [statement])
    }

    @Test func keepsAnAttachedMailWhole() throws {
        let inner = String(decoding: try Self.fixture("postfix-bounce"), as: UTF8.self)
        let body = "--x\n\nSee this.\n--x\nContent-Type: message/rfc822\n\n\(inner)\n--x--\n"
        let mail = Self.mail("Content-Type: multipart/mixed; boundary=x", body)
        expectEqual(mail.text, "See this.")
        expect(!mail.isReport)
        expectEqual(mail.files, [.init(name: "part-1.eml", mediaType: "message/rfc822", content: Array(inner.utf8))])
    }

    @Test func findsACalendarReply() throws {
        let mail = ParsedMail(try Self.fixture("outlook-calendar-reply"))
        expectEqual(mail.recipients, ["gala+mfrggzdf@example.org"])
        try requireComparison(mail.calendars.count, ==, 1)
        expectContains(mail.calendars[0], "PARTSTAT=ACCEPTED;CN=Jürgen:")
    }

    @Test func decodesCharacterSetsAsProgramsMeanThem() {
        let samples: [(String, [UInt8], String)] = [
            ("utf-8", [0x47, 0xFC, 0x80], "Gü€"), ("us-ascii", Array("Gü€".utf8), "Gü€"),
            ("no-such-set", Array("Gü".utf8), "Gü"), ("koi8-r", [0xC4, 0xC1], "да"), ("gb2312", [0xC4, 0xE3], "你"),
            ("iso-2022-jp", [0x1B, 0x24, 0x42, 0x24, 0x22, 0x1B, 0x28, 0x42], "あ"),
            ("ks_c_5601-1987", [0xB0, 0xA1], "가"),
        ]
        for (charset, bytes, text) in samples {
            expectEqual(ParsedMail(Array("Content-Type: text/plain; charset=\(charset)\n\n".utf8) + bytes).text, text)
        }
    }

    @Test func rendersHTMLWithoutScriptsAndHiddenText() {
        let html = """
            <script>alert(1)</script><div style="display: none">preview</div><p>a &lt;b&gt;</p><pre>x
              y</pre><table><tr><td>1</td><td>2</td></tr></table><a href="javascript:alert(1)">z</a>
            """
        expectEqual(Self.mail("Content-Type: text/html", html).text, "a <b>\n\nx\n  y\n\n1 2\n\nz")
    }

    // MARK: Quoted history

    @Test(arguments: [
        "Am Mo., 1. März 2027 um 09:02 Uhr schrieb Gala <\ngala@example.org>:\n\n> Old",
        "El lun, 1 mar 2027 a las 9:02, Gala (<gala@example.org>)\nescribió:\n> Old",
        "Il giorno lun 1 mar 2027 alle ore 09:02 Gala ha scritto:\n>\n> Old",
        "2027年3月1日(月) 9:02 Gala <gala@example.org>:\n\n> Old",
        "-----Original Message-----\nFrom: Gala [mailto:gala@example.org]\nSent: Monday\n\nOld",
        "*De :* Gala <gala@example.org>\n*Envoyé :* lundi 1 mars 2027 09:02\n\nOld",
        "Van: Gala\nAan: Ada\nDatum: maandag\n\nOld",
    ])
    func removesQuotedHistory(history: String) { expectEqual(Self.mail("", "New\n\n" + history).reply.text, "New") }

    @Test func keepsTheSignatureBelowTheHistory() {
        expectEqual(Self.mail("", "New\n\nOn Monday, Gala wrote:\n> Old\n\n-- \nAda").reply.text, "New\n\n--\nAda")
    }

    @Test(arguments: [
        "The page says:\n> Card declined", "> Which one?\nThe first.\n> When?\nToday.", "> Only a quotation",
        "From: Berlin\nTo: Paris\nWhich train?",
        "Hello,\n\nPlease send it to new@example.org with this text:\n> For the new roof", "It fails.\n> Error 7799",
    ])
    func keepsTextThatIsNotQuotedHistory(text: String) { expectEqual(Self.mail("", text).reply.text, text) }

    @Test func keepsAFinalBlockquoteWithoutAttribution() {
        let mail = Self.mail("Content-Type: text/html", "<div>It fails.</div><blockquote>Error 7799</blockquote>")
        expectEqual(mail.reply.text, "It fails.\n> Error 7799")
    }

    @Test func keepsAForwardedMail() throws {
        expectSuffix(ParsedMail(try Self.fixture("gmail-forward")).reply.text, "The transfer was made.")
    }

    // MARK: Programs

    @Test func recognizesAutomaticMailAndReports() throws {
        for name in ["gmail-vacation", "icloud-vacation", "outlook-out-of-office"] {
            let mail = ParsedMail(try Self.fixture(name))
            expect(mail.isAutomatic, "\(name)")
            expect(!mail.isReport, "\(name)")
        }
        expect(ParsedMail(try Self.fixture("postfix-bounce")).isReport)
        expect(Self.mail("X-Failed-Recipients: a@example.org").isReport)
        expect(!Self.mail("Auto-Submitted: No (by hand)").isAutomatic)
        let listed = Self.mail("List-Id: <help.example.org>\nPrecedence: list")
        expect(!listed.isAutomatic)
        expect(listed.refusesReplies)
        expect(!Self.mail().refusesReplies)
        expect(Self.mail("Authentication-Results: mx.example.org; dmarc=fail").isSuspect)
        expect(!Self.mail("Authentication-Results: mx.example.org; spf=fail; dmarc=pass").isSuspect)
    }

    @Test func aMailboxRuleHidesNoOtherSignOfAProgram() {
        let rule =
            "Resent-From: help@example.org\nAuto-Submitted: auto-generated\nX-MS-Exchange-Inbox-Rules-Loop: help@example.org"
        let person = Self.mail(rule)
        expect(person.isRedirected)
        expect(!person.isAutomatic)
        expect(person.refusesReplies)
        for sign in [
            "Auto-Submitted: auto-replied", "X-MS-Exchange-Inbox-Rules-Loop: Ada@example.org",
            "Subject: Réponse automatique : Reçu", "X-Apple-Action: VACATION", "Return-Path: <>",
        ] {
            expect(Self.mail(rule + "\n" + sign).isAutomatic, "\(sign)")
        }
    }

    // MARK: Malformed mail

    @Test func readsAMultipartWhoseBoundaryIsMissing() {
        expectEqual(Self.mail("Content-Type: multipart/mixed; boundary=x").text, "Hello")
        expectEqual(Self.mail("Content-Type: multipart/mixed").text, "Hello")
    }

    @Test func attachesAMailOfTooManyParts() {
        let mail = Self.mail("Content-Type: multipart/mixed; boundary=x", String(repeating: "--x\n\n", count: 2_001))
        expectEqual(mail.from?.address, "ada@example.org")
        expectEqual(mail.files.map(\.name), ["mail.eml"])
    }

    @Test func survivesDeepNesting() {
        let levels = (0..<1_500).map { "Content-Type: multipart/mixed; boundary=b\($0)\n\n--b\($0)\n" }
        expect(ParsedMail(Array(("From: a@example.org\n" + levels.joined()).utf8)).from != nil)
        expectEqual(Self.mail("To: " + String(repeating: "a:", count: 10_000)).text, "Hello")
        expectEqual(Self.mail("Content-Type: text/html", "a" + String(repeating: "<div>", count: 5_000)).text, "a")
    }

    @Test func survivesDamagedMail() throws {
        var random = SeededGenerator(seed: 1)
        let samples = try (Self.replies.map(\.0) + ["postfix-bounce", "outlook-calendar-reply"]).map(Self.fixture)
        var withSender = 0
        for round in 0..<600 {
            var bytes = samples[round % samples.count]
            for _ in 0...Int.random(in: 0..<8, using: &random) {
                let index = Int.random(in: 0...bytes.count, using: &random)
                let length = Int.random(in: 0..<40, using: &random)
                let donor = samples[Int.random(in: samples.indices, using: &random)]
                let insertion: [UInt8] =
                    switch Int.random(in: 0..<3, using: &random) {
                    case 0: []
                    case 1: [UInt8.random(in: 0...255, using: &random)]
                    default: Array(donor[Int.random(in: donor.indices, using: &random)...].prefix(80))
                    }
                bytes.replaceSubrange(index..<min(bytes.count, index + length), with: insertion)
            }
            let mail = ParsedMail(bytes)
            expectEqual(mail.reply.text.isEmpty, mail.text.isEmpty, "round \(round)")
            expectComparison(mail.files.reduce(0) { $0 + $1.content.count }, <=, bytes.count, "round \(round)")
            if mail.from != nil { withSender += 1 }
        }
        expectComparison(withSender, >, 400)
    }
}
