import Domain
import TestAssertions
import Testing

@Test func currenciesHaveTheirOwnMinorUnits() throws {
    try expectEqual(require(Currency("USD")).exponent, 2)
    try expectEqual(require(Currency("JPY")).exponent, 0)
    try expectEqual(require(Currency("KWD")).exponent, 3)
    for none in ["", "usd", "XXX", "XTS", "XAU", "USN", "US", "USDX", "ZZZ"] { expectNil(Currency(none)) }
}

@Test(arguments: ["SE\u{212A}", "DK\u{212A}", "\u{212A}WD", "US\u{FF24}", "EUR\u{200B}", "E\u{0421}R"])
func lookalikeCurrencyCodesAreRejected(code: String) { expectNil(Currency(code)) }

@Test func additionFailsOnOverflowOrCurrencyMismatch() throws {
    let dollars = try require(Currency("USD"))
    let yen = try require(Currency("JPY"))
    expectEqual(Money(1, dollars).adding(Money(2, dollars)), Money(3, dollars))
    expectNil(Money(1, dollars).adding(Money(2, yen)))
    expectNil(Money(.max, dollars).adding(Money(1, dollars)))
}
