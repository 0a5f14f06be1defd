import DomainAccounts
package import DomainCore
package import KVStore

extension Organizers {
    /// Returns whether a user is a manager or an owner of an event's organization or, for a personal event, is its
    /// owner.
    ///
    /// The result follows the user's current role, regardless of which user created the event.
    package func mayOrganize(
        _ user: UserID,
        _ event: Event,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool {
        guard let organization = event.organization else { return user == event.owner }
        return try await mayOrganize(user, for: organization, in: view)
    }

    /// Returns whether the things that a user has set up as an organizer of the event may keep running. It needs the
    /// same role as `mayOrganize`, but no second factor.
    package func upholdsGrants(
        of user: UserID,
        _ event: Event,
        in view: some RecordView
    ) async throws(TransactionError) -> Bool {
        guard let organization = event.organization else { return user == event.owner }
        return try await upholdsGrants(of: user, for: organization, in: view)
    }
}

extension Transaction {
    /// Records that a user has acted for the organizations of these events. See ``Membership/addedBy``.
    package func recordAction(of user: UserID, on events: [EventID]) async throws(TransactionError) {
        for id in events {
            guard let event = try await record(Event.self, at: EventKeys.event(id))?.record else { continue }
            try await recordAction(of: user, for: event.organizationID)
        }
    }
}
