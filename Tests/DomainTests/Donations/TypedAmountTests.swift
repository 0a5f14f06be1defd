import Domain
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainDonations

@Suite struct TypedAmountTests {
    private func parse(
        _ text: String,
        _ code: String,
        _ notation: TypedAmount.Notation = .unknown
    ) throws -> TypedAmount {
        TypedAmount.parse(text, in: try require(Currency(code)), notation: notation)
    }

    @Test func ordinaryFormsAreRead() throws {
        let cases: [(String, String, Int64)] = [
            ("25,-", "EUR", 2_500), ("25.–", "CHF", 2_500), ("２５", "USD", 2_500), ("٢٥٫٥", "USD", 2_550),
            ("1.250,00 €", "EUR", 125_000), ("1\u{202F}250,5", "EUR", 125_050), ("Fr. 1’250.50", "CHF", 125_050),
            ("Fr.50", "CHF", 5_000), ("$.50", "USD", 50), ("0.500", "USD", 50), ("usd 7", "USD", 700),
            ("$50", "CAD", 5_000), ("1,25,000", "INR", 12_500_000), ("1.000.000", "JPY", 1_000_000),
            ("\u{200F}25\u{A0}₪", "ILS", 2_500), ("￥５００", "JPY", 500), ("0", "USD", 0), ("007", "USD", 700),
        ]
        for (text, code, amount) in cases { try expectEqual(parse(text, code), .amount(amount), "\(text)") }
    }

    @Test func otherInputNamesItsFault() throws {
        let cases: [(String, String, TypedAmount.Fault)] = [
            ("12 50", "USD", .malformed), ("1e3", "USD", .malformed), ("5k", "USD", .malformed),
            ("12€50", "EUR", .malformed), ("1.250,000.00", "USD", .malformed), ("1..5", "USD", .malformed),
            ("$50", "EUR", .otherCurrency), ("50 GBP", "USD", .otherCurrency), ("CA$5", "USD", .otherCurrency),
            ("-0", "USD", .negative), ("(5)", "USD", .negative), ("5-", "USD", .negative), ("5.5", "JPY", .tooPrecise),
            ("0.125", "USD", .tooPrecise), ("9007199254740993", "USD", .tooLarge), ("²", "USD", .malformed),
        ]
        for (text, code, fault) in cases { try expectEqual(parse(text, code), .invalid(fault), "\(text)") }
    }

    @Test func oneMarkBeforeThreeDigitsDependsOnTheNotation() throws {
        try expectEqual(parse("1,250", "USD"), .ambiguous(asDecimal: 125, asGrouped: 125_000))
        try expectEqual(parse("1,250", "USD", .presumed(.point)), .amount(125_000))
        try expectEqual(parse("1.250", "EUR", .presumed(.comma)), .amount(125_000))
        try expectEqual(parse("12.345", "USD", .presumed(.point)), .ambiguous(asDecimal: nil, asGrouped: 1_234_500))
        try expectEqual(parse("12.345", "KWD", .presumed(.point)), .amount(12_345))
        try expectEqual(parse("1,250", "EUR", .known(.comma)), .amount(125))
        try expectEqual(parse("12.345", "USD", .known(.point)), .invalid(.tooPrecise))
    }

    @Test func theOtherMarkIsAmbiguousInACurrencyWithThreeDecimals() throws {
        let both = TypedAmount.ambiguous(asDecimal: 25_000, asGrouped: 25_000_000)
        try expectEqual(parse("25,000", "TND", .presumed(.point)), both)
        try expectEqual(parse("25.000", "TND", .presumed(.comma)), both)
        try expectEqual(parse("25,000", "TND", .presumed(.comma)), .amount(25_000))
        try expectEqual(parse("25,000.000", "TND", .presumed(.point)), .amount(25_000_000))
    }

    /// An accepted amount consists of the typed digits, and does not depend on the notation unless it was ambiguous.
    @Test func randomTextKeepsItsDigits() throws {
        let pieces = [
            "0", "1", "25", "500", "9999999", ".", ",", " ", "'", "-", "$", "€", "USD", "e", "\u{301}", "５", "\r\n",
        ]
        var state: UInt64 = 1
        func draw(_ bound: Int) -> Int {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return Int(state >> 33) % bound
        }
        func significant(_ digits: String) -> String {
            String(digits.drop { $0 == "0" }.reversed().drop { $0 == "0" }.reversed())
        }
        var accepted = 0
        for _ in 0..<5_000 {
            let text = (0...draw(6)).map { _ in pieces[draw(pieces.count)] }.joined()
            guard let amount = try parse(text, "USD").value else { continue }
            accepted += 1
            let digits = text.compactMap(\.wholeNumberValue).map { String($0) }.joined()
            expectEqual(significant(String(amount)), significant(digits), "\(text)")
            for mark in [TypedAmount.Mark.point, .comma] {
                try expectEqual(parse(text, "USD", .known(mark)), .amount(amount), "\(text)")
            }
        }
        expectComparison(accepted, >, 300)
    }

    @Test func aCoveredFeeLeavesExactlyTheGift() throws {
        let dollars = try require(Currency("USD"))
        let fee = CardFee(basisPoints: 290, fixed: 30)
        expectEqual(fee.addition(to: Money(4_000, dollars)), 151)
        for amount in stride(from: Int64(50), to: 100_000, by: 997) {
            let total = amount + fee.addition(to: Money(amount, dollars))
            expectEqual(total - fee.part(of: total), amount)
        }
    }
}
