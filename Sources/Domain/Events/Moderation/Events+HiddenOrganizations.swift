package import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

extension Events {
    /// The events per transaction. The number is small because each event has a marker in up to 64 homes and 64 slices.
    private static let sweepPageSize = 5

    /// Hides an organization, or a user's personal one, or shows it again. Notifies its owners. Requires an admin. Its
    /// events follow shortly afterwards, in ``hidingSweep``, and take money until then. Showing the organization leaves
    /// an event hidden if it was hidden separately, or if it is open and the site now belongs to another charity.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or ``TransactionError``.
    package func setHidden(_ isHidden: Bool, organization id: OrganizationID, _ actor: Actor) async throws {
        try actor.require(.admin)
        _ = try await services.database.transact { txn in
            let name = try await txn.displayName(of: id)
            if name == nil, try await !txn.userExists(UserID(id.rawValue)), try await !txn.isHidden(id) {
                throw DomainError.notFound
            }
            guard try await txn.setHidden(isHidden, id, by: actor.user, at: services.now) else { return }
            try await txn.notifyOwners(
                of: id,
                isHidden ? Notices.organizationHidden : Notices.organizationShown,
                about: NoticeSubject("organization", id.rawValue),
                facts: [NoticeArgument("organization", .text(name ?? ""))],
                at: services.now
            )
        }
    }

    /// Lists the hidden organizations in the order of their ids. Requires an admin.
    package func hiddenOrganizations(
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<Stored<HiddenOrganization>> {
        try actor.require(.admin)
        return try await services.database.snapshot().records(under: HiddenOrganization.all, page)
    }

    /// Copies an organization's state to its events. A new event reads that state in the commit that creates it.
    var hidingSweep: RightsSweep {
        RightsSweep("events") { holder, cursor, run in
            guard case .organization(let id) = holder else { return nil }
            let page = try await run.snapshot.events(of: [id], PageRequest(limit: Self.sweepPageSize, after: cursor))
            let events = page.items.map(\.record.id)
            return ({ try await copyVisibility(of: id, to: events, in: $0) }, page.next)
        }
    }

    private func copyVisibility(of organization: OrganizationID, to events: [EventID], in txn: Transaction) async throws
    {
        let isHidden = try await txn.isHidden(organization)
        for id in events {
            let stored = try await find(id, in: txn)
            var event = stored.record
            guard event.isHiddenWithOrganization != isHidden else { continue }
            event.isHiddenWithOrganization = isHidden
            if !isHidden, try await mustStayHidden(event, in: txn) { event.isHiddenItself = true }
            try await saveVisibility(of: &event, replacing: stored, in: txn)
        }
    }
}

extension DomainError {
    /// The request would send an email about a hidden event.
    package static let hiddenEvent = DomainError.invalid("/eventId", "hidden-event", "must not be a hidden event")
}
