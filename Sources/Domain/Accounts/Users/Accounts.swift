public import DomainCore
public import KVStore

/// Creates, finds and updates users.
///
/// Each operation is one transaction, so it is never applied twice or partially.
public struct Accounts: Sendable {
    package let services: Services
    package let secrets: any SecretMaker
    @Boxed package var policy: SecurityPolicy
    let observers: [any ProfileObserver.Type]
    let addressCorrector: (any AddressCorrector.Type)?
    let sessionHolders: [any SessionHolder.Type]
    private let requests: Requests

    /// - Parameter capabilities: May be empty only for a caller that changes no profile and opens no session.
    package init(
        _ services: Services,
        secrets: any SecretMaker,
        policy: SecurityPolicy = SecurityPolicy(),
        capabilities: [any Capability.Type]
    ) {
        observers = capabilities.compactMap { $0 as? any ProfileObserver.Type }
        addressCorrector = capabilities.compactMap { $0 as? any AddressCorrector.Type }.first
        sessionHolders = capabilities.compactMap { $0 as? any SessionHolder.Type }
        self.services = services
        _policy = Boxed(wrappedValue: policy)
        requests = Requests(services)
        self.secrets = secrets
    }

    // MARK: Sign-up

    /// The parameters of a sign-up.
    public struct SignUp: Sendable {
        public let username: Username
        /// The password hash to store.
        public let passwordHash: String
        public let profile: Profile
        public let roles: Roles

        /// Creates a sign-up. Nothing here checks who grants `roles`, so they must not come from a visitor.
        public init(username: Username, passwordHash: String, profile: Profile, roles: Roles = .donor) {
            self.username = username
            self.passwordHash = passwordHash
            self.profile = profile
            self.roles = roles
        }
    }

    /// Another user has the username.
    public static let usernameTaken = DomainError(
        .conflict,
        "username-taken",
        "Another user already has this user name."
    )

    /// Checks whether a sign-up could currently succeed, so that no password is hashed in vain.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `username-taken`), or a store error.
    public func check(_ username: Username, _ profile: Profile) async throws {
        let snapshot = try await services.database.snapshot()
        try Self.check(profile, snapshot.timestamp.instant)
        let holder = try await snapshot.record(UsernameEntry.self, at: .username(username))
        if holder != nil { throw Self.usernameTaken }
    }

    /// Creates a user. Of concurrent sign-ups for one username, only one succeeds.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `username-taken`), or a store error.
    public func signUp(_ request: SignUp) async throws -> Stored<User> {
        let id: UserID = try await services.ids.mint()
        do {
            return try await signUp(request, id)
        } catch TransactionError.refused(.checkFailed, _) {
            throw Self.usernameTaken
        } catch TransactionError.unknown {
            return try await signUpInDoubt(request, id)
        }
    }

    /// Retries a sign-up whose first attempt has an unknown outcome. Reusing the id ensures that it takes effect at
    /// most once.
    ///
    /// - Throws: `username-taken` if another user has the name, which is final. Any other failure is reported as
    ///   ``TransactionError/unknown``.
    private func signUpInDoubt(_ request: SignUp, _ id: UserID) async throws -> Stored<User> {
        for _ in 0..<2 {
            do {
                return try await signUp(request, id)
            } catch TransactionError.refused(.checkFailed, _) {
                guard let holder = try? await user(named: request.username) else { break }
                guard holder.record.id == id else { throw Self.usernameTaken }
                return holder
            } catch {
                continue
            }
        }
        throw TransactionError.unknown
    }

    /// Creates a user idempotently: retries with the same key create one user and get the same response.
    ///
    /// - Parameter answer: Builds the response to record.
    public func signUp(
        _ request: SignUp,
        once key: RequestKey,
        answer: (User) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: UserID = try await services.ids.mint()
        let name = DomainKey.username(request.username)
        return try await requests.run(key, .init(.user, id)) { transaction in
            answer(try await add(request, id, transaction))
        } explaining: { _, refusedKey in
            refusedKey == name.bytes ? Self.usernameTaken : nil
        }
    }

    private func signUp(_ request: SignUp, _ id: UserID) async throws -> Stored<User> {
        let committed = try await services.database.transact { try await add(request, id, $0) }
        return Stored(committed.value, version: committed.timestamp)
    }

    private func add(_ request: SignUp, _ id: UserID, _ transaction: Transaction) async throws -> User {
        let now = try await transaction.now()
        try Self.check(request.profile, now)
        var user = User(
            id: id,
            username: request.username,
            profile: request.profile,
            roles: request.roles,
            createdAt: now
        )
        user.emailStatus = .unconfirmed
        transaction.put(UsernameEntry(id), at: AddressIndex.listing(of: user.address, id))
        if user.roles.handlesCases { transaction.updateAgentIndex(user) }
        try await transaction.insert(user)
        try transaction.insert(Credentials(passwordHash: request.passwordHash), at: .credentials(id))
        try transaction.schedule(UserSignedUp(id), at: Home(of: id), due: services.now)
        return user
    }

    // MARK: Lookup

