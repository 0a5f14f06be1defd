package import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

extension Meetings {
    /// Returns a meeting for an admin who reviews it. `reference` is the meeting's id or an invitation's token.
    ///
    /// - Throws: `forbidden`, `not-found`.
    package func reported(_ reference: String, _ actor: Actor) async throws -> Meeting {
        guard actor.isAdmin else { throw DomainError.forbidden }
        guard let id = InvitationLink(reference, tokens)?.meeting ?? MeetingID(reference) else {
            throw DomainError.notFound
        }
        return try await services.database.snapshot().meeting(id).record
    }

    /// Hides all parts of a meeting's series from their attendees, or shows them again. Idempotent. Nobody is notified,
    /// and the notifications that were dropped while they were hidden are not sent later.
    ///
    /// - Throws: `forbidden`, `not-found`.
    package func setHidden(_ isHidden: Bool, _ id: MeetingID, _ actor: Actor) async throws {
        guard actor.isAdmin else { throw DomainError.forbidden }
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            for old in try await txn.parts(of: txn.meeting(id).record) where old.isHidden != isHidden {
                var part = old
                part.isHidden = isHidden
                try await txn.save(part, replacing: old)
            }
        }
    }

    /// Reads a meeting that an admin is about to cancel. The admin role alone does not show its minutes.
    func moderated(_ id: MeetingID, by admin: UserID, in txn: Transaction) async throws -> MeetingView {
        let stored = try await txn.meeting(id)
        let isOrganizer = try await txn.effectiveRole(of: admin, in: stored.record.organization) ?? .member >= .manager
        if !isOrganizer { AdminWrite.current?.noteUseOfRole() }
        let role: MeetingView.Role = isOrganizer ? .organizer : .staff
        let now = try await txn.now()
        return MeetingView(meeting: stored.record, version: stored.version, role: role, attendee: nil, now: now)
    }
}

extension RecordView {
    /// Returns whether a meeting is hidden or its organization is suspended. Only the organization's members can then
    /// read the meeting, and an attendee is notified only of their removal or of the whole meeting's cancellation.
    func isWithheld(_ meeting: Meeting) async throws(TransactionError) -> Bool {
        if meeting.isHidden { return true }
        return try await isSuspended(meeting.organization)
    }

    /// Returns whether an attendee is a blocked user, or a guest whose address a blocked user has confirmed.
    func isBlocked(attendee: MeetingAttendee) async throws(TransactionError) -> Bool {
        var user = attendee.user
        if user == nil, let email = attendee.email { user = try await userID(confirmed: FoldedAddress(email)) }
        guard let user else { return false }
        return try await isBlocked(user)
    }
}
