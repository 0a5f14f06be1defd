package import APISiteServices

/// Formats amounts of money in the page's language.
package enum MoneyText {
    /// The mark between the units and the fraction in the page's language.
    package static var decimalSeparator: String { PageLanguage.current == .english ? "." : "," }

    /// Returns the prefix for amounts: a symbol such as `$`, or a code such as `CHF` and a no-break space.
    package static func sign(_ currency: Currency) -> String { currency.amountPrefix }

    /// Formats an amount, omitting a zero fraction: `$12,480`, `$12.50`.
    package static func short(_ money: Money) -> String { money.formatted(in: PageLanguage.current) }

    /// Formats a price: `free` or `$12.50`.
    package static func price(_ money: Money) -> String { money.amount == 0 ? tr("free") : short(money) }

    /// Formats an amount with all fraction digits: `$12,480.00`.
    package static func exact(_ money: Money) -> String { money.formattedExactly(in: PageLanguage.current) }

    /// Formats an amount for a form field, omitting a zero fraction: `12`, `12.50`.
    package static func plain(_ money: Money) -> String {
        let unit = unit(money.currency)
        let whole = money.amount / unit
        let rest = money.amount % unit
        return rest == 0 ? "\(whole)" : "\(whole)\(decimalSeparator)\(zeroPadded(rest, money.currency.exponent))"
    }

    /// Returns the number of minor units in one major unit.
    package static func unit(_ currency: Currency) -> Int64 { currency.minorUnitsPerUnit }

    /// Formats a number with thousands separators.
    package static func grouped(_ number: UInt64) -> String { PageLanguage.current.grouped(number) }

    private static func zeroPadded(_ number: Int64, _ digits: Int) -> String {
        let text = String(number)
        return String(repeating: "0", count: max(0, digits - text.count)) + text
    }
}
