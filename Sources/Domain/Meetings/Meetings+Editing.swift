import DomainAttachments
import DomainCalendar
import DomainCore
import KVStore

extension Meetings {
    /// A move by at least this many days corrects a mistyped year.
    private static let yearCorrectionDays = 300

    /// Gives a meeting new details, and returns the change to announce to its attendees, if any. Once the meeting has
    /// begun, its start, time zone and rhythm (its *slots*) are fixed, unless the edit corrects a mistyped start. Its
    /// *entry* is what attendees' calendars show: its times, name, location and link.
    func apply(
        _ details: MeetingDetails,
        to meeting: inout Meeting,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    ) async throws -> MeetingFact.Change? {
        let before = meeting
        let old = meeting.details
        let new = try details.validated()
        let isSameEntry = new.hasSameEntry(as: old)
        let keepsSlots = new.hasSameSlots(as: old)
        let isCorrection = try await isCorrection(of: before, to: new, at: now, in: txn)
        if !keepsSlots, !isCorrection, MeetingTimetable(before).hasBegun(at: now) {
            try meeting.requireScheduled()
            throw DomainError.meetingBegun
        }
        meeting.details = new
        if keepsSlots {
            meeting.keepHeldDetails(of: before, at: now, in: txn)
        } else {
            meeting.discardHeldDetails(in: txn)
        }
        try meeting.requireChangesWithinLimits()
        if !keepsSlots || new.recurrence != old.recurrence {
            try await carry(before.changes, of: before, from: before.start, to: &meeting, at: now, in: txn)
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
            return .revision(topics, of: nil)
        }
        meeting.sequence += 1
        if !keepsSlots || new.durationMinutes != old.durationMinutes { meeting.timeSequence = meeting.sequence }
        if !keepsSlots { meeting.backdatedAt = MeetingTimetable(meeting).hasBegun(at: now) ? now : nil }
        guard let dropped = meeting.firstOccurrenceDropped(from: before) else { return .changed(occurrence: nil) }
        return .shortened(from: dropped, isContinued: false)
    }

    /// Returns whether a new start corrects a mistyped one: the meeting was over when it was entered, or it is off by a
    /// year and no occurrence has begun since. A meeting with feedback did take place, and is never corrected.
    private func isCorrection(
        of meeting: Meeting,
        to new: MeetingDetails,
        at now: Instant,
        in txn: Transaction
    ) async throws -> Bool {
        guard new.start != meeting.start, !meeting.wasCancelled else { return false }
        let timetable = MeetingTimetable(meeting)
        let enteredAt = meeting.backdatedAt ?? meeting.createdAt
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
}

extension Meeting {
    /// Returns the first occurrence that an edit has dropped, if an earlier end is all that it has changed.
    fileprivate func firstOccurrenceDropped(from before: Meeting) -> LocalDateTime? {
        var rest = details
        rest.recurrence = before.recurrence
        guard rest == before.details, details.hasSameSlots(as: rest), let last = MeetingTimetable(self).series.last
        else { return nil }
        return MeetingTimetable(before).series.first(after: last.instant)?.local
    }

    /// Undoes the end of a meeting that a change has given an occurrence that is still to come.
    mutating func reopenIfUnfinished(at now: Instant) {
        if status == .ended, !MeetingTimetable(self).isOver(at: now) { status = .scheduled }
    }
}
