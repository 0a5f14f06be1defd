package import DomainAccounts
package import DomainCore
package import KVStore

/// The sender's name, details and look on an email or a document.
///
/// A receipt or an invoice stores a copy when it is issued. Everything else reads the current one.
package struct Letterhead: Record, Hashable {
    /// The issuer's legal name. Nil if no organization issues it, as for the causes of a person.
    package var name: String?
    /// The postal address, with line breaks.
    package private(set) var address: String?
    package private(set) var registrationNumber: String?
    package private(set) var contactEmail: String?
    /// An IANA name; nil for UTC.
    package private(set) var timeZone: String?
    package private(set) var logo: LogoVersion?
    package private(set) var color: BrandColor?
    private var siteName: String?
    /// Whether a bare registration number gets a label. It is stored, because issued documents must stay as they are.
    private var labelsNumber = false
    package var unknownFields = UnknownFields()

    /// Without an issuer, it has the site's name and look. It omits the site's legal details, which would suggest that
    /// the site's owner has received the money.
    package init(_ issuer: OrganizationIdentity?, on site: SiteIdentity = .unnamed) {
        name = issuer?.legalName
        address = issuer?.profile.address
        registrationNumber = issuer?.profile.registrationNumber
        labelsNumber = registrationNumber?.isBareNumber ?? false
        contactEmail = issuer?.profile.contactEmail
        timeZone = issuer?.profile.timeZone
        guard let identity = site.issuer(for: issuer) else { return }
        logo = identity.profile.logo.map { LogoVersion($0, of: identity.id) }
        color = identity.profile.color
        if issuer == nil { siteName = identity.name }
    }

    /// The name at the top. Nil on a site that has no name of its own.
    package var heading: String? { name ?? siteName }

    /// The lines below ``heading``: the address, the charity or tax number, and the contact address.
    package func lines(in language: Language) -> [String] {
        let number = registrationNumber.map { labelsNumber ? language.labelled(registrationNumber: $0) : $0 }
        return (address ?? "").split(separator: "\n").map(String.init) + [number, contactEmail].compactMap(\.self)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(ifPresent: 1)
        address = try reader.text(ifPresent: 2)
        registrationNumber = try reader.text(ifPresent: 3)
        contactEmail = try reader.text(ifPresent: 4)
        timeZone = try reader.text(ifPresent: 5)
        if let number = try reader.number(ifPresent: 6) { logo = LogoVersion(number, of: try reader.id(7)) }
        color = try reader.text(ifPresent: 8).flatMap { BrandColor($0) }
        siteName = try reader.text(ifPresent: 9)
        labelsNumber = try reader.flag(ifPresent: 10) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.text(2, address)
        writer.text(3, registrationNumber)
        writer.text(4, contactEmail)
        writer.text(5, timeZone)
        writer.number(6, logo?.number)
        writer.id(7, logo?.organization)
        writer.text(8, color?.description)
        writer.text(9, siteName)
        writer.flag(10, labelsNumber ? true : nil)
    }
}

extension OrganizationIdentity {
    /// The legal name, the lines of the address, and the charity or tax number.
    package func lines(in language: Language) -> [String] {
        let address = (profile.address ?? "").split(separator: "\n").map(String.init)
        let number = profile.registrationNumber.map(language.labelled(registrationNumber:))
        return [legalName] + address + [number].compactMap(\.self)
    }
}

extension String {
    /// True for `SC012345`. A number with a word, such as `Registered charity 1234567`, has its label.
    fileprivate var isBareNumber: Bool {
        !split { $0.isWhitespace || $0 == ":" }.contains { word in
            !word.contains(where: \.isNumber) && word.count(where: \.isLetter) >= 3
        }
    }
}

extension Language {
    fileprivate func labelled(registrationNumber number: String) -> String {
        guard number.isBareNumber else { return number }
        let label = choose(
            en: "Charity or tax number: ",
            de: "Register- oder Steuernummer: ",
            es: "Número de registro o fiscal: ",
            fr: "Numéro d'enregistrement ou fiscal : "
        )
        return label + number
    }
}

/// Names one of the logos that an organization has had. Its picture never changes.
package struct LogoVersion: Hashable, Sendable {
    package let organization: OrganizationID
    package let number: UInt64

    package init(_ number: UInt64, of organization: OrganizationID) {
        self.organization = organization
        self.number = number
    }

    /// The path of the public PNG file.
    package var path: String { "/o/\(organization)/logo?v=\(number)" }
}

extension Snapshot {
    /// - Parameter issuer: Nil for a personal organization, and for a document about several.
    package func letterhead(of issuer: OrganizationIdentity?) async throws(TransactionError) -> Letterhead {
        if let issuer { return Letterhead(issuer) }
        return Letterhead(nil, on: try await site())
    }
}
