import Domain
import FoundationEssentials
import HTTPTypes
import Mustache
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport

@Suite struct PageFrameTests {
    @Test(arguments: Samples.oddTexts)
    func userInputIsEscaped(text: String) async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let form = try await browser.open("/sign-up").form()
            let page = try await browser.send(form, ["name": text, "username": text, "email": text])
            expectEqual(page.status, 422)
            try expectEqual(page.form().fields["name"], text)
            // The input adds no tags.
            let tags = page.html.matches(of: #/<([a-z]+)/#).map { String($0.1) }
            let plain = try await browser.send(form, ["name": "a", "username": "a b", "email": "a"])
            expectEqual(Set(tags), Set(plain.html.matches(of: #/<([a-z]+)/#).map { String($0.1) }))
            expect(!page.html.contains(#/ on[a-z]+="/#))
        }
    }

    @Test func markupIsEscapedByteForByte() {
        expectEqual(EscapedText().escapeText("\"\u{301}<\u{301}'&>a"), "&quot;\u{301}&lt;\u{301}&#39;&amp;&gt;a")
        expectEqual(EscapedText().escapeText("Ada 🕯️"), "Ada 🕯️")
    }

    @Test func templatesGetTheFieldsOfAView() throws {
        struct Part {
            let name: String
            var note: String?
            var parts: [Part?] = []
        }
        struct Described: CustomStringConvertible {
            let hidden = "hidden"
            var description: String { "described" }
        }
        struct View {
            let action: () -> Void = {}
            let note = "outer"
            let parts = [Part(name: "a"), Part(name: "b", note: "c", parts: [nil, Part(name: "d")])]
            let first: Part? = Part(name: "e")
            let last: Part? = nil
            let field: any Sendable = FormField(name: "f", value: "g", error: nil)
            let present: (any Sendable)? = Part(name: "h")
            let absent: (any Sendable)? = nil
            let erasedNone: any Sendable = Part?.none
            let described = Described()
            let names = ["key": "value"]
            let count: Int? = 2
            let isOpen: Bool? = false
        }
        let cases = [
            ("{{#parts}}{{name}}:{{note}}:{{.note}};{{/parts}}", "a:outer:;b:c:c;"),
            ("{{#parts}}({{count(parts)}}{{#parts}}{{name}}{{/parts}}){{/parts}}", "(0)(1d)"),
            ("{{first.name}}{{#last}}last{{/last}}", "e"),
            ("{{field.value}}{{#field.is.g}}!{{/field.is.g}}", "g!"),
            ("{{present.name}}{{#absent}}absent{{/absent}}{{#erasedNone}}erased{{/erasedNone}}", "h"),
            ("{{described}} {{names.key}} {{count}}", "described value 2"),
            ("{{#isOpen}}open{{/isOpen}}{{^isOpen}}closed{{/isOpen}}", "closed"),
        ]
        for (template, expected) in cases {
            let view = try require(TemplateValues.read(View()))
            try expectEqual(MustacheTemplate(string: template).render(view), expected, "\(template)")
        }
    }

    @Test func aBackslashContinuesATemplateLine() {
        let template = #"""
            <p>\
              [[One \
              text]]</p>

              <input pattern="\d+">
            """#
        expectEqual(PageTemplates.normalized(template), "<p>[[One text]]</p>\n" + #"<input pattern="\d+">"#)
    }

    @Test func allPageFilesAreEmbedded() throws {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../../Sources/API")
        var found: Set<String> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder.standardized.path) {
            let parts = path.split(separator: "/")
            // APIRequestHandling embeds its own files, which are not for pages.
            guard parts[0] != "RequestHandling", let kind = parts.dropLast().last,
                ["Assets", "Templates", "Translations"].contains(kind)
            else { continue }
            let name = parts.suffix(2).joined(separator: "/")
            found.insert(name)
            expectEqual(BuiltInFiles.all[name], (try String(contentsOf: folder.appending(path: path), encoding: .utf8)))
        }
        expectEqual(found, Set(BuiltInFiles.all.keys))
        expectEqual(BuiltInFiles.all["Assets/style.css"]?.hasSuffix("}\n"), true)
    }

    @Test func fingerprintedAssetsAreImmutable() async throws {
        let server = try await TestServer()
        try await server.browse { browser async throws in
            let page = try await browser.open("/nowhere")
            let style = try require(page.html.firstMatch(of: #/href="([^"]*style.css)"/#)?.1)
            let found = try await browser.open(String(style))
            expectEqual(found.status, 200)
            expectEqual(found.headers[.cacheControl], "public, max-age=31536000, immutable")
            expectEqual(found.headers[.contentType], "text/css; charset=utf-8")
            let other = try await browser.open("/assets/000000000000/style.css")
            expectEqual(other.html, found.html)
            expectEqual(other.headers[.cacheControl], "public, max-age=60")
            expect(try await browser.open("/assets/000000000000/scene-3-rose.svg").html.contains("#35426c"))
            for name in ["scene-9-rose.svg", "nothing.css", "..%2FTemplates%2Flayout.mustache", "layout.mustache"] {
                try await expectEqual(browser.open("/assets/000000000000/\(name)").status, 404)
            }
        }
    }

    /// All resources are same-origin, and there are no inline scripts or styles.
    @Test func pagesLoadNoExternalResources() async throws {
        let server = try await TestServer(hasMail: true)
        try await server.browse { browser async throws in
            for address in ["/sign-in", "/sign-up", "/forgot-password", "/new-password", "/nowhere"] {
                let page = try await browser.open(address)
                expectEqual(page.headers[.pagePolicy]?.contains("script-src 'self'"), true)
                expectNotContains(page.html, "<style")
                expectNotContains(page.html, " style=")
                for source in page.html.matches(of: #/ (?:src|href|action)="([^"]*)"/#) {
                    expectContains(["/", "#", "?"], source.1.prefix(1), "\(source.1)")
                }
            }
        }
    }

    @Test func onlyBrowsersGetAnHTMLNotFoundPage() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let browser = Browser(client.client)
            let lost = try await browser.open("/causes")
            expectEqual(lost.status, 404)
            expectContains(lost.text, "Page not found")
            try await expectEqual(browser.open("/sign-out").status, 405)
            try await expectEqual(client.send(.get, "/causes").code, "not-found")
            try await expectEqual(client.send(.get, "/v1/nothing", [.accept: "text/html"]).code, "not-found")
        }
    }

    @Test(
        arguments: [
            ("12.50", "USD", 1_250), ("12,50", "EUR", 1_250), ("$1,250", "USD", 125_000), ("1.250,00", "EUR", 125_000),
            ("1,250.5", "USD", 125_050), (" 7 ", "USD", 700), ("7 USD", "USD", 700), ("1 000", "EUR", 100_000),
            ("500", "JPY", 500), ("1,500", "JPY", 1_500), ("1.250", "KWD", 1_250), ("1,250", "KWD", nil),
            (".5", "USD", 50), ("5.", "USD", 500), ("5.00", "JPY", 5), ("", "USD", nil), ("a", "USD", nil),
            ("1.255", "USD", nil), ("1.2555", "USD", nil), ("-5", "USD", nil), ("1,2,3", "USD", nil),
            ("5.5", "JPY", nil), ("0.125", "USD", nil), ("0,500", "USD", 50), ("0,125", "KWD", 125),
            ("99999999999999999999", "USD", nil),
        ] as [(String, String, Int64?)]
    )
    func commonAmountFormatsAreParsed(text: String, code: String, expected: Int64?) throws {
        expectEqual(MoneyText.amount(text, in: try require(Currency(code))), expected)
    }

    @Test func moneyIsFormattedForDisplay() throws {
        let dollar = try require(Currency("USD"))
        let yen = try require(Currency("JPY"))
        let franc = try require(Currency("CHF"))
        expectEqual(MoneyText.short(Money(1_248_000, dollar)), "$12,480")
        expectEqual(MoneyText.short(Money(1_248_005, dollar)), "$12,480.05")
        expectEqual(MoneyText.exact(Money(-500, dollar)), "−$5.00")
        expectEqual(MoneyText.exact(Money(1_234_567, yen)), "¥1,234,567")
        expectEqual(MoneyText.short(Money(100, franc)), "CHF\u{A0}1")
    }

    @Test func timesAreFormattedInTheirZone() throws {
        let start = try require(Instant(rfc3339: "2027-06-12T17:00:00Z"))
        let end = try require(Instant(rfc3339: "2027-06-12T21:30:00Z"))
        let now = try require(Instant(rfc3339: "2027-01-01T00:00:00Z"))
        expectEqual(TimeText.span(start, end, in: "Europe/Berlin", now: now), "Saturday 12 June, 7 pm to 11.30 pm")
        expectEqual(TimeText.span(start, nil, in: nil, now: now), "Saturday 12 June, 5 pm")
        let midnight = try require(Instant(rfc3339: "2027-06-13T00:00:00+02:00"))
        expectEqual(TimeText.span(start, midnight, in: "Europe/Berlin", now: now), "Saturday 12 June, 7 pm to midnight")
        let later = try require(Instant(rfc3339: "2027-06-14T00:00:00+02:00"))
        expectEqual(
            TimeText.span(start, later, in: "Europe/Berlin", now: Instant(milliseconds: 0)),
            "Saturday 12 June 2027, 7 pm to Monday 14 June 2027, midnight"
        )
    }
}
