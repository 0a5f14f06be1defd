package import DomainCore
package import KVStore

/// The checks that a ``Grant`` makes at each use. In a transaction, a concurrent change of the right conflicts.
extension RecordView {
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

    /// Returns whether something that a user has set running may still reach people in an organization's name.
    package func mayPublish(_ author: UserID, for organization: OrganizationID) async throws(TransactionError) -> Bool {
        let role = try await effectiveRole(of: author, in: organization, for: .standingGrant)
        guard let role, role >= .manager else { return false }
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
