import DomainAccounts
import DomainCalendar
import DomainCore
import KVStore

/// Turns a fact into one job for each recipient.
///
///     MeetingFact ──▶ MeetingFanOut ──▶ MeetingFanOut …       one commit for each page of attendees
///          └───────────────┴─────────────────┴──▶ MeetingNoticeJob ──▶ notification, or email to a guest
///
/// Each arrow is one commit that also ends the job before it, so every recipient is notified exactly once.
extension MeetingFact {
    static func handler(_ meetings: Meetings) -> JobHandler {
        JobHandler.commit(MeetingFact.self) { fact, run in
            let meeting = try await run.snapshot.meeting(fact.meeting).record
            func message(
                _ kind: MeetingMessage.Kind,
                _ occurrence: LocalDateTime? = nil,
                _ topic: MeetingTopic? = nil
            ) -> MeetingMessage {
                var message = MeetingMessage(kind, about: meeting, occurrence: occurrence, at: run.writtenAt.instant)
                message.topic = topic
                message.author = fact.actor
                return message
            }
            var toAll: MeetingMessage
            switch fact.change {
            case .invited(let ids): return try await fact.notify(ids, message(.invited), run)
            case .removed(let id): return try await fact.notify([id], message(.removed), run)
            case .entered(let id, let occurrence):
                return try await fact.notify([id], message(.changed, occurrence, .answer), run)
            case .answered(let id, let answer, let occurrence):
                var answered = message(.answered, occurrence)
                answered.answer = answer
                return try await fact.notifyOrganizer(of: meeting, answered, about: id, meetings, run)
            case .wrote(let id):
                return try await fact.notifyOrganizer(of: meeting, message(.wrote), about: id, meetings, run)
            case .changed(let occurrence):
                toAll = message(.changed, occurrence)
                let isOver = occurrence == nil && MeetingTimetable(meeting).isOver(at: toAll.createdAt)
                if isOver { toAll.ending = .over }
            case .revised(let topic, let occurrence): toAll = message(.changed, occurrence, topic)
            case .cancelled(let occurrence): toAll = message(.cancelled, occurrence)
            case .shortened(let first, let isContinued):
                toAll = message(isContinued ? .changed : .cancelled, first)
                toAll.ending = isContinued ? .continued : .following
            case .reminder(let occurrence): toAll = message(.reminder, occurrence)
            case .feedbackDue(let occurrence): toAll = message(.feedback, occurrence)
            }
            return try await MeetingFanOut(toAll, number: fact.number).plan(meeting, run)
        }
    }

    private func notify(_ ids: [AttendeeID], _ message: MeetingMessage, _ run: JobRun) async throws -> JobChanges {
        let attendees: [Stored<MeetingAttendee>] = try await run.snapshot.records(
            at: ids.map { MeetingKeys.attendee($0, of: meeting) }
        )
        return MeetingNoticeJob.schedule(message, to: attendees.map(\.record), number: number, run)
    }

    /// Notifies the meeting's host of an answer or a message. A host who is no longer an organizer must not learn who
    /// attends, so an owner or a manager is notified instead. That happens while the meeting has not been handed over,
    /// as when the host is blocked, lacks a required second factor, or left before feature level 7.
    private func notifyOrganizer(
        of meeting: Meeting,
        _ message: MeetingMessage,
        about attendee: AttendeeID,
        _ meetings: Meetings,
        _ run: JobRun
    ) async throws -> JobChanges {
        let organization = meeting.organization
        let snapshot = run.snapshot
        let keepsHost = try await meetings.organizers.mayOrganize(meeting.host, for: organization, in: snapshot)
        let user: UserID
        if keepsHost {
            user = meeting.host
        } else {
            let staff = try await snapshot.staff(of: organization, atLeast: .manager).filter(\.isAccepted)
            guard let standIn = staff.first(where: { $0.role == .owner }) ?? staff.first else { return { _ in } }
            user = standIn.user
        }
        if user == actor { return { _ in } }
        let job = MeetingNoticeJob(message, toOrganizer: user, about: attendee, number: number)
        return { txn in
            // An answer names the attendee, and erasure looks for that name only in the inboxes of hosts.
            if !meeting.hosts.contains(user), message.kind == .answered {
                let old = try await txn.meeting(meeting.id).record
                var noted = old
                // The host stays the last, so they get their notifications back with their rights.
                noted.successors += [user, old.host]
                try await txn.save(noted, replacing: old)
            }
            try txn.schedule(job, at: job.home, due: run.now)
        }
    }
}

/// Notifies the next page of a meeting's attendees, and schedules itself for the rest.
struct MeetingFanOut: Job {
    static let kind = JobKind(126, "meeting-fan-out")
    static let pageSize = 100

    let message: MeetingMessage
    /// The ``MeetingFact/number`` of the fact that caused this job.
    let number: UInt64
    private var after: [UInt8]?
    private var page: UInt64 = 0
    var unknownFields = UnknownFields()

    var subject: UInt64 { number }
    var revision: UInt64 { page }

    init(_ message: MeetingMessage, number: UInt64) {
        self.message = message
        self.number = number
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        message = try reader.record(1)
        number = try reader.number(2)
        // Field 3 was a user to leave out.
        after = try reader.bytes(ifPresent: 4)
        page = try reader.number(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, message)
        writer.number(2, number)
        writer.bytes(4, after)
        writer.number(5, page)
    }

    static var handler: JobHandler {
        JobHandler.commit(MeetingFanOut.self) { job, run in
            try await job.plan(run.snapshot.meeting(job.message.meeting).record, run)
        }
    }

    private func continuing(after cursor: [UInt8]) -> MeetingFanOut {
        var rest = self
        rest.after = cursor
        rest.page = page + 1
        return rest
    }

    fileprivate func plan(_ meeting: Meeting, _ run: JobRun) async throws -> JobChanges {
        let found: Page<Stored<MeetingAttendee>> = try await run.snapshot.records(
            under: MeetingKeys.attendees(of: meeting.id),
            PageRequest(limit: Self.pageSize, after: after)
        )
        var attendees = found.items.map(\.record).filter { attendee in
            // Somebody who was invited after the change has its result in their invitation.
            guard !attendee.isRemoved, attendee.invitedAt <= message.createdAt else { return false }
            if message.kind == .feedback { return attendee.answer(for: message.occurrence) == .accepted }
            return message.kind != .reminder
                || attendee.currentAnswer(for: message.occurrence, in: meeting) != .rejected
        }
        if message.kind == .feedback, !attendees.isEmpty {
            let occurrence = message.occurrence ?? meeting.start
            let given = try await run.snapshot.entries(
                at: attendees.map { MeetingKeys.feedbackLink(on: occurrence, of: $0.id, in: meeting.id) }
            )
            attendees = zip(attendees, given).filter { $1 == nil }.map(\.0)
        }
        let notify = MeetingNoticeJob.schedule(message, to: attendees, number: number, run)
        guard let next = found.next else { return notify }
        let rest = continuing(after: next)
        return { txn in
            try await notify(txn)
            try txn.schedule(rest, at: run.home, due: run.now)
        }
    }
}
