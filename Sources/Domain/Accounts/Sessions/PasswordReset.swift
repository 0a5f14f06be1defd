package import DomainCore

/// A password reset link. It is keyed by a digest of its token, and the token itself is never stored.
package struct PasswordReset: Record, Hashable {
    package let id: UInt64
    package let user: UserID
    package let createdAt: Instant
    /// A digest of the password hash to replace. The link becomes invalid once the password changes.
    let replaces: [UInt8]
    package var unknownFields = UnknownFields()

    /// The lifetime of a link. A newer link, or a change of the user's email address, ends it earlier.
    static let length = Duration.minutes(30)
    /// The maximum number of links per user and hour.
    package static let hourlyLimit = 5

    package init(id: UInt64, user: UserID, createdAt: Instant, replaces: [UInt8]) {
        self.id = id
        self.user = user
        self.createdAt = createdAt
        self.replaces = replaces
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        user = try reader.id(2)
        createdAt = try reader.instant(3)
        replaces = try reader.bytes(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.id(2, user)
        writer.instant(3, createdAt)
        writer.bytes(4, replaces)
    }

    /// Returns the key of a reset from the digest of its token.
    package static func key(_ name: String) -> DomainKey {
        DomainKey(.passwordResets, in: Bucket(of: name)).appending(name)
    }

    /// Returns the prefix of a user's resets, which are ordered newest first.
    package static func keys(of user: UserID) -> DomainKey {
        DomainKey(.resetsOfUsers, in: Bucket(of: user)).appending(user)
    }

    /// Returns the digest under which a token's reset is stored, or nil if the token is malformed.
    package static func name(of token: String, _ secrets: any SecretMaker) -> String? {
        guard let bytes = Base64.decodeForAddresses(token), bytes.count == 32 else { return nil }
        return Base64.encodeForAddresses(secrets.digest(bytes, key: Array("password-reset-name".utf8)))
    }
}

/// An entry in a user's list of reset links, with the digest under which the link is stored.
package struct PasswordResetListing: Record {
    package let name: String
    package let createdAt: Instant
    package var unknownFields = UnknownFields()

    package init(name: String, createdAt: Instant) {
        self.name = name
        self.createdAt = createdAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        createdAt = try reader.instant(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.instant(2, createdAt)
    }
}

/// Handles a password reset request. The job looks up the username, so that the request does not reveal whether it
/// exists.
package struct PasswordResetRequested: Job {
    package static let kind = JobKind(4, "password-reset-asked")
    package let username: Username
    package let id: UInt64
    package var subject: UInt64 { id }
    package var unknownFields = UnknownFields()

    package init(_ username: Username, id: UInt64) {
        self.username = username
        self.id = id
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        guard let username = Username(try reader.text(1)) else { throw RecordError("invalid username") }
        self.username = username
        id = try reader.number(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, username.description)
        writer.number(2, id)
    }
}

extension Credentials {
    /// Returns a fingerprint that detects a password change without exposing the password hash.
    package func digest(_ secrets: any SecretMaker) -> [UInt8] {
        secrets.digest(Array(passwordHash.utf8), key: Array("password-reset".utf8))
    }
}
