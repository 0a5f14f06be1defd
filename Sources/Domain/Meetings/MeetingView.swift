import DomainAccounts
package import DomainCore
import DomainNotifications
package import KVStore

/// The caller of an operation, and the meeting that it concerns.
package enum MeetingCaller: Hashable, Sendable {
    case user(UserID, of: MeetingID)
    /// The holder of an invitation's link.
    case token(String)
    /// An attendee whom the calling code has already identified, as for an emailed reply. No credential is checked.
    case attendee(AttendeeID, of: MeetingID)
}

/// A meeting as one of its readers sees it.
package struct MeetingView: Sendable {
    package enum Role: Hashable, Sendable {
        /// A manager or an owner of the meeting's organization. Having created the meeting gives no rights.
        case organizer
        /// A member of the organization who may only read, and needs an invitation for the minutes and files.
        case staff
        case attendee
    }

    package var meeting: Meeting
    package var version: Timestamp
    package let role: Role
    /// The reader's own invitation. Organizers and staff may have one too.
    package var attendee: MeetingAttendee?
    /// The cluster time of the read.
    package let now: Instant

    /// The occurrence that is under way or comes next, and otherwise the last one.
    package var current: MeetingOccurrence { MeetingTimetable(meeting).current(at: now) }

    /// Whether the reader may see the minutes and files.
    var showsMinutes: Bool { role == .organizer || attendee != nil }

    /// Returns the view without the parts that its reader may not see. Its meeting must not be saved for such a reader.
    func redacted() -> MeetingView {
        guard !showsMinutes else { return self }
        var view = self
        view.meeting.minutes = nil
        view.meeting.attachments = []
        return view
    }
}

extension Meetings {
    /// Returns a meeting to one of its readers. While the meeting is hidden or its organization suspended, only the
    /// organization's members can read it.
    ///
    /// - Throws: `not-found`, also if the caller may not read it.
    package func view(as caller: MeetingCaller) async throws -> MeetingView {
        try await view(as: caller, in: services.database.snapshot())
    }

    package func view(as caller: MeetingCaller, in snapshot: Snapshot) async throws -> MeetingView {
        try await view(as: caller, in: snapshot, at: snapshot.timestamp.instant)
    }

    func view(as caller: MeetingCaller, in store: some RecordView, at now: Instant) async throws -> MeetingView {
        switch caller {
        case .user(let user, let id):
            let stored = try await store.meeting(id)
            let attendee = try await store.invitation(of: user, to: id)
            guard let role = try await role(of: user, in: stored.record, store) ?? attendee.map({ _ in .attendee })
            else { throw DomainError.notFound }
            if role == .attendee, try await store.isWithheld(stored.record) { throw DomainError.notFound }
            return MeetingView(
                meeting: stored.record,
                version: stored.version,
                role: role,
                attendee: attendee,
                now: now
            ).redacted()
        case .token(let token):
            guard let link = InvitationLink(token, tokens) else { throw DomainError.notFound }
            let view = try await view(as: .attendee(link.attendee, of: link.meeting), in: store, at: now)
            guard let found = view.attendee, try await link.isLatest(for: found, in: store) else {
                throw DomainError.notFound
            }
            return view
        case .attendee(let attendee, let id):
            let stored = try await store.meeting(id)
            let found = try await store.attendee(attendee, of: id)
            guard try await !store.isWithheld(stored.record), try await !store.isBlocked(attendee: found) else {
                throw DomainError.notFound
            }
            return MeetingView(
                meeting: stored.record,
                version: stored.version,
                role: .attendee,
                attendee: found,
                now: now
            )
        }
    }

    /// Returns the token with which the holder of an invitation's link reads another part of the same series.
    package func token(for other: MeetingID, _ view: MeetingView) -> String? {
        view.attendee.flatMap { InvitationLink(for: $0, to: other).token(tokens) }
    }

    /// Reads a meeting that the user is about to change.
    ///
    /// - Throws: `not-found`, or `forbidden` if the user may only read it.
    func organized(_ id: MeetingID, by user: UserID, in txn: Transaction) async throws -> MeetingView {
        let view = try await view(as: .user(user, of: id), in: txn, at: txn.now())
        guard view.role == .organizer else { throw DomainError.forbidden }
        return view
    }

    private func role(of user: UserID, in meeting: Meeting, _ store: some RecordView) async throws -> MeetingView.Role?
    {
        if try await organizers.mayOrganize(user, for: meeting.organization, in: store) { return .organizer }
        return try await organizers.isMember(user, of: meeting.organization, in: store) ? .staff : nil
    }
}

extension MeetingAttendee {
    /// Whether the person's data was erased, which leaves the name empty.
    package var isErased: Bool { name.isEmpty }
}

extension RecordView {
    /// - Throws: `not-found`.
    func meeting(_ id: MeetingID) async throws -> Stored<Meeting> {
        guard let found = try await storedMeeting(id) else {
            throw DomainError.notFound
        }
        return found
    }

    /// Returns an attendee, or the record into which theirs was merged.
    ///
    /// - Throws: `not-found`, also for an attendee who was removed or erased.
    func attendee(_ attendee: AttendeeID, of id: MeetingID) async throws -> MeetingAttendee {
        var found: MeetingAttendee? = try await record(at: MeetingKeys.attendee(attendee, of: id))?.record
        if let other = found?.mergedInto { found = try await record(at: MeetingKeys.attendee(other, of: id))?.record }
        guard let found, !found.isRemoved, !found.isErased else { throw DomainError.notFound }
        return found
    }

    /// Follows the index entry of a user or a guest. Also returns an attendee who was removed.
    func attendee(indexedAt key: DomainKey) async throws(TransactionError) -> MeetingAttendee? {
        guard let entry = try await record(MeetingIndexEntry.self, at: key)?.record, let id = entry.attendee else {
            return nil
        }
        return try await record(MeetingAttendee.self, at: MeetingKeys.attendee(id, of: entry.meeting))?.record
    }
}
