import DomainCalendar
import DomainCore

/// Verifies the invariants of meetings:
///
/// - The `accepted` answers fit the capacity, and the counters equal the answers and the feedback.
/// - A meeting that is not archived has a timer, whose job exists.
/// - Attendees and their index entries agree, and a change outside the series is a cancellation.
///
/// A home's jobs are in its first bucket, and a meeting precedes its other records in its own bucket.
struct MeetingRule: VerificationRule {
    private static let rule = "meeting"

    private struct Timer: Hashable {
        let meeting: UInt64
        let revision: UInt64
    }

    /// What the records of one meeting add up to, less what its counters say.
    private struct Sums {
        let capacity: Int?
        var accepted = 0
        var answers: [UInt64: Int64] = [:]
        var feedback: [DomainKey: Int64] = [:]
        var unlinkedFeedback = 0
    }

    private var home: Home?
    private var timers: Set<Timer> = []
    private var bucket: Bucket?
    private var sums: [MeetingID: Sums] = [:]
    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if bucket != item.bucket {
            checkSums(&report)
            bucket = item.bucket
            if home != Home(of: item.bucket) {
                home = Home(of: item.bucket)
                timers = []
            }
        }
        var key = item.key
        switch item.table {
        case .jobs, .deadJobs:
            if item.table == .jobs { _ = try key.number() }
            let job = try JobIdentity(&key)
            if job.kind == MeetingTimer.kind.rawValue {
                timers.insert(Timer(meeting: job.subject, revision: job.revision))
            }
        case .meetings: return try check(meeting: item, &report)
        case .meetingTimers:
            let id = try known(&key)
            let state = try item.record(MeetingTimerState.self)
            if state.due != nil, !timers.contains(Timer(meeting: id.rawValue, revision: state.revision)) {
                report.breach(Self.rule, "the timer of meeting \(id) has no job")
            }
        case .occurrenceNotes:
            let id = try known(&key)
            let notes = MeetingKeys.notes(of: id).appending(try key.number())
            return [
                Expectation(Self.rule, MeetingKeys.meeting(id), "meeting \(id) of an occurrence's notes") {
                    (meeting: Meeting) in
                    meeting.changes.contains { $0.hasNotes && MeetingKeys.notes($0.occurrence, of: id) == notes }
                }
            ]
        case .heldAgendas:
            let id = MeetingID(try key.number())
            let agenda = MeetingKeys.heldAgendas(of: id).appending(try key.number())
            return [
                Expectation(Self.rule, MeetingKeys.meeting(id), "meeting \(id) of an earlier agenda") {
                    (meeting: Meeting) in meeting.heldAgendaKeys.contains(agenda)
                }
            ]
        case .meetingAttendees: return try check(attendee: item, of: known(&key))
        case .meetingAnswerCounts:
            let id = try known(&key)
            let answer = try key.number()
            sums[id]?.answers[answer, default: 0] -= try item.counter()
        case .meetingGuests, .meetingsOfUsers: return try check(indexEntry: item)
        case .meetingFeedback, .meetingFeedbackLinks, .meetingFeedbackTotals: try check(feedback: item)
        default: return nil
        }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) {
        checkSums(&report)
        if count > 0 { report.counts.additional["meetings"] = count }
    }

    /// Reads the meeting's id from a key.
    private func known(_ key: inout KeyReader) throws -> MeetingID {
        let id = MeetingID(try key.number())
        guard sums[id] != nil else { throw RecordError("a record belongs to meeting \(id), which is missing") }
        return id
    }

    private mutating func check(meeting item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]
    {
        let meeting: Meeting = try item.record()
        let id = meeting.id
        count += 1
        sums[id] = Sums(capacity: meeting.capacity)
        let timetable = MeetingTimetable(meeting)
        let fitsRule = meeting.changes.allSatisfy { $0.isCancelled || timetable.series.contains($0.occurrence) }
        if meeting.recurrence == nil ? !meeting.changes.isEmpty : !fitsRule {
            report.breach(Self.rule, "meeting \(id) has a change for an occurrence that is not in its series")
        }
        let label = "the timer of meeting \(id)"
        let needsJob = meeting.status != .scheduled || timetable.last != nil
        let timer =
            meeting.status == .archived
            ? Expectation(Self.rule, nothingAt: MeetingKeys.timer(of: id), label)
            : Expectation(Self.rule, MeetingKeys.timer(of: id), label) { (state: MeetingTimerState) in
                state.due != nil || !needsJob
            }
        let parts = [meeting.previous, meeting.next].compactMap(\.self).map { other in
            Expectation(Self.rule, MeetingKeys.meeting(other), "part \(other) of the series of meeting \(id)") {
                [organization = meeting.organization] (part: Meeting) in part.organization == organization
            }
        }
        let agendas = meeting.heldAgendaKeys.map { key in
            Expectation(Self.rule, key, "an earlier agenda of meeting \(id)") { (_: OccurrenceNotes) in true }
        }
        return [timer] + parts + agendas
            + meeting.changes.filter(\.hasNotes).map { change in
                let label = "the notes of \(change.occurrence) of meeting \(id)"
                return Expectation(Self.rule, MeetingKeys.notes(change.occurrence, of: id), label) {
                    (_: OccurrenceNotes) in true
                }
            }
    }

    private mutating func check(attendee item: ScannedEntry, of id: MeetingID) throws -> [Expectation] {
        let attendee: MeetingAttendee = try item.record()
        try item.require(MeetingKeys.attendee(attendee.id, of: attendee.meeting))
        if !attendee.isRemoved {
            sums[id]?.answers[attendee.answer.rawValue, default: 0] += 1
            if attendee.answer == .accepted { sums[id]?.accepted += 1 }
        }
        // An erased attendee is no longer indexed.
        guard !attendee.isErased, let key = attendee.indexKey else { return [] }
        return [
            Expectation(Self.rule, key, "the index entry of attendee \(attendee.id) of meeting \(id)") {
                (entry: MeetingIndexEntry) in entry.attendee == attendee.id
            }
        ]
    }

    private func check(indexEntry item: ScannedEntry) throws -> [Expectation] {
        let entry: MeetingIndexEntry = try item.record()
        var key = item.key
        let id = entry.meeting
        let owner = try key.number()
        guard let attendee = entry.attendee else { throw RecordError("an index entry names no attendee") }
        let user = item.table == .meetingsOfUsers ? UserID(owner) : nil
        return [
            Expectation(Self.rule, MeetingKeys.attendee(attendee, of: id), "attendee \(attendee) of meeting \(id)") {
                (found: MeetingAttendee) in found.user == user
            }
        ]
    }

    private mutating func check(feedback item: ScannedEntry) throws {
        var key = item.key
        let id = try known(&key)
        switch item.table {
        case .meetingFeedback:
            let feedback: MeetingFeedback = try item.record()
            sums[id]?.unlinkedFeedback += 1
            for scope in [nil, feedback.occurrence] {
                let totals = MeetingKeys.feedbackTotals(on: scope, of: id)
                sums[id]?.feedback[totals.count, default: 0] += 1
                sums[id]?.feedback[totals.sum, default: 0] += Int64(feedback.rating)
            }
        case .meetingFeedbackLinks: sums[id]?.unlinkedFeedback -= 1
        default:
            let counter = DomainKey(item.table, in: item.bucket).appending(id).appending(try key.number())
                .appending(byte: try key.byte())
            sums[id]?.feedback[counter, default: 0] -= try item.counter()
        }
    }

    private mutating func checkSums(_ report: inout VerificationReport) {
        for (id, sum) in sums.sorted(by: { $0.key < $1.key }) {
            if let capacity = sum.capacity, sum.accepted > capacity {
                report.breach(Self.rule, "meeting \(id) has \(sum.accepted) accepted answers for \(capacity) places")
            }
            if sum.answers.values.contains(where: { $0 != 0 }) {
                report.breach(Self.rule, "the counts of meeting \(id) differ from its answers")
            }
            if sum.unlinkedFeedback != 0 || sum.feedback.values.contains(where: { $0 != 0 }) {
                report.breach(Self.rule, "the totals of meeting \(id) differ from its feedback")
            }
        }
        sums = [:]
    }
}

extension MeetingAttendee {
    /// The key of the index entry that leads to this record. Nil for a guest who was erased.
    var indexKey: DomainKey? {
        user.map { MeetingKeys.invitation(to: meeting, of: $0) } ?? email.map { MeetingKeys.guest($0, of: meeting) }
    }
}
