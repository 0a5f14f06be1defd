package import DomainCore
package import KVStore

/// A role that a user can exercise in an organization. It may be lower than the role of their ``Membership``.
package struct EffectiveRole: Hashable, Sendable {
    package let organization: OrganizationID
    package let user: UserID
    package fileprivate(set) var role: OrganizationRole
    /// See ``Membership/addedBy``.
    package let addedBy: UserID?

    package var isAccepted: Bool { addedBy == nil }

    fileprivate init(_ member: Membership) {
        organization = member.organization
        user = member.user
        role = member.role
        addedBy = member.addedBy
    }

    fileprivate init(personal user: UserID) {
        organization = .personal(user)
        self.user = user
        role = .owner
        addedBy = nil
    }
}

/// The only readers of memberships that may decide access. They return the same in a request, a feed, a job and an
/// email, except that a request with an organization's API key needs no second factor there. In a transaction, a
/// concurrent change of the role conflicts.
///
/// A membership records the role that a user was given, and a block or a missing second factor limits it. The limits
/// are applied when the role is read, because otherwise every added or removed factor would have to find and rewrite
/// the user's memberships. `Membership.role` and `User.roles` stay visible for the pages that show teams, and `make
/// lint` covers their other uses. Operator accounts cannot have a second factor, and keep their roles. Notifications
/// that were delivered before a role ended stay in the inbox.
extension RecordView {
    /// Returns a user's role in one organization, which may be their personal one.
    package func effectiveRole(
        of user: UserID,
        in organization: OrganizationID,
        for use: RoleUse = .access
    ) async throws(TransactionError) -> OrganizationRole? {
        var assigned = EffectiveRole(personal: user)
        if organization != .personal(user) {
            guard let member = try await membership(of: user, in: organization) else { return nil }
            assigned = EffectiveRole(member)
        }
        guard let role = try await effectiveRoles(from: [assigned], for: use).first?.role else { return nil }
        if role < assigned.role { ActingLogin.current?.noteWithheldRole(of: user) }
        return role
    }

    /// Returns a user's roles in all organizations but their personal one, in the order of the organizations' ids.
    package func effectiveRoles(
        of user: UserID,
        for use: RoleUse = .access
    ) async throws(TransactionError) -> [EffectiveRole] {
        try await effectiveRoles(from: memberships(of: user).map { EffectiveRole($0) }, for: use)
    }

    /// Returns the organizations in which a user acts as a manager or an owner, without their personal one.
    package func managedOrganizations(
        of user: UserID,
        for use: RoleUse = .access
    ) async throws(TransactionError) -> [OrganizationID] {
        try await effectiveRoles(of: user, for: use).filter { $0.role >= .manager }.map(\.organization)
    }

    /// Returns the users who can exercise a role in an organization, in the order of their ids.
    package func staff(
        of organization: OrganizationID,
        atLeast least: OrganizationRole,
        for use: RoleUse = .access
    ) async throws(TransactionError) -> [EffectiveRole] {
        var assigned = try await members(of: organization).map { EffectiveRole($0) }
        // A personal organization has no membership records.
        if assigned.isEmpty { assigned = [EffectiveRole(personal: UserID(organization.rawValue))] }
        return try await effectiveRoles(from: assigned.filter { $0.role >= least }, for: use)
            .filter { $0.role >= least }
    }

    /// Applies every rule that limits an assigned role. A blocked user has no role. A manager or an owner who lacks the
    /// second factor that the organization requires has only the role `member`. Each ``RoleUse`` but `access` waives
    /// one of these rules. A membership gives its role even before it is accepted.
    private func effectiveRoles(
        from assigned: [EffectiveRole],
        for use: RoleUse
    ) async throws(TransactionError) -> [EffectiveRole] {
        var roles = assigned
        if use.endsWithBlock {
            let blocks = try await lookUp(UserBlock.self, roles.map(\.user), at: UserBlock.key)
            roles.removeAll { blocks[$0.user] != nil }
        }
        guard use.needsSecondFactor else { return roles }
        let withheld = try await lackingSecondFactor(among: roles)
        for index in roles.indices where withheld.contains(roles[index]) { roles[index].role = .member }
        return roles
    }

    private func lackingSecondFactor(among roles: [EffectiveRole]) async throws(TransactionError) -> Set<EffectiveRole>
    {
        // An API key is a standing grant of its creator.
        var found = roles.filter {
            $0.role >= .manager && $0.organization != .personal($0.user)
                && $0.organization != ActingKey.current?.organization
        }
        let organizations = try await lookUp(Organization.self, found.map(\.organization), at: DomainKey.organization)
        found.removeAll { organizations[$0.organization]?.requiresSecondFactor != true }
        let factors = try await lookUp(SecondFactor.self, found.map(\.user), at: SecondFactor.key(of:))
        found.removeAll { factors[$0.user]?.isActive == true }
        // An operator account is not stored, and cannot have a second factor.
        let users = try await lookUp(User.self, found.map(\.user), at: DomainKey.user)
        return Set(found.filter { users[$0.user] != nil })
    }

    /// Reads the record of each distinct id. A snapshot takes one round trip for all of them.
    private func lookUp<ID: Hashable & Comparable, R: Record>(
        _ type: R.Type,
        _ ids: [ID],
        at key: (ID) -> DomainKey
    ) async throws(TransactionError) -> [ID: R] {
        let distinct = Set(ids).sorted()
        var found: [ID: R] = [:]
        if distinct.count > 1, let snapshot = self as? Snapshot {
            let records: [R?] = try await snapshot.optionalRecords(at: distinct.map(key))
            for (id, record) in zip(distinct, records) { found[id] = record }
        } else {
            for id in distinct { found[id] = try await record(type, at: key(id))?.record }
        }
        return found
    }
}
