import DomainCalendar
import DomainCore

/// The latest replies of an attendee's calendar, one for each occurrence and one for the whole meeting.
///
/// An email may arrive twice or out of order, and must not undo a later answer (RFC 5546, section 2.1.5). Stamps are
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
            self.occurrence = occurrence
            self.answer = answer
            self.sequence = sequence
            self.stamp = stamp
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
        let isPlausible = old.stamp.duration(since: now) < .days(1)
        return old == new || isPlausible && old.sequence >= new.sequence && old.stamp > new.stamp
    }

    mutating func record(_ entry: Entry) {
        entries.removeAll { $0.occurrence == entry.occurrence }
        entries = (entries + [entry]).suffix(Self.maxEntries)
    }
}
