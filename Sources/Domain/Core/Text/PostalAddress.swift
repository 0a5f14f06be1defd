/// The parts of a postal address, and the order in which its country writes them.
///
///     1 High Street      1 Main Street           Hauptstraße 1      1 rue Haute
///     Bath               Halifax NS B3H 1A1      89073 Ulm          69001 Lyon
///     BA1 1AA
package struct PostalAddress: Hashable, Sendable {
    private let street: String?
    private let houseNumber: String?
    private let secondLine: String?
    private let town: String?
    private let postalCode: String?
    private let region: String?
    private let country: String?
    /// The postal code in capitals and without spaces, and with `A` for each letter and `9` for each digit.
    private let compactCode: String
    private let shape: String

    /// The Channel Islands and the Isle of Man have British postcodes, but are not in the UK.
    private static let islands = ["GY": "GG", "IM": "IM", "JE": "JE"]
    private static let outwardShapes = ["A9", "A99", "A9A", "AA9", "AA99", "AA9A"]
    private static let codeOnItsOwnLine = ["GB", "GG", "IE", "IM", "JE", "ZA"]
    private static let codeAfterRegion = ["AU", "CA", "IN", "JP", "NZ", "SG", "US"]
    /// Further countries that write the house number first, as those of the two lists above do.
    private static let numberBeforeStreet = ["FR", "LU", "MC"]

    package init(
        street: String?,
        houseNumber: String? = nil,
        secondLine: String? = nil,
        town: String?,
        postalCode: String?,
        region: String? = nil,
        country: String? = nil
    ) {
        self.street = street
        self.houseNumber = houseNumber
        self.secondLine = secondLine
        self.town = town
        self.postalCode = postalCode
        self.region = region
        self.country = country
        compactCode = (postalCode ?? "").uppercased().filter { !$0.isWhitespace }
        shape = String(compactCode.map { !$0.isASCII ? "?" : $0.isLetter ? "A" : $0.isNumber ? "9" : "?" })
    }

    /// The ISO 3166 code, from a British postcode, the country's name or a Canadian postcode. Nil if none of them
    /// identifies a country.
    package var countryCode: String? {
        if let britishPostcode { return Self.islands[String(britishPostcode.prefix(2))] ?? "GB" }
        return country.flatMap(CountryNames.code) ?? (shape == "A9A9A9" ? "CA" : nil)
    }

    /// A complete British postcode, in capitals and with its space.
    package var britishPostcode: String? {
        guard shape.hasSuffix("9AA"), Self.outwardShapes.contains(where: { $0 == shape.dropLast(3) }),
            !compactCode.dropFirst().prefix(1).contains(where: { $0 == "I" || $0 == "Z" })
        else { return nil }
        return spacedCode
    }

    /// Returns the address with line breaks.
    ///
    /// - Parameter home: The code of the country to assume if ``countryCode`` is nil.
    package func text(home: String? = nil) -> String {
        let land = countryCode ?? home ?? (region == nil ? "" : "US")
        let code = britishPostcode ?? (shape == "A9A9A9" ? spacedCode : postalCode)
        var first = [houseNumber, street]
        var locality = [[code, town], [region]]
        if Self.codeOnItsOwnLine.contains(land) {
            locality = [[town], [region], [code]]
        } else if Self.codeAfterRegion.contains(land) {
            locality = [[town, region, code]]
        } else if !Self.numberBeforeStreet.contains(land) {
            first.reverse()
        }
        return ([first, [secondLine]] + locality + [[country]])
            .map { $0.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: " ") }
            .filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private var spacedCode: String { "\(compactCode.dropLast(3)) \(compactCode.suffix(3))" }
}
