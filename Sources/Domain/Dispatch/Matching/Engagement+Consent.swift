package import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

extension Engagement {
    package var namedUser: NamedUser { NamedUser(user, isAccepted ? .accepted : .invited) }

    /// Returns a fact about the associate's shift or distance, or nil while they are only invited.
    func discloseAvailability<Value>(_ value: Value) -> Value? { namedUser.disclose { _ in value } }

    /// Returns whose quota an email to the associate counts against: a manager's, until the associate has accepted.
    func mailCause(in snapshot: Snapshot) async throws -> MailCause {
        if isAccepted { return .recipient }
        if let invitedBy { return .account(invitedBy, for: organization) }
        let managers = try await snapshot.staff(of: organization, atLeast: .manager, for: .standingGrant)
        return .account(managers.first(where: \.isAccepted)?.user ?? user, for: organization)
    }
}

extension Transaction {
    /// Records a user's consent to an engagement, if it exists.
    func acceptEngagement(of user: UserID, in organization: OrganizationID) async throws {
        guard let old = try await engagement(of: user, in: organization), !old.isAccepted else { return }
        var accepted = old
        accepted.isAccepted = true
        try await save(accepted, replacing: old)
    }

    /// Accepts a user's engagement when they begin a shift, if they have only one. A shift counts for all
    /// organizations, so with several engagements it does not show consent to any of them.
    func acceptOnlyEngagement(of user: UserID) async throws {
        let all = try await allRecords(Engagement.self, under: MatchingKeys.engagements(of: user))
        if all.count == 1 { try await acceptEngagement(of: user, in: all[0].record.organization) }
    }
}

extension DispatchCapability: InvitationProvider {
    package static let invitationKind = Invitation.Kind.engagement

    package static func invitationSource(_ registry: ServiceRegistry) -> any InvitationSource {
        EngagementInvitations(database: registry.services.database, associates: registry[Associates.self])
    }
}

/// Declining an engagement leaves the organization, which then cannot engage the user again until they allow it.
private struct EngagementInvitations: InvitationSource {
    let database: Database
    let associates: Associates

    func invitations(of user: UserID, _ page: PageRequest, in snapshot: Snapshot) async throws -> Page<Invitation> {
        try await snapshot.records(Engagement.self, under: MatchingKeys.engagements(of: user), page).invitations {
            found in
            let id = found.record.organization
            guard !found.record.isAccepted, try await !snapshot.isSuspended(id) else { return nil }
            return try await snapshot.displayName(of: id).map { Invitation(to: id, of: id, title: $0) }
        }
    }

    func accept(_ subject: UInt64, _ actor: Actor) async throws {
        let organization = OrganizationID(subject)
        _ = try await database.transact { txn in
            guard try await txn.engagement(of: actor.user, in: organization) != nil else { throw DomainError.notFound }
            try await txn.acceptEngagement(of: actor.user, in: organization)
        }
    }

    func decline(_ subject: UInt64, _ actor: Actor) async throws {
        let found = try await database.snapshot().engagement(of: actor.user, in: OrganizationID(subject))
        guard let found, !found.isAccepted else { return }
        try await associates.dismiss(actor.user, from: found.organization, by: actor.user)
    }
}
