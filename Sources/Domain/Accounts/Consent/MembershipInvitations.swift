package import DomainCore
import KVStore

extension Membership {
    package var namedUser: NamedUser { NamedUser(user, addedBy == nil ? .accepted : .invited) }
}

extension AccountsCapability: InvitationProvider {
    package static let invitationKind = Invitation.Kind.membership

    package static func invitationSource(_ registry: ServiceRegistry) -> any InvitationSource {
        MembershipInvitations(services: registry.services)
    }
}

/// Memberships that an owner or an admin has added. The role applies at once, and the member's first action for the
/// organization also accepts it. Declining one leaves the organization.
private struct MembershipInvitations: InvitationSource {
    let services: Services

    func invitations(of user: UserID, _ page: PageRequest, in snapshot: Snapshot) async throws -> Page<Invitation> {
        try await snapshot.records(Membership.self, under: .memberships(user), page).invitations { found in
            guard found.record.namedUser.consent == .invited, try await !snapshot.isSuspended(found.record.organization)
            else { return nil }
            let organization = try await snapshot.organization(found.record.organization)
            return organization.map { Invitation(to: $0.id, of: $0.id, title: $0.name) }
        }
    }

    func accept(_ subject: UInt64, _ actor: Actor) async throws {
        _ = try await services.database.transact { txn in
            guard let found = try await membership(subject, actor, txn) else { throw DomainError.notFound }
            try await txn.recordAction(of: actor.user, for: found.organization)
        }
    }

    func decline(_ subject: UInt64, _ actor: Actor) async throws {
        let found = try await membership(subject, actor, services.database.snapshot())
        guard let found, found.namedUser.consent == .invited else { return }
        try await Organizations(services).remove(actor.user, from: found.organization, actor)
    }

    private func membership(_ subject: UInt64, _ actor: Actor, _ view: some RecordView) async throws -> Membership? {
        try await view.record(at: .members(OrganizationID(subject)).appending(actor.user))?.record
    }
}
