package import DomainAccounts
package import DomainConfiguration
package import DomainCore
import NIOConcurrencyHelpers

/// Login, token refresh and logout.
///
/// Operator accounts come from a file and are checked first, so that operators can log in when the store is
/// unavailable.
public final class Sessions: Sendable {
    /// The tokens issued by a login or refresh.
    package struct Session: Sendable {
        package let accessToken: String
        /// Nil for an operator account.
        package let refreshToken: String?
        package let expiresInSeconds: Int64
        /// See ``DeviceTokens``. Nil after a refresh.
        package var deviceToken: String?
        /// Whether the user is an admin who must set up a second factor before that role applies.
        package var needsSecondFactor = false
    }

    package let tokens: AccessTokens
    package let users: UserAccounts?
    package let checks: PasswordChecks
    package let operators: Operators
    package let securityLog: SecurityMonitor
    private let initialLifetimeSeconds: Int64
    /// The lifetime that administrators have set.
    private let lifetimeOverride = NIOLockedValueBox<Int64?>(nil)
    /// A monotonic clock in seconds, for login backoff.
    let now: @Sendable () -> Int64
    let backoff = NIOLockedValueBox(LoginBackoff())
    /// Limits failed logins per address across all names, because each costs as much as a login and delays other users.
    let failures: RateLimiter

    /// Creates the session service.
    ///
    /// - Parameters:
    ///   - operators: The accounts that work without the store.
    ///   - users: The accounts in the store. Nil on a node without users.
    ///   - lifetimeSeconds: The lifetime of an access token.
    public convenience init(
        operators: Operators,
        users: UserAccounts?,
        tokens: AccessTokens,
        checks: PasswordChecks,
        lifetimeSeconds: Int64 = 900
    ) {
        self.init(
            operators: operators,
            users: users,
            tokens: tokens,
            checks: checks,
            lifetimeSeconds: lifetimeSeconds,
            now: { Int64(WallClock.monotonicNanoseconds() / 1_000_000_000) }
        )
    }

    package init(
        operators: Operators,
        users: UserAccounts?,
        tokens: AccessTokens,
        checks: PasswordChecks,
        lifetimeSeconds: Int64,
        failuresPerMinute: Int = 120,
        now: @escaping @Sendable () -> Int64
    ) {
        failures = RateLimiter(
            .init(name: "failed-login", quota: failuresPerMinute, windowSeconds: 60),
            now: { UInt64(now()) * 1_000_000_000 }
        )
        self.operators = operators
        self.users = users
        securityLog = users?.securityLog ?? SecurityMonitor(nil)
        self.tokens = tokens
        self.checks = checks
        initialLifetimeSeconds = lifetimeSeconds
        self.now = now
    }

    /// The lifetime of a new access token.
    package var lifetimeSeconds: Int64 { lifetimeOverride.withLockedValue { $0 } ?? initialLifetimeSeconds }

    /// Adopts the cluster's setting for the lifetime of tokens.
    package func apply(_ settings: ClusterSettings) {
        let lifetime = settings[ifSet: .tokenSeconds].map { Int64($0) }
        lifetimeOverride.withLockedValue { $0 = lifetime }
    }

    /// Returns whether the name belongs to an operator account, which takes precedence at login.
    package func isOperator(_ username: Username) -> Bool { operators.hasAccount(folded: username.folded) }

    /// The authentication middleware.
    package var authentication: Authentication {
        Authentication(
            tokens: tokens,
            operators: operators,
            revocations: users?.revocations,
            database: users?.accounts.services.database,
            keys: users?.keys
        )
    }

    /// Exchanges a refresh token for a new token pair.
    package func refresh(_ text: String) async throws -> Session {
        guard let users, let bytes = Base64.decodeForAddresses(text), let token = RefreshToken(bytes) else {
            throw Problem.invalidRefreshToken
        }
        do {
            return try await session(users.accounts.refresh(token))
        } catch let error as DomainError where error.kind == .unauthenticated || error.kind == .absent {
            throw Problem.invalidRefreshToken
        }
    }

    /// Ends a session: immediately on this node, and on other nodes once they read the revocation.
    package func close(_ session: SessionID, of user: UserID) async throws {
        guard let users else { throw Problem.noSession }
        users.revocations.note(try await users.accounts.endSession(session, of: user))
    }

    /// Changes a user's password after checking the old one, and ends their other sessions. API keys stay valid.
    package func changePassword(
        of user: UserID,
        in session: SessionID,
        from old: String,
        to new: String,
        address: String
    ) async throws {
        guard let users else { throw Problem.noSession }
        let known = try await verifyPassword(old, of: user, address: address)
        let hash = try await checks.hash(new)
        users.revocations.note(try await users.accounts.changePassword(known, to: hash.text, keeping: session))
        securityLog.accepted("password-changed", account: user.description, client: address)
    }

    /// Sets a new password using a reset token, and ends all of the user's sessions and personal grants.
    package func completeReset(_ token: String, password: String) async throws {
        guard let users else { throw Problem.noSession }
        let hash = try await checks.hash(password)
        let revocation = try await users.accounts.completeReset(token, passwordHash: hash.text)
        users.revocations.note(revocation)
        securityLog.accepted("password-reset", account: revocation.user.description, client: nil)
    }

    /// Returns whether the password is the named user's. Used to authenticate a replayed sign-up.
    ///
    /// Failures count towards the login backoff, so that this cannot bypass it. They are counted only after the check,
    /// because legitimate retries of one request arrive concurrently, and the number of concurrent checks is bounded.
    package func isPassword(_ password: String, of username: Username, address: String) async throws -> Bool {
        guard let users else { return false }
        let source = LoginBackoff.Source(username: username.folded, address: address)
        let now = now()
        let wait = backoff.withLockedValue { $0.wait(source, now: now) }
        guard wait == 0 else { throw Problem.rateLimited(retryAfterSeconds: Int(wait)) }
        let candidate = try await users.accounts.loginCandidate(named: username)
        guard let candidate, let hash = PasswordHash(candidate.passwordHash),
            try await checks.isRight(password, for: hash)
        else {
            backoff.withLockedValue { $0.attemptBegins(source, now: now) }
            securityLog.refused(.wrongPassword, account: candidate?.user.description, client: address)
            return false
        }
        return true
    }

    func session(_ grant: Accounts.SessionGrant) async throws -> Session {
        let caller = Caller(
            id: grant.user.description,
            roles: grant.roles,
            session: grant.session,
            epoch: grant.epoch
        )
        return Session(
            accessToken: try await tokens.issue(to: caller, seconds: lifetimeSeconds),
            refreshToken: Base64.encodeForAddresses(grant.refreshToken.bytes),
            expiresInSeconds: lifetimeSeconds,
            needsSecondFactor: grant.needsSecondFactor
        )
    }
}
