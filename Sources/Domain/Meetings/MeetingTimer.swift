import DomainCalendar
import DomainConfiguration
import DomainCore
import KVStore

/// Sends a meeting's reminders and requests for feedback, ends the meeting, and archives it. A meeting has one timer,
/// which is due at the next of these steps.
struct MeetingTimer: Job {
    static let kind = JobKind(136, "meeting-timer")

    let meeting: MeetingID
    /// The ``MeetingTimerState/revision`` that the job was written for.
    let revision: UInt64
    var subject: UInt64 { meeting.rawValue }
    var unknownFields = UnknownFields()

    init(_ meeting: MeetingID, revision: UInt64) {
        self.meeting = meeting
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        meeting = try reader.id(1)
        revision = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, meeting)
        writer.number(2, revision)
    }
}

/// The state of a meeting's timer. It is not part of the meeting, so that a reminder does not change its version.
struct MeetingTimerState: Record, Hashable {
    var revision: UInt64 = 0
    /// Nil if nothing is left to do.
    var due: Instant?
    /// The coming starts whose reminder was sent.
    var reminded: [Instant] = []
    /// The coming starts that were announced when their reminder was already due, so that it would only repeat them.
    var skipped: [Instant] = []
    /// Set when the meeting ends or is cancelled. If the meeting is an ended *part* of a series that an edit has split,
    /// this time is postponed while a later part is scheduled.
    var archiveAt: Instant?
    /// ``reminded`` as local times, which new time zone rules do not change.
    var remindedLocal: [LocalDateTime] = []
    /// Occurrences that ended by this time need no request for feedback.
    var feedbackAskedUntil: Instant?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        revision = try reader.number(1)
        due = try reader.instant(ifPresent: 2)
        reminded = try reader.numbers(3).map { Instant(milliseconds: $0) }
        skipped = try reader.numbers(4).map { Instant(milliseconds: $0) }
        archiveAt = try reader.instant(ifPresent: 5)
        remindedLocal = try reader.numbers(6).map { LocalDateTime(minutesSince1970: Int(clamping: $0)) }
        feedbackAskedUntil = try reader.instant(ifPresent: 7)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, revision)
        writer.instant(2, due)
        writer.numbers(3, reminded.map(\.milliseconds))
        writer.numbers(4, skipped.map(\.milliseconds))
        writer.instant(5, archiveAt)
        writer.numbers(6, remindedLocal.map { UInt64(clamping: $0.minutesSince1970) })
        writer.instant(7, feedbackAskedUntil)
    }

    /// Returns the coming occurrences that still need their reminder, by start.
    func unreminded(
        in timetable: MeetingTimetable,
        at now: Instant,
        startingBy latest: Instant? = nil,
        limit: Int
    ) -> [MeetingOccurrence] {
        let done = Set(reminded + skipped + remindedLocal.map(timetable.zone.instant(of:)))
        return timetable.occurrences(from: now, to: latest?.advanced(by: .milliseconds(1)), limit: limit) {
            !$0.isCancelled && $0.startsAt > now && !done.contains($0.startsAt)
        }
    }
}

extension Meetings {
    /// A daily series has at most 29 occurrences within the longest reminder time. More can only be moved there.
    private static let remindersPerRun = 32
    /// New time zone rules can move a start, so the timer also runs this long before it has work.
    private static let recheckLead = Duration.hours(2)

    var timerHandler: JobHandler {
        JobHandler.commit(MeetingTimer.self) { job, run in
            let numbers = try await run.mint(Self.remindersPerRun + 1)
            return { txn in try await self.fire(job, numbers: numbers, in: txn) }
        }
    }

    private func fire(_ job: MeetingTimer, numbers: [UInt64], in txn: Transaction) async throws {
        guard var state = try await txn.record(MeetingTimerState.self, at: MeetingKeys.timer(of: job.meeting))?.record,
            state.revision == job.revision
        else { return }
        let now = try await txn.now()
        var meeting = try await txn.meeting(job.meeting).record
        let before = meeting
        if meeting.status == .scheduled {
            let timetable = MeetingTimetable(meeting)
            for (next, number) in zip(overdue(state, meeting, timetable, at: now), numbers) {
                state.reminded.append(next.startsAt)
                state.remindedLocal.append(next.start)
                try announce(
                    MeetingFact(.reminder(occurrence: next.occurrence), of: meeting, number: number, by: nil),
                    in: txn
                )
            }
            if let held = awaitingFeedback(state, timetable, at: now) {
                let change = MeetingFact.Change.feedbackDue(occurrence: held.occurrence)
                try announce(MeetingFact(change, of: meeting, number: numbers[Self.remindersPerRun], by: nil), in: txn)
            }
            if timetable.isOver(at: now) { try meeting.take(.end, at: now) }
        } else if let archiveAt = state.archiveAt, archiveAt <= now {
            // The minutes of an earlier part stay editable while the series goes on.
            if meeting.status == .ended,
                try await txn.parts(after: meeting).contains(where: { $0.status == .scheduled })
            {
                state.archiveAt = now.advanced(by: .days(max(1, settings[.meetingArchiveDays])))
            } else {
                try meeting.take(.archive, at: now)
            }
        }
        if meeting.status != before.status {
            meeting.updatedAt = now
            try await txn.save(meeting, replacing: before)
        }
        // This job ends with the commit.
        state.due = nil
        try schedule(state, of: meeting, at: now, in: txn)
    }

