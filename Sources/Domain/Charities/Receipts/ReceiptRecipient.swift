package import DomainCore
package import DomainDonors

/// A donor as one ``Receipt`` names them.
package struct ReceiptRecipient: Record, Hashable {
    package let name: String?
    /// The postal address, with line breaks.
    package let address: String?
    package let isCompany: Bool
    package var unknownFields = UnknownFields()

    package init(name: String?, address: String? = nil, isCompany: Bool = false) {
        self.name = name
        self.address = address
        self.isCompany = isCompany
    }

    init(of facts: TaxFacts) {
        self.init(name: facts.payer.name, address: facts.payer.address, isCompany: facts.payer.isCompany)
    }

    package init(_ donor: Donor?) {
        self.init(name: donor?.name, address: donor?.details.address, isCompany: donor?.details.isCompany ?? false)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(ifPresent: 1)
        address = try reader.text(ifPresent: 2)
        isCompany = try reader.flag(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.text(2, address)
        writer.flag(3, isCompany)
    }
}
