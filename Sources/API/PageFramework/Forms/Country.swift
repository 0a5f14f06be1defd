import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird

/// A country that forms offer, with the defaults that follow from it.
package struct Country: Sendable {
    /// The ISO 3166 code.
    package let code: String
    let name: String
    package let currency: Currency?

    /// The start of the tax year of individuals, for whom statements are made.
    package var taxYearStart: TaxYearStart {
        ["AU": "07-01", "GB": "04-06", "HK": "04-01", "IN": "04-01", "NZ": "04-01"][code].flatMap { TaxYearStart($0) }
            ?? .january
    }

    package static func named(_ code: String?) -> Country? { all.first { $0.code == code } }

    /// Returns the first known region in `Accept-Language`.
    package static func of(_ request: Request) -> Country? {
        WeightedChoice.list(request.headers[.acceptLanguage] ?? "")
            .compactMap { named($0.name.split(separator: "-").dropFirst().last?.uppercased()) }.first
    }

    private init(_ code: String, _ name: String, _ currency: String) {
        self.code = code
        self.name = name
        self.currency = Currency(currency)
    }

    static let all: [Country] = [
        Country("AU", "Australia", "AUD"), Country("AT", "Austria", "EUR"), Country("BE", "Belgium", "EUR"),
        Country("BR", "Brazil", "BRL"), Country("CA", "Canada", "CAD"), Country("HR", "Croatia", "EUR"),
        Country("CY", "Cyprus", "EUR"), Country("CZ", "Czechia", "CZK"), Country("DK", "Denmark", "DKK"),
        Country("EE", "Estonia", "EUR"), Country("FI", "Finland", "EUR"), Country("FR", "France", "EUR"),
        Country("DE", "Germany", "EUR"), Country("GR", "Greece", "EUR"), Country("HK", "Hong Kong", "HKD"),
        Country("HU", "Hungary", "HUF"), Country("IN", "India", "INR"), Country("IE", "Ireland", "EUR"),
        Country("IT", "Italy", "EUR"), Country("JP", "Japan", "JPY"), Country("LV", "Latvia", "EUR"),
        Country("LT", "Lithuania", "EUR"), Country("LU", "Luxembourg", "EUR"), Country("MY", "Malaysia", "MYR"),
        Country("MT", "Malta", "EUR"), Country("MX", "Mexico", "MXN"), Country("NL", "Netherlands", "EUR"),
        Country("NZ", "New Zealand", "NZD"), Country("NO", "Norway", "NOK"), Country("PL", "Poland", "PLN"),
        Country("PT", "Portugal", "EUR"), Country("RO", "Romania", "RON"), Country("SG", "Singapore", "SGD"),
        Country("SK", "Slovakia", "EUR"), Country("SI", "Slovenia", "EUR"), Country("ES", "Spain", "EUR"),
        Country("SE", "Sweden", "SEK"), Country("CH", "Switzerland", "CHF"), Country("TH", "Thailand", "THB"),
        Country("AE", "United Arab Emirates", "AED"), Country("GB", "United Kingdom", "GBP"),
        Country("US", "United States", "USD"),
    ]
}
