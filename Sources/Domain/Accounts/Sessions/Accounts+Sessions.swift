public import DomainCore
import KVStore

/// Sessions, which start with a login and issue access tokens until they end.
extension Accounts {
    /// The stored credentials to verify a login against.
    public struct LoginCandidate: Sendable {
        public let user: UserID
        /// The stored password hash.
        public let passwordHash: String
    }

    /// The claims for an access token, and the refresh token issued with it.
    public struct SessionGrant: Sendable {
        public let user: UserID
        public let roles: Roles
        public let session: SessionID
        /// The user's current token epoch.
        public let epoch: UInt64
        /// The next refresh token.
        public let refreshToken: RefreshToken
        /// Whether the user is an admin, but lacks that role in this session until they set up a second factor.
        package let needsSecondFactor: Bool
        package let hasPassedSecondFactor: Bool
    }

    /// The maximum number of sessions per user. Opening another one ends the least recently used.
    public static let sessionLimit = 50

    static let sessionEnded = DomainError(
        .unauthenticated,
        "unauthenticated",
        "The session is no longer valid. Log in again."
    )

    /// Returns the credentials for a username, or nil if there is no such user.
    public func loginCandidate(named name: Username) async throws -> LoginCandidate? {
        let snapshot = try await services.database.snapshot()
        guard let entry = try await snapshot.record(UsernameEntry.self, at: .username(name)) else { return nil }
        return try await Self.candidate(entry.record.user, snapshot)
    }

    /// Returns the credentials of a user.
    ///
    /// - Throws: `not-found`.
    public func loginCandidate(_ user: UserID) async throws -> LoginCandidate {
        guard let found = try await Self.candidate(user, services.database.snapshot()) else {
            throw DomainError.notFound
        }
        return found
    }

    static func candidate(_ user: UserID, _ snapshot: Snapshot) async throws -> LoginCandidate? {
        guard let stored = try await snapshot.record(Credentials.self, at: .credentials(user)) else { return nil }
        return LoginCandidate(user: user, passwordHash: stored.record.passwordHash)
    }

    /// Opens a session for a user whose password has been verified.
    ///
    /// - Throws: `unauthenticated` if the password has changed since, `code-required` if the user has a second factor,
    ///   `user-blocked`, or a store error.
    public func openSession(_ candidate: LoginCandidate) async throws -> SessionGrant {
        try await openSession(candidate, code: nil)
    }

    /// - Parameter code: The second factor's code. Ignored if the user has none.
    /// - Throws: also ``wrongCode`` and ``TooManyAttempts``.
    package func openSession(_ candidate: LoginCandidate, code: OneTimeCode?) async throws -> SessionGrant {
        let session: SessionID = try await services.ids.mint()
        let user = candidate.user
        let (token, makeFamily) = SessionFamily.open(session, of: user, secrets)
        let grant = try await commitLogin(of: user) { transaction in
            let now = try await transaction.now()
            let credentials = try await Self.credentials(user, transaction)
            guard credentials.passwordHash == candidate.passwordHash else { throw Self.sessionEnded }
            let step = try await secondStep(code, of: user, transaction)
            guard step != .failed else { return nil }
            try await evictSessions(user, now, transaction)
            var family = makeFamily(now)
            family.recordLogin(at: now, withSecondFactor: step == .passed)
            try transaction.insert(family, at: .session(session, of: user))
            return try await self.grant(token, family, credentials, transaction)
        }
        guard let grant else { throw Self.wrongCode }
        return grant
    }

    /// Rotates a refresh token and extends its session.
    ///
    /// Reusing a token ends the session. Within a grace period of a few seconds, reuse returns the same new token
    /// instead, because the first response may have been lost.
    ///
    /// - Throws: `unauthenticated`, or a store error.
    public func refresh(_ token: RefreshToken) async throws -> SessionGrant {
        let salt = secrets.random(RefreshToken.secretBytes)
        let grant = try await commitLogin(of: token.user) { transaction in
            let key = DomainKey.session(token.session, of: token.user)
            guard var family = try await transaction.record(SessionFamily.self, at: key)?.record else { return nil }
            let now = try await transaction.now()
            if try await hasOutlived(family, at: now, transaction) { return nil }
            switch family.present(token, salt: salt, now: now, secrets) {
            case .rotated(let next):
                transaction.put(family, at: key)
                return try await self.grant(next, family, Self.credentials(token.user, transaction), transaction)
            case .repeated(let next):
                return try await self.grant(next, family, Self.credentials(token.user, transaction), transaction)
            case .reused:
                transaction.delete(key)
                try await RevocationLog.append(.session(token.session, of: token.user), transaction)
                return nil
            case .refused:
                return nil
            }
        }
        guard let grant else { throw Self.sessionEnded }
        return grant
    }

