package import DomainCore

extension Currency {
    private static let symbols = [
        "AUD": "A$", "BRL": "R$", "CAD": "CA$", "CNY": "CN¥", "EUR": "€", "GBP": "£", "ILS": "₪", "INR": "₹",
        "JPY": "¥", "KRW": "₩", "MXN": "MX$", "NZD": "NZ$", "PHP": "₱", "TRY": "₺", "UAH": "₴", "USD": "$", "VND": "₫",
    ]

    fileprivate var symbol: String? { Self.symbols[code] }

    /// What precedes an amount in English: a symbol such as `$`, or a code such as `CHF` and a no-break space.
    package var amountPrefix: String { symbol ?? code + "\u{A0}" }

    /// The number of minor units in one major unit.
    package var minorUnitsPerUnit: Int64 { (0..<exponent).reduce(1) { unit, _ in unit * 10 } }
}

/// Amounts as pages and emails show them.
extension Money {
    /// Omits a zero fraction: `£1,100`, `£12.50`, or `12,50 €` in German.
    package func formatted(in language: Language) -> String {
        formatted(in: language, digits: amount % currency.minorUnitsPerUnit == 0 ? 0 : currency.exponent)
    }

    /// Has all fraction digits: `£1,100.00`.
    package func formattedExactly(in language: Language) -> String {
        formatted(in: language, digits: currency.exponent)
    }

    private func formatted(in language: Language, digits: Int) -> String {
        let (whole, fraction) = amount.magnitude.quotientAndRemainder(dividingBy: UInt64(currency.minorUnitsPerUnit))
        var number = language.grouped(whole)
        if digits > 0 { number += (language.hasDecimalComma ? "," : ".") + Digits.text(Int(fraction), digits) }
        let text =
            language == .english
            ? currency.amountPrefix + number : number + "\u{A0}" + (currency.symbol ?? currency.code)
        return (amount < 0 ? "−" : "") + text
    }
}

extension Language {
    /// Formats a number with thousands separators, as in CLDR.
    package func grouped(_ number: UInt64) -> String {
        if self == .spanish, number < 10_000 { return String(number) }
        var parts: [Substring] = []
        var digits = Substring(String(number))
        while digits.count > 3 {
            parts.append(digits.suffix(3))
            digits = digits.dropLast(3)
        }
        return ([digits] + parts.reversed()).joined(separator: choose(en: ",", de: ".", es: ".", fr: "\u{202F}"))
    }
}
