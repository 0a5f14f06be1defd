import TestAssertions
import Testing

@testable import PDF

@Suite struct DocumentTextTests {
    @Test func userTextIsWrappedInABidiIsolate() {
        let name = "أمل"
        let words: DocumentText = "Given by \(name), thank you"
        expectEqual(words.text, "Given by \u{2068}أمل\u{2069}, thank you")
        expect(!words.isWritten)
    }

    @Test func standaloneUserTextKeepsItsOwnDirection() {
        let name = "أمل"
        let words: DocumentText = "\(name)"
        expectEqual(words.text, "أمل")
        expect(words.isWritten)
        expectEqual(DocumentText(written: name), words)
    }

    /// Each mark would otherwise affect the following text, or close an isolate that it did not open.
    @Test(arguments: [
        ("\u{2069}12.50", "12.50"), ("\u{2067}a", "\u{2067}a\u{2069}"),
        ("\u{2067}\u{2066}a\u{2069}", "\u{2067}\u{2066}a\u{2069}\u{2069}"),
        ("a\u{202E}b", "a\u{202E}b"),
    ])
    func directionalMarksEndWithTheirText(written: String, cleaned: String) {
        expectEqual(Array(UserText.cleaned(written).unicodeScalars), Array(cleaned.unicodeScalars))
    }

    @Test func nonPrintableCharactersAreRemoved() {
        expectEqual(UserText.cleaned("a\u{0}\u{7}\u{1B}[1mb\u{FEFF}\u{FFFF}\u{85}c\td"), "a[1mb c d")
        expectEqual(UserText.cleaned("a\r\nb\nc\u{2028}d"), "a b c d")
        expectEqual(UserText.cleaned("a\r\nb\u{2067}\nc", lines: true), "a\nb\u{2067}\u{2069}\nc")
    }

    /// Hebrew with vowels and accents, Vietnamese, Thai and Tibetan stay whole.
    @Test func combiningMarksPerLetterAreLimited() {
        for text in ["בְּרֵאשִׁ֖ית", "Tiếng Việt", "ที่นี่", "བསྒྲུབས", "👩🏽‍🚒"] {
            expectEqual(Array(UserText.cleaned(text).unicodeScalars), Array(text.unicodeScalars))
        }
        let heap = "Z" + String(repeating: "\u{301}", count: 60) + "oe"
        expectEqual(
            Array(UserText.cleaned(heap).unicodeScalars),
            Array("Z\u{301}\u{301}\u{301}\u{301}oe".unicodeScalars)
        )
    }
}

@Suite struct AmountTests {
    @Test(arguments: [
        (Amount(125_050, decimals: 2, currency: "USD"), DocumentLanguage.english, "1,250.50\u{A0}USD"),
        (Amount(125_050, decimals: 2, currency: "EUR"), .german, "1.250,50\u{A0}EUR"),
        (Amount(1_250, decimals: 0, currency: "JPY"), .english, "1,250\u{A0}JPY"),
        (Amount(5, decimals: 3, currency: "KWD"), .english, "0.005\u{A0}KWD"),
        (Amount(-1_250_000_00, decimals: 2, currency: "CHF"), .french, "−1\u{202F}250\u{202F}000,00\u{A0}CHF"),
        (Amount(0, decimals: 2, currency: "USD"), .spanish, "0,00\u{A0}USD"),
        (Amount(.min, decimals: 2, currency: "USD"), .english, "−92,233,720,368,547,758.08\u{A0}USD"),
    ])
    func eachCurrencyHasItsDecimals(amount: Amount, language: DocumentLanguage, text: String) {
        expectEqual(amount.text(in: language), text)
    }
}

@Suite struct LocalTimeTests {
    /// 12 June 2027, 17:00 UTC.
    private static let evening: Int64 = 1_812_819_600_000

    @Test func aTimestampIsFormattedInLocalTime() {
        let berlin = LocalTime(milliseconds: Self.evening, zone: "Europe/Berlin")
        expectEqual(berlin.dateWithWeekday(in: .english), "Saturday 12 June 2027")
        expectEqual(berlin.time(in: .english), "7\u{A0}pm")
        expectEqual(berlin.time(in: .german), "19:00\u{A0}Uhr")
        expectEqual(berlin.place, "Berlin")
        // It is Sunday there, and half an hour off.
        let adelaide = LocalTime(milliseconds: Self.evening, zone: "Australia/Adelaide")
        expectEqual(adelaide.dateWithWeekday(in: .french), "Dimanche 13 juin 2027")
        expectEqual(adelaide.time(in: .english), "2:30\u{A0}am")
        expectEqual(adelaide.time(in: .french), "2\u{A0}h\u{A0}30")
        // Winter time.
        let winter = LocalTime(milliseconds: Self.evening + 180 * 86_400_000, zone: "Europe/Berlin")
        expectEqual(winter.time(in: .spanish), "18:00")
        expectEqual(winter.date(in: .spanish), "9 de diciembre de 2027")
    }

    @Test func aFixedZoneIsLabelledWithItsOffset() {
        let labels = ["Etc/GMT+5": "UTC−5", "Etc/GMT-14": "UTC+14", "Etc/UTC": "UTC", "Asia/Tokyo": "Asia/Tokyo"]
        for (zone, label) in labels { expectEqual(LocalTime(milliseconds: Self.evening, zone: zone).zoneLabel, label) }
    }

    @Test func theDefaultZoneIsUTC() {
        for zone in [nil, "Mars/Olympus"] {
            let time = LocalTime(milliseconds: Self.evening, zone: zone)
            expectEqual(time.iso8601, "2027-06-12T17:00:00Z")
            expectNil(time.zone)
            expectNil(time.place)
        }
        expectEqual(LocalTime(milliseconds: 0, zone: nil).time(in: .english), "midnight")
    }
}
