import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations
@testable import DomainNotifications

/// Notification templates and user preferences.
@Suite struct NotificationTextTests {
    private static let usd = TestDomain.usd
    private static let jpy = TestDomain.jpy

    @Test func amountsAreLocalized() throws {
        let kwd = try require(Currency("KWD"))
        expectEqual(Money(1_250, Self.usd).text(in: .english), "12.50 USD")
        expectEqual(Money(-5, Self.usd).text(in: .german), "-0,05 USD")
        expectEqual(Money(1_250, Self.jpy).text(in: .french), "1250 JPY")
        expectEqual(Money(1_250, kwd).text(in: .spanish), "1,250 KWD")
    }

    @Test func placeholdersInArgumentsAreNotExpanded() {
        let facts = [NoticeArgument("name", .text("{username} {x}")), NoticeArgument("username", .text("ada"))]
        let text = NoticeText(Notices.welcome, facts, in: .english)
        expectEqual(text.title, "Welcome, {username} {x}")
        expectEqual(text.text, "Your account ada is ready.")
    }

    /// A name must not reorder the text around it.
    @Test(arguments: [
        ("Ada", "Ada"), ("Émilie 🎉 学校 <b>\"A\"", "Émilie 🎉 学校 <b>\"A\""), ("أمل", "\u{2068}أمل\u{2069}"),
        ("a\u{202E}b", "\u{2068}a\u{202E}b\u{2069}"), ("\u{2069}\u{2067}a", "\u{2068}\u{2067}a\u{2069}\u{2069}"),
    ])
    func bidirectionalNamesAreIsolated(name: String, shown: String) {
        let text = NoticeText(Notices.welcome, [NoticeArgument("name", .text(name))], in: .english)
        expectEqual(Array(text.title.unicodeScalars), Array("Welcome, \(shown)".unicodeScalars))
        let cause = NoticeArgument("causes", .share(of: name, Money(1_250, Self.usd)))
        let receipt = NoticeText(Notices.donationReceipt, [cause], in: .english)
        expectContains(receipt.text, "\n12.50 USD: \(shown)\n")
    }

    @Test func everyTemplateHasTheSamePlaceholdersInEveryLanguage() {
        for notice in TemplateCatalog(Capabilities.all).all {
            let names = Language.allCases.map { language in
                let words = notice.words[language]
                let text = (words?.title ?? "") + (words?.text ?? "") + (words?.mail ?? "")
                return Set(
                    text.split(separator: "{", omittingEmptySubsequences: false).dropFirst().compactMap {
                        $0.split(separator: "}").first
                    }
                )
            }
            expectEqual(Set(names).count, 1, "\(notice.name)")
            expectAll(Language.allCases, "\(notice.name)") { notice.words[$0] != nil }
        }
        expectEqual(
            Set(TemplateCatalog(Capabilities.all).all.map(\.name)).count,
            TemplateCatalog(Capabilities.all).all.count
        )
    }

    @Test func phoneNumbersAreNormalized() {
        for text in ["+49 30 901820", "0049-30-901820", "+49 (30) 90.18.20", "+49/30/901820"] {
            expectEqual(PreferencesChange.phoneNumber(text), "+4930901820", "\(text)")
        }
        for text in ["", "030 901820", "+", "+49", "+49 30 abc", "+1234567890123456"] {
            expectNil(PreferencesChange.phoneNumber(text), "\(text)")
        }
    }

    @Test func preferencesRoundTrip() throws {
        var preferences = NoticePreferences()
        preferences.language = .german
        preferences.choose([.inbox, .push], for: .events)
        preferences.choose([], for: .receipts)
        let read = try NoticePreferences(encoded: preferences.encoded)
        expectEqual(read, preferences)
        expectEqual(read.channels(of: .events), [.inbox, .push])
        expectEqual(read.channels(of: .receipts), [.email])
        expectEqual(read.channels(of: .offers), [.inbox, .email])
    }

    @Test func linkTokensAreValidWhileTheirKeyIsConfigured() throws {
        let secrets = SeededSecrets()
        let old = LinkTokens([[1]], secrets)
        let token = old.unsubscribe(UserID(7), .events)
        let new = LinkTokens([[2], [1]], secrets)
        let found = try require(new.subscription(token))
        expectComparison(found, ==, (UserID(7), .events))
        expectNil(LinkTokens([[2]], secrets).subscription(token))
        expectNil(new.subscription(String(token.dropLast())))
        expectEqual(old.reset(5), old.reset(5))
        expectComparison(old.reset(5), !=, old.reset(6))
        expectEqual(old.reset(5).utf8.count, 43)
    }

    @Test func webhookURLsAreValidated() {
        func codes(_ url: String, allowsPrivate: Bool = false) -> [String] {
            var faults = ValidationErrorCollector()
            WebhookURL.check(url, allowsPrivate: allowsPrivate, &faults)
            return faults.faults.map(\.code)
        }
        for url in [
            "https://example.org/hook?a=b", "HTTPS://example.org:8443", "https://bücher.example/x",
            "https://example.org/@a%20b",
        ] {
            expectEmpty(codes(url), "\(url)")
        }
        for url in [
            "", "http://example.org", "https://", "https://a b", "https://u:p@example.org", "https://x:0/",
            "https://x:65536/", "https://[example.org]/", "https://127.0.0.%31/", #"https://example.org\@127.0.0.1/"#,
        ] {
            expectEqual(codes(url), ["invalid-url"], "\(url)")
        }
        for url in [
            "https://127.0.0.1/x", "https://localhost", "https://[::1]:1/", "https://0x7f.1/", "https://10.1.2.3",
        ] {
            expectEqual(codes(url), ["private-address"], "\(url)")
            expectEmpty(codes(url, allowsPrivate: true), "\(url)")
        }
        expectEmpty(codes("http://127.0.0.1:7201/hooks/a", allowsPrivate: true))
    }
}
