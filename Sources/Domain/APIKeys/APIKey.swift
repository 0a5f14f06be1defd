package import DomainCore

package struct APIKeyID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A program's credential for a namespace, an organization or the cluster's operation. Revocation deletes the record.
package struct APIKey: Record, Hashable {
    package enum Owner: Hashable, Sendable {
        case namespace(id: UInt64, name: String)
        case organization(OrganizationID)
        case cluster
    }

    /// What the creator chooses.
    package struct Draft: Sendable {
        package var name: String
        package var scopes: [APIKeyScope]
        /// Limits a namespace's API key to the stored keys that begin with this prefix.
        package var prefix: String
        package var expiresAt: Instant?

        package init(name: String, scopes: [APIKeyScope], prefix: String = "", expiresAt: Instant? = nil) {
            self.name = name
            self.scopes = scopes
            self.prefix = prefix
            self.expiresAt = expiresAt
        }
    }

    /// The maximum length of a name, in characters.
    package static let nameLength = 100

    package let id: APIKeyID
    package let name: String
    package let owner: Owner
    package let prefix: String
    package let scopes: [APIKeyScope]
    package let creator: UserID
    package let createdAt: Instant
    package let expiresAt: Instant?
    /// Accurate to about an hour. Nil if no use has been recorded.
    package internal(set) var lastUsedAt: Instant?
    /// The digest of the secret. The secret has 256 random bits, so a fast digest is enough.
    let digest: [UInt8]
    package var unknownFields = UnknownFields()

    init(_ id: APIKeyID, _ draft: Draft, of owner: Owner, by creator: UserID, at now: Instant, digest: [UInt8]) {
        self.id = id
        name = draft.name
        self.owner = owner
        prefix = draft.prefix
        scopes = APIKeyScope.allCases.filter(draft.scopes.contains)
        self.creator = creator
        createdAt = now
        expiresAt = draft.expiresAt
        self.digest = digest
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        name = try reader.text(2)
        if let organization = try reader.id(ifPresent: 3, as: OrganizationID.self) {
            owner = .organization(organization)
        } else if let namespace = try reader.number(ifPresent: 4) {
            owner = .namespace(id: namespace, name: try reader.text(5))
        } else {
            owner = .cluster
        }
        prefix = try reader.text(6)
        scopes = try reader.texts(7).compactMap(APIKeyScope.init)
        creator = try reader.id(8)
        createdAt = try reader.instant(9)
        expiresAt = try reader.instant(ifPresent: 10)
        digest = try reader.bytes(11)
        lastUsedAt = try reader.instant(ifPresent: 12)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, name)
        writer.id(3, organization)
        writer.number(4, namespace?.id)
        writer.text(5, namespace?.name)
        writer.text(6, prefix)
        writer.texts(7, scopes.map(\.rawValue))
        writer.id(8, creator)
        writer.instant(9, createdAt)
        writer.instant(10, expiresAt)
        writer.bytes(11, digest)
        writer.instant(12, lastUsedAt)
    }

    package var organization: OrganizationID? { if case .organization(let id) = owner { id } else { nil } }

    /// A key of a namespace or the cluster belongs to its program. An organization's key acts for its creator, with
    /// their present role. It ends when they leave the organization, and joining again does not restore it.
    package var outlivesCreator: Bool { organization == nil }

    package var namespace: (id: UInt64, name: String)? {
        if case .namespace(let id, let name) = owner { (id, name) } else { nil }
    }
}

/// A key's bearer token: `gala_ID_RANDOM`. It has no signature, so it outlives the cluster's signing keys.
package struct APIKeySecret: Sendable {
    package static let prefix = "gala_"
    static let randomBytes = 32

    package let id: APIKeyID
    package let text: String

    init(_ id: APIKeyID, random: [UInt8]) {
        self.id = id
        text = "\(Self.prefix)\(id)_\(Base64.encodeForAddresses(random))"
    }

    /// Returns nil if the text does not have the form of a secret.
    package init?(_ text: String) {
        let parts = text.split(separator: "_", maxSplits: 2, omittingEmptySubsequences: false)
        guard text.hasPrefix(Self.prefix), parts.count == 3, let id = APIKeyID(String(parts[1])),
            parts[2].utf8.count == (4 * Self.randomBytes + 2) / 3
        else { return nil }
        self.id = id
        self.text = text
    }
}
