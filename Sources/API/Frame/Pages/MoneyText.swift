package import APIPlatform

/// Formats amounts of money.
package enum MoneyText {
    private static let signs = [
        "AUD": "A$", "BRL": "R$", "CAD": "CA$", "CNY": "CN¥", "EUR": "€", "GBP": "£", "ILS": "₪", "INR": "₹",
        "JPY": "¥",
        "KRW": "₩", "MXN": "MX$", "NZD": "NZ$", "PHP": "₱", "TRY": "₺", "UAH": "₴", "USD": "$", "VND": "₫",
    ]

    /// The mark between the units and the fraction in the page's language.
    static var decimalSeparator: String { PageLanguage.current == .english ? "." : "," }

    /// Returns the prefix for amounts: a symbol such as `$`, or a code such as `CHF` and a no-break space.
    package static func sign(_ currency: Currency) -> String { signs[currency.code] ?? currency.code + "\u{A0}" }

    /// Formats an amount, omitting a zero fraction: `$12,480`, `$12.50`.
    package static func short(_ money: Money) -> String {
        let unit = unit(money.currency)
        return money.amount % unit == 0 ? text(money, digits: 0) : exact(money)
    }

    /// Formats a price: `free` or `$12.50`.
    package static func price(_ money: Money) -> String { money.amount == 0 ? tr("free") : short(money) }

    /// Formats an amount with all fraction digits: `$12,480.00`.
    package static func exact(_ money: Money) -> String { text(money, digits: money.currency.exponent) }

    /// Formats an amount for a form field: `12.50`.
    package static func plain(_ money: Money) -> String {
        let unit = unit(money.currency)
        let (whole, rest) = (money.amount / unit, money.amount % unit)
        return rest == 0 ? "\(whole)" : "\(whole)\(decimalSeparator)\(zeroPadded(rest, money.currency.exponent))"
    }

    /// Returns the number of minor units in one major unit.
    package static func unit(_ currency: Currency) -> Int64 {
        (0..<currency.exponent).reduce(1) { unit, _ in unit * 10 }
    }

    private static func text(_ money: Money, digits: Int) -> String {
        let unit = unit(money.currency)
        let amount = money.amount.magnitude
        let whole = grouped(amount / UInt64(unit))
        let rest = digits == 0 ? "" : decimalSeparator + zeroPadded(Int64(amount % UInt64(unit)), digits)
        let number = whole + rest
        let text =
            PageLanguage.current == .english
            ? sign(money.currency) + number : number + "\u{A0}" + (signs[money.currency.code] ?? money.currency.code)
        return (money.amount < 0 ? "−" : "") + text
    }

    /// Formats a number with the thousands separators of the page's language, as in CLDR.
    package static func grouped(_ number: UInt64) -> String {
        let language = PageLanguage.current
        if language == .spanish, number < 10_000 { return String(number) }
        let separator = language == .english ? "," : language == .french ? "\u{202F}" : "."
        var parts: [Substring] = []
        var digits = Substring(String(number))
        while digits.count > 3 {
            parts.append(digits.suffix(3))
            digits = digits.dropLast(3)
        }
        return ([digits] + parts.reversed()).joined(separator: separator)
    }

    private static func zeroPadded(_ number: Int64, _ digits: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, digits - text.count)) + text
    }
}
