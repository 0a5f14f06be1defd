package import DomainCore
package import KVStore

extension FeatureLevel {
    /// Hidden organizations, sweeps after a change of rights, and notices to former members.
    package static let endedRights: FeatureLevel = 4
}

/// The checks that a ``Grant`` makes at each use. In a transaction, a concurrent change of the right conflicts.
extension RecordView {
    /// Returns the role that a user can exercise now. A blocked user keeps their memberships, but has no role.
    /// A caller without the second factor that the organization requires is door staff.
    package func presentRole(
        of user: UserID,
        in organization: OrganizationID
    ) async throws(TransactionError) -> OrganizationRole? {
        var role: OrganizationRole? = .owner
        if organization != .personal(user) {
            role = try await record(Membership.self, at: .members(organization).appending(user))?.record.role
        }
        guard let role, try await !isBlocked(user) else { return nil }
        guard role >= .manager, let login = ActingLogin.current else { return role }
        return try await login.withholdsRole(of: user, in: organization, self) ? .member : role
    }

    /// Returns the organizations whose records a user's export may show, including their personal one.
    ///
    /// It ignores a block, which does not end the right to an export. An admin then makes it.
    package func exportableOrganizations(of user: UserID) async throws(TransactionError) -> Set<OrganizationID> {
        Set(try await memberships(of: user).filter { $0.role >= .manager }.map(\.organization) + [.personal(user)])
    }

    package func isHidden(_ organization: OrganizationID) async throws(TransactionError) -> Bool {
        try await get(HiddenOrganization.key(organization).bytes) != nil
    }

    /// Returns whether an organization may not address the public: it is hidden, or all who run it are blocked.
    ///
    /// Managers who never accepted do not count, or adding a stranger would keep an organization running.
    package func isSuspended(_ organization: OrganizationID) async throws(TransactionError) -> Bool {
        if try await isHidden(organization) { return true }
        let members = try await members(of: organization)
        // A personal organization has no membership records.
        if members.isEmpty { return try await isBlocked(UserID(organization.rawValue)) }
        let managers = members.filter { $0.role >= .manager && $0.addedBy == nil }
        for manager in managers where try await !isBlocked(manager.user) { return false }
        return !managers.isEmpty
    }

    /// Returns the managers and owners of an organization.
    package func managers(of organization: OrganizationID) async throws(TransactionError) -> [UserID] {
        let members = try await members(of: organization)
        // A personal organization has no membership records.
        return members.isEmpty ? [UserID(organization.rawValue)] : members.filter { $0.role >= .manager }.map(\.user)
    }

    /// Returns whether something that a user has set running may still reach people in an organization's name.
    package func mayPublish(_ author: UserID, for organization: OrganizationID) async throws(TransactionError) -> Bool {
        guard let role = try await presentRole(of: author, in: organization), role >= .manager else { return false }
        return try await !isHidden(organization)
    }

    /// Throws `organization-hidden` if an admin has hidden the organization.
    package func requireNotHidden(_ organization: OrganizationID) async throws {
        guard try await isHidden(organization) else { return }
        throw DomainError(
            .forbidden,
            "organization-hidden",
            "An admin has hidden this organization. Contact the people who run this site."
        )
    }
}

extension Snapshot {
    /// Returns the users who are not blocked, in the same order, with one round trip.
    package func unblocked(_ users: [UserID]) async throws(TransactionError) -> [UserID] {
        if users.isEmpty { return [] }
        return zip(users, try await entries(at: users.map(UserBlock.key))).filter { $1 == nil }.map(\.0)
    }
}
