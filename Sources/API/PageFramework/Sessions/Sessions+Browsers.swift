import APIRequestHandling
import APISiteServices

extension Sessions {
    /// The credentials of a resumed browser session.
    struct Resumed: Sendable {
        let accessToken: String
        let caller: Caller
        let name: String
    }

    /// Issues a new access token for a session key, and extends the session at most once a day. Returns nil if the
    /// session has ended.
    func resume(_ key: SessionKey) async throws -> Resumed? {
        guard let users else { return nil }
        let member: Accounts.SessionMember
        do {
            member = try await users.accounts.member(by: key)
        } catch let error as DomainError where error.kind == .unauthenticated {
            return nil
        }
        let caller = Caller(
            id: key.user.description,
            roles: member.roles,
            session: key.session,
            epoch: member.epoch
        )
        let token = try await tokens.issue(to: caller, seconds: lifetimeSeconds)
        return Resumed(accessToken: token, caller: caller, name: member.user.profile.name)
    }

    /// Returns the session key and display name for the cookie of a new session. Operator accounts get a random key.
    func cookieIdentity(_ session: Session, typed username: String) async throws -> (key: [UInt8], name: String) {
        guard let text = session.refreshToken, let bytes = Base64.decodeForAddresses(text),
            let token = RefreshToken(bytes), let users
        else { return (SystemSecrets().random(16), username) }
        return (SessionKey(token).bytes, try await users.accounts.user(token.user).record.profile.name)
    }
}
