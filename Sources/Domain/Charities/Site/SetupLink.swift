import DomainAccounts
import DomainCore

extension Table {
    static let setupLinks = Table.extended(207)
}

/// The permission to claim a site that has no owner. A site has at most one such link.
struct SetupLink: Record, Hashable {
    /// The token's digest, so that a backup does not reveal the token.
    let digest: [UInt8]
    let author: UserID
    let expiresAt: Instant
    /// The first cause, once the link is used. A repeated request returns this cause.
    var cause: EventID?
    var unknownFields = UnknownFields()

    static let lifetime = Duration.days(1)
    static let key = DomainKey(.setupLinks, in: Bucket(0))
    static let table = TableDeclaration(
        .setupLinks,
        "setup-link",
        key: "",
        value: .record(SetupLink.self),
        personalData: .retained("only the id of an admin")
    )

    var createdAt: Instant { expiresAt.advanced(by: .zero - Self.lifetime) }

    init(digest: [UInt8], by author: UserID, at now: Instant) {
        self.digest = digest
        self.author = author
        expiresAt = now.advanced(by: Self.lifetime)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        digest = try reader.bytes(1)
        author = try reader.id(2)
        expiresAt = try reader.instant(3)
        cause = try reader.id(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.bytes(1, digest)
        writer.id(2, author)
        writer.instant(3, expiresAt)
        writer.id(4, cause)
    }
}
