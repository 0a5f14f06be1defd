import TestAssertions
import Testing

/// A statement in `Donors/Exports`, and what the page Bank shows for it.
struct BankSample: CustomTestStringConvertible {
    struct Row: Equatable {
        let day: String
        /// In minor units, and negative if the money went out.
        let amount: Int
        let text: String
        let proposal: Proposal
    }

    /// What the page proposes for a row.
    enum Proposal: Equatable {
        /// The recorded transfer is preselected.
        case matched
        /// Nothing is preselected, and these donors are filled in or offered for a new gift.
        case donors([String])
        /// Money went out, and is preselected as left out.
        case leftOut
        case undecided
        case other(decision: String)
    }

    let name: String
    let currency: String
    /// A transfer that is in the books before the upload. Ben Birch is a known donor too.
    let recorded: (amount: Int, donor: String, day: String)
    /// Nil if the page must not ask how to read the file.
    var answers: [String: String]?
    let rows: [Row]

    var testDescription: String { name }

    static func row(_ shown: BankTable.Row) -> Row {
        Row(day: shown.day, amount: shown.amount, text: shown.text, proposal: proposal(for: shown))
    }

    private static func proposal(for row: BankTable.Row) -> Proposal {
        if row.amount < 0 { return row.decision == "ignored" ? .leftOut : .undecided }
        if row.decisionText.hasPrefix("Recorded") { return .matched }
        guard row.decision.isEmpty else { return .other(decision: row.decision) }
        let offered = row.options.compactMap {
            $0.text.wholeMatch(of: #/A new gift from (.*) \(.*/#).map { String($0.1) }
        }
        let donors = ([row.donor] + offered).filter { !$0.isEmpty }
        return donors.isEmpty ? .undecided : .donors(donors)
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
                Row(
                    day: "14 December 2026",
                    amount: 5_000,
                    text: "Zelle payment from ADA ALDER Conf# a1b2c3",
                    proposal: .matched
                ),
                Row(
                    day: "15 December 2026",
                    amount: 2_000,
                    text: "Zelle payment from BEN BIRCH Conf# d4e5f6",
                    proposal: .donors(["Ben Birch"])
                ),
                Row(
                    day: "16 December 2026",
                    amount: 9_700,
                    text: "STRIPE DES:TRANSFER ID:ST-A1B2 INDN:OTTER TRUST",
                    proposal: .undecided
                ),
                Row(day: "17 December 2026", amount: -3_000, text: "CITY POWER", proposal: .leftOut),
            ]
        ),
        BankSample(
            name: "bank-usbank",
            currency: "USD",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                Row(
                    day: "14 December 2026",
                    amount: 5_000,
                    text: "ZELLE INSTANT PMT FROM ADA ALDER 20261214A1 · Download from usbank.com.",
                    proposal: .matched
                ),
                Row(
                    day: "15 December 2026",
                    amount: 2_000,
                    text: "ZELLE INSTANT PMT FROM BEN BIRCH 20261215B2 · Download from usbank.com.",
                    proposal: .donors(["Ben Birch"])
                ),
                Row(
                    day: "16 December 2026",
                    amount: 9_700,
                    text: "ELECTRONIC DEPOSIT STRIPE · Download from usbank.com.",
                    proposal: .undecided
                ),
                Row(
                    day: "17 December 2026",
                    amount: -3_000,
                    text: "ELECTRONIC WITHDRAWAL CITY POWER · Download from usbank.com.",
                    proposal: .leftOut
                ),
            ]
        ),
        BankSample(
            name: "bank-hsbc",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                Row(day: "14 December 2026", amount: 5_000, text: "ALDER A GIFT CR", proposal: .matched),
                Row(day: "15 December 2026", amount: 2_000, text: "BIRCH B GIFT CR", proposal: .donors(["Ben Birch"])),
                Row(day: "16 December 2026", amount: 9_700, text: "Stripe Payments UK STRIPE CR", proposal: .undecided),
                Row(day: "17 December 2026", amount: -3_000, text: "BRITISH GAS DD", proposal: .leftOut),
            ]
        ),
        BankSample(
            name: "bank-commerzbank",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                Row(
                    day: "14 December 2026",
                    amount: 5_000,
                    text: "Ada Alder Spende End-to-End-Ref.: NOTPROVIDED",
                    proposal: .matched
                ),
                Row(
                    day: "15 December 2026",
                    amount: 2_000,
                    text: "Ben Birch Spende End-to-End-Ref.: NOTPROVIDED",
                    proposal: .donors(["Ben Birch"])
                ),
                Row(
                    day: "16 December 2026",
                    amount: 9_700,
                    text: "Stripe Technology Europe Ltd STRIPE A1B2 End-to-End-Ref.: NOTPROVIDED",
                    proposal: .undecided
                ),
                Row(
                    day: "17 December 2026",
                    amount: -3_000,
                    text: "Stadtwerke Strom End-to-End-Ref.: NOTPROVIDED · Lastschrift",
                    proposal: .leftOut
                ),
            ]
        ),
        BankSample(
            name: "bank-volksbank",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                Row(day: "14 December 2026", amount: 5_000, text: "Ada Alder · Spende", proposal: .matched),
                Row(
                    day: "15 December 2026",
                    amount: 2_000,
                    text: "Ben Birch · Spende",
                    proposal: .donors(["Ben Birch"])
                ),
                Row(
                    day: "16 December 2026",
                    amount: 9_700,
                    text: "Stripe Technology Europe Ltd · STRIPE A1B2",
                    proposal: .donors(["Stripe Technology Europe Ltd"])
                ),
                Row(
                    day: "17 December 2026",
                    amount: -3_000,
                    text: "Stadtwerke · Strom · Basislastschrift",
                    proposal: .leftOut
                ),
            ]
        ),
        BankSample(
            name: "sparkasse",
            currency: "EUR",
            recorded: (125_000, "Jürgen Birke", "2025-11-13"),
            // `21.11.25` could begin with the year.
            answers: ["dateOrder": "day-month-year"],
            rows: [
                Row(day: "13 November 2025", amount: 5_000, text: "Ada Erle · Spende", proposal: .donors(["Ada Erle"])),
                Row(
                    day: "14 November 2025",
                    amount: 125_000,
                    text: "Jürgen Birke · Für den Brunnen",
                    proposal: .matched
                ),
                Row(
                    day: "15 November 2025",
                    amount: 20_000,
                    text: "Cora Zeder · Spende",
                    proposal: .donors(["Cora Zeder"])
                ),
                Row(
                    day: "17 November 2025",
                    amount: 15_000,
                    text: "Chor Musterstadt · Rechnung 44 Saal",
                    proposal: .donors(["Chor Musterstadt"])
                ),
                Row(
                    day: "18 November 2025",
                    amount: -20_000,
                    text: "Cora Zeder · Spende doppelt erhalten",
                    proposal: .undecided
                ),
                Row(
                    day: "19 November 2025",
                    amount: -8_990,
                    text: "Stadtwerke · Abschlag Strom · FOLGELASTSCHRIFT",
                    proposal: .leftOut
                ),
                Row(
                    day: "20 November 2025",
                    amount: 41_280,
                    text: "Stripe Payments Europe Ltd · STRIPE X7K2",
                    proposal: .donors(["Stripe Payments Europe Ltd"])
                ),
            ]
        ),
        BankSample(
            name: "ing-nl",
            currency: "EUR",
            recorded: (5_000, "Ada Els", "2025-11-12"),
            rows: [
                Row(day: "13 November 2025", amount: 5_000, text: "A. Els · Donatie", proposal: .matched),
                Row(
                    day: "14 November 2025",
                    amount: 2_500,
                    text: "B. Berk · Voor de put",
                    proposal: .donors(["B. Berk"])
                ),
                Row(day: "15 November 2025", amount: -90_000, text: "Verhuur BV · Huur november", proposal: .leftOut),
                Row(
                    day: "16 November 2025",
                    amount: -1_200,
                    text: "Kosten betalingsverkeer · Oktober",
                    proposal: .leftOut
                ),
                Row(
                    day: "17 November 2025",
                    amount: 50_000,
                    text: "Oranje Spaarrekening · Van spaarrekening",
                    proposal: .donors(["Oranje Spaarrekening"])
                ),
            ]
        ),
        BankSample(
            name: "revolut",
            currency: "EUR",
            recorded: (5_000, "Ada Alder", "2025-11-12"),
            rows: [
                Row(day: "13 November 2025", amount: 5_000, text: "Payment from Ada Alder", proposal: .matched),
                Row(day: "14 November 2025", amount: 2_500, text: "From Ben Birch", proposal: .donors(["Ben Birch"])),
                Row(
                    day: "15 November 2025",
                    amount: -4_000,
                    text: "Sample Print Shop · CARD_PAYMENT",
                    proposal: .leftOut
                ),
                Row(day: "16 November 2025", amount: 1_500, text: "Sample Print Shop", proposal: .undecided),
                Row(day: "18 November 2025", amount: 9_000, text: "Exchanged to EUR", proposal: .undecided),
            ]
        ),
        BankSample(
            name: "bank-us-unsigned",
            currency: "USD",
            recorded: (5_000, "Ada Alder", "2025-11-12"),
            rows: [
                Row(day: "13 November 2025", amount: 5_000, text: "ADA ALDER GIFT", proposal: .matched),
                Row(day: "14 November 2025", amount: -90_000, text: "OFFICE RENT", proposal: .leftOut),
                Row(day: "15 November 2025", amount: -1_200, text: "SERVICE CHARGE", proposal: .leftOut),
            ]
        ),
        BankSample(
            name: "bank-own-name",
            currency: "EUR",
            recorded: (1_000, "Ada Alder", "2026-11-12"),
            rows: [
                Row(day: "13 November 2026", amount: 1_000, text: "Ada Alder", proposal: .matched),
                Row(day: "14 November 2026", amount: 2_000, text: "Ben Birch", proposal: .donors(["Ben Birch"])),
                Row(day: "15 November 2026", amount: 3_000, text: "Cora Cedar", proposal: .donors(["Cora Cedar"])),
                Row(day: "16 November 2026", amount: 4_000, text: "Dan Dogwood", proposal: .donors(["Dan Dogwood"])),
                Row(day: "17 November 2026", amount: 5_000, text: "Eva Elm", proposal: .donors(["Eva Elm"])),
                Row(day: "18 November 2026", amount: 6_000, text: "Finn Fir", proposal: .donors(["Finn Fir"])),
                Row(day: "19 November 2026", amount: 7_000, text: "Gia Gorse", proposal: .donors(["Gia Gorse"])),
                Row(day: "20 November 2026", amount: 8_000, text: "Hal Hazel", proposal: .donors(["Hal Hazel"])),
            ]
        ),
        BankSample(
            name: "standing-order-in-description",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-10-13"),
            rows: [
                Row(
                    day: "14 October 2026",
                    amount: 5_000,
                    text: "ALDER A GIFT 100000000000000010 000000 10 14OCT26 09:00",
                    proposal: .matched
                ),
                Row(
                    day: "14 November 2026",
                    amount: 5_000,
                    text: "ALDER A GIFT 100000000000000011 000000 10 14NOV26 09:00",
                    proposal: .donors(["Ada Alder"])
                ),
                Row(
                    day: "14 December 2026",
                    amount: 5_000,
                    text: "ALDER A GIFT 100000000000000012 000000 10 14DEC26 09:00",
                    proposal: .donors(["Ada Alder"])
                ),
            ]
        ),
        BankSample(
            name: "bank-without-method",
            currency: "GBP",
            recorded: (5_000, "Ada Alder", "2026-12-13"),
            rows: [
                Row(day: "14 December 2026", amount: 5_000, text: "Ada Alder", proposal: .matched)
            ]
        ),
        BankSample(
            name: "bank-after-dinner",
            currency: "GBP",
            recorded: (400_000, "Priya Nair", "2027-01-01"),
            rows: [
                Row(
                    day: "1 January 2027",
                    amount: 100_000,
                    text: "Acme Ltd · INV-000001",
                    proposal: .donors(["Acme Ltd"])
                ),
                Row(
                    day: "1 January 2027",
                    amount: 150_000,
                    text: "Acme Ltd · INV-000001",
                    proposal: .donors(["Acme Ltd"])
                ),
                Row(day: "1 January 2027", amount: 400_000, text: "Priya Nair · Paddle 113", proposal: .matched),
            ]
        ),
    ]
}
