package import DomainCore
import DomainPayments

/// The name and address that a donor states for a tax receipt.
package struct TaxDetails: Record, Hashable {
    /// The maximum length of each part, in characters. Joined, they fit a donor record.
    package static let partLimit = 95

    package var firstName: String
    package var lastName: String
    /// The street, with the house name or number.
    package var street: String
    package var town: String
    package var postalCode: String
    package var region: String?
    package var country: String?
    /// Set if the person pays for a company. The receipt then names the company, and the address is the company's.
    package var company: String?
    package var giftAid: GiftAidChoice?
    package var unknownFields = UnknownFields()

    package init(
        firstName: String,
        lastName: String,
        street: String,
        town: String,
        postalCode: String,
        region: String? = nil,
        country: String? = nil
    ) {
        self.firstName = firstName
        self.lastName = lastName
        self.street = street
        self.town = town
        self.postalCode = postalCode
        self.region = region
        self.country = country
    }

    package var name: String { company ?? "\(firstName) \(lastName)" }

    package var postalAddress: PostalAddress {
        PostalAddress(street: street, town: town, postalCode: postalCode, region: region, country: country)
    }

    /// The address, with line breaks.
    package var address: String { postalAddress.text() }

    package var exported: ExportValue { ["name": .text(name), "address": .text(address)] }

    /// The stated parts, under their names in the API.
    package var parts: [(name: String, value: String)] {
        let all: [(String, String?)] = [
            ("firstName", firstName), ("lastName", lastName), ("street", street), ("town", town),
            ("postalCode", postalCode), ("region", region), ("country", country), ("company", company),
        ]
        return all.compactMap { name, value in value.map { (name, $0) } }
    }

    func validate(isAnonymous: Bool, _ errors: inout ValidationErrorCollector) {
        if isAnonymous { errors.add("/taxReceipt", "either-or", "must be absent for an anonymous donation") }
        for (name, value) in parts { errors.check("/taxReceipt/" + name, value, characters: 1...Self.partLimit) }
        if giftAid != nil, company != nil {
            errors.add("/taxReceipt/company", "either-or", "must be absent with `giftAid`, which is for individuals")
        }
        if giftAid != nil { validateForGiftAid(under: "/taxReceipt", &errors) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        firstName = try reader.text(1)
        lastName = try reader.text(2)
        street = try reader.text(3)
        town = try reader.text(4)
        postalCode = try reader.text(5)
        region = try reader.text(ifPresent: 6)
        country = try reader.text(ifPresent: 7)
        giftAid = try reader.record(ifPresent: 8)
        company = try reader.text(ifPresent: 9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, firstName)
        writer.text(2, lastName)
        writer.text(3, street)
        writer.text(4, town)
        writer.text(5, postalCode)
        writer.text(6, region)
        writer.text(7, country)
        writer.record(8, giftAid)
        writer.text(9, company)
    }
}
