import Domain
import HTTPTypes
import HummingbirdTesting
import NIOCore
import Raft
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct PageLanguageTests {
    private func text(in language: Language, _ make: () -> String) -> String {
        PageLanguage.$current.withValue(language, operation: make)
    }

    @Test func theLanguageWithTheGreatestWeightIsChosen() {
        let cases = [
            "": "en", "de": "de", "DE-at": "de", "it, fr;q=0.8, en;q=0.7": "fr", "en;q=0.2, es-419 ; Q=0.9": "es",
            "fr, de": "fr", "de;q=0": "en", "it, *;q=0.1": "en", "en;q=0, *": "de", "de;q=x, fr;q=2, es;q=0.1": "es",
            "deu": "en", ",;,;q=": "en",
        ]
        for (header, code) in cases { expectEqual(PageLanguage.negotiate(header).rawValue, code, "\(header)") }
    }

    @Test func aPageFollowsTheHeaderAndSaysSo() async throws {
        try await TestServer().test { client async throws in
            let headers: HTTPFields = [.acceptLanguage: "de-DE,de;q=0.9,en;q=0.8", .accept: "text/html"]
            for (path, heading) in [("/sign-in", "Anmelden"), ("/nothing-here", "Seite nicht gefunden")] {
                let page = try await client.client.executeRequest(uri: path, method: .get, headers: headers, body: nil)
                let html = String(buffer: page.body)
                expectContains(html, #"<html lang="de">"#)
                expectContains(html, "<h1>\(heading)</h1>")
                expectEqual(page.headers[.contentLanguage], "de")
                expectEqual(page.headers[.vary]?.contains("Accept-Language"), true)
            }
        }
    }

    @Test func theSwitchIsRememberedExceptOnOrganizersPages() async throws {
        try await TestServer().browse { browser async throws in
            let english = try await browser.open("/sign-in?next=%2Fme&lang=en")
            expectContains(english.html, #"href="?next=%2Fme&amp;lang=fr""#)
            _ = try await browser.open("/sign-in?lang=fr")
            let refused = try await browser.send(browser.open("/sign-up").form(), ["email": "ada"])
            expectContains(refused.text, "Veuillez remplir ce champ.")
            expectContains(refused.text, "Doit être une adresse e-mail.")
            try await browser.signUp("ada")
            expect(try await browser.open("/me/settings").html.contains(#"<option value="fr" selected>"#))
            let scene = try await browser.open("/organize")
            expectContains(scene.html, #"<html lang="en">"#)
            expectNotContains(scene.html, "lang=fr")
        }
    }

    @Test func amountsAndDatesAreLocal() throws {
        let money = Money(1_234_550, try require(Currency("EUR")))
        expectEqual(
            Language.allCases.map { text(in: $0) { MoneyText.short(money) } },
            [
                "€12,345.50", "12.345,50\u{A0}€", "12.345,50\u{A0}€", "12\u{202F}345,50\u{A0}€",
            ]
        )
        // 1 January 2027, 01:30 UTC.
        let instant = Instant(milliseconds: 1_798_767_000_000)
        let spans = Language.allCases.map { language in
            text(in: language) { TimeText.span(instant, nil, in: "America/New_York", now: instant) }
        }
        expectEqual(
            spans,
            [
                "Thursday 31 December, 8.30 pm", "Donnerstag, 31. Dezember, 20:30 Uhr",
                "jueves, 31 de diciembre, 20:30", "jeudi 31 décembre, 20\u{A0}h\u{A0}30",
            ]
        )
        expectEqual(TimeText.parts(instant).shortMonth, "Jan")
        expectEqual(text(in: .french) { TimeText.parts(instant).fullDate }, "1er janvier 2027")
    }

    @Test func pluralsAndPlaceholders() {
        let minutes = { (count: Int) in tr(count, "a minute", "{n} minutes") }
        expectEqual([0, 1, 1_200].map(minutes), ["0 minutes", "a minute", "1,200 minutes"])
        expectEqual(text(in: .german) { minutes(1_200) }, "1.200 Minuten")
        expectEqual(text(in: .french) { minutes(0) }, "une minute")
        expectEqual(text(in: .german) { tr("\("{2}") to \("{n}")") }, "{2} bis {n}")
        expectEqual(text(in: .german) { tr("Not in any catalogue: \(7)") }, "Not in any catalogue: 7")
    }

    @Test func messagesOfServicesAreMatchedWithTheirValues() {
        expectEqual(text(in: .german) { Form.sentence("must be from 1 to 20") }, "Muss zwischen 1 und 20 liegen.")
        expectEqual(text(in: .german) { Form.sentence("must be unknown here") }, "Must be unknown here.")
        expectPrefix(text(in: .spanish) { Problem(DomainError.stale).message }, "Los datos han cambiado")
    }

    @Test func messagesOfServicesFollowTheGlossary() {
        let closed = "Event 263220132443070464 is closed and accepts no donations."
        expectEqual(Form.sentence(closed), "A cause that you chose is closed and accepts no gifts.")
        expectEqual(
            text(in: .french) { Form.sentence(closed) },
            "Une cause choisie est close et n’accepte plus de dons."
        )
        expectEqual(Form.sentence("must be at most 20 places in total"), "Must be at most 20 tickets in total.")
        expectEqual(Form.sentence("Not enough places are left."), "Not enough tickets are left.")
    }

    @Test func cataloguesAreReadAsEditorsWriteThem() {
        var catalogue = TextCatalogue()
        catalogue.add(
            #"""
            msgid ""
            msgstr "Language: de\n"

            # A comment with "quotation marks".
            msgid ""
            "Hello, "
            "{{name}}"
            msgstr "Hallo, \"{{name}}\""

            #, fuzzy
            msgid "Unsure"
            msgstr "Unsicher"

            msgid "Empty"
            msgstr ""

            msgid "one"
            msgid_plural ""
            "many"
            msgstr[0] "eins"
            msgstr[1] "viele"
            """#.replacing("\n", with: "\r\n")
        )
        expectEqual(catalogue.entries, ["Hello, {{name}}": ["Hallo, \"{{name}}\""], "one": ["eins", "viele"]])
        expectEqual(catalogue.translate(template: "<p>[[Hello, {{name}}]] [[Empty]]"), "<p>Hallo, \"{{name}}\" Empty")
    }

    /// `Tests/Lint/translations.py` also checks the texts in Swift.
    @Test(arguments: [Language.german, .spanish, .french])
    func everyTextOfATemplateIsTranslated(language: Language) {
        let entries = TextCatalogue.of(language).entries
        let templates = BuiltInFiles.all.filter { $0.key.hasPrefix("Templates/") }.values.map(PageTemplates.normalized)
        let keys = templates.flatMap { $0.matches(of: #/\[\[(.*?)\]\]/#).map { String($0.1) } }
        expect(!keys.isEmpty)
        expectEqual((keys + ServiceMessages.patterns + ServiceMessages.texts).filter { entries[$0] == nil }, [])
        // Parses all templates of the language.
        expectNotContains(text(in: language) { PageTemplates.render("confirming", NoView()) }, "Check again")
    }

    @Test func parsersSurviveRandomText() {
        var random = SeededGenerator(seed: 83)
        let pieces = ["msgid ", "msgstr[0] ", "\"", "\\", "\n", "#,", "de", ";q=", "0.5", ",", "*", "{", "}", "1", "é"]
        for _ in 0..<500 {
            let text = (0..<12).compactMap { _ in pieces.randomElement(using: &random) }.joined()
            expectAll(WeightedChoice.list(text)) { (0...1).contains($0.weight) && !$0.name.isEmpty }
            var catalogue = TextCatalogue()
            catalogue.add(text)
            expectAll(catalogue.entries) { !$0.key.isEmpty && !$0.value.contains("") }
            expect(TranslatableText.fill(text, with: ["{1}"]) == text || text.contains("{1"))
            expectEqual(ServiceMessages.arguments(of: "a \(text) b", matching: "a {1} b"), [text])
        }
    }
}
