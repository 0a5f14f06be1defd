package import DomainCalendar
package import DomainCore
import KVStore

/// An attendee's answer to an invitation.
package struct MeetingReply: Hashable, Sendable {
    package let answer: MeetingAnswer
    /// Nil for the whole meeting.
    package let occurrence: LocalDateTime?
    /// The sequence of the meeting that the attendee saw. Nil counts as the current one.
    package let sequence: UInt64?
    /// A message to the organizers.
    package var note: String?
    package var locale: AttendeeLocale?

    package init(answer: MeetingAnswer, occurrence: LocalDateTime? = nil, sequence: UInt64? = nil) {
        self.answer = answer
        self.occurrence = occurrence
        self.sequence = sequence
    }
}

extension Meetings {
    /// Records an answer. Repeating it changes nothing. An answer for one occurrence of a series neither takes nor
    /// frees a place.
    ///
    /// The transaction reads the meeting but does not write it, and takes a place by a bounded addition. Answers
    /// therefore do not conflict with each other, and a concurrent change of the capacity or the time restarts them.
    ///
    /// - Throws: `not-found`, also for a reader who is not invited; `invalid`, `full`, `meeting-changed`, `archived`,
    ///   `illegal-transition`.
    @discardableResult package func answer(
        _ reply: MeetingReply,
        as caller: MeetingCaller,
        scope: MeetingScope = .series
    ) async throws -> MeetingView {
        try await record(reply) { txn, numbers in
            var view = try await view(as: caller, in: txn, at: txn.now())
            let others = try await otherParts(answeredBy: reply, scope, of: view, as: caller, in: txn).filter {
                $0.attendee != nil
            }
            for part in others {
                let number = try await services.ids.mint(1)[0]
                var whole = MeetingReply(answer: reply.answer)
                whole.locale = reply.locale
                _ = try await apply(whole, as: caller, part, number: number, in: txn)
            }
            if others.isEmpty || view.meeting.isComing(at: view.now) {
                view.attendee = try await apply(reply, as: caller, view, number: numbers[0], in: txn)
            }
            guard let attendee = view.attendee else { throw DomainError.notFound }
            if let note = reply.note, !note.isEmpty {
                try await add(
                    AttendeeMessage(numbers[1], note, from: attendee, at: view.now),
                    to: view.meeting,
                    in: txn
                )
            }
            return view
        }
    }

    /// Records an answer that an organizer has received in another way, and notifies the attendee.
    ///
    /// - Returns: The organizer's view, with that attendee.
    /// - Throws: As ``answer(_:as:scope:)``, and `forbidden`.
    @discardableResult package func enter(
        _ reply: MeetingReply,
        for attendee: AttendeeID,
        of id: MeetingID,
        by user: UserID,
        scope: MeetingScope = .series
    ) async throws -> MeetingView {
        let snapshot = try await services.database.snapshot()
        return try await record(reply) { txn, numbers in
            var view = try await organized(id, by: user, in: txn)
            var own = try await txn.attendee(attendee, of: id)
            let others = try await otherParts(answeredBy: reply, scope, of: view, as: .user(user, of: id), in: txn)
            for part in others {
                guard let same = try await txn.counterpart(of: own, in: part.meeting.id) else { continue }
                let whole = MeetingReply(answer: reply.answer)
                let number = try await services.ids.mint(1)[0]
                _ = try await apply(whole, to: same, enteredBy: user, part, number: number, in: txn)
            }
            if others.isEmpty || view.meeting.isComing(at: view.now) {
                own = try await apply(reply, to: own, enteredBy: user, view, number: numbers[0], in: txn)
            }
            view.attendee = try await snapshot.disclosed([own]).first
            return view
        }
    }

    private func otherParts(
        answeredBy reply: MeetingReply,
        _ scope: MeetingScope,
        of view: MeetingView,
        as caller: MeetingCaller,
        in txn: Transaction
    ) async throws -> [MeetingView] {
        guard scope == .series, reply.occurrence == nil else { return [] }
        return try await series(of: view, as: caller, in: txn).parts.filter {
            $0.meeting.id != view.meeting.id && $0.meeting.isComing(at: view.now)
        }
    }

    /// Records the caller's own answer in one part.
    private func apply(
        _ reply: MeetingReply,
        as caller: MeetingCaller,
        _ view: MeetingView,
        number: UInt64,
        in txn: Transaction
    ) async throws -> MeetingAttendee {
        guard var attendee = view.attendee else { throw DomainError.notFound }
        if reply.answer != .rejected { attendee = try await txn.mergeTwin(into: attendee) }
        if case .user(let user, _) = caller, reply.answer != .rejected {
            attendee = try await txn.claim(attendee, for: user, in: view.meeting)
        }
        return try await apply(reply, to: attendee, enteredBy: nil, view, number: number, in: txn)
    }

    private func record(
        _ reply: MeetingReply,
        _ body: (Transaction, _ numbers: [UInt64]) async throws -> MeetingView
    ) async throws -> MeetingView {
        guard reply.answer != .invited else {
            throw DomainError.invalid("/answer", "invalid", "must be one of accepted, rejected, maybe")
        }
        let numbers = try await services.ids.mint(2)
        do {
            return try await services.database.transact { try await body($0, numbers) }.value
        } catch TransactionError.refused(.boundReached, _) {
            throw DomainError.meetingFull
        }
    }

