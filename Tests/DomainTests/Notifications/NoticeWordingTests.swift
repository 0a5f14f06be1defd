import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

/// Renders every template and variant. `LetterheadTests` checks the arguments that real requests give them.
@Suite struct NoticeWordingTests {
    private static let id = "263220132443070464"
    /// The arguments that hold ids. Those of tickets and payouts are reference numbers, and are shown.
    private static let ids: Set = ["user", "actor", "donation", "reservation", "payment", "refund"]
    private static let times: Set = ["time", "until", "expiresAt"]
    /// 1 March 2026, 02:00 UTC.
    private static let instant = Instant(milliseconds: 1_772_330_400_000)
    private static let zone = NamedTimeZone(storedOrUTC: "America/New_York")

    private static func texts(in language: Language) -> [(name: String, text: String)] {
        TemplateCatalog(Capabilities.all).all.flatMap { notice in
            ([""] + notice.variants.keys).map { (notice.name, text(of: notice, variant: $0, in: language)) }
        }
    }

    private static func text(of notice: Notice, variant: String, in language: Language) -> String {
        var facts = [NoticeArgument.variant(variant)]
        let words = notice.words(in: language, for: facts)
        let pattern = [words.title, words.text, words.mail ?? ""].joined()
        for name in Set(pattern.matches(of: #/\{(\w+)\}/#).map { String($0.1) }) {
            let text = ids.contains(name) || name.hasSuffix("Id") ? id : "x"
            facts.append(NoticeArgument(name, times.contains(name) ? .instant(instant) : .text(text)))
        }
        let text = NoticeText(notice, facts, in: language, zone: zone)
        return [text.title, text.text, text.mailText].joined(separator: "\n")
    }

    @Test(arguments: Language.allCases) func noTemplateShowsAnIDOrUTC(language: Language) {
        let texts = Self.texts(in: language)
        expect(texts.contains { $0.text.contains("2026, 21:00 (America/New_York)") }, "\(texts)")
        for (name, text) in texts {
            expect(![Self.id, "UTC", "02:00"].contains { text.contains($0) }, "\(name): \(text)")
        }
    }

    @Test func templatesUseOneWordForOneThing() {
        let avoided: Set = ["donation", "donations", "reservation", "places", "sale", "mail", "mails"]
        for (name, text) in Self.texts(in: .english) {
            let words = text.lowercased().split { !$0.isLetter }.map(String.init)
            expect(avoided.isDisjoint(with: words), "\(name): \(text)")
        }
    }

    @Test func datesAreLocalized() {
        let date = Self.zone.date(at: Self.instant)
        let expected = [
            "Saturday 28 February 2026", "Samstag, 28. Februar 2026", "sábado, 28 de febrero de 2026",
            "samedi 28 février 2026",
        ]
        expectEqual(Language.allCases.map { $0.textWithWeekday(of: date) }, expected)
    }

    @Test func onlyLinksToTheSiteHideTheirAddress() {
        var content = MailContent()
        content.siteURL = "https://a.org"
        content.paragraphs = ["Your <gift>:\nhttps://a.org/1", "https://a.org/2", "Sign in:\nhttps://a.org.example/"]
        let html = MailBody(subject: "", text: "Hello", content: content).html
        let labels = html.matches(of: #/>([^<>]+)</a>/#).map { String($0.1) }
        expectEqual(labels, ["Your &lt;gift&gt;", "https://a.org/2", "https://a.org.example/"])

        content.action = "Pay <£800>"
        content.paragraphs = ["https://b.org/", "https://a.org/1", "https://a.org/2"]
        let named = MailBody(subject: "", text: "", content: content).html.matches(of: #/>([^<>]+)</a>/#).map(\.1)
        expectEqual(named, ["https://b.org/", "Pay &lt;£800&gt;", "https://a.org/2"])
    }

    /// Dispatch names the action when it adds the link.
    @Test(arguments: Language.allCases) func everyLinkInATemplateNamesItsAction(language: Language) {
        let dispatch = Set(DispatchCapability.templates.map(\.name))
        var content = MailContent()
        content.siteURL = "https://a.org"
        for notice in TemplateCatalog(Capabilities.all).all where !dispatch.contains(notice.name) {
            for variant in [""] + notice.variants.keys {
                let text = NoticeText(notice, [.variant(variant)], in: language, links: ["link": "https://a.org/1"])
                content.action = text.action
                let html = MailBody(subject: "", text: text.mailText, content: content).html
                expectNotContains(html, ">https://a.org/1<", "\(notice.name) \(variant)")
            }
        }
    }

    @Test func amountsAreFormattedAsOnPages() throws {
        let pounds = try require(Currency("GBP"))
        let francs = try require(Currency("CHF"))
        expectEqual(Money(110_000, pounds).formatted(in: .english), "£1,100")
        expectEqual(Money(110_005, pounds).formatted(in: .german), "1.100,05\u{A0}£")
        expectEqual(Money(-1_200, francs).formattedExactly(in: .english), "−CHF\u{A0}12.00")
    }
}
