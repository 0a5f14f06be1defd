import TestAssertions
import Testing

/// A statement in `Donors/Exports`, and what the page Bank shows for it.
struct BankSample: CustomTestStringConvertible {
    let name: String
    let currency: String
    /// A transfer that is in the books before the upload. Ben Birch is a known donor too.
    let recorded: (amount: Int, donor: String, day: String)
    /// Nil if the page must not ask how to read the file.
    var answers: [String: String]?
    /// See ``summary(of:)``.
    let rows: [String]

    var testDescription: String { name }

    /// Returns the day, the amount and the text, and then `matched`, or the donor that is offered or filled in for a gift.
    /// Money that went out must be preselected as left out, unless the summary ends with `undecided`.
    static func summary(of row: BankTable.Row) -> String {
        let offered = row.options.compactMap {
            $0.text.wholeMatch(of: #/A new gift from (.*) \(.*/#).map { String($0.1) }
        }
        var proposal = row.decisionText.hasPrefix("Recorded") ? ["matched"] : [row.decision, row.donor] + offered
        if row.amount < 0 { proposal = row.decision == "ignored" ? [] : ["undecided"] }
        return ([row.day, "\(row.amount)", row.text] + proposal).filter { !$0.isEmpty }.joined(separator: " | ")
    }

    /// Returns a file in UTF-16 with tabs, and with named months in UTF-8 or Latin-1, whichever it does not use.
    static func respellings(of file: [UInt8]) throws -> [[UInt8]] {
        let unicode = String(validating: file, as: UTF8.self)?.replacing("\u{FEFF}", with: "")
        let text = unicode ?? String(decoding: file.map { UInt16($0) }, as: UTF16.self)
        let separator: Character = text.contains(";") ? ";" : ","
        let tabs = text.split(separator: "\"", omittingEmptySubsequences: false).enumerated()
            .map { $0 % 2 == 0 ? $1.replacing([separator], with: "\t") : $1 }.joined(separator: "\"")
        let named = namingMonths(in: text)
        try requireComparison(named, !=, text)
        return [
            [0xFF, 0xFE] + tabs.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] },
            unicode == nil ? Array(named.utf8) : named.unicodeScalars.map { UInt8($0.value) },
        ]
    }

    private static func namingMonths(in text: String) -> String {
        let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
        func date(_ day: Substring, _ month: Substring, _ year: Substring) -> String {
            "\(day) \(months[(Int(month) ?? 0) - 1]) 20\(year)"
        }
        return text.replacing(#/20(2\d)-?(\d\d)-?(\d\d)(?!\w)/#) { date($0.3, $0.2, $0.1) }
            .replacing(#/(\d\d)[./](\d\d)[./](?:20)?(2\d)/#) {
                $0.1 > "12" ? date($0.1, $0.2, $0.3) : date($0.2, $0.1, $0.3)
            }
    }

    static let all = [
        BankSample(
            name: "bank-bofa",
            currency: "USD",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | Zelle payment from ADA ALDER Conf# a1b2c3 | matched",
                "15 December 2026 | 2000 | Zelle payment from BEN BIRCH Conf# d4e5f6 | Ben Birch",
                "16 December 2026 | 9700 | STRIPE DES:TRANSFER ID:ST-A1B2 INDN:OTTER TRUST",
                "17 December 2026 | -3000 | CITY POWER",
            ]
        ),
        BankSample(
            name: "bank-usbank",
            currency: "USD",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | ZELLE INSTANT PMT FROM ADA ALDER 20261214A1"
                    + " · Download from usbank.com. | matched",
                "15 December 2026 | 2000 | ZELLE INSTANT PMT FROM BEN BIRCH 20261215B2"
                    + " · Download from usbank.com. | Ben Birch",
                "16 December 2026 | 9700 | ELECTRONIC DEPOSIT STRIPE · Download from usbank.com.",
                "17 December 2026 | -3000 | ELECTRONIC WITHDRAWAL CITY POWER · Download from usbank.com.",
            ]
        ),
        BankSample(
            name: "bank-hsbc",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | ALDER A GIFT CR | matched",
                "15 December 2026 | 2000 | BIRCH B GIFT CR | Ben Birch",
                "16 December 2026 | 9700 | Stripe Payments UK STRIPE CR",
                "17 December 2026 | -3000 | BRITISH GAS DD",
            ]
        ),
        BankSample(
            name: "bank-commerzbank",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | Ada Alder Spende End-to-End-Ref.: NOTPROVIDED | matched",
                "15 December 2026 | 2000 | Ben Birch Spende End-to-End-Ref.: NOTPROVIDED | Ben Birch",
                "16 December 2026 | 9700 | Stripe Technology Europe Ltd STRIPE A1B2 End-to-End-Ref.: NOTPROVIDED",
                "17 December 2026 | -3000 | Stadtwerke Strom End-to-End-Ref.: NOTPROVIDED · Lastschrift",
            ]
        ),
        BankSample(
            name: "bank-volksbank",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | Ada Alder · Spende | matched",
                "15 December 2026 | 2000 | Ben Birch · Spende | Ben Birch",
                "16 December 2026 | 9700 | Stripe Technology Europe Ltd · STRIPE A1B2 | Stripe Technology Europe Ltd",
                "17 December 2026 | -3000 | Stadtwerke · Strom · Basislastschrift",
            ]
        ),
        BankSample(
            name: "sparkasse",
            currency: "EUR",
            recorded: (125_000, "Jürgen Birke", "2025-11-13"),
            // `21.11.25` could begin with the year.
            answers: ["dateOrder": "day-month-year"],
            rows: [
                "13 November 2025 | 5000 | Ada Erle · Spende | Ada Erle",
                "14 November 2025 | 125000 | Jürgen Birke · Für den Brunnen | matched",
                "15 November 2025 | 20000 | Cora Zeder · Spende | Cora Zeder",
                "17 November 2025 | 15000 | Chor Musterstadt · Rechnung 44 Saal | Chor Musterstadt",
                "18 November 2025 | -20000 | Cora Zeder · Spende doppelt erhalten | undecided",
                "19 November 2025 | -8990 | Stadtwerke · Abschlag Strom · FOLGELASTSCHRIFT",
                "20 November 2025 | 41280 | Stripe Payments Europe Ltd · STRIPE X7K2 | Stripe Payments Europe Ltd",
            ]
        ),
        BankSample(
            name: "ing-nl",
            currency: "EUR",
            recorded: (5_000, "Ada Els", "2025-11-12"),
            rows: [
                "13 November 2025 | 5000 | A. Els · Donatie | matched",
                "14 November 2025 | 2500 | B. Berk · Voor de put | B. Berk",
                "15 November 2025 | -90000 | Verhuur BV · Huur november",
                "16 November 2025 | -1200 | Kosten betalingsverkeer · Oktober",
                "17 November 2025 | 50000 | Oranje Spaarrekening · Van spaarrekening | Oranje Spaarrekening",
            ]
        ),
        BankSample(
            name: "revolut",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2025-11-12"),
            rows: [
                "13 November 2025 | 5000 | Payment from Ada Alder | matched",
                "14 November 2025 | 2500 | From Ben Birch | Ben Birch",
                "15 November 2025 | -4000 | Sample Print Shop · CARD_PAYMENT",
                "16 November 2025 | 1500 | Sample Print Shop",
                "18 November 2025 | 9000 | Exchanged to EUR",
            ]
        ),
        BankSample(
            name: "bank-us-unsigned",
            currency: "USD",
            recorded: (5_000, "Ada Alder", "2025-11-12"),
            rows: [
                "13 November 2025 | 5000 | ADA ALDER GIFT | matched",
                "14 November 2025 | -90000 | OFFICE RENT",
                "15 November 2025 | -1200 | SERVICE CHARGE",
            ]
        ),
        BankSample(
            name: "bank-own-name",
            currency: "EUR",
            recorded: (1_000, "Ada Alder", "2026-11-12"),
            rows: [
                "13 November 2026 | 1000 | Ada Alder | matched",
                "14 November 2026 | 2000 | Ben Birch | Ben Birch",
                "15 November 2026 | 3000 | Cora Cedar | Cora Cedar",
                "16 November 2026 | 4000 | Dan Dogwood | Dan Dogwood",
                "17 November 2026 | 5000 | Eva Elm | Eva Elm",
                "18 November 2026 | 6000 | Finn Fir | Finn Fir",
                "19 November 2026 | 7000 | Gia Gorse | Gia Gorse",
                "20 November 2026 | 8000 | Hal Hazel | Hal Hazel",
            ]
        ),
        BankSample(
            name: "standing-order-in-description",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-10-13"),
            rows: [
                "14 October 2026 | 5000 | ALDER A GIFT 100000000000000010 000000 10 14OCT26 09:00 | matched",
                "14 November 2026 | 5000 | ALDER A GIFT 100000000000000011 000000 10 14NOV26 09:00 | Ada Alder",
                "14 December 2026 | 5000 | ALDER A GIFT 100000000000000012 000000 10 14DEC26 09:00 | Ada Alder",
            ]
        ),
        BankSample(
            name: "bank-without-method",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                "14 December 2026 | 5000 | Ada Alder | matched"
            ]
        ),
        BankSample(
            name: "bank-after-dinner",
            currency: "GBP",
            recorded: (400_000, "Priya Nair", "2027-01-01"),
            rows: [
                "1 January 2027 | 100000 | Acme Ltd · INV-000001 | Acme Ltd",
                "1 January 2027 | 150000 | Acme Ltd · INV-000001 | Acme Ltd",
                "1 January 2027 | 400000 | Priya Nair · Paddle 113 | matched",
            ]
        ),
    ]
}