    private func apply(
        _ reply: MeetingReply,
        to old: MeetingAttendee,
        enteredBy organizer: UserID?,
        _ view: MeetingView,
        number: UInt64,
        in txn: Transaction
    ) async throws -> MeetingAttendee {
        let meeting = view.meeting
        try meeting.requireScheduled()
        let seen = min(reply.sequence ?? meeting.sequence, meeting.sequence)
        if seen < meeting.timeSequence(for: reply.occurrence) { throw DomainError.meetingChanged }
        let occurrence = try meeting.occurrence(answeredBy: reply)
        let confirmsEntry = organizer == nil && old.isEntered(for: occurrence)
        var attendee = old
        if let new = reply.locale {
            attendee.locale = AttendeeLocale(
                language: new.language ?? old.locale?.language,
                timeZone: new.timeZone ?? old.locale?.timeZone
            )
        }
        if old.hasGiven(reply.answer, for: occurrence, seen: seen, in: meeting), !confirmsEntry {
            if attendee != old { try await txn.save(attendee, replacing: old) }
            return attendee
        }
        attendee.give(reply.answer, for: occurrence, seen: seen, isEntered: organizer != nil, in: meeting, at: view.now)
        try await txn.put(attendee, replacing: old, in: meeting)
        let change: MeetingFact.Change =
            organizer == nil
            ? .answered(old.id, reply.answer, occurrence: occurrence) : .entered(old.id, occurrence: occurrence)
        try announce(MeetingFact(change, of: meeting, number: number, by: organizer ?? old.user), in: txn)
        return attendee
    }
}

extension Meeting {
    /// Returns the occurrence of a series that a reply is about, or nil if it is about the whole meeting.
    fileprivate func occurrence(answeredBy reply: MeetingReply) throws(DomainError) -> LocalDateTime? {
        guard let local = reply.occurrence else { return nil }
        guard let found = MeetingTimetable(self).occurrence(at: local) else { throw .unknownOccurrence }
        guard !found.isCancelled else { throw .meetingStep("This occurrence is cancelled.") }
        return recurrence == nil ? nil : local
    }
}

extension MeetingAttendee {
    fileprivate func hasGiven(
        _ new: MeetingAnswer,
        for occurrence: LocalDateTime?,
        seen: UInt64,
        in meeting: Meeting
    ) -> Bool {
        guard currentAnswer(for: occurrence, in: meeting) == new else { return false }
        if occurrence != nil { return exception(for: occurrence) != nil }
        // Repeating the answer for a series confirms the occurrences that were moved in between.
        return !meeting.changes.compactMap(\.timeSequence).contains { answeredSequence < $0 && $0 <= seen }
    }

    /// Makes the occurrences that were held keep their answer, before the series gets another one.
    private mutating func keepHeldAnswers(replacedBy new: MeetingAnswer, in meeting: Meeting, at now: Instant) {
        guard meeting.recurrence != nil, answer != .invited else { return }
        let answered = Set(occurrenceAnswers.map(\.occurrence.date))
        let kept = MeetingTimetable(meeting).held(by: now, limit: MeetingLimits.exceptions).filter { held in
            held.endsAt > invitedAt && !answered.contains(held.occurrence.date)
                && (answer != new || answeredSequence < meeting.timeSequence(for: held.occurrence))
        }
        let all =
            occurrenceAnswers
            + kept.map { OccurrenceAnswer($0.occurrence, answer, sequence: answeredSequence, isEntered: isEntered) }
        occurrenceAnswers = all.sorted { $0.occurrence < $1.occurrence }.suffix(MeetingLimits.exceptions)
    }

    /// Lets a new answer for the series replace the outdated answers for occurrences that were not held.
    private mutating func dropOutdatedAnswers(in meeting: Meeting, at now: Instant) {
        let timetable = MeetingTimetable(meeting)
        occurrenceAnswers.removeAll { own in
            guard own.sequence < meeting.timeSequence(for: own.occurrence) else { return false }
            return timetable.occurrence(at: meeting.slot(onDateOf: own.occurrence))?.endsAt ?? .latest > now
        }
    }

    /// - Parameter seen: The sequence that the attendee saw. The answer is outdated for occurrences that moved later.
    fileprivate mutating func give(
        _ new: MeetingAnswer,
        for occurrence: LocalDateTime?,
        seen: UInt64,
        isEntered: Bool,
        in meeting: Meeting,
        at now: Instant
    ) {
        guard let occurrence else {
            keepHeldAnswers(replacedBy: new, in: meeting, at: now)
            dropOutdatedAnswers(in: meeting, at: now)
            answer = new
            answeredSequence = seen
            answeredAt = now
            self.isEntered = isEntered
            return
        }
        occurrenceAnswers.removeAll { $0.occurrence.date == occurrence.date }
        if occurrenceAnswers.count >= MeetingLimits.exceptions { occurrenceAnswers.removeFirst() }
        let position = occurrenceAnswers.count { $0.occurrence < occurrence }
        occurrenceAnswers.insert(
            OccurrenceAnswer(occurrence, new, sequence: meeting.sequence, isEntered: isEntered),
            at: position
        )
    }
}

extension Transaction {
    /// Writes an attendee and moves them between the counts of answers. The commit is refused if no place is left.
    func put(_ attendee: MeetingAttendee, replacing old: MeetingAttendee, in meeting: Meeting) async throws {
        try await save(attendee, replacing: old)
        guard attendee.answer != old.answer, !attendee.isRemoved else { return }
        let ceiling = attendee.answer == .accepted ? meeting.capacity.map { Int64($0) } : nil
        try add(-1, to: MeetingKeys.count(old.answer, of: meeting.id).bytes)
        try add(1, to: MeetingKeys.count(attendee.answer, of: meeting.id).bytes, ceiling: ceiling)
    }
}
