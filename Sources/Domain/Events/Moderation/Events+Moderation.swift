package import DomainAccounts
package import DomainCore
import DomainNotifications
import KVStore

/// Hiding events and approving organizers. Changes require an admin and are idempotent. Any caller may check
/// visibility.
extension Events {
    // MARK: Visibility

    /// Throws `not-found` if the event is hidden or a draft, unless the caller is an admin or one of its organizers.
    /// Reads nothing for a visible event.
    ///
    /// - Parameter actor: Nil for a visitor who has not signed in.
    package func requireVisible(_ event: Event, to actor: Actor?) async throws {
        guard event.isHidden, actor?.isAdmin != true else { return }
        guard let actor, try await organizers.mayOrganize(actor.user, event, in: services.database.snapshot()) else {
            throw DomainError.notFound
        }
    }

    /// Returns an event, or throws `not-found` if it does not exist or is hidden from the caller.
    @discardableResult
    package func event(_ id: EventID, visibleTo actor: Actor?) async throws -> Stored<Event> {
        let stored = try await event(id)
        try await requireVisible(stored.record, to: actor)
        return stored
    }

    /// Returns where each event appears.
    package func listings(of events: [Event], under policy: SecurityPolicy) async throws -> [Listing] {
        guard policy.listsApprovedOnly else { return events.map { Listing($0, isApproved: true) } }
        let approved = try await services.database.snapshot().approvedOrganizers(of: events)
        return events.map { Listing($0, isApproved: approved.contains($0.organizationID)) }
    }

    /// Returns where an event appears, for its organizers and admins.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`), or ``TransactionError``.
    package func listing(of id: EventID, under policy: SecurityPolicy, _ actor: Actor) async throws -> Listing {
        let event = try await event(id, visibleTo: actor).record
        if !actor.roles.contains(.admin),
            try await !organizers.mayOrganize(actor.user, event, in: services.database.snapshot())
        {
            throw DomainError.forbidden
        }
        return try await listings(of: [event], under: policy)[0]
    }

    /// Hides an event or shows it again. Its status does not change, but a hidden event takes no donations and sells no
    /// tickets. The organization's owners are notified, unless the event stays hidden with its organization.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`, `other-organizers`), or ``TransactionError``.
    package func setHidden(_ isHidden: Bool, _ id: EventID, _ actor: Actor) async throws -> Stored<Event> {
        try actor.require(.admin)
        let committed = try await services.database.transact { txn -> (event: Event, unchangedAt: Timestamp?) in
            let stored = try await find(id, in: txn)
            var event = stored.record
            guard event.isHiddenItself != isHidden else { return (event, stored.version) }
            if !isHidden, try await mustStayHidden(event, in: txn) {
                let detail = "This site belongs to one charity, so another organizer's event must be closed first."
                throw DomainError(.conflict, "other-organizers", detail)
            }
            txn.allowDiskReserve()
            event.isHiddenItself = isHidden
            try await saveVisibility(of: &event, replacing: stored, in: txn)
            if event.isHiddenWithOrganization { return (event, nil) }
            try await txn.notifyOwners(
                of: event.organizationID,
                isHidden ? Notices.eventHidden : Notices.eventShown,
                about: NoticeSubject("event", id.rawValue),
                facts: [NoticeArgument("event", .text(event.details.name))],
                at: services.now
            )
            return (event, nil)
        }
        return Stored(committed.value.event, version: committed.value.unchangedAt ?? committed.timestamp)
    }

    /// Returns whether the event would collect money into the bank account of a charity that is not its own.
    func mustStayHidden(_ event: Event, in txn: Transaction) async throws -> Bool {
        guard event.status == .open, let charity = try await txn.siteCharity() else { return false }
        return charity != event.organizationID
    }

    /// Saves the event, writes or deletes its open-cause markers in all its homes, and calls the observers.
    func saveVisibility(of event: inout Event, replacing stored: Stored<Event>, in txn: Transaction) async throws {
        event.made = event.made ?? stored.version.instant
        try await txn.save(event, replacing: stored.record)
        for home in try await txn.homes(of: event.id).all {
            let marker = EventKeys.openCause(event.id, event.currency, in: home)
            if event.acceptsDonations { txn.put(EventKeys.open, at: marker.bytes) } else { txn.delete(marker) }
        }
        try await notifyObservers(of: event, previousStatus: event.status, in: txn)
    }

    // MARK: Approvals

    /// Approves an organization, or a user's personal one, and notifies its owners. If the site lists only approved
    /// organizers, the events of the others are open only to visitors who have their link.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or ``TransactionError``.
    package func approve(_ organization: OrganizationID, _ actor: Actor) async throws {
        // An operator account has a personal organization, but no record.
        if organization != .personal(actor.user),
            try await services.database.snapshot().displayName(of: organization) == nil
        {
            throw DomainError.notFound
        }
        try await approve(existing: organization, actor)
    }

    /// Approves the organization of an event.
    package func approveOrganizer(of event: EventID, _ actor: Actor) async throws {
        try await approve(existing: self.event(event).record.organizationID, actor)
    }

    private func approve(existing organization: OrganizationID, _ actor: Actor) async throws {
        try actor.require(.admin)
        _ = try await services.database.transact { txn in
            let key = OrganizerApproval.key(organization)
            guard try await txn.get(key.bytes) == nil else { return }
            txn.put(OrganizerApproval(organization, by: actor.user, since: try await txn.now()), at: key)
            let subject = NoticeSubject("organization", organization.rawValue)
            try await txn.notifyOwners(
                of: organization,
                Notices.organizerApproved,
                about: subject,
                facts: [],
                at: services.now
            )
        }
    }

    /// Withdraws an approval, if there is one.
    package func withdrawApproval(of organization: OrganizationID, _ actor: Actor) async throws {
        try actor.require(.admin)
        _ = try await services.database.transact { txn in txn.delete(OrganizerApproval.key(organization)) }
    }

    /// Lists the approvals in the order of the organizations' ids.
    package func approvals(_ page: PageRequest, _ actor: Actor) async throws -> Page<Stored<OrganizerApproval>> {
        try actor.require(.admin)
        return try await services.database.snapshot().records(under: OrganizerApproval.all, page)
    }
}
