package import DomainCore
package import KVStore

extension Transaction {
    /// Records that a member has acted for an organization, and has thereby accepted the membership. The role applies
    /// even before that: see ``Membership/addedBy``.
    package func recordAction(of user: UserID, for organization: OrganizationID) async throws(TransactionError) {
        guard organization != .personal(user),
            let old = try await record(Membership.self, at: .members(organization).appending(user))?.record,
            old.addedBy != nil
        else { return }
        var membership = old
        membership.addedBy = nil
        try await save(membership, replacing: old)
    }
}
