package import APISiteServices

/// Spells out amounts in German, because the German tax receipt states the amount in words.
package enum GermanNumerals {
    private static let units = [
        "", "ein", "zwei", "drei", "vier", "fünf", "sechs", "sieben", "acht", "neun", "zehn", "elf", "zwölf",
        "dreizehn", "vierzehn", "fünfzehn", "sechzehn", "siebzehn", "achtzehn", "neunzehn",
    ]
    private static let tens = ["zwanzig", "dreißig", "vierzig", "fünfzig", "sechzig", "siebzig", "achtzig", "neunzig"]

    /// Returns nil for a currency other than the euro, a negative amount, or a thousand million euros or more.
    package static func words(_ money: Money) -> String? {
        guard money.currency.code == "EUR", (0..<100_000_000_000).contains(money.amount) else { return nil }
        let (euros, cents) = Int(money.amount).quotientAndRemainder(dividingBy: 100)
        return (euros == 0 ? "null" : words(euros)) + " Euro" + (cents == 0 ? "" : " und \(words(cents)) Cent")
    }

    private static func words(_ number: Int) -> String {
        switch number {
        case ..<20: return units[number]
        case ..<100: return (number % 10 == 0 ? "" : units[number % 10] + "und") + tens[number / 10 - 2]
        case ..<1_000: return units[number / 100] + "hundert" + words(number % 100)
        case ..<1_000_000: return words(number / 1_000) + "tausend" + words(number % 1_000)
        default:
            let (millions, rest) = number.quotientAndRemainder(dividingBy: 1_000_000)
            return (millions == 1 ? "eine Million" : words(millions) + " Millionen")
                + (rest == 0 ? "" : " " + words(rest))
        }
    }
}
