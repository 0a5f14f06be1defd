internal import DomainAccounts
package import DomainCore
package import DomainDonors

/// An organization as one ``Receipt`` names it. All of it is nil for the causes of a person.
package struct ReceiptIssuer: Record, Hashable {
    /// The legal name.
    package internal(set) var name: String?
    package let address: String?
    package let registrationNumber: String?
    package let contactEmail: String?
    package let timeZone: String?
    /// Nil on statements, and on receipts that are older than the register.
    package internal(set) var settings: ReceiptSettings?
    package var unknownFields = UnknownFields()

    init(_ identity: OrganizationIdentity?, _ settings: ReceiptSettings? = nil) {
        name = identity?.legalName
        address = identity?.profile.address
        registrationNumber = identity?.profile.registrationNumber
        contactEmail = identity?.profile.contactEmail
        timeZone = identity?.profile.timeZone
        self.settings = settings
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(ifPresent: 1)
        address = try reader.text(ifPresent: 2)
        registrationNumber = try reader.text(ifPresent: 3)
        contactEmail = try reader.text(ifPresent: 4)
        timeZone = try reader.text(ifPresent: 5)
        settings = try reader.record(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.text(2, address)
        writer.text(3, registrationNumber)
        writer.text(4, contactEmail)
        writer.text(5, timeZone)
        writer.record(6, settings)
    }
}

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
