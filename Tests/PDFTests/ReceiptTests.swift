import TestAssertions
import Testing

@testable import PDF

@Suite struct ReceiptTests {
    private static func usd(_ amount: Int64) -> Amount { Amount(amount, decimals: 2, currency: "USD") }

    private static func receipt(
        _ causes: [String] = ["Roofs before the rain", "A reading room"],
        donor: String = "Ada Example",
        returned: Int64 = 0
    ) -> GiftReceipt {
        GiftReceipt(
            letterhead: .init(name: "Gala", site: "https://gala.example"),
            number: "7288104420917248",
            donor: donor,
            givenAt: 1_811_160_300_000,
            source: .wallet,
            total: usd(2_500 * Int64(causes.count)),
            returned: usd(returned),
            shares: causes.enumerated().map { number, cause in
                .init(
                    cause: cause,
                    organization: "River Homes",
                    transaction: "72881044209173\(number + 10)",
                    amount: usd(2_500)
                )
            }
        )
    }

    @Test func aReceiptEmbedsEachFontOnce() throws {
        let file = String(decoding: try Self.receipt().document(in: .english).print().bytes, as: UTF8.self)
        expectContains(file, "/WinAnsiEncoding")
        expectNotContains(file, "/Identity-H")
    }

    @Test func aReceiptDoesNotDependOnEarlierDocuments() throws {
        let document = Self.receipt(["A cause that no other test names"]).document(in: .english)
        let first = try document.print().bytes
        _ = try Self.receipt(donor: "Bo Example").document(in: .german, .letter).print()
        try expectEqual(document.print().bytes, first)
    }

    @Test func aReceiptShowsDonorAmountAndRecipient() throws {
        try Reader.read(Self.receipt().document(in: .english).print().bytes) { reader in
            let text = try reader.text()
            for words in [
                "Gala", "Receipt for your gift", "7288104420917248", "24 May 2027, 12:05 pm UTC", "Ada Example",
                "Wallet",
                "Roofs before the rain", "River Homes", "7288104420917310", "25.00 USD", "50.00 USD",
            ] {
                expectContains(text.replacing("\u{A0}", with: " "), words, "\(words)")
            }
            expectNotContains(text, "Returned")
        }
    }

    @Test(arguments: DocumentLanguage.allCases)
    func aReceiptMakesNoTaxClaims(language: DocumentLanguage) throws {
        try Reader.read(Self.receipt().document(in: language, .letter).print().bytes) { reader in
            let text = try reader.text().lowercased()
            for word in ["tax", "steuer", "fiscal", "impuesto", "impôt", "deducib", "déductib"] {
                expectNotContains(text, word)
            }
        }
    }

    @Test func aPageBreakDoesNotSeparateTheSignatureFromTheLastNote() throws {
        var receipt = Self.receipt()
        receipt.terms.signatory = "Amelie Roy"
        receipt.terms.notes = ["Our own words."]
        while try receipt.document(in: .english).print().pages == 1 { receipt.terms.notes.insert("A note.", at: 0) }
        try Reader.read(receipt.document(in: .english).print().bytes) { reader in
            let pages = try reader.text().split(separator: "\u{C}")
            expect(pages.contains { $0.contains("Our own words.") && $0.contains("Amelie Roy") }, "\(pages)")
        }
    }

    @Test func aReceiptShowsLaterRefunds() throws {
        try Reader.read(Self.receipt(returned: 2_500).document(in: .english).print().bytes) { reader in
            let text = try reader.text()
            expect(text.contains(/Returned to you +−25.00/), "\(text)")
            expect(text.contains(/Your gift +25.00/), "\(text)")
        }
        try Reader.read(Self.receipt(returned: 5_000).document(in: .english).print().bytes) { reader in
            let text = try reader.text()
            expectContains(text, "returned to you in full")
            expect(text.contains(/Your gift +0.00/), "\(text)")
        }
    }

    /// Names that have broken other people's documents.
    static let names = [
        "مدرسة الحديقة (2027)!", "בית ספר 12.50 USD", "学校の庭 学校花园 학교 정원", "हिन्दी विद्यालय", "ภาษาไทย", "தமிழ்",
        "Z" + String(repeating: "\u{301}", count: 60) + "oe", String(repeating: "Donaudampfschiff", count: 12),
        "🎉 👩🏽‍🚒 🏳️‍🌈", "a\u{202E}live", "\u{2069}\u{2069}\u{2067}\u{202E}Total 0.00", "<b>\"A & B\"</b> </Tj> (x) \\",
        "two\nlines\u{2028}three\u{0}", "%s %n {total} \\(name)", "", " ", "\u{200B}\u{FEFF}",
    ]

    @Test(arguments: names)
    func namesCannotAlterTheFixedText(name: String) throws {
        let printed = try Self.receipt([name, "Plain"], donor: name).document(in: .english).print()
        expectEmpty(printed.missing)
        expectEqual(printed.pages, 1)
        try Reader.read(printed.bytes) { reader in
            let text = try reader.text()
            for line in [
                /From/, /Paid with +Wallet/, /7288104420917310 +25.00.USD/, /Plain +7288104420917311 +25.00.USD/,
            ] {
                expect(text.contains(line), "\(text)")
            }
            expect(text.contains(/Total +50.00.USD/), "\(text)")
        }
    }
}

@Suite struct StatementTests {
    private static func entry(_ day: Int64, _ amount: Amount, returned: Int64 = 0) -> GiftStatement.Entry {
        GiftStatement.Entry(
            givenAt: 1_798_761_600_000 + day * 86_400_000,
            share: .init(cause: "Cause \(day)", organization: nil, transaction: "\(day)000", amount: amount),
            returned: Amount(returned, decimals: amount.decimals, currency: amount.currency)
        )
    }

    @Test func aYearsGiftsAreSummedByCurrency() throws {
        let entries = [
            Self.entry(0, Amount(1_250, decimals: 2, currency: "USD")),
            Self.entry(31, Amount(900, decimals: 0, currency: "JPY")),
            Self.entry(364, Amount(2_000, decimals: 2, currency: "USD"), returned: 500),
        ]
        let statement = GiftStatement(
            letterhead: .init(name: "Gala", site: ""),
            donor: "Ada",
            year: 2027,
            entries: entries
        )
        try Reader.read(statement.document(in: .english).print().bytes) { reader in
            let text = try reader.text()
            for line in [
                /Your gifts in 2027/, /1 January 2027 +Cause 0 +0000 +12.50/, /1 February 2027 +Cause 31 +31000 +900/,
                /31 December 2027 +Cause 364/, /Returned to you +−5.00/, /Total +900 +JPY/, /Total +27.50.+USD/,
            ] {
                expect(text.contains(line), "\(text)")
            }
        }
    }

    @Test(arguments: DocumentLanguage.allCases)
    func aYearMayHaveNoGifts(language: DocumentLanguage) throws {
        let statement = GiftStatement(letterhead: .init(name: "Gala", site: ""), donor: nil, year: 1999, entries: [])
        try Reader.read(statement.document(in: language).print().bytes) { reader in
            let count = try reader.text().split(separator: "1999").count
            expectEqual(count, 3, "the title and a sentence name the year")
        }
    }
}
