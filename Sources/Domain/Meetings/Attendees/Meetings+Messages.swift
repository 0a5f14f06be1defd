package import DomainCore
import KVStore

extension Meetings {
    /// How long an identical message counts as a repetition. Mail servers retry for about this long.
    private static let repeatWindow = Duration.days(5)

    /// Stores a message and notifies the meeting's host, unless it repeats a recent one. If the host is no longer an
    /// organizer, an owner or a manager is notified instead.
    ///
    /// - Throws: `invalid` if the attendee has written too many.
    func add(_ message: AttendeeMessage, to meeting: Meeting, in txn: Transaction) async throws {
        let earlier = try await txn.messages(of: message.attendee, in: meeting.id)
        let recent = earlier.filter { message.createdAt.duration(since: $0.createdAt) < Self.repeatWindow }
        if recent.contains(where: { $0.text == message.text }) { return }
        guard earlier.count < AttendeeMessage.maxPerAttendee else {
            throw DomainError.invalid("/note", "too-many", "must be absent after \(earlier.count) messages")
        }
        try await txn.insert(message)
        try announce(MeetingFact(.wrote(message.attendee), of: meeting, number: message.number, by: nil), in: txn)
    }

    /// Lists the attendees' messages for a meeting's organizers, newest first.
    ///
    /// - Throws: `not-found`, also for other readers.
    package func messages(
        of id: MeetingID,
        for user: UserID,
        _ request: PageRequest
    ) async throws -> Page<(message: AttendeeMessage, author: MeetingAttendee)> {
        let snapshot = try await services.database.snapshot()
        let view = try await view(as: .user(user, of: id), in: snapshot)
        guard view.role == .organizer else { throw DomainError.notFound }
        let page = try await snapshot.page(AttendeeMessage.ofMeeting, under: MeetingKeys.messages(of: id), request)
        let stored: [Stored<MeetingAttendee>] = try await snapshot.records(
            at: page.items.map { MeetingKeys.attendee($0.record.attendee, of: id) }
        )
        let authors = try await snapshot.disclosed(stored.map(\.record))
        return Page(items: zip(page.items, authors).map { ($0.record, $1) }, places: page.places, next: page.next)
    }
}

extension RecordView {
    func messages(of attendee: AttendeeID, in id: MeetingID) async throws(TransactionError) -> [AttendeeMessage] {
        try await allRecords(under: MeetingKeys.messages(of: attendee, in: id)).map(\.record)
    }
}
