import DomainAccounts
import DomainCore
import KVStore

/// A user and the guest with their confirmed address are one attendee.
///
/// The match is made when the user reads, so inviting an address does not reveal whether it has an account. Records are
/// linked or merged only when that person answers "accepted" or "maybe". Otherwise anybody could invite an address and
/// a username, and learn whether they belong to one person.
extension RecordView {
    func confirmedAddress(of id: UserID) async throws(TransactionError) -> FoldedAddress? {
        try await user(id).flatMap { $0.isEmailConfirmed ? $0.address : nil }
    }

    /// Returns a user's invitation, by username or by address, unless it was withdrawn.
    func invitation(of user: UserID, to id: MeetingID) async throws(TransactionError) -> MeetingAttendee? {
        if let own = try await attendee(indexedAt: MeetingKeys.invitation(to: id, of: user)), !own.isRemoved {
            return own
        }
        return try await twin(user: user, email: nil, in: id)
    }

    /// Returns the guest with a user's confirmed address, or the user with a guest's, if they are invited.
    func twin(user: UserID?, email: String?, in id: MeetingID) async throws(TransactionError) -> MeetingAttendee? {
        var key: DomainKey?
        if let user {
            key = try await confirmedAddress(of: user).map { MeetingKeys.guest($0.text, of: id) }
        } else if let email {
            key = try await userID(confirmed: FoldedAddress(email)).map { MeetingKeys.invitation(to: id, of: $0) }
        }
        guard let key, let found = try await attendee(indexedAt: key), !found.isRemoved else { return nil }
        return found
    }
}

extension Transaction {
    /// Removes the same person's second record. If that record had accepted, `old` becomes accepted and takes over the
    /// place in the meeting's capacity. Returns the record that remains.
    func mergeTwin(into old: MeetingAttendee) async throws -> MeetingAttendee {
        guard let twin = try await twin(user: old.user, email: old.email, in: old.meeting) else { return old }
        var kept = old
        var removed = twin
        removed.isRemoved = true
        removed.mergedInto = old.id
        removed.mergedLinkRevision = old.linkRevision
        if twin.answer == .accepted {
            kept.answer = .accepted
            kept.answeredSequence = twin.answeredSequence
            kept.isEntered = twin.isEntered
            removed.answer = old.answer
            try await save(kept, replacing: old)
        }
        try await save(removed, replacing: twin)
        try add(-1, to: MeetingKeys.count(removed.answer, of: old.meeting).bytes)
        return kept
    }

    /// Gives a guest's invitation to a user, who keeps it when their address changes. Returns the stored record.
    func claim(_ guest: MeetingAttendee, for user: UserID, in meeting: Meeting) async throws -> MeetingAttendee {
        let key = MeetingKeys.invitation(to: meeting.id, of: user)
        guard guest.user == nil, let oldKey = guest.indexKey, try await get(key.bytes) == nil else { return guest }
        var claimed = guest
        claimed.user = user
        try await save(claimed, replacing: guest)
        delete(oldKey)
        put(MeetingIndexEntry(meeting, attendee: guest.id), at: key)
        return claimed
    }
}
