import DomainAccounts
import DomainCore
import KVStore

/// An operator's session in a browser. Its tokens carry it, because operators must not depend on the store.
struct OperatorLogin: Hashable, Sendable, Codable {
    let id: UInt64
    /// In Unix seconds.
    let time: Int64

    func age(at now: Int64) -> Duration { .seconds(now - time) }

    /// The login's identity in the revocation log, where it poses as the only session of a user with the same id.
    var session: (id: SessionID, user: UserID) { (SessionID(id), UserID(id)) }
}

extension Sessions {
    /// Returns the token for a browser's cookie. An operator's token begins an ``OperatorLogin``.
    package func browserToken(of session: Session) async throws -> String {
        guard session.refreshToken == nil, var caller = await tokens.caller(session.accessToken) else {
            return session.accessToken
        }
        // JSON numbers are exact up to 53 bits.
        caller.operatorLogin = OperatorLogin(id: .random(in: 1..<(1 << 53)), time: tokens.now())
        return try await tokens.issue(to: caller, seconds: lifetimeSeconds)
    }

    /// Returns the next token of an operator's browser, or nil if the session has reached its end.
    package func renewedToken(ofOperator caller: Caller) async throws -> String? {
        guard let login = caller.operatorLogin, login.age(at: tokens.now()) < StaffLogins.sessionLifetime
        else { return nil }
        return try await tokens.issue(to: caller, seconds: lifetimeSeconds)
    }

    /// Ends the browser session of a user or an operator.
    package func close(_ caller: Caller) async throws {
        if let session = caller.session, let user = caller.user { return try await close(session, of: user) }
        guard let login = caller.operatorLogin, let users else { return }
        let revocation = Revocation.session(login.session.id, of: login.session.user)
        users.revocations.note(revocation)
        // Operators also sign out during an outage. Only this node then knows of it.
        _ = try? await users.accounts.services.database.transact { try await RevocationLog.append(revocation, $0) }
    }
}

extension Authentication {
    /// Returns whether an operator's token is valid. It never waits for the store.
    func holds(operator caller: Caller) -> Bool {
        guard operators.holds(caller) else { return false }
        guard let session = caller.operatorLogin?.session else { return true }
        return revocations?.knownVerdict(on: session.id, of: session.user, epoch: 0) != .revoked
    }
}
