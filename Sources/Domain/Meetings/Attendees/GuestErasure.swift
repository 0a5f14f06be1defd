import DomainAccounts
import DomainCore
import KVStore

/// Erases a guest without an account whom no organizer can see: the guest was removed, or the organizer was erased.
/// An erased organizer counts only in a personal meeting, which has no other.
struct GuestErasure: Job {
    static let kind = JobKind(141, "meeting-guest-erasure")
    /// The guest's cancellation needs their address, and an email quota can delay it by a week.
    private static let delay = Duration.days(8)

    let meeting: MeetingID
    let attendee: AttendeeID
    var subject: UInt64 { attendee.rawValue }
    /// The start timestamp of the scheduling transaction.
    let revision: UInt64
    var unknownFields = UnknownFields()

    private init(_ guest: MeetingAttendee, revision: UInt64) {
        self.revision = revision
        meeting = guest.meeting
        attendee = guest.id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        meeting = try reader.id(1)
        attendee = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, meeting)
        writer.id(2, attendee)
        writer.number(3, revision)
    }

    /// Returns whether an attendee is to be erased. A merged guest has an account, and is erased with that account.
    static func applies(to guest: MeetingAttendee, in view: some RecordView) async throws -> Bool {
        guard guest.user == nil, !guest.isErased, guest.mergedInto == nil else { return false }
        if guest.isRemoved { return true }
        let meeting = try await view.meeting(guest.meeting).record
        guard meeting.organization == .personal(meeting.creator) else { return false }
        return try await view.isErased(meeting.creator)
    }

    /// Schedules the erasure of a guest whom no organizer can see. Does nothing for any other attendee.
    static func schedule(for guest: MeetingAttendee, in txn: Transaction) async throws {
        guard try await applies(to: guest, in: txn) else { return }
        let due = try await txn.now().advanced(by: delay)
        let job = Self(guest, revision: try await txn.startTimestamp().rawValue)
        try txn.schedule(job, at: Home(of: guest.meeting), due: due)
    }

    static func schedule(forGuestsOf id: MeetingID, in database: Database) async throws {
        var pages = ListCursor(pageSize: 100) {
            try await database.snapshot().records(MeetingAttendee.self, under: MeetingKeys.attendees(of: id), $0)
        }
        while let page = try await pages.nextPage() {
            _ = try await database.transact { txn in
                for guest in page.items { try await schedule(for: guest.record, in: txn) }
            }
        }
    }

    static func handler(_ meetings: Meetings) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let key = MeetingKeys.attendee(job.attendee, of: job.meeting)
            if let guest = try await run.snapshot.record(MeetingAttendee.self, at: key)?.record,
                try await applies(to: guest, in: run.snapshot)
            {
                // The guest may be invited again in the meantime.
                try await meetings.eraseAttendee(MeetingIndexEntry(guest)) { $0.invitedAt == guest.invitedAt }
            }
            return { _ in }
        }
    }
}