    /// Sets the timer for a meeting that was created or changed.
    func updateTimer(of meeting: Meeting, replacing old: Meeting?, at now: Instant, in txn: Transaction) async throws {
        var state = MeetingTimerState()
        if old != nil, let stored = try await txn.record(MeetingTimerState.self, at: MeetingKeys.timer(of: meeting.id))
        {
            state = stored.record
        }
        if meeting.reminderMinutes != old?.reminderMinutes { state.skipped = [] }
        if meeting.timeZone != old?.timeZone { state.remindedLocal = [] }
        if meeting.status == .scheduled, meeting.sequence != old?.sequence {
            let earlier = old.map(MeetingTimetable.init)
            for next in overdue(state, meeting, MeetingTimetable(meeting), at: now)
            where earlier?.occurrence(at: next.occurrence)?.startsAt != next.startsAt {
                state.skipped.append(next.startsAt)
            }
        }
        try schedule(state, of: meeting, at: now, in: txn)
    }

    /// Returns the occurrence that has ended since the timer last ran. After an outage, it is the latest of them.
    private func awaitingFeedback(
        _ state: MeetingTimerState,
        _ timetable: MeetingTimetable,
        at now: Instant
    ) -> MeetingOccurrence? {
        let asked = state.feedbackAskedUntil ?? (state.due ?? now).advanced(by: .milliseconds(-1))
        let from = max(asked, earliestEndForFeedback(at: now))
        return timetable.occurrences(from: from, to: now, limit: MeetingLimits.exceptions) {
            !$0.isCancelled && $0.endsAt <= now
        }.last
    }

    /// Returns when the timer of a scheduled meeting is due.
    private func nextRun(_ state: MeetingTimerState, of meeting: Meeting, at now: Instant) -> Instant? {
        let timetable = MeetingTimetable(meeting)
        let reminder = meeting.reminderMinutes.flatMap { minutes in
            state.unreminded(in: timetable, at: now, limit: 1).first?.startsAt.advanced(by: .minutes(-minutes))
        }
        let feedback = state.feedbackAskedUntil.flatMap { timetable.first(from: $0)?.endsAt }
        guard let next = [reminder, feedback, timetable.last?.endsAt].compactMap(\.self).min() else { return nil }
        let recheck = next.advanced(by: .zero - Self.recheckLead)
        // Workers do not look for new jobs that were due long ago.
        return recheck > now ? recheck : max(next, now)
    }

    /// Returns the coming occurrences whose reminder is due and has not been sent.
    private func overdue(
        _ state: MeetingTimerState,
        _ meeting: Meeting,
        _ timetable: MeetingTimetable,
        at now: Instant
    ) -> [MeetingOccurrence] {
        guard let minutes = meeting.reminderMinutes else { return [] }
        let latest = now.advanced(by: .minutes(minutes))
        return state.unreminded(in: timetable, at: now, startingBy: latest, limit: Self.remindersPerRun)
    }

    private func schedule(_ state: MeetingTimerState, of meeting: Meeting, at now: Instant, in txn: Transaction) throws
    {
        var state = state
        state.reminded = state.reminded.filter { $0 > now }.suffix(MeetingLimits.exceptions)
        state.skipped = state.skipped.filter { $0 > now }.suffix(MeetingLimits.exceptions)
        let zone = NamedTimeZone(storedOrUTC: meeting.timeZone)
        state.remindedLocal = state.remindedLocal.filter { zone.instant(of: $0) > now }.suffix(MeetingLimits.exceptions)
        var due: Instant?
        switch meeting.status {
        case .scheduled:
            // An overdue timer may still owe a request.
            if state.due ?? .latest > now { state.feedbackAskedUntil = now }
            due = nextRun(state, of: meeting, at: now)
            state.archiveAt = nil
        case .ended, .cancelled:
            due = state.archiveAt ?? now.advanced(by: .days(settings[.meetingArchiveDays]))
            state.archiveAt = due
        case .archived: due = nil
        }
        let home = Home(of: meeting.id)
        let key = MeetingKeys.timer(of: meeting.id)
        if due != state.due {
            if let old = state.due {
                txn.cancel(MeetingTimer(meeting.id, revision: state.revision), at: home, due: old)
            }
            state.revision += 1
            state.due = due
            if let due { try txn.schedule(MeetingTimer(meeting.id, revision: state.revision), at: home, due: due) }
        }
        if meeting.status == .archived { txn.delete(key) } else { txn.put(state, at: key) }
    }
}
