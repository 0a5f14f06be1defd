import DomainCore

/// An amount as a query spells it, such as `12.50`. It is in the major units of the money beside it, so it means 12.50
/// pounds in one row and 12.50 yen in another.
struct MajorAmount: Hashable, Sendable {
    /// No currency has more decimal places.
    static let maxDecimals = 3

    private let thousandths: Int64

    /// Parses an optional minus, digits, a point and up to ``maxDecimals`` digits. Returns nil for any other text, and
    /// for an amount that is too large.
    init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 2, (1...Self.maxDecimals).contains(parts[1].count) else { return nil }
        let padding = String(repeating: "0", count: Self.maxDecimals - parts[1].count)
        guard let thousandths = Int64(parts.joined() + padding), thousandths != .min else { return nil }
        self.thousandths = thousandths
    }

    private init(thousandths: Int64) { self.thousandths = thousandths }

    var negated: MajorAmount { MajorAmount(thousandths: -thousandths) }

    /// The amount's sign: -1, 0 or 1.
    var sign: Int64 { thousandths.signum() }

    /// Returns the amount in a currency. It drops the decimal places that the currency lacks.
    func money(in currency: Currency) -> Money { Money(thousandths / Self.thousandthsPerMinorUnit(currency), currency) }

    /// Returns a negative number, zero or a positive number if `money` is less than, equal to or more than this amount.
    /// The comparison is exact in every currency.
    func order(of money: Money) -> Int {
        let scaled = Int128(money.amount) * Int128(Self.thousandthsPerMinorUnit(money.currency))
        return Int((scaled - Int128(thousandths)).signum())
    }

    private static func thousandthsPerMinorUnit(_ currency: Currency) -> Int64 {
        (currency.exponent..<maxDecimals).reduce(1) { power, _ in power * 10 }
    }
}
