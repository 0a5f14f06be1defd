import DomainAccounts
import DomainConfiguration
package import DomainCore
package import DomainNotifications
import KVStore

/// Somebody to invite.
package enum MeetingInvitee: Hashable, Sendable {
    case user(username: String)
    /// A person who is invited by address, whether or not an account has that address.
    case guest(email: String, name: String)
}

/// The number of attendees with each answer.
package struct MeetingTally: Hashable, Sendable {
    package let invited: Int64
    package let accepted: Int64
    package let rejected: Int64
    package let maybe: Int64

    package var total: Int64 { invited + accepted + rejected + maybe }
}

extension Meetings {
    /// An invitation takes up to nine operations, so a request is committed in parts of this size. These are unrelated
    /// to the parts of a split series.
    private static let inviteesPerCommit = 100

    /// An invitee whose name was resolved.
    private struct Candidate {
        let user: UserID?
        let email: String?
        let name: String
        /// The key of the index entry that leads to their attendee record.
        let indexKey: DomainKey
    }

    // MARK: Inviting

    /// Invites users and guests. Those who are invited already stay as they are. The scope `series` adds the later
    /// parts of a split series.
    ///
    /// Everything that can be checked is checked before the first commit. If a later commit fails, the outcome is
    /// reported as unknown, and repeating the request invites the rest.
    ///
    /// - Parameter answer: Builds the response from the attendees, in the order of the request and without duplicates.
    /// - Throws: `not-found`, `forbidden`, `invalid`, `archived`, `illegal-transition`, `too-many-attendees`, or
    ///   ``GuestLimitReached`` if the user has invited too many guests today.
    package func invite(
        _ invitees: [MeetingInvitee],
        to id: MeetingID,
        by user: UserID,
        scope: MeetingScope = .series,
        once key: RequestKey?,
        answer: (Meeting, [MeetingAttendee]) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let subject = RequestSubject(.existingMeeting, id)
        let snapshot = try await services.database.snapshot()
        if let key, try await snapshot.get(key.place.bytes) != nil {
            // A rejected effect makes the recorded result replay, before any part is committed again.
            return try await requests.run(key, subject) { _ in throw DomainError.notFound }
        }
        let view = try await view(as: .user(user, of: id), in: snapshot)
        guard view.role == .organizer else { throw DomainError.forbidden }
        let later = scope == .series ? try await snapshot.parts(after: view.meeting) : []
        let parts = ([view.meeting] + later).filter { $0.isComing(at: view.now) && !$0.isHidden }.map(\.id)
        let first = parts.first ?? id
        guard parts.count > 1 else {
            return try await invite(invitees, to: first, by: user, .charged, in: snapshot, once: key, answer: answer)
        }
        _ = try await invite(invitees, to: first, by: user, .charged, in: snapshot, once: nil, answer: answer)
        do {
            for part in parts.dropFirst() {
                _ = try await invite(invitees, to: part, by: user, .free, in: snapshot, once: nil, answer: answer)
            }
            // The result is recorded last, so that repeating an interrupted request reaches the remaining parts.
            return try await invite(invitees, to: first, by: user, .free, in: snapshot, once: key, answer: answer)
        } catch {
            throw TransactionError.unknown
        }
    }

    /// Whether new guests count against the inviter's daily limit. They count once for a series.
    private enum GuestCharge { case charged, free }

    private func invite(
        _ invitees: [MeetingInvitee],
        to id: MeetingID,
        by user: UserID,
        _ charge: GuestCharge,
        in snapshot: Snapshot,
        once key: RequestKey?,
        answer: (Meeting, [MeetingAttendee]) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let subject = RequestSubject(.existingMeeting, id)
        let candidates = try await resolve(invitees, for: id, in: snapshot)
        let newGuests = try await countNewGuests(among: candidates, of: id, in: snapshot)
        let numbers = try await services.ids.mint(2 * candidates.count)
        var attendees: [MeetingAttendee] = []

        func inviteNextPart(in txn: Transaction) async throws -> (Meeting, [MeetingAttendee]) {
            let view = try await organized(id, by: user, in: txn)
            try view.meeting.requireScheduled()
            if try await txn.isWithheld(view.meeting) {
                throw DomainError.meetingStep("An admin has hidden this meeting.")
            }
            var guests = 0
            var part: [MeetingAttendee] = []
            var new: [AttendeeID] = []
            for index in candidates.indices.dropFirst(attendees.count).prefix(Self.inviteesPerCommit) {
                let (attendee, isNew) = try await add(candidates[index], as: numbers[index], to: view, by: user, txn)
                part.append(attendee)
                if isNew { new.append(attendee.id) }
                if isNew, attendee.user == nil { guests += 1 }
            }
            // The first part checks that all will fit. Each part pays for its own, so a retry does not pay twice.
            let needed = max(guests, attendees.isEmpty ? newGuests : 0)
            if charge == .charged { try await admit(guests: guests, needing: needed, of: user, at: view.now, in: txn) }
            if !new.isEmpty {
                try txn.add(Int64(new.count), to: MeetingKeys.count(.invited, of: id).bytes)
                let number = numbers[candidates.count + attendees.count]
                try announce(MeetingFact(.invited(new), of: view.meeting, number: number, by: user), in: txn)
            }
            return (view.meeting, try await snapshot.disclosed(part))
        }

        do {
            while candidates.count - attendees.count > Self.inviteesPerCommit {
                let part = try await services.database.transact { txn in try await inviteNextPart(in: txn).1 }.value
                attendees += part
            }
            let result = try await requests.run(key, subject) { txn in
                let (meeting, part) = try await inviteNextPart(in: txn)
                var seen: Set<AttendeeID> = []
                return answer(meeting, (attendees + part).filter { seen.insert($0.id).inserted })
            }
            if case .refused = result.conclusion, !attendees.isEmpty { throw TransactionError.unknown }
            return result
        } catch  where !attendees.isEmpty {
            throw TransactionError.unknown
        }
    }

