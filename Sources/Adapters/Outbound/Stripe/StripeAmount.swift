package import DomainCore
import DomainPayments

/// Converts to and from Stripe's amounts, which are minor units for most currencies but not all.
///
/// <https://docs.stripe.com/currencies#special-cases>
package enum StripeAmount {
    /// Currencies whose Stripe amount is 100 times ours.
    private static let hundredfold: Set = ["ISK", "UGX"]
    /// Currencies whose Stripe amount is 1/100 of ours.
    private static let hundredth: Set = ["MGA"]

    /// Stripe's minimum charge, in minor units, for an account that settles in the currency. Other currencies are
    /// converted first, so only Stripe can check them.
    private static let minimums: [String: Int64] = [
        "AED": 200, "AUD": 50, "BGN": 100, "BRL": 50, "CAD": 50, "CHF": 50, "CZK": 1_500, "DKK": 250, "EUR": 50,
        "GBP": 30, "HKD": 400, "HUF": 17_500, "INR": 50, "JPY": 50, "MXN": 1_000, "MYR": 200, "NOK": 300, "NZD": 50,
        "PLN": 200, "RON": 200, "SEK": 300, "SGD": 50, "THB": 1_000, "USD": 50,
    ]

    /// An amount has at most eight digits. Stripe allows up to twelve for some currencies of low value.
    static func limits(for currency: Currency) -> AmountLimits {
        let code = currency.code
        let hasEightDigits = minimums[code] != nil && code != "HUF" && code != "INR"
        return AmountLimits(
            minimum: minimums[code] ?? 1,
            maximum: money(hasEightDigits ? 99_999_999 : 999_999_999_900, code)?.amount ?? .max,
            step: currency.exponent == 3 ? 10 : hundredth.contains(code) ? 100 : 1
        )
    }

    /// The limits in Stripe's units.
    package static func range(for currency: Currency) -> ClosedRange<Int64> {
        let limits = limits(for: currency)
        return max(1, number(of: Money(limits.minimum, currency)))...number(of: Money(limits.maximum, currency))
    }

    /// Stripe's units for each of ours.
    static func scale(of currency: Currency) -> Double {
        hundredfold.contains(currency.code) ? 100 : hundredth.contains(currency.code) ? 0.01 : 1
    }

    /// Returns the validation error if Stripe cannot represent the amount.
    static func fault(in money: Money) -> (code: String, detail: String)? {
        let code = money.currency.code
        if money.currency.exponent == 3, money.amount % 10 != 0 {
            return ("unsupported-amount", "must end in 0: cards pay \(code) with two decimal digits")
        }
        if hundredth.contains(code), money.amount % 100 != 0 {
            return ("unsupported-amount", "must end in 00: cards pay whole \(code)")
        }
        return nil
    }

    /// Converts a valid amount to Stripe's units.
    static func number(of money: Money) -> Int64 {
        let code = money.currency.code
        return hundredfold.contains(code)
            ? money.amount * 100 : hundredth.contains(code) ? money.amount / 100 : money.amount
    }

    /// Converts from Stripe's units; nil for an unknown currency. Fractions occur only in fees and are rounded up.
    package static func money(_ number: Int64, _ currency: String) -> Money? {
        guard let currency = Currency(currency.uppercased()) else { return nil }
        if hundredfold.contains(currency.code) { return Money(number / 100 + (number % 100 > 0 ? 1 : 0), currency) }
        if hundredth.contains(currency.code) { return Money(number * 100, currency) }
        return Money(number, currency)
    }
}
