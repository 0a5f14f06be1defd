package import DomainAccounts
package import DomainCore
import KVStore

/// Creates, lists, revokes and checks API keys. Admins manage all keys, and managers and owners those of their
/// organization. An admin can create an organization's key only as one of its managers or owners.
package struct APIKeys: Sendable {
    /// A new key, and the only copy of its secret.
    package struct Issued: Sendable {
        package let key: APIKey
        package let secret: String
    }

    /// The maximum number of keys of one owner, including expired and suspended ones.
    package static let limit = 100

    private let services: Services
    private let secrets: any SecretMaker

    package init(_ services: Services, secrets: any SecretMaker) {
        self.services = services
        self.secrets = secrets
    }

    // MARK: Managing

    /// Creates a key. It is not an idempotent request, whose record would have to hold the secret. The scope `backup`
    /// needs an operator's account, which is an actor without a session.
    ///
    /// - Throws: `invalid`, `not-found`, `forbidden`, `too-many-api-keys`, or a store error.
    package func create(_ draft: APIKey.Draft, of owner: APIKey.Owner, _ actor: Actor) async throws -> Issued {
        try Self.validate(draft, of: owner)
        if draft.scopes.contains(.backup), actor.session != nil { throw DomainError.notOperator }
        let secret = APIKeySecret(try await services.ids.mint(), random: secrets.random(APIKeySecret.randomBytes))
        let created = try await services.database.transact { txn in
            try await requireManager(of: owner, actor, txn)
            let now = try await txn.timeOfGrant()
            if let expiry = draft.expiresAt, expiry <= now {
                throw DomainError.invalid("/expiresAt", "out-of-range", "must be in the future")
            }
            let others = try await txn.entries(under: owner.list, PageRequest(limit: Self.limit))
            guard others.items.count < Self.limit else { throw DomainError.tooManyKeys }
            let key = APIKey(secret.id, draft, of: owner, by: actor.user, at: now, digest: digest(of: secret))
            if let organization = key.organization {
                guard try await txn.creatorRole(of: key) ?? .member >= .manager else { throw DomainError.notManager }
                try await txn.recordAction(of: actor.user, for: organization)
            }
            if key.scopes.contains(.backup) { txn.allowDiskReserve() }
            try await txn.insert(key)
            try await record(.apiKeyCreated, of: key, by: actor, txn)
            return key
        }
        return Issued(key: created.value, secret: secret.text)
    }

    /// Returns the keys of an owner or, for nil, all keys, including expired ones.
    package func list(of owner: APIKey.Owner?, _ page: PageRequest, _ actor: Actor) async throws -> Page<APIKey> {
        let snapshot = try await services.database.snapshot()
        try await requireManager(of: owner, actor, snapshot)
        guard let owner else { return try await snapshot.records(APIKey.self, under: APIKey.all, page).map(\.record) }
        return try await snapshot.page(APIKey.lists, under: owner.list, page).map(\.record)
    }

    /// Returns the keys that a user has created, even if the account is deleted. Requires an admin.
    package func list(createdBy user: UserID, _ page: PageRequest, _ actor: Actor) async throws -> Page<APIKey> {
        try actor.require(.admin)
        let snapshot = try await services.database.snapshot()
        return try await snapshot.page(APIKey.lists, under: APIKey.List.creator.of(user.rawValue), page).map(\.record)
    }

    /// Returns whether a user has created a key that would outlive their rights, even an expired one. Requires an
    /// admin.
    package func hasKeys(outliving user: UserID, _ actor: Actor) async throws -> Bool {
        let keys = try await ListCursor { try await list(createdBy: user, $0, actor) }.collect()
        return keys.contains(where: \.outlivesCreator)
    }

    /// - Throws: `not-found`, also if the caller may not manage the key.
    package func key(_ id: APIKeyID, _ actor: Actor) async throws -> APIKey {
        try await key(id, actor, services.database.snapshot())
    }

    /// Deletes a key.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: `not-found`, also if the caller may not manage the key.
    package func revoke(_ id: APIKeyID, _ actor: Actor) async throws -> Revocation {
        let revocation = Revocation.session(id.session.id, of: id.session.user)
        _ = try await services.database.transact { txn in
            let key = try await key(id, actor, txn)
            try await txn.remove(key)
            try await RevocationLog.append(revocation, txn)
            try await record(.apiKeyRevoked, of: key, by: actor, txn)
        }
        return revocation
    }

    /// Deletes up to ``limit`` keys of deleted namespaces. They open nothing, because a namespace's id is never reused.
    ///
    /// - Parameter existing: Returns the ids of all namespaces. It is called after the keys are read.
    package func removeOrphans(existing: () async throws -> Set<UInt64>) async throws {
        let snapshot = try await services.database.snapshot()
        let keys = try await snapshot.all(APIKey.lists, under: APIKey.List.namespace.all).collect().map(\.record)
        let existing = try await existing()
        let orphans = keys.filter { $0.namespace.map { !existing.contains($0.id) } ?? false }.prefix(Self.limit)
        if orphans.isEmpty { return }
        _ = try await services.database.transact { txn in for key in orphans { try await txn.remove(key) } }
    }

    private static func validate(_ draft: APIKey.Draft, of owner: APIKey.Owner) throws(DomainError) {
        let (allowed, takesPrefix) =
            switch owner {
            case .namespace: (APIKeyScope.ofNamespaces, true)
            case .organization: (APIKeyScope.ofOrganizations, false)
            case .cluster: (APIKeyScope.ofCluster, false)
            }
        guard takesPrefix || draft.prefix.isEmpty else {
            throw .invalid("/prefix", "invalid", "is only for a namespace's key")
        }
        guard !draft.scopes.isEmpty, draft.scopes.allSatisfy(allowed.contains) else {
            let names = allowed.map(\.rawValue).joined(separator: ", ")
            throw .invalid("/scopes", "invalid", "must be one or more of \(names)")
        }
    }

    private func key(_ id: APIKeyID, _ actor: Actor, _ view: some RecordView) async throws -> APIKey {
        guard let key = try await view.apiKey(id) else { throw DomainError.notFound }
        if actor.isAdmin { return key }
        guard let organization = key.organization,
            try await view.effectiveRole(of: actor.user, in: organization) ?? .member >= .manager
        else { throw DomainError.notFound }
        return key
    }

    private func requireManager(of owner: APIKey.Owner?, _ actor: Actor, _ view: some RecordView) async throws {
        guard case .organization(let id) = owner else { return try actor.require(.admin) }
        if try await view.effectiveRole(of: actor.user, in: id) ?? .member >= .manager { return }
        guard actor.isAdmin else { throw DomainError.forbidden }
        guard try await view.displayName(of: id) != nil else { throw DomainError.notFound }
    }

    private func record(_ action: SensitiveAction, of key: APIKey, by actor: Actor, _ txn: Transaction) async throws {
        try await services.recordSensitive(
            action,
            by: actor.user,
            for: key.organization,
            subject: key.id.rawValue,
            in: txn
        )
    }

    // MARK: Checking

    /// Returns the key of a secret, or nil if there is none. It may have expired.
    package func key(of secret: APIKeySecret) async throws -> APIKey? {
        guard let key = try await services.database.snapshot().apiKey(secret.id) else { return nil }
        return key.digest.equalsInConstantTime(digest(of: secret)) ? key : nil
    }

    /// Returns the key that a verified client certificate names. The key may have expired.
    package func key(certified id: APIKeyID) async throws -> APIKey? {
        try await services.database.snapshot().apiKey(id)
    }

    /// Whether a key can be used, apart from its expiry.
    package enum Standing: Sendable {
        case valid, revoked
        /// The creator of an organization's key is blocked or erased, or has left it since, even if they have rejoined.
        /// Lifting a block makes the key valid again. A recovery of the creator's account suspends it for good.
        case suspended
    }

    package func standing(of id: APIKeyID) async throws -> Standing {
        let snapshot = try await services.database.snapshot()
        guard let key = try await snapshot.apiKey(id) else { return .revoked }
        guard key.organization != nil else { return .valid }
        guard try await snapshot.creatorRole(of: key) != nil else { return .suspended }
        return try await snapshot.hasEnded(key) ? .suspended : .valid
    }

    /// Records that a key is in use, unless that was done within the last hour.
    package func recordUse(of id: APIKeyID) async throws {
        _ = try await services.database.transact { txn in
            guard let key = try await txn.apiKey(id) else { return }
            let now = try await txn.now()
            if let last = key.lastUsedAt, now < last.advanced(by: .hours(1)) { return }
            var used = key
            used.lastUsedAt = now
            try await txn.save(used, replacing: key)
        }
    }

    private func digest(of secret: APIKeySecret) -> [UInt8] {
        secrets.digest(Array(secret.text.utf8), key: Array("gala api key".utf8))
    }
}

