package import DomainCore

/// Formats and checks a donor's details for HMRC's Gift Aid schedule, the list of gifts in a claim.
extension TaxDetails {
    private static let nameWidth = 35
    private static let houseWidth = 40

    /// Why a claim must wait until the donor's details are corrected.
    package enum Doubt: Hashable, Sendable, CaseIterable {
        case couple
        case company
        /// The first name is only a title.
        case title
        /// The address has neither a complete UK postcode nor a country other than the UK.
        case address
    }

    package var giftAidDoubt: Doubt? {
        switch personName.kind {
        case .couple: .couple
        case .company: .company
        case .person: personName.first.isEmpty ? .title : isLocatable ? nil : .address
        }
    }

    private var personName: PersonName { PersonName(first: firstName, last: lastName) }

    package var scheduleFirstName: String {
        Self.cell(personName.first.isEmpty ? firstName : personName.first, width: Self.nameWidth)
    }

    package var scheduleLastName: String {
        Self.cell(String(lastName.map { $0 == "-" ? " " : $0 }), width: Self.nameWidth)
    }

    /// The street with the house name or number. For a donor abroad, as much of the whole address as fits.
    package var scheduleHouse: String {
        let parts = domesticPostcode == nil ? [street, town, country, postalCode] : [street]
        return Self.cell(parts.compactMap(\.self).joined(separator: " "), width: Self.houseWidth)
    }

    /// The UK postcode, or `X`, by which the schedule marks an address abroad.
    package var schedulePostcode: String { domesticPostcode ?? "X" }

    /// Whether the address has a complete UK postcode, or a country other than the UK.
    package var isLocatable: Bool {
        postalAddress.britishPostcode != nil || postalAddress.countryCode ?? "GB" != "GB"
    }

    /// The names of the parts of which nothing would be left in the schedule.
    package var nonLatinParts: [String] {
        [("firstName", firstName), ("lastName", lastName), ("street", street)]
            .filter { Self.cell($0.1, width: 1).isEmpty }.map(\.0)
    }

    /// Requires Latin letters, and a complete UK postcode unless another country is given. Details with another
    /// ``giftAidDoubt`` are accepted, and claims leave out their gifts.
    package func validateForGiftAid(under pointer: String, _ errors: inout ValidationErrorCollector) {
        for name in nonLatinParts { errors.add("\(pointer)/\(name)", "invalid-format", "must be in Latin letters") }
        if !isLocatable, country == nil || postalAddress.countryCode != nil {
            errors.add(
                pointer + "/postalCode",
                "invalid-format",
                "must be a full UK postcode, unless another country is given"
            )
        }
    }

    private var domesticPostcode: String? { postalAddress.countryCode == "GB" ? postalAddress.britishPostcode : nil }

    /// HMRC drops all characters outside Latin-1, so other accented letters lose only their accent here.
    private static func cell(_ text: String, width: Int) -> String {
        let latin = text.map { character -> String in
            if character.isWhitespace { return " " }
            if character.unicodeScalars.allSatisfy({ $0.value <= 0xFF }) { return String(character) }
            let folded = String(character).searchable.filter(\.isASCII)
            return character.isUppercase ? folded.uppercased() : folded
        }
        return latin.joined().drop { !$0.isLetter && !$0.isNumber }.prefix(width).split(separator: " ").joined(
            separator: " "
        )
    }
}
