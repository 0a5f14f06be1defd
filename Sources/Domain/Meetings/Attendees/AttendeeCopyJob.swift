import DomainCalendar
import DomainCore
import KVStore

/// Invites the next page of a series' attendees to its continuation, with their ids and answers.
struct AttendeeCopyJob: Job {
    static let kind = JobKind(142, "meeting-attendee-copy")
    /// The first page shares its transaction with the change of the series.
    static let pageSize = 40

    let source: MeetingID
    let target: MeetingID
    /// The first occurrence that went to the target.
    let first: LocalDateTime
    let actor: UserID
    fileprivate var after: [UInt8]?
    fileprivate(set) var revision: UInt64 = 0
    var unknownFields = UnknownFields()

    var subject: UInt64 { target.rawValue }

    init(from source: MeetingID, to target: MeetingID, since first: LocalDateTime, by actor: UserID) {
        self.source = source
        self.target = target
        self.first = first
        self.actor = actor
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        source = try reader.id(1)
        target = try reader.id(2)
        first = try reader.localTime(3)
        actor = try reader.id(4)
        after = try reader.bytes(ifPresent: 5)
        revision = try reader.number(6)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, source)
        writer.id(2, target)
        writer.localTime(3, first)
        writer.id(4, actor)
        writer.bytes(5, after)
        writer.number(6, revision)
    }
}

extension Meetings {
    var copyHandler: JobHandler {
        JobHandler.commit(AttendeeCopyJob.self) { job, run in
            let number = try await run.mint(1)[0]
            return { txn in
                let old = try await txn.meeting(job.target).record
                if try await self.copyPage(job, to: old, number: number, in: txn) { return }
                var meeting = old
                meeting.awaitsAttendees = false
                try await txn.save(meeting, replacing: old)
            }
        }
    }

    /// Copies one page of attendees. If more remain, it schedules the next job and returns true.
    func copyPage(_ job: AttendeeCopyJob, to meeting: Meeting, number: UInt64, in txn: Transaction) async throws -> Bool
    {
        let page: Page<Stored<MeetingAttendee>> = try await txn.records(
            under: MeetingKeys.attendees(of: job.source),
            PageRequest(limit: AttendeeCopyJob.pageSize, after: job.after)
        )
        var copied: [AttendeeID] = []
        for var attendee in page.items.map(\.record) where !attendee.isRemoved && !attendee.isErased {
            attendee.meeting = meeting.id
            attendee.invitedAt = try await txn.now()
            guard let key = attendee.indexKey, try await txn.get(key.bytes) == nil else { continue }
            if let user = attendee.user, try await txn.isErased(user) { continue }
            attendee.occurrenceAnswers.removeAll { meeting.recurrence == nil || $0.occurrence.date < job.first.date }
            // A capacity that was set in the meantime did not count this answer.
            if meeting.capacity != nil { attendee.answer = .invited }
            try await txn.save(attendee, replacing: nil)
            txn.put(MeetingIndexEntry(meeting, attendee: attendee.id), at: key)
            try txn.add(1, to: MeetingKeys.count(attendee.answer, of: meeting.id).bytes)
            copied.append(attendee.id)
        }
        if !copied.isEmpty {
            try announce(MeetingFact(.invited(copied), of: meeting, number: number, by: job.actor), in: txn)
        }
        guard let next = page.next else { return false }
        var rest = job
        rest.after = next
        rest.revision = job.revision + 1
        try txn.schedule(rest, at: Home(of: meeting.id), due: services.now)
        return true
    }
}