    /// Checks in the store whether a session exists and its access tokens from `epoch` are still valid.
    public func holds(_ session: SessionID, of user: UserID, epoch: UInt64) async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.record(SessionFamily.self, at: .session(session, of: user)) != nil,
            let credentials = try await snapshot.record(Credentials.self, at: .credentials(user))
        else { return false }
        return credentials.record.admits(epoch, session)
    }

    /// Ends a session and revokes its access tokens. Writes nothing unless the user has that session.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    @discardableResult
    public func endSession(_ session: SessionID, of user: UserID) async throws -> Revocation {
        let revocation = Revocation.session(session, of: user)
        _ = try await services.database.transact { transaction in
            let key = DomainKey.session(session, of: user)
            guard try await transaction.get(key.bytes) != nil else { return }
            transaction.delete(key)
            try await RevocationLog.append(revocation, transaction)
        }
        return revocation
    }

    /// Ends all sessions of a user and revokes their access tokens. It also ends each ``PersonalGrant`` that they have
    /// set up. Requires an admin. Safe to repeat.
    ///
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: `forbidden`, `not-found` if there is no such user, or a store error.
    public func endSessions(of user: UserID, _ actor: Actor) async throws -> Revocation {
        try actor.require(.admin)
        return try await services.database.transact { transaction in
            try await Self.recover(user, try await Self.credentials(user, transaction), transaction)
        }.value
    }

    /// Ends the sessions and each ``PersonalGrant`` of an account that may have been taken over.
    static func recover(_ user: UserID, _ credentials: Credentials, _ txn: Transaction) async throws -> Revocation {
        var credentials = credentials
        credentials.recovery = Recovery(time: try await txn.now(), endsEveryGrant: true)
        return try await endSessions(of: user, credentials, txn)
    }

    /// Ends all sessions of a user within a transaction, and writes `credentials` with a new epoch.
    static func endSessions(
        of user: UserID,
        _ credentials: Credentials,
        _ transaction: Transaction
    ) async throws -> Revocation {
        var credentials = credentials
        credentials.beginEpoch()
        transaction.put(credentials, at: .credentials(user))
        for family in try await families(user, transaction) {
            transaction.delete(.session(family.session, of: user))
        }
        let revocation = Revocation.epoch(of: user, credentials)
        try await RevocationLog.append(revocation, transaction)
        return revocation
    }

    /// Changes a user's password and ends all their sessions except `session`. Unlike a password reset, it ends no
    /// ``PersonalGrant``.
    ///
    /// - Parameter candidate: The credentials that the old password was verified against.
    /// - Returns: The revocation, which the node should apply immediately.
    /// - Throws: `unauthenticated` if the password has changed since, or a store error.
    public func changePassword(
        _ candidate: LoginCandidate,
        to passwordHash: String,
        keeping session: SessionID?
    ) async throws -> Revocation {
        let user = candidate.user
        return try await services.database.transact { transaction in
            var credentials = try await Self.credentials(user, transaction)
            guard credentials.passwordHash == candidate.passwordHash else { throw Self.sessionEnded }
            credentials.passwordHash = passwordHash
            credentials.beginEpoch(keeping: session)
            transaction.put(credentials, at: .credentials(user))
            let fact = PasswordWasChanged(user, at: try await transaction.now())
            try transaction.schedule(fact, at: Home(of: user), due: services.now)
            for family in try await Self.families(user, transaction) where family.session != session {
                transaction.delete(.session(family.session, of: user))
            }
            let revocation = Revocation.epoch(of: user, credentials)
            try await RevocationLog.append(revocation, transaction)
            return revocation
        }.value
    }

    // MARK: Helpers

    /// Commits a login or a refresh. If the disks are full, it retries with the disk reserve for staff, who must be
    /// able to log in and take access away.
    ///
    /// The reserve covers every outcome, because a wrong code must be counted whenever the right one would be accepted.
    private func commitLogin(
        of user: UserID,
        _ body: (Transaction) async throws -> SessionGrant?
    ) async throws -> SessionGrant? {
        do {
            return try await services.database.transact { try await body($0) }.value
        } catch TransactionError.diskFull {
            return try await services.database.transact { transaction in
                guard try await isStaff(user, transaction) else { throw TransactionError.diskFull }
                transaction.allowDiskReserve()
                return try await body(transaction)
            }.value
        }
    }

    private func grant(
        _ token: RefreshToken,
        _ family: SessionFamily,
        _ credentials: Credentials,
        _ transaction: Transaction
    ) async throws -> SessionGrant {
        guard let user = try await transaction.record(User.self, at: .user(token.user)) else { throw Self.sessionEnded }
        try await transaction.requireNotBlocked(token.user)
        let roles = roles(user.record.roles, in: family)
        return SessionGrant(
            user: token.user,
            roles: roles,
            session: token.session,
            epoch: credentials.epoch,
            refreshToken: token,
            needsSecondFactor: roles != user.record.roles,
            hasPassedSecondFactor: family.hasPassedSecondFactor
        )
    }

    static func families(_ user: UserID, _ transaction: Transaction) async throws -> [SessionFamily] {
        try await transaction.allRecords(under: .sessions(user)).map(\.record)
    }

    /// Deletes expired sessions, and evicts the least recently used ones so that one more fits within the limit. Those
    /// of a ``SessionHolder`` stay, and do not count.
    private func evictSessions(_ user: UserID, _ now: Instant, _ transaction: Transaction) async throws {
        var families = try await Self.families(user, transaction)
        guard families.count >= Self.sessionLimit || families.contains(where: { $0.expiresAt <= now }) else { return }
        for holder in sessionHolders {
            let held = try await holder.heldSessions(of: user, in: transaction)
            families.removeAll { held.contains($0.session) }
        }
        let active = families.filter { $0.expiresAt > now }.sorted { $0.expiresAt < $1.expiresAt }
        for family in families where family.expiresAt <= now {
            transaction.delete(.session(family.session, of: user))
        }
        for family in active.prefix(max(0, active.count - Self.sessionLimit + 1)) {
            transaction.delete(.session(family.session, of: user))
            try await RevocationLog.append(.session(family.session, of: user), transaction)
        }
    }
}
