import DomainCore

/// An amount in minor units, as the API returns it.
struct Amount: Codable, Equatable {
    let amount: Int64
    let currency: String

    /// A newer node may know more currencies.
    private static func decimals(of currency: String) -> Int { Currency(currency)?.exponent ?? 2 }

    /// Such as `12.50 USD`.
    var text: String { "\(decimal) \(currency)" }

    /// In major units with all decimal places, such as `12.50`.
    var decimal: String { MoneyFormat.english.plain(amount, decimals: Self.decimals(of: currency)) }
}

extension Amount {
    /// Parses a positive amount in major units, such as `12.5`. Returns nil if it has more decimals than the currency.
    init?(decimal: String, currency: String) {
        let parts = decimal.split(separator: ".", omittingEmptySubsequences: false)
        let missing = Self.decimals(of: currency) - (parts.count == 2 ? parts[1].count : 0)
        guard parts.count <= 2, missing >= 0,
            parts.allSatisfy({ !$0.isEmpty && $0.utf8.allSatisfy { (48...57).contains($0) } }),
            let amount = Int64(parts.joined() + String(repeating: "0", count: missing)), amount > 0
        else { return nil }
        self.init(amount: amount, currency: currency)
    }
}
