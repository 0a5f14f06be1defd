package import DomainAPIKeys
import DomainAccounts
import DomainCore
import Synchronization

/// What a verified API key may do. A class, because a ``Caller`` is copied with every request.
package final class APIKeyGrant: Hashable, Sendable {
    package let id: APIKeyID
    package let scopes: Set<APIKeyScope>
    /// The id of the namespace. Nil for other keys.
    package let namespace: UInt64?
    /// The prefix of the store keys to which a namespace's API key is limited. Empty if it has no such limit.
    package let prefix: [UInt8]
    /// Nil unless it is an organization's key.
    let acting: ActingKey?
    /// In Unix seconds, as is ``checkedUntil``.
    let expires: Int64
    /// The time at which the key's record must be read again. It is extended in place, because connections keep the
    /// grant. A revocation does not wait for it, and an organization's key is read for each request.
    let checkedUntil = Atomic<Int64>(0)

    init(_ key: APIKey) {
        id = key.id
        scopes = Set(key.scopes)
        namespace = key.namespace?.id
        prefix = Array(key.prefix.utf8)
        acting = key.organization.map { ActingKey(id: key.id.rawValue, name: key.name, organization: $0) }
        expires = key.expiresAt.map { Int64($0.milliseconds / 1_000) } ?? .max
    }

    /// Whether the key depends on no user's rights: it is a namespace's or the cluster's.
    var isIndependent: Bool { acting == nil }

    package static func == (a: APIKeyGrant, b: APIKeyGrant) -> Bool { a.id == b.id }

    package func hash(into hasher: inout Hasher) { hasher.combine(id) }
}
