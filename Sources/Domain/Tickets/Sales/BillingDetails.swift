package import DomainCore

/// The recipient of a sale's invoice and receipt.
package struct BillingDetails: Record, Hashable {
    package static let companyCharacters = 1...200
    package static let addressCharacters = 1...500
    package static let referenceCharacters = 1...100

    /// The company's name, or nil if the invoice is addressed to the buyer in person.
    package var company: String?
    /// The postal address, with line breaks.
    package var address: String?
    /// The buyer's own reference, such as a purchase order.
    package var reference: String?
    /// How often the buyer has set these details after the sale. Each change uses up an invoice number, so a buyer can
    /// make at most five.
    var changesByBuyer: UInt64 = 0
    package var unknownFields = UnknownFields()

    package init(company: String? = nil, address: String? = nil, reference: String? = nil) {
        self.company = company
        self.address = address
        self.reference = reference
    }

    package func agrees(with other: BillingDetails) -> Bool {
        (company, address, reference) == (other.company, other.address, other.reference)
    }

    func validate(_ errors: inout ValidationErrorCollector) {
        if let company { errors.check("/company", company, characters: Self.companyCharacters) }
        if let address { errors.check("/address", address, characters: Self.addressCharacters, lines: true) }
        if let reference { errors.check("/buyerReference", reference, characters: Self.referenceCharacters) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        company = try reader.text(ifPresent: 1)
        address = try reader.text(ifPresent: 2)
        reference = try reader.text(ifPresent: 3)
        changesByBuyer = try reader.number(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, company)
        writer.text(2, address)
        writer.text(3, reference)
        writer.number(4, changesByBuyer)
    }
}