    private func resolve(
        _ invitees: [MeetingInvitee],
        for id: MeetingID,
        in snapshot: Snapshot
    ) async throws -> [Candidate] {
        var errors = ValidationErrorCollector()
        if !MeetingLimits.inviteesPerRequest.contains(invitees.count) {
            errors.add("/attendees", "out-of-range", "must be 1 to 500 attendees")
        }
        try errors.finish()
        let users = try await snapshot.users(namedIn: invitees)
        var candidates: [Candidate] = []
        for (position, invitee) in invitees.enumerated() {
            switch invitee {
            case .user(let username):
                guard let user = Username(username).flatMap({ users[$0.folded] }) else {
                    errors.add("/attendees/\(position)/username", "unknown-user", "must be the name of a user")
                    continue
                }
                let key = MeetingKeys.invitation(to: id, of: user.id)
                candidates.append(Candidate(user: user.id, email: nil, name: user.profile.name, indexKey: key))
            case .guest(let email, let name):
                errors.check("/attendees/\(position)/name", name, characters: MeetingLimits.nameCharacters)
                if let rule = Profile.violatedRule(ofNewAddress: email) {
                    errors.add("/attendees/\(position)/email", "no-address", rule)
                }
                candidates.append(
                    Candidate(user: nil, email: email, name: name, indexKey: MeetingKeys.guest(email, of: id))
                )
            }
        }
        try errors.finish()
        var seen: Set<DomainKey> = []
        return candidates.filter { seen.insert($0.indexKey).inserted }
    }

    /// Returns the number of guests who were never invited, after checking that the meeting stays within
    /// ``MeetingLimits/attendees``. The capacity limits only acceptances, not invitations.
    private func countNewGuests(
        among candidates: [Candidate],
        of id: MeetingID,
        in snapshot: Snapshot
    ) async throws -> Int {
        let known = try await snapshot.entries(at: candidates.map(\.indexKey))
        let new = zip(candidates, known).filter { $1 == nil }.map(\.0)
        guard try await snapshot.tally(of: id).total + Int64(new.count) <= MeetingLimits.attendees else {
            let detail = "A meeting has at most \(MeetingLimits.attendees) attendees."
            throw DomainError(.conflict, "too-many-attendees", detail)
        }
        return new.count { $0.user == nil }
    }

    private func add(
        _ candidate: Candidate,
        as number: UInt64,
        to view: MeetingView,
        by inviter: UserID,
        _ txn: Transaction
    ) async throws -> (MeetingAttendee, isNew: Bool) {
        let known = try await txn.attendee(indexedAt: candidate.indexKey)
        if let known, !known.isRemoved { return (known, false) }
        // The person's other record counts only if they linked the two. Otherwise it would reveal their account.
        if let twin = try await txn.twin(user: candidate.user, email: candidate.email, in: view.meeting.id) {
            let isClaimed = twin.email.map(FoldedAddress.init) == candidate.email.map(FoldedAddress.init)
            if isClaimed || known?.mergedInto == twin.id { return (twin, false) }
        }
        // An attendee who was removed keeps their id, to which their messages and feedback belong.
        var attendee = MeetingAttendee(
            id: known?.id ?? AttendeeID(number),
            meeting: view.meeting.id,
            user: candidate.user,
            email: candidate.email,
            name: candidate.name,
            invitedBy: inviter,
            invitedAt: view.now
        )
        if let known {
            guard txn.level >= .renewedInvitationLinks else { throw DomainError.upgradeNotFinished }
            attendee.linkRevision = known.linkRevision + 1
        }
        if let user = candidate.user, try await txn.isErased(user) {
            throw DomainError.invalid("/attendees", "unknown-user", "must not name a user who has left")
        }
        try await txn.save(attendee, replacing: known)
        if known != nil { try await txn.supersedeWithdrawals(from: view.meeting) }
        txn.put(MeetingIndexEntry(view.meeting, attendee: attendee.id), at: candidate.indexKey)
        return (attendee, true)
    }

