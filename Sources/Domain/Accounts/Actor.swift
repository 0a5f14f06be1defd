public import DomainCore

/// The authenticated caller of a service.
public struct Actor: Hashable, Sendable {
    public let user: UserID
    public let roles: Roles
    /// The caller's session, or nil for an operator account, an API key and a guest user.
    public let session: SessionID?

    public init(user: UserID, roles: Roles, session: SessionID? = nil) {
        self.user = user
        self.roles = roles
        self.session = session
    }

    /// Whether the caller has the admin role. It gives no role in an organization, so each service decides whether
    /// admins may act for one.
    ///
    /// A request that has got `true` needs a recent login to write, and is logged. Test the caller's other rights
    /// first, and read ``roles`` if the result grants nothing.
    public var isAdmin: Bool {
        guard roles.contains(.admin) else { return false }
        AdminWrite.current?.noteUseOfRole()
        return true
    }

    /// Requires a role. Admins pass every check.
    ///
    /// - Throws: `forbidden`.
    public func require(_ role: Roles) throws(DomainError) {
        let isHeld = role.contains(.admin) ? isAdmin : roles.contains(role) || roles.contains(.admin)
        guard isHeld else { throw .forbidden }
    }
}

/// The id of a session, which lasts from a login until it is ended or expires.
public struct SessionID: Identifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
