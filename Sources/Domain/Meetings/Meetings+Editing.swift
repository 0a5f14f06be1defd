internal import DomainAttachments
internal import DomainCalendar
internal import DomainCore
internal import KVStore

extension Meetings {
    /// A move by at least this many days corrects a mistyped year.
    private static let yearCorrectionDays = 300

    /// Gives a meeting new details, and returns what its attendees must be told.
    func apply(
        _ details: MeetingDetails,
        to meeting: inout Meeting,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> MeetingFact.Change? {
        let (before, old, new) = (meeting, meeting.details, try details.validated(at: txn.level))
        let (isSameEntry, keepsSlots) = (new.hasSameEntry(as: old), new.hasSameSlots(as: old))
        let isCorrection = try await isCorrection(of: before, to: new, at: now, in: txn)
        if !keepsSlots, !isCorrection, MeetingTimetable(before).hasBegun(at: now) {
            try meeting.requireScheduled()
            throw DomainError.meetingBegun
        }
        meeting.details = new
        if !keepsSlots || new.recurrence != old.recurrence {
            try await carry(before.changes, of: before, to: &meeting, at: now, in: txn)
        }
        if !isSameEntry || new.capacity != old.capacity || new.reminderMinutes != old.reminderMinutes {
            meeting.reopenIfUnfinished(at: now)
            if !isCorrection { try meeting.requireScheduled() }
        }
        if new.capacity != old.capacity { try await requireRoomForAccepted(in: meeting, txn) }
        if new.attachments != old.attachments {
            let owner = AttachmentOwner(.meeting, meeting.id)
            try await txn.bindAttachments(new.attachments, replacing: old.attachments, to: owner, by: user)
        }
        if isSameEntry {
            let topics: KeyValuePairs<MeetingTopic, Bool> = [
                .agenda: new.agenda != old.agenda, .minutes: new.minutes != old.minutes,
                .files: Set(new.attachments) != Set(old.attachments), .capacity: new.capacity != old.capacity,
            ]
            return .revision(topics, of: nil, at: txn.level)
        }
        meeting.sequence += 1
        if !keepsSlots || new.durationMinutes != old.durationMinutes { meeting.timeSequence = meeting.sequence }
        if !keepsSlots, txn.level >= .meetingRevisions {
            meeting.backdatedAt = MeetingTimetable(meeting).hasBegun(at: now) ? now : nil
        }
        return .changed(occurrence: nil)
    }

    /// Returns whether a new start corrects a mistyped one: the meeting was over when it was entered, or it is off by
    /// a year and no occurrence has begun since. Feedback shows that it did take place.
    private func isCorrection(
        of meeting: Meeting,
        to new: MeetingDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws -> Bool {
        guard new.start != meeting.start, !meeting.wasCancelled else { return false }
        let (timetable, enteredAt) = (MeetingTimetable(meeting), meeting.backdatedAt ?? meeting.createdAt)
        let days = abs(new.start.date.daysSince1970 - meeting.start.date.daysSince1970)
        let isWrongYear = days >= Self.yearCorrectionDays && timetable.first(from: enteredAt, to: now) == nil
        guard timetable.isOver(at: enteredAt) || isWrongYear else { return false }
        return try await txn.count(at: MeetingKeys.feedbackTotals(on: nil, of: meeting.id).count) == 0
    }

    private func requireRoomForAccepted(in meeting: Meeting, _ txn: Transaction) async throws {
        guard let capacity = meeting.capacity else { return }
        let accepted = try await txn.count(at: MeetingKeys.count(.accepted, of: meeting.id))
        guard accepted <= capacity else {
            throw DomainError(.conflict, "capacity-below-accepted", "\(accepted) attendees have accepted already.")
        }
    }

    /// Gives `target` those changes of single occurrences whose dates are in its series, and discards the others.
    ///
    /// - Parameter source: The meeting that has their notes: `target` before an edit, or its earlier part.
    func carry(
        _ changes: [OccurrenceChange],
        of source: Meeting,
        to target: inout Meeting,
        at now: Instant,
        in txn: Transaction
    ) async throws {
        target.changes = []
        let (before, series) = (MeetingTimetable(source), MeetingTimetable(target).series)
        var (operations, bytes) = (0, 0)
        for old in changes {
            var new = old
            new.occurrence = target.slot(onDateOf: old.occurrence)
            if new.start == new.occurrence { new.start = nil }
            let isKept = series.rule != nil && series.contains(new.occurrence)
            if isKept, new != OccurrenceChange(new.occurrence) { target.changes.append(new) }
            let from = MeetingKeys.notes(old.occurrence, of: source.id)
            let to = isKept ? MeetingKeys.notes(new.occurrence, of: target.id) : nil
            guard old.hasNotes, from != to else { continue }
            if let to, let notes = try await txn.record(OccurrenceNotes.self, at: from)?.record {
                txn.put(notes, at: to)
                (operations, bytes) = (operations + 2, bytes + notes.encoded.count)
            } else if let lost = before.occurrence(at: old.occurrence), !lost.isCancelled, lost.startsAt <= now {
                let detail = "The occurrence \(old.occurrence) has begun and has notes, so it must stay in the series."
                throw DomainError(.conflict, DomainError.meetingBegun.code, detail)
            }
            txn.delete(from)
            operations += 1
            guard operations <= TransactionLimits.operations / 2, bytes <= TransactionLimits.bytes / 2 else {
                throw DomainError.tooManyOccurrenceChanges
            }
        }
    }
}

extension Meeting {
    /// Undoes the end of a meeting that a change has given an occurrence that is still to come.
    mutating func reopenIfUnfinished(at now: Instant) {
        if status == .ended, !MeetingTimetable(self).isOver(at: now) { status = .scheduled }
    }
}
