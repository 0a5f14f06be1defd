package import APISiteServices

/// Formats amounts of money in the page's language.
package enum MoneyText {
    private static var format: MoneyFormat { PageLanguage.current.moneyFormat }

    /// The mark between the units and the fraction in the page's language.
    package static var decimalSeparator: String { format.decimalSeparator }

    /// Returns the prefix for amounts: a symbol such as `$`, or a code such as `CHF` and a no-break space.
    package static func sign(_ currency: Currency) -> String { currency.amountPrefix }

    /// Formats an amount, omitting a zero fraction: `$12,480`, `$12.50`.
    package static func short(_ money: Money) -> String { format.short(money) }

    /// Formats a price: `free` or `$12.50`.
    package static func price(_ money: Money) -> String { money.amount == 0 ? tr("free") : short(money) }

    /// Formats an amount with all fraction digits: `$12,480.00`.
    package static func exact(_ money: Money) -> String { format.exact(money) }

    /// Formats an amount for a form field, omitting a zero fraction: `12`, `12.50`.
    package static func plain(_ money: Money) -> String {
        let (whole, rest) = money.amount.quotientAndRemainder(dividingBy: unit(money.currency))
        return rest == 0 ? String(whole) : format.plain(money.amount, decimals: money.currency.exponent)
    }

    /// Returns the number of minor units in one major unit.
    package static func unit(_ currency: Currency) -> Int64 { currency.minorUnitsPerUnit }

    /// Formats a number with thousands separators.
    package static func grouped(_ number: UInt64) -> String { format.grouped(number) }
}
