package import DomainCore

/// A donor in the form that HMRC's Gift Aid schedule accepts.
extension TaxDetails {
    private static let nameWidth = 35
    private static let houseWidth = 40
    private static let outwardCodeShapes = ["A9", "A99", "A9A", "AA9", "AA99", "AA9A"]
    /// The Channel Islands and the Isle of Man have such postcodes, but are not in the UK.
    private static let islandAreas = ["GY", "IM", "JE"]
    private static let namesOfUK = [
        "uk", "gb", "gbr", "unitedkingdom", "greatbritain", "britain", "england", "scotland", "wales",
        "northernireland",
    ]

    package var scheduleFirstName: String { Self.cell(firstName, width: Self.nameWidth) }

    package var scheduleLastName: String {
        Self.cell(String(lastName.map { $0 == "-" ? " " : $0 }), width: Self.nameWidth)
    }

    /// For a donor abroad, as much of the address as fits.
    package var scheduleHouse: String {
        let parts = domesticPostcode == nil ? [street, town, country, postalCode] : [street]
        return Self.cell(parts.compactMap(\.self).joined(separator: " "), width: Self.houseWidth)
    }

    package var schedulePostcode: String { domesticPostcode ?? "X" }

    /// Whether it has a complete UK postcode, or another country.
    package var isLocatable: Bool {
        britishPostcode != nil || country.map { !Self.namesOfUK.contains($0.searchWords.joined()) } ?? false
    }

    /// The names of the parts of which nothing would be left in the schedule.
    package var nonLatinParts: [String] {
        [("firstName", firstName), ("lastName", lastName), ("street", street)]
            .filter { Self.cell($0.1, width: 1).isEmpty }.map(\.0)
    }

    package func validateForGiftAid(under pointer: String, _ errors: inout ValidationErrorCollector) {
        for name in nonLatinParts { errors.add("\(pointer)/\(name)", "invalid-format", "must be in Latin letters") }
        if !isLocatable {
            errors.add(
                pointer + "/postalCode",
                "invalid-format",
                "must be a full UK postcode, unless another country is given"
            )
        }
    }

    private var domesticPostcode: String? {
        britishPostcode.flatMap { Self.islandAreas.contains(String($0.prefix(2))) ? nil : $0 }
    }

    /// In capitals, with its space.
    private var britishPostcode: String? {
        let code = postalCode.uppercased().filter { !$0.isWhitespace }
        let shape = String(code.map { $0.isLetter ? "A" : $0.isNumber ? "9" : "?" })
        guard code.allSatisfy(\.isASCII), Self.outwardCodeShapes.contains(where: { $0 + "9AA" == shape }),
            !code.dropFirst().prefix(1).contains(where: { $0 == "I" || $0 == "Z" })
        else { return nil }
        return "\(code.dropLast(3)) \(code.suffix(3))"
    }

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
