public import DomainCore
public import KVStore

/// Decides which users may act for an organization.
public protocol Organizers: Sendable {
    /// Returns whether a user may organize events for an organization, according to `view`.
    func mayOrganize(
        _ user: UserID,
        for organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool

    /// Returns whether a user has any role in an organization.
    func isMember(
        _ user: UserID,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool
}

extension Organizers {
    /// By default, the members are exactly the users who may organize.
    public func isMember(
        _ user: UserID,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool {
        try await mayOrganize(user, for: organization, in: view)
    }

    /// Returns whether the things that a user has set up as an organizer may keep running. See
    /// ``RoleUse/standingGrant``.
    package func upholdsGrants(
        of user: UserID,
        for organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool {
        // Another implementation has its own rules, without second factors.
        guard self is Organizations else { return try await mayOrganize(user, for: organization, in: view) }
        return try await view.effectiveRole(of: user, in: organization, for: .standingGrant) ?? .member >= .manager
    }
}

extension Organizations: Organizers {
    /// Returns true for managers and owners, and for a user's own personal organization. It reads the
    /// ``EffectiveRole``, and the site's admin role does not count.
    ///
    /// If `view` is a transaction, its commit counts as an action of the user: see ``Membership/addedBy``.
    public func mayOrganize(
        _ user: UserID,
        for organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool {
        guard let role = try await role(of: user, in: organization, view), role >= .manager else { return false }
        if let transaction = view as? Transaction { try await transaction.recordAction(of: user, for: organization) }
        return true
    }

    /// Returns true for any role.
    public func isMember(
        _ user: UserID,
        of organization: OrganizationID,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool { try await role(of: user, in: organization, view) != nil }
}