    /// Counts guests against the inviter's daily limit. Any user can create a meeting, so without the limit the
    /// platform would email their text to any number of strangers.
    private func admit(
        guests count: Int,
        needing needed: Int,
        of user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws {
        guard needed > 0 else { return }
        let allowance = Allowance(key: Table.guestAllowances.rows(of: user), limit: settings[.meetingGuestsPerDay])
        let remaining = try await allowance.remaining(at: now, txn)
        guard needed <= remaining.amount, try await allowance.take(count, at: now, txn) else {
            throw GuestLimitReached(wait: remaining.until.duration(since: now))
        }
    }

    // MARK: Reading and removing

    /// - Throws: `not-found`, also for a reader who is not an organizer.
    package func attendee(_ id: AttendeeID, of view: MeetingView) async throws -> MeetingAttendee {
        guard view.role == .organizer else { throw DomainError.notFound }
        let snapshot = try await services.database.snapshot()
        return try await snapshot.disclosed([snapshot.attendee(id, of: view.meeting.id)])[0]
    }

    /// Returns the delivery status of the latest invitation, change or cancellation that was emailed to each attendee.
    package func mailStatuses(of attendees: [MeetingAttendee]) async throws -> [MailStatus?] {
        try await services.database.snapshot().mailStatuses(attendees.map(\.mailTracking))
    }

    /// Removes an attendee and frees their place. The scope `series` also removes them from the earlier and later
    /// parts, but leaves users in archived ones. Idempotent.
    ///
    /// A guest without an account is erased eight days later, so they can also be removed from an archived meeting.
    ///
    /// - Throws: `not-found`, `forbidden`, `archived`.
    package func remove(
        _ attendee: AttendeeID,
        from id: MeetingID,
        by user: UserID,
        scope: MeetingScope = .series
    ) async throws {
        try await remove(attendee, fromPart: id, by: user)
        guard scope == .series else { return }
        do {
            try await remove(attendee, fromOtherPartsOf: id, by: user)
        } catch {
            throw TransactionError.unknown
        }
    }

    /// Reads each part after the removal from the one before, from which a split may just have copied the attendee.
    private func remove(_ attendee: AttendeeID, fromOtherPartsOf id: MeetingID, by user: UserID) async throws {
        var snapshot = try await services.database.snapshot()
        let meeting = try await snapshot.meeting(id).record
        let key = MeetingKeys.attendee(attendee, of: id)
        guard meeting.isSplit, let removed = try await snapshot.record(MeetingAttendee.self, at: key)?.record,
            removed.mergedInto == nil
        else { return }
        var next = try await snapshot.parts(of: meeting).first?.id
        while let part = next {
            let isArchived = try await snapshot.meeting(part).record.status == .archived
            if let same = try await snapshot.counterpart(of: removed, in: part), same.user == nil || !isArchived {
                try await remove(same.id, fromPart: part, by: user)
                snapshot = try await services.database.snapshot()
            }
            next = try await snapshot.meeting(part).record.next
        }
    }

    private func remove(_ attendee: AttendeeID, fromPart id: MeetingID, by user: UserID) async throws {
        let number = try await services.ids.mint(1)[0]
        let key = MeetingKeys.attendee(attendee, of: id)
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            let meeting = try await organized(id, by: user, in: txn).meeting
            let stored = try await txn.record(MeetingAttendee.self, at: key)?.record
            if stored == nil || stored?.user != nil { try meeting.requireNotArchived() }
            guard var found = stored else { throw DomainError.notFound }
            if found.isRemoved { return }
            let old = found
            found.isRemoved = true
            try await txn.save(found, replacing: old)
            try txn.add(-1, to: MeetingKeys.count(found.answer, of: id).bytes)
            try await GuestErasure.schedule(for: found, in: txn)
            // After the meeting, a removal only ends the attendee's access to its notes and files.
            guard meeting.status == .scheduled else { return }
            try announce(MeetingFact(.removed(attendee), of: meeting, number: number, by: user), in: txn)
        }
    }
}

extension Snapshot {
    /// Returns the users that the invitees name, by folded username. Unknown and erased ones are omitted.
    fileprivate func users(namedIn invitees: [MeetingInvitee]) async throws -> [String: User] {
        let names = invitees.compactMap { invitee -> Username? in
            guard case .user(let username) = invitee else { return nil }
            return Username(username)
        }
        let ids = try await userIDs(named: names).compactMap(\.self)
        let erased = try await erased(among: ids)
        let found = try await users(ids.filter { !erased.contains($0) }).compactMap(\.self)
        return Dictionary(found.map { ($0.username.folded, $0) }) { first, _ in first }
    }
}
