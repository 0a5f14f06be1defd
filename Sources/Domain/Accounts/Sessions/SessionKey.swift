public import DomainCore
import KVStore

/// A reusable session credential for browsers. They send concurrent requests and may lose any response, so they would
/// present a ``RefreshToken`` twice and end the session.
///
///     1: 1 byte │ user: 8 │ session: 8 │ family secret: 16
///
/// The key is the part that all refresh tokens of a session share, so it needs no extra storage. It becomes invalid
/// when the session ends for any reason.
public struct SessionKey: Hashable, Sendable {
    public let user: UserID
    public let session: SessionID
    package let secret: [UInt8]

    private static let format: UInt8 = 1
    private static let bytesCount = 17 + RefreshToken.familySecretBytes

    /// Derives the key of a refresh token's session.
    public init(_ token: RefreshToken) {
        user = token.user
        session = token.session
        secret = token.familySecret
    }

    /// Decodes a key. Returns nil if the bytes are malformed.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == Self.bytesCount, bytes[0] == Self.format,
            let user = UserID(checking: bytes[1..<9].reduce(0) { $0 << 8 | UInt64($1) }),
            let session = SessionID(checking: bytes[9..<17].reduce(0) { $0 << 8 | UInt64($1) })
        else { return nil }
        self.user = user
        self.session = session
        secret = Array(bytes[17...])
    }

    /// The encoded key.
    public var bytes: [UInt8] {
        let ids = [user.rawValue, session.rawValue].flatMap { id in
            (0..<8).map { UInt8(truncatingIfNeeded: id >> (56 - 8 * UInt64($0))) }
        }
        return [Self.format] + ids + secret
    }
}

extension Accounts {
    /// The user of a session, as currently stored.
    public struct SessionMember: Sendable {
        public let user: User
        /// The user's current token epoch.
        public let epoch: UInt64
        /// The user's roles that apply in this session. The admin role is withheld if it requires a second factor that
        /// the session has not passed.
        package let roles: Roles
    }

    /// A session as shown to its user.
    public struct SessionSummary: Hashable, Sendable {
        public let id: SessionID
        /// The time of the last extension, which is within a day of the last use.
        public let usedAt: Instant
    }

    /// Authenticates a session key. Extends the session at most once a day, so that it does not expire while in use.
    /// A session of staff still ends a day after its login.
    ///
    /// - Throws: `unauthenticated` if the session has ended, or a store error.
    public func member(by key: SessionKey) async throws -> SessionMember {
        let snapshot = try await services.database.snapshot()
        let now = snapshot.timestamp.instant
        guard let family = try await snapshot.record(SessionFamily.self, at: .session(key.session, of: key.user)),
            family.record.admits(key, now: now, secrets), try await !hasOutlived(family.record, at: now, snapshot),
            let credentials = try await snapshot.record(Credentials.self, at: .credentials(key.user)),
            let user = try await snapshot.record(User.self, at: .user(key.user))
        else { throw Self.sessionEnded }
        if family.record.needsExtension(at: now) {
            do {
                try await prolong(key)
            } catch TransactionError.diskFull {
                // The session is still valid, and its user may need it to take access away.
            }
        }
        let roles = roles(user.record.roles, in: family.record)
        return SessionMember(user: user.record, epoch: credentials.record.epoch, roles: roles)
    }

    /// Lists a user's sessions, most recently used first.
    public func sessions(of user: UserID) async throws -> [SessionSummary] {
        let snapshot = try await services.database.snapshot()
        let found: [Stored<SessionFamily>] = try await snapshot.allRecords(under: .sessions(user))
        let now = snapshot.timestamp.instant
        return found.map(\.record).filter { $0.expiresAt > now }
            .map { SessionSummary(id: $0.session, usedAt: $0.usedAt) }.sorted { $0.usedAt > $1.usedAt }
    }

    private func prolong(_ key: SessionKey) async throws {
        _ = try await services.database.transact { txn in
            let storeKey = DomainKey.session(key.session, of: key.user)
            // Do not revive a session that has ended in the meantime.
            guard var family = try await txn.record(SessionFamily.self, at: storeKey)?.record else { return }
            family.prolong(at: try await txn.now())
            txn.put(family, at: storeKey)
        }
    }
}