extension APIKeyID {
    /// How the revocation log names an API key: as the only session of a user with the same id. Users and keys never
    /// share an id.
    package var session: (id: SessionID, user: UserID) { (SessionID(rawValue), UserID(rawValue)) }
}

extension RecordView {
    fileprivate func apiKey(_ id: APIKeyID) async throws(TransactionError) -> APIKey? {
        try await record(APIKey.self, at: APIKey.key(id))?.record
    }

    /// Returns whether an organization's key is from an earlier membership of its creator, or from before a recovery
    /// of their account.
    fileprivate func hasEnded(_ key: APIKey) async throws(TransactionError) -> Bool {
        guard let organization = key.organization else { return false }
        if try await hasEnded(.apiKey, of: key.creator, grantedAt: key.createdAt) { return true }
        return try await joinTime(of: key.creator, in: organization).map { $0 > key.createdAt } ?? false
    }

    fileprivate func creatorRole(of key: APIKey) async throws(TransactionError) -> OrganizationRole? {
        guard let organization = key.organization, try await userExists(key.creator) else { return nil }
        return try await effectiveRole(of: key.creator, in: organization, for: .standingGrant)
    }
}

extension DomainError {
    fileprivate static let tooManyKeys = DomainError(
        .conflict,
        "too-many-api-keys",
        "A namespace, an organization or the cluster can have \(APIKeys.limit) API keys. Revoke one first."
    )
    fileprivate static let notOperator = DomainError(
        .forbidden,
        "forbidden",
        "A backup has all secrets, so only an operator's account can create this key. Run galactl api-key create on a node."
    )
    fileprivate static let notManager = DomainError(
        .forbidden,
        "forbidden",
        "An organization's key acts for its creator. Ask one of its managers to create it."
    )
}
