import DomainAccounts
package import DomainCore
import DomainNotifications
package import KVStore

extension Events {
    /// Gives an event to another organization. Its id, links and ticket types stay. Repeating it changes nothing.
    ///
    /// A ``Dependent`` that blocks the ``EventMove`` prevents it, such as a gift, a ticket order or a meeting.
    ///
    /// - Parameter user: An owner of the present organization, and a manager of the new one.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `event-in-use`, `organization-hidden`), or
    ///   ``TransactionError``.
    package func move(_ id: EventID, to organization: OrganizationID, by user: UserID) async throws -> Stored<Event> {
        let committed = try await services.database.transact { txn -> (event: Event, unchangedAt: Timestamp?) in
            let stored = try await find(id, for: user, in: txn)
            var event = stored.record
            guard event.organizationID != organization else { return (event, stored.version) }
            try await authorizeMove(of: event, to: organization, by: user, in: txn)
            if let binding = try await binding(of: event, in: txn) {
                throw DomainError(.conflict, "event-in-use", "It cannot be moved, because it already has \(binding).")
            }
            // Without gifts, the two parts cancel out, but only one of them would move along.
            for key in OfflineCounters.keys(of: id, event.organizationID) { txn.delete(key) }
            event.organization = organization
            event.isHiddenWithOrganization = false
            try await saveVisibility(of: &event, replacing: stored, in: txn)
            try await services.recordSensitive(
                .eventMoved,
                by: user,
                for: stored.record.organizationID,
                event: id,
                in: txn
            )
            try await log(.eventMovedIn, of: event, by: user, in: txn)
            try await notifyWebhooks(.eventUpdated, event, in: txn)
            return (event, nil)
        }
        return Stored(committed.value.event, version: committed.value.unchangedAt ?? committed.timestamp)
    }

    /// Returns the name of the records that prevent a move, like "gifts", or nil if the event can be moved.
    package func binding(of event: Event) async throws -> String? {
        try await services.database.transact { try await binding(of: event, in: $0) }.value
    }

    private func authorizeMove(
        of event: Event,
        to organization: OrganizationID,
        by user: UserID,
        in txn: Transaction
    ) async throws {
        guard try await txn.effectiveRole(of: user, in: event.organizationID) == .owner else {
            throw DomainError(.forbidden, DomainError.forbidden.code, "Only an owner of its organization can move it.")
        }
        guard try await txn.organization(organization) != nil,
            try await organizers.mayOrganize(user, for: organization, in: txn)
        else { throw DomainError.invalid("/organizationId", "invalid", "must be an organization that you manage") }
        if let charity = try await txn.siteCharity(), charity != organization { throw DomainError.siteOfOneCharity }
        try await txn.requireNotHidden(event.organizationID)
        try await txn.requireNotHidden(organization)
    }

    private func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await dependents.of(EventMove(event: event, txn: txn)).first { $0.effect == .blocks }?.kind
    }
}

extension RecordView {
    /// Returns whether any key has this prefix.
    package func hasRows(under prefix: DomainKey) async throws(TransactionError) -> Bool {
        let rows = ListCursor(pageSize: 1) { page throws(TransactionError) in try await entries(under: prefix, page) }
        return try await !rows.isEmpty()
    }
}

extension DomainError {
    static let siteOfOneCharity = DomainError(
        .forbidden,
        DomainError.forbidden.code,
        "This site belongs to one charity. Only its team can create causes and events, and only for that charity."
    )
}
