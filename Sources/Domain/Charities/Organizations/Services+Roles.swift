package import DomainAccounts
package import DomainCore
import KVStore

extension Services {
    /// Requires a role in an organization, and returns the caller's. An admin counts as an owner. Callers that give
    /// admins no access pass an actor without roles. A user is the owner of their personal organization. A member's
    /// role is their ``EffectiveRole``, which a block or a missing second factor can withhold.
    ///
    /// - Throws: `not-found`, also for another user's personal organization; `forbidden`.
    @discardableResult
    package func require(
        _ role: OrganizationRole,
        in organization: OrganizationID,
        _ actor: Actor,
        _ view: some RecordView
    ) async throws -> OrganizationRole {
        if organization == .personal(actor.user) { return .owner }
        guard try await view.organization(organization) != nil else { throw DomainError.notFound }
        if actor.roles.contains(.admin) {
            // The work of an admin in their own team does not depend on the admin role.
            if let write = AdminWrite.current {
                let held = try await Organizations(self).role(of: actor.user, in: organization, view)
                if held.map({ $0 < role }) ?? true { write.noteUseOfRole() }
            }
            return .owner
        }
        guard let held = try await Organizations(self).role(of: actor.user, in: organization, view), held >= role else {
            throw DomainError.forbidden
        }
        return held
    }

    /// Requires an owner of an organization that is not a personal one. An admin counts as an owner.
    func requireOwner(of organization: OrganizationID, _ actor: Actor, _ txn: Transaction) async throws {
        if organization == .personal(actor.user) { throw DomainError.notFound }
        try await require(.owner, in: organization, actor, txn)
        try await txn.recordAction(of: actor.user, for: organization)
    }
}
