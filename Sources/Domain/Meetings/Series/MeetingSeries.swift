import DomainAccounts
import DomainCore
import KVStore

/// The parts to which a request applies, in a series that was split by an edit of "this and following".
package enum MeetingScope: String, Hashable, Sendable, CaseIterable {
    /// Only the meeting that the request names.
    case part
    /// Invitations and edits also apply to the later parts that are still to come. Answers for the whole meeting and
    /// cancellations apply to all parts that are still to come. Removals and archiving apply to past parts too.
    case series

    package var name: String { rawValue }
}

/// The parts of a series that one reader may see. A meeting that was never split has one part.
///
/// Users do not know that "this and following" creates a second meeting, so the parts are shown as one series. Each
/// part keeps its own `UID` and attendees, because one list for all parts would widen the access to earlier ones. For
/// the same reason, an invitation never reaches an earlier part, whose minutes it would disclose.
///
/// An edit, an answer or a cancellation of several parts is one transaction. Invitations and removals commit part by
/// part, and can be repeated.
package struct MeetingSeries: Sendable {
    /// In the order of their dates, and never empty. Each has the reader's own invitation to that part.
    package let parts: [MeetingView]

    /// The part whose occurrence is under way or comes next, and otherwise the last one.
    package var current: MeetingView {
        let coming = parts.filter { $0.meeting.isComing(at: $0.now) && !$0.current.isCancelled }
        return coming.min { $0.current < $1.current } ?? parts[parts.count - 1]
    }
}

extension Meetings {
    /// - Throws: `not-found` unless the caller may read the part that they name.
    package func series(as caller: MeetingCaller) async throws -> MeetingSeries {
        let snapshot = try await services.database.snapshot()
        return try await series(of: view(as: caller, in: snapshot), as: caller, in: snapshot.remembering())
    }

    /// Checks access to each part separately, so an invitation to one part discloses no other.
    func series(of own: MeetingView, as caller: MeetingCaller, in store: some RecordView) async throws -> MeetingSeries
    {
        var parts: [MeetingView] = []
        for part in try await store.parts(of: own.meeting) {
            if part.id == own.meeting.id {
                parts.append(own)
            } else if case .user(let user, _) = caller {
                if let view = try await readable(as: .user(user, of: part.id), in: store, at: own.now) {
                    parts.append(view)
                }
            } else if let attendee = own.attendee, let same = try await store.counterpart(of: attendee, in: part.id),
                let view = try await readable(as: .attendee(same.id, of: part.id), in: store, at: own.now)
            {
                parts.append(view)
            }
        }
        return MeetingSeries(parts: parts)
    }

    private func readable(
        as caller: MeetingCaller,
        in store: some RecordView,
        at now: Instant
    ) async throws -> MeetingView? {
        do {
            return try await view(as: caller, in: store, at: now)
        } catch let error as DomainError where error == .notFound {
            return nil
        }
    }
}

extension Meeting {
    var isSplit: Bool { previous != nil || next != nil }

    /// Returns whether the meeting is scheduled and not over. Unlike the status, this does not wait for the timer.
    func isComing(at now: Instant) -> Bool { status == .scheduled && !MeetingTimetable(self).isOver(at: now) }
}

extension RecordView {
    /// Returns all parts of a meeting's series in order. Only `next` gives that order: `previous` skips parts that
    /// were inserted later.
    func parts(of meeting: Meeting) async throws -> [Meeting] {
        var first = meeting
        while let previous = first.previous { first = try await self.meeting(previous).record }
        return try await [first] + parts(after: first)
    }

    func parts(after meeting: Meeting) async throws -> [Meeting] {
        var parts: [Meeting] = []
        while let next = (parts.last ?? meeting).next { parts.append(try await self.meeting(next).record) }
        return parts
    }

    /// Returns the same person's invitation to another part, unless it was withdrawn.
    ///
    /// An address matches a username only if the person has linked them, so organizers learn nothing from the result.
    func counterpart(of attendee: MeetingAttendee, in id: MeetingID) async throws -> MeetingAttendee? {
        var candidates: [MeetingAttendee?] = [
            try await record(MeetingAttendee.self, at: MeetingKeys.attendee(attendee.id, of: id))?.record
        ]
        if let user = attendee.user {
            candidates.append(try await self.attendee(indexedAt: MeetingKeys.invitation(to: id, of: user)))
        }
        if let email = attendee.email {
            candidates.append(try await self.attendee(indexedAt: MeetingKeys.guest(email, of: id)))
            let claimed = try await twin(user: nil, email: email, in: id)
            if claimed?.email.map(FoldedAddress.init) == FoldedAddress(email) { candidates.append(claimed) }
        }
        for merged in candidates.compactMap({ $0?.mergedInto }) {
            candidates.append(try await record(MeetingAttendee.self, at: MeetingKeys.attendee(merged, of: id))?.record)
        }
        return candidates.compactMap(\.self).first { !$0.isRemoved && !$0.isErased }
    }
}
