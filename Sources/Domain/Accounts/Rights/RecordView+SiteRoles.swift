package import DomainCore
package import KVStore

/// The purpose for which a site role is read. See ``RoleUse``.
package enum SiteRoleUse: Sendable {
    /// The user reads or changes something. The caller passes the rule for second factors, which follows the ledger's mode.
    case access(requiresAdminSecondFactor: Bool)
    case standingGrant
    case warning

    package static func access(under policy: SecurityPolicy) -> SiteRoleUse {
        .access(requiresAdminSecondFactor: policy.requiresAdminSecondFactor)
    }
}

extension Roles {
    /// The roles that remain to an admin who lacks a required second factor.
    var withholdingAdmin: Roles { subtracting(.admin).union(.donor) }
}

extension RecordView {
    /// Returns the site roles that a user can exercise outside a session. In a request, ``Actor/roles`` has them.
    ///
    /// - Parameter operators: Without it, an operator account has no roles.
    package func effectiveSiteRoles(
        of id: UserID,
        for use: SiteRoleUse,
        operators: (any OperatorDirectory)? = nil
    ) async throws(TransactionError) -> Roles {
        if try await isBlocked(id) { return [] }
        guard let roles = try await user(id)?.roles else { return operators?.roles(of: id) ?? [] }
        guard case .access(requiresAdminSecondFactor: true) = use, roles.contains(.admin) else { return roles }
        return try await activeFactor(of: id) == nil ? roles.withholdingAdmin : roles
    }
}
