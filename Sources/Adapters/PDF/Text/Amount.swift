import DomainCore

/// An amount of money for display.
public struct Amount: Hashable, Sendable {
    public let minorUnits: Int64
    /// The currency's decimal places: 2 for USD, 0 for JPY.
    public let decimals: Int
    /// The currency code, such as `USD`.
    public let currency: String

    public init(_ minorUnits: Int64, decimals: Int, currency: String) {
        self.minorUnits = minorUnits
        self.decimals = decimals
        self.currency = currency
    }

    public var negated: Amount { Amount(-minorUnits, decimals: decimals, currency: currency) }

    /// Returns the formatted integer and fractional parts: `−1,250` and `.50`.
    func digits(in language: DocumentLanguage) -> (whole: String, fraction: String) {
        let format = language.moneyFormat
        let (whole, fraction) = format.split(minorUnits, decimals: decimals)
        return ((minorUnits < 0 ? "−" : "") + format.grouped(whole), fraction)
    }

    /// Formats the amount with its currency: `1,250.50 USD`.
    public func text(in language: DocumentLanguage) -> String {
        let (whole, fraction) = digits(in: language)
        return "\(whole)\(fraction)\u{A0}\(currency)"
    }
}
