import DomainAccounts
package import DomainCore

/// Reserves `/o/{slug}` for an organization. The organization's latest former slugs stay reserved for it too.
struct OrganizationSlug: Record {
    let organization: OrganizationID
    var unknownFields = UnknownFields()

    static let maxLength = 60
    static let rule = "must have 3 to \(maxLength) Latin letters, digits or hyphens, and at least one letter"

    init(_ organization: OrganizationID) { self.organization = organization }

    init(from reader: inout RecordReader) throws(RecordError) { organization = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, organization) }

    static func key(_ slug: String) -> DomainKey { DomainKey(.organizationSlugs, in: Bucket(of: slug)).appending(slug) }

    /// Converts typed text into a slug: "St. Mary’s Café" becomes `st-marys-cafe`. A slug needs a letter, because a
    /// number would be read as an id.
    static func text(_ typed: String) -> String? {
        let words = typed.searchable.filter { $0 != "'" }.split { !$0.isLetter && !$0.isNumber }
        let slug = words.joined(separator: "-")
        let isValid = slug.allSatisfy(\.isASCII) && slug.contains(where: \.isLetter)
        return isValid && (3...maxLength).contains(slug.utf8.count) ? slug : nil
    }
}

/// The long texts of a profile.
package struct OrganizationTexts: Record, Hashable {
    package var privacyNotice: String?
    package var terms: String?
    package var refundPolicy: String?
    package var unknownFields = UnknownFields()

    init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        privacyNotice = try reader.text(ifPresent: 1)
        terms = try reader.text(ifPresent: 2)
        refundPolicy = try reader.text(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, privacyNotice)
        writer.text(2, terms)
        writer.text(3, refundPolicy)
    }

    static func key(_ organization: OrganizationID) -> DomainKey { OrganizationProfile.key(organization, part: 2) }
}

struct OrganizationLogo: Record {
    let png: [UInt8]
    var unknownFields = UnknownFields()

    init(png: [UInt8]) { self.png = png }

    init(from reader: inout RecordReader) throws(RecordError) { png = try reader.bytes(1) }

    func write(to writer: inout RecordWriter) { writer.bytes(1, png) }

    static func key(_ organization: OrganizationID) -> DomainKey { OrganizationProfile.key(organization, part: 4) }
}
