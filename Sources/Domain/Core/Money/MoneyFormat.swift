/// Writes amounts of money and other numbers in one language, for pages, emails, PDFs and `galactl`.
///
/// Foundation's formatters are not used. Gala's style, such as a price without a zero fraction, is not ICU's. ICU's data
/// also changes with the toolchain, and an issued document must keep its bytes.
package struct MoneyFormat: Sendable {
    package static let english = MoneyFormat(decimalSeparator: ".", groupSeparator: ",", hasLeadingSymbol: true)
    package static let german = MoneyFormat(decimalSeparator: ",", groupSeparator: ".")
    package static let spanish = MoneyFormat(decimalSeparator: ",", groupSeparator: ".", minGrouped: 10_000)
    package static let french = MoneyFormat(decimalSeparator: ",", groupSeparator: "\u{202F}")

    package let decimalSeparator: String
    private let groupSeparator: String
    private let hasLeadingSymbol: Bool
    /// The smallest number that gets a thousands separator, as in CLDR.
    package var minGrouped: UInt64

    private init(
        decimalSeparator: String,
        groupSeparator: String,
        hasLeadingSymbol: Bool = false,
        minGrouped: UInt64 = 1_000
    ) {
        self.decimalSeparator = decimalSeparator
        self.groupSeparator = groupSeparator
        self.hasLeadingSymbol = hasLeadingSymbol
        self.minGrouped = minGrouped
    }

    /// Formats a number with thousands separators.
    package func grouped(_ number: UInt64) -> String {
        guard number >= minGrouped else { return String(number) }
        var groups: [Substring] = []
        var digits = Substring(String(number))
        while digits.count > 3 {
            groups.append(digits.suffix(3))
            digits = digits.dropLast(3)
        }
        return ([digits] + groups.reversed()).joined(separator: groupSeparator)
    }

    /// Formats an amount in ASCII, without thousands separators or a currency: `-1250.50`.
    package func plain(_ minorUnits: Int64, decimals: Int) -> String {
        let (whole, fraction) = split(minorUnits, decimals: decimals)
        return (minorUnits < 0 ? "-" : "") + String(whole) + fraction
    }

    /// Formats an amount in ASCII with its currency's code: `12.50 USD`, `1250 JPY`.
    package func withCode(_ money: Money) -> String {
        "\(plain(money.amount, decimals: money.currency.exponent)) \(money.currency.code)"
    }

    /// Formats an amount with its currency's symbol and all fraction digits: `£1,100.00`, or `12,50 €` in German.
    package func exact(_ money: Money) -> String {
        let (whole, fraction) = split(money.amount, decimals: money.currency.exponent)
        return withSymbol(grouped(whole) + fraction, of: money)
    }

    /// Formats an amount like ``exact(_:)``, but omits a zero fraction: `£1,100`, `£12.50`.
    package func short(_ money: Money) -> String {
        let (whole, rest) = money.amount.quotientAndRemainder(dividingBy: money.currency.minorUnitsPerUnit)
        return rest == 0 ? withSymbol(grouped(whole.magnitude), of: money) : exact(money)
    }

    /// Returns an amount's major units without a sign, and its fraction with the decimal separator: 1250 and `.50`.
    package func split(_ minorUnits: Int64, decimals: Int) -> (whole: UInt64, fraction: String) {
        guard decimals > 0 else { return (minorUnits.magnitude, "") }
        let unit = (0..<decimals).reduce(UInt64(1)) { unit, _ in unit * 10 }
        let (whole, rest) = minorUnits.magnitude.quotientAndRemainder(dividingBy: unit)
        return (whole, decimalSeparator + Digits.text(Int(rest), decimals))
    }

    private func withSymbol(_ number: String, of money: Money) -> String {
        let currency = money.currency
        let text =
            hasLeadingSymbol ? currency.amountPrefix + number : number + "\u{A0}" + (currency.symbol ?? currency.code)
        return (money.amount < 0 ? "−" : "") + text
    }
}

extension Money {
    /// The amount in major units with all decimal places, such as `12.50`.
    package var decimal: String { MoneyFormat.english.plain(amount, decimals: currency.exponent) }
}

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
