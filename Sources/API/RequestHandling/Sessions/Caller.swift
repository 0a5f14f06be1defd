import DomainAPIKeys
package import DomainAccounts
package import DomainCore

/// The authenticated caller, as identified by a token.
package struct Caller: Hashable, Sendable {
    /// The ID of a user or an operator account, or a name that begins with `guest:`, `key:` or `keys:`. The rate limit
    /// counts by it.
    package let id: String
    /// The user as whom the request runs, which may be a guest user or the creator of an organization's key. Nil for
    /// other API keys, and for an operator account whose ID is not a valid user ID.
    package private(set) var user: UserID?
    package private(set) var roles: Roles
    /// The token's session. Nil for an operator account, a guest user and an API key.
    package var session: SessionID?
    /// The epoch of the user's credentials, or of the operator account, when the token was issued.
    package var epoch: UInt64
    /// Set for an operator account in a browser.
    var operatorLogin: OperatorLogin?
    /// Set while the request runs as a guest user.
    package private(set) var guest: GuestPass?
    /// Set if the token is an API key.
    package private(set) var key: APIKeyGrant?

    package init(id: String, roles: Roles, session: SessionID? = nil, epoch: UInt64 = 0) {
        self.id = id
        user = UserID(id)
        self.roles = roles
        self.session = session
        self.epoch = epoch
    }

    /// Creates the caller for a guest. Their `id` names the visit, so that each has its own rate limit.
    package init(_ pass: GuestPass) {
        self = Caller(id: "guest:\(pass.mark.visit)", roles: .donor).acting(with: pass)
    }

    /// Creates the caller for an API key. A key of a namespace or the cluster has no user. An organization's key is its
    /// creator without their roles, and shares one rate limit with their other keys.
    init(_ key: APIKey) {
        self.init(id: key.organization == nil ? "key:\(key.id)" : "keys:\(key.creator)", roles: [])
        if key.organization != nil { user = key.creator }
        self.key = APIKeyGrant(key)
    }

    /// Returns the caller as the guest user of a pass. They keep their rate limit, and lose their roles.
    package func acting(with pass: GuestPass) -> Caller {
        var caller = self
        caller.user = pass.user
        caller.roles = .donor
        caller.session = nil
        caller.guest = pass
        return caller
    }

    /// The equivalent operator account role.
    package var role: Account.Role { roles.contains(.admin) ? .admin : .user }
}

extension APIContext {
    /// Returns the caller, for domain services.
    ///
    /// - Throws: 401 if unauthenticated, 403 if the caller has no ``Caller/user``.
    package func actor() throws(Problem) -> Actor {
        guard let caller else { throw .unauthenticated }
        guard let user = caller.user else { throw .forbidden }
        return Actor(user: user, roles: caller.roles, session: caller.session)
    }

    /// Returns the calling user and their session.
    ///
    /// - Throws: 401 if unauthenticated, 409 for an operator account, a guest user or an API key, which have no
    /// session.
    package func sessionUser() throws(Problem) -> (user: UserID, session: SessionID) {
        guard let caller else { throw .unauthenticated }
        guard let session = caller.session, let user = caller.user else { throw .noSession }
        return (user, session)
    }
}