    /// Returns a user by id.
    ///
    /// - Throws: `not-found`.
    public func user(_ id: UserID) async throws -> Stored<User> {
        guard let user = try await services.database.snapshot().record(User.self, at: .user(id)) else {
            throw DomainError.notFound
        }
        return user
    }

    /// Returns the user with a username, or nil if there is none.
    public func user(named name: Username) async throws -> Stored<User>? {
        let snapshot = try await services.database.snapshot()
        guard let entry = try await snapshot.record(UsernameEntry.self, at: .username(name)) else { return nil }
        return try await snapshot.record(User.self, at: .user(entry.record.user))
    }

    /// Lists all accounts, newest first, without guest users. Requires an admin.
    public func users(_ page: PageRequest, _ actor: Actor) async throws -> Page<Stored<User>> {
        try actor.require(.admin)
        return try await UserList.page(page, services.database.snapshot())
    }

    // MARK: Updates

    /// Updates a user's profile. It checks no permission.
    ///
    /// - Parameter version: The version that the caller last read.
    /// - Throws: ``DomainError`` (`invalid`, `precondition-failed`, `not-found`), or a store error.
    public func update(
        _ id: UserID,
        ifVersion version: Timestamp,
        _ change: @Sendable (inout Profile) -> Void
    ) async throws -> Stored<User> {
        try await update(id, ifVersion: version, verified: nil, change)
    }

    /// - Parameter verified: The credentials that the user's password was verified against, if they gave it. Without
    ///   it, a new address gets no password resets for seven days.
    package func update(
        _ id: UserID,
        ifVersion version: Timestamp,
        verified: LoginCandidate?,
        _ change: @Sendable (inout Profile) -> Void
    ) async throws -> Stored<User> {
        precondition(verified == nil || verified?.user == id, "the credentials belong to another user")
        let committed = try await services.database.transact { transaction in
            let old = try await Self.current(id, version, transaction)
            let now = try await transaction.now()
            var user = old
            change(&user.profile)
            try Self.check(user.profile, now, storedEmail: old.profile.email)
            if let verified { try await Self.requireCurrent(verified, transaction) }
            if user.address != old.address {
                let action = SensitiveAction.addressChanged(withPassword: verified != nil)
                try await services.recordSensitive(action, by: id, in: transaction)
                try await addressChanged(from: old, to: &user, wasVerified: verified != nil, transaction)
            }
            user.updatedAt = now
            try await saveProfile(of: &user, replacing: old, transaction)
            return user
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Sets a user's roles and revokes their access tokens. The user keeps the role `donor`. Their sessions continue
    /// and get new tokens.
    ///
    /// - Returns: The user, and the revocation, which the node should apply immediately.
    /// - Throws: ``DomainError`` (`forbidden`, `precondition-failed`, `not-found`, or `own-role` if an admin tries to
    ///   drop their own admin role), or a store error.
    public func setRoles(
        _ roles: Roles,
        of id: UserID,
        ifVersion version: Timestamp,
        _ actor: Actor
    ) async throws -> (user: Stored<User>, revocation: Revocation) {
        try actor.require(.admin)
        guard actor.user != id || roles.contains(.admin) else {
            throw DomainError(.conflict, "own-role", "Admins cannot remove their own admin role.")
        }
        let committed = try await services.database.transact { transaction in
            let old = try await Self.current(id, version, transaction)
            var user = old
            user.roles = roles
            let action = SensitiveAction.rolesChanged(from: old.roles, to: user.roles)
            try await services.recordSensitive(action, by: actor.user, subject: id.rawValue, in: transaction)
            if old.roles.handlesCases, !roles.handlesCases { try await transaction.handOverWork(of: id, in: nil) }
            transaction.updateAgentIndex(user)
            user.updatedAt = try await transaction.now()
            try await transaction.save(user, replacing: old)
            var credentials = try await Self.credentials(id, transaction)
            if roles.subtracting(old.roles).contains(.admin) {
                credentials.promotedAt = user.updatedAt
                credentials.promotedBy = actor.user
            }
            credentials.beginEpoch()
            transaction.put(credentials, at: .credentials(id))
            let revocation = Revocation.epoch(of: id, credentials)
            try await RevocationLog.append(revocation, transaction)
            return (user, revocation)
        }
        return (Stored(committed.value.0, version: committed.timestamp), committed.value.1)
    }

    // MARK: Helpers

    private static func current(
        _ id: UserID,
        _ version: Timestamp,
        _ transaction: Transaction
    ) async throws -> User {
        guard let account = AccountID(id), let stored = try await transaction.record(User.self, at: .user(account.user))
        else { throw DomainError.notFound }
        guard stored.version == version else { throw DomainError.stale }
        return stored.record
    }

    package static func credentials(_ id: UserID, _ transaction: Transaction) async throws -> Credentials {
        guard let stored = try await transaction.record(Credentials.self, at: .credentials(id)) else {
            throw DomainError.notFound
        }
        return stored.record
    }

    private static func check(_ profile: Profile, _ now: Instant, storedEmail: String? = nil) throws(DomainError) {
        var errors = ValidationErrorCollector()
        let today = now.utcDay
        profile.check(today: today, storedEmail: storedEmail, &errors)
        try errors.finish()
    }
}
