import DomainAccounts
package import DomainCore
package import DomainEvents
package import KVStore

/// The picture, text and sponsors on an organization's public page, and on the home page of the site that it owns.
package struct StartPage: Record, Hashable {
    package struct Sponsor: Record, Hashable {
        package let name: String
        /// The name of a PNG file.
        package let logo: String
        package var unknownFields = UnknownFields()

        init(name: String, logo: String) {
            self.name = name
            self.logo = logo
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            name = try reader.text(1)
            logo = try reader.text(2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, name)
            writer.text(2, logo)
        }
    }

    package static let headlineLimit = 80
    /// The limit leaves space for the Give button on a phone's first screen.
    package static let textLimit = 200
    package static let sponsorLimit = 12

    package internal(set) var headline: String?
    package internal(set) var text: String?
    /// The cause that the Give button leads to, as long as the cause is open and public. Otherwise, or if this is nil,
    /// the button leads to the oldest open, listed cause.
    package internal(set) var cause: EventID?
    package internal(set) var picture: EventPicture?
    package internal(set) var sponsors: [Sponsor] = []
    package var unknownFields = UnknownFields()

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        headline = try reader.text(ifPresent: 1)
        text = try reader.text(ifPresent: 2)
        cause = try reader.id(ifPresent: 3)
        picture = try reader.record(ifPresent: 4)
        sponsors = try reader.records(5)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, headline)
        writer.text(2, text)
        writer.id(3, cause)
        writer.record(4, picture)
        writer.records(5, sponsors)
    }

    /// Returns the name of the picture's file. The name derives from the content, so the file's URL can be cached.
    package func pictureFile(_ size: EventPicture.Size) -> String? {
        picture.map { "\(String($0.digest, radix: 16))-\(size.rawValue).jpg" }
    }

    var files: Set<String> { Set(EventPicture.Size.allCases.compactMap(pictureFile) + sponsors.map(\.logo)) }

    static func key(_ organization: OrganizationID) -> DomainKey { OrganizationProfile.key(organization, part: 5) }
}

struct StartPageFile: Record {
    let bytes: [UInt8]
    var unknownFields = UnknownFields()

    init(_ bytes: [UInt8]) { self.bytes = bytes }

    init(from reader: inout RecordReader) throws(RecordError) { bytes = try reader.bytes(1) }

    func write(to writer: inout RecordWriter) { writer.bytes(1, bytes) }

    static func key(_ name: String, of organization: OrganizationID) -> DomainKey {
        OrganizationProfile.key(organization, part: 6).appending(name)
    }
}

extension RecordView {
    /// Returns an empty page if the organization has saved none.
    package func startPage(of organization: OrganizationID) async throws(TransactionError) -> StartPage {
        try await record(StartPage.self, at: StartPage.key(organization))?.record ?? StartPage()
    }
}
