internal import DomainAccounts
internal import DomainCalendar
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Takes the replies that attendees and their calendars mail to the `ORGANIZER` address of their invitation.
///
/// That address is signed and names the attendee, so it is their credential, like the link in their mail. The sender
/// does not matter: it is easy to forge, and often an alias of the invited address.
package struct MeetingReplies: Sendable {
    private let meetings: Meetings
    private var database: Database { meetings.services.database }

    init(_ meetings: Meetings) { self.meetings = meetings }

    /// Records the answers in a mail's calendar part. Idempotent.
    ///
    /// An answer that the meeting refuses has no effect. If no place is left, the attendee is told.
    ///
    /// - Returns: Whether it is an answer to an `ORGANIZER` address. The mail then needs no other handling.
    /// - Throws: ``TransactionError``, after which the mail must be offered again.
    package func take(recipients: [String], calendar: String) async throws -> Bool {
        guard let (meeting, attendee) = invitation(in: recipients) else { return false }
        let replies = CalendarReply.parse(calendar).filter { $0.uid == CalendarEntry.uid(of: meeting) }
        for reply in replies {
            do {
                try await take(reply, from: attendee, of: meeting)
            } catch is DomainError {
                // The attendee was removed, or the meeting is over or has a new time. They have had a mail about it.
                continue
            }
        }
        for comment in replies.compactMap(\.comment) { _ = try await take(recipients: recipients, text: comment) }
        return !replies.isEmpty
    }

    package func isReply(to recipients: [String]) -> Bool { invitation(in: recipients) != nil }

    /// Passes a written reply on to the organizers. Idempotent.
    ///
    /// - Parameter files: The names of its attachments, which are not kept.
    /// - Returns: False if no meeting takes it, so that it must be handled like any other mail.
    package func take(
        recipients: [String],
        text: String,
        files: [String] = [],
        from sender: String? = nil
    ) async throws -> Bool {
        guard let (id, attendee) = invitation(in: recipients) else { return false }
        let number = try await meetings.services.ids.mint(1)[0]
        let lost = files.isEmpty ? "" : "[Files not delivered: \(files.prefix(20).joined(separator: ", "))]\n\n"
        do {
            _ = try await database.transact { txn in
                let view = try await meetings.view(as: .attendee(attendee, of: id), in: txn, at: txn.now())
                guard let author = view.attendee else { throw DomainError.notFound }
                var message = AttendeeMessage(number, lost + Self.withoutTokens(text), from: author, at: view.now)
                message.sender = sender.flatMap { Profile.violatedRule(ofNewAddress: $0) == nil ? $0 : nil }
                try await meetings.add(message, to: view.meeting, in: txn)
            }
            return true
        } catch is DomainError {
            return false
        }
    }

    /// A reply quotes the links and the address with which an organizer could act as the attendee.
    private static func withoutTokens(_ text: String) -> String {
        let quoted = CalendarEntry.clipped(text, to: AttendeeMessage.maxCharacters)
        return quoted.replacing(#/(?:/rsvps/|/unsubscribe/|token=)[A-Za-z0-9_-]+|[A-Za-z2-7]{42,}/#, with: "…")
    }

    private func invitation(in recipients: [String]) -> (MeetingID, AttendeeID)? {
        let signed = recipients.lazy.compactMap { meetings.tokens.numbers(CalendarEntry.replyPurpose, inAddress: $0) }
        guard let numbers = signed.first, numbers.count == 2 else { return nil }
        return (MeetingID(numbers[0]), AttendeeID(numbers[1]))
    }

    private func take(_ reply: CalendarReply, from id: AttendeeID, of meetingID: MeetingID) async throws {
        let snapshot = try await database.snapshot()
        let caller = MeetingCaller.attendee(id, of: meetingID)
        let view = try await meetings.view(as: caller, in: snapshot)
        guard let attendee = view.attendee, let answer = try await answer(of: attendee, in: reply, snapshot) else {
            return
        }
        let series = MeetingTimetable(view.meeting).series
        let occurrence = series.rule == nil ? nil : reply.occurrence?.local(in: series)
        let entry = reply.stamp.map { ReplyHistory.Entry(occurrence, answer, sequence: reply.sequence ?? 0, stamp: $0) }
        let key = ReplyHistory.key(of: id, in: meetingID)
        if let entry,
            try await snapshot.record(ReplyHistory.self, at: key)?.record.supersedes(entry, at: view.now) == true
        {
            return
        }
        var refusal: MeetingNoticeJob?
        do {
            // A missing `SEQUENCE` means 0, but a program that never sends one could then not answer a moved meeting.
            let given = MeetingReply(answer: answer, occurrence: occurrence, sequence: reply.sequence)
            try await meetings.answer(given, as: caller)
        } catch let error as DomainError where error == .meetingFull {
            let message = MeetingMessage(.full, about: view.meeting, occurrence: nil, at: view.now)
            refusal = MeetingNoticeJob(message, to: attendee, number: try await meetings.services.ids.mint(1)[0])
        }
        // A crash before this commit fails the request, and the mail is offered again.
        _ = try await database.transact { txn in
            if let entry {
                var history = try await txn.record(ReplyHistory.self, at: key)?.record ?? ReplyHistory()
                if history.supersedes(entry, at: view.now) { return }
                history.record(entry)
                txn.put(history, at: key)
            }
            if let refusal { try txn.schedule(refusal, at: refusal.home, due: view.now) }
        }
    }

    /// Returns the only answer in a reply, or the one with the attendee's address.
    private func answer(
        of attendee: MeetingAttendee,
        in reply: CalendarReply,
        _ snapshot: Snapshot
    ) async throws -> MeetingAnswer? {
        if reply.answers.count == 1 { return reply.answers[0].answer }
        guard let address = try await snapshot.address(of: attendee)?.lowercased() else { return nil }
        return reply.answers.first { $0.address == address }?.answer
    }
}

/// The latest replies of an attendee's calendar, one for each occurrence and one for the whole meeting.
///
/// Mail may arrive twice or out of order, and must not undo a later answer (RFC 5546, section 2.1.5). Stamps are
/// compared only with each other, because the calendar's clock may be wrong.
struct ReplyHistory: Record, Hashable {
    /// Oldest first.
    private var entries: [Entry] = []
    var unknownFields = UnknownFields()

    private static let maxEntries = 50

    struct Entry: Record, Hashable {
        let occurrence: LocalDateTime?
        let answer: MeetingAnswer
        let sequence: UInt64
        let stamp: Instant
        var unknownFields = UnknownFields()

        init(_ occurrence: LocalDateTime?, _ answer: MeetingAnswer, sequence: UInt64, stamp: Instant) {
            (self.occurrence, self.answer, self.sequence, self.stamp) = (occurrence, answer, sequence, stamp)
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            occurrence = try reader.localTime(ifPresent: 1)
            answer = try reader.choice(2)
            sequence = try reader.number(3)
            stamp = try reader.instant(4)
        }

        func write(to writer: inout RecordWriter) {
            writer.localTime(1, occurrence)
            writer.choice(2, answer)
            writer.number(3, sequence)
            writer.instant(4, stamp)
        }
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { entries = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, entries) }

    static func key(of attendee: AttendeeID, in meeting: MeetingID) -> DomainKey {
        DomainKey(.calendarReplies, in: Bucket(of: meeting)).appending(meeting).appending(attendee)
    }

    /// Returns whether this reply or a later one was taken before. A stamp far in the future does not count as later.
    func supersedes(_ new: Entry, at now: Instant) -> Bool {
        guard let old = entries.first(where: { $0.occurrence == new.occurrence }) else { return false }
        let isPlausible = old.stamp.duration(since: now) < .seconds(86_400)
        return old == new || isPlausible && old.sequence >= new.sequence && old.stamp > new.stamp
    }

    mutating func record(_ entry: Entry) {
        entries.removeAll { $0.occurrence == entry.occurrence }
        entries = (entries + [entry]).suffix(Self.maxEntries)
    }
}
