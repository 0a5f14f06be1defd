import APIRequestHandling
package import APISharedServices
import KVService

/// Combines ``APIKeys`` with the list of namespaces, for routes and pages. It creates the keys of namespaces, and reads
/// and revokes keys of any owner.
///
/// A key whose namespace was deleted is an orphan. Orphans are hidden, and are removed when a key is next created for
/// any namespace.
package struct NamespaceAPIKeys: Sendable {
    package static let prefixBytes = ServiceLimits.prefixBytes

    private let platform: any CorePlatform
    private let revocations: RevocationPoller?

    /// Returns nil on a node without transactions.
    package init?(_ services: CoreServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        revocations = services.sessions.users?.revocations
    }

    package func create(_ draft: APIKey.Draft, in namespace: String, _ actor: Actor) async throws -> APIKeys.Issued {
        let owner = try await owner(named: namespace, actor)
        guard draft.prefix.utf8.count <= Self.prefixBytes else {
            throw DomainError.invalid("/prefix", "too-long", "must have at most \(Self.prefixBytes) bytes")
        }
        try await platform.apiKeys.removeOrphans(existing: namespaceIDs)
        return try await platform.apiKeys.create(draft, of: owner, actor)
    }

    /// Returns a namespace's keys, oldest first. One page of the default size holds them all.
    package func list(in namespace: String, _ page: PageRequest, _ actor: Actor) async throws -> Page<APIKey> {
        try await platform.apiKeys.list(of: owner(named: namespace, actor), page, actor)
    }

    /// Revokes a key: at once on this node, and on the others when they read the revocation log. An admin may revoke
    /// any key, and an organization's managers and owners may revoke its keys. Anybody else gets `not-found`.
    package func revoke(_ id: APIKeyID, _ actor: Actor) async throws {
        let revocation = try await platform.apiKeys.revoke(id, actor)
        revocations?.note(revocation)
    }

    /// Returns the keys of all namespaces, all organizations and the cluster. Requires an admin.
    func listAll(_ page: PageRequest, _ actor: Actor) async throws -> Page<APIKey> {
        try await withoutOrphans(platform.apiKeys.list(of: nil, page, actor))
    }

    /// Requires an admin, even for the caller's own keys.
    package func list(createdBy user: UserID, _ page: PageRequest, _ actor: Actor) async throws -> Page<APIKey> {
        try await withoutOrphans(platform.apiKeys.list(createdBy: user, page, actor))
    }

    private func withoutOrphans(_ found: Page<APIKey>) async throws -> Page<APIKey> {
        let existing = try await namespaceIDs()
        let kept = zip(found.items, found.places).filter { key, _ in
            key.namespace.map { existing.contains($0.id) } ?? true
        }
        return Page(items: kept.map(\.0), places: kept.map(\.1), next: found.next)
    }

    func key(_ id: APIKeyID, _ actor: Actor) async throws -> APIKey {
        let key = try await platform.apiKeys.key(id, actor)
        if let namespace = key.namespace, try await !namespaceIDs().contains(namespace.id) {
            throw DomainError.notFound
        }
        return key
    }

    private func owner(named name: String, _ actor: Actor) async throws -> APIKey.Owner {
        // First, so that others cannot learn which namespaces exist.
        try actor.require(.admin)
        return .namespace(id: try await platform.namespaces.namespace(name).id.rawValue, name: name)
    }

    private func namespaceIDs() async throws -> Set<UInt64> {
        Set(try await platform.namespaces.namespaces().map(\.id.rawValue))
    }
}
