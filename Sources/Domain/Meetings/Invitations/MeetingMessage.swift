import DomainCalendar
import DomainCore
import DomainNotifications

/// The content of a notification about a meeting, which is the same for all its recipients.
///
/// The record holds only the meeting's name and a time. Locations, links and agendas are read when an email is sent, so
/// erasing them from the meeting leaves no copy in other users' inboxes.
struct MeetingMessage: Record, Hashable {
    enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case invited = 1
        case changed = 2
        case cancelled = 3
        /// The recipient's invitation was withdrawn.
        case removed = 4
        case reminder = 5
        /// Notifies the host of an attendee's answer.
        case answered = 6
        /// A calendar has accepted, but no place was left.
        case full = 7
        case feedback = 8
        /// Notifies the host of an ``AttendeeMessage``.
        case wrote = 9

        var notice: Notice {
            switch self {
            case .invited: Notices.meetingInvited
            case .changed: Notices.meetingChanged
            case .cancelled, .removed: Notices.meetingCancelled
            case .reminder: Notices.meetingReminder
            case .answered: Notices.meetingAnswered
            case .full: Notices.meetingFull
            case .feedback: Notices.meetingFeedback
            case .wrote: Notices.meetingMessage
            }
        }
    }

    /// Why a changed meeting has no next start to announce.
    enum Ending: UInt64, Hashable, Sendable {
        /// The occurrence and all after it are cancelled.
        case following = 1
        /// The occurrence and all after it now belong to a later part of the series, which has its own invitation.
        case continued = 2
        /// All occurrences are in the past.
        case over = 3

        var name: String {
            switch self {
            case .following: "following"
            case .continued: "continued"
            case .over: "over"
            }
        }
    }

    /// The names of the template arguments that code reads back.
    enum Argument {
        static let attendee = "attendeeId"
        static let attendeeName = "attendee"
        static let occurrence = "occurrence"
        static let message = "messageId"
        static let scope = "scope"
        static let createdAt = "createdAt"
    }

    static let subjectType = "meeting"

    let kind: Kind
    let meeting: MeetingID
    let name: String
    /// Nil if the message is about the whole meeting.
    let occurrence: LocalDateTime?
    /// The start of that occurrence or of the next one, as text.
    let start: String
    let createdAt: Instant
    var answer: MeetingAnswer?
    var topic: MeetingTopic?
    /// The user whose quota the emails count against. If nil, that is the user who invited the recipient.
    var author: UserID?
    var ending: Ending?
    var unknownFields = UnknownFields()

    init(_ kind: Kind, about meeting: Meeting, occurrence: LocalDateTime?, at now: Instant) {
        let timetable = MeetingTimetable(meeting)
        let named = meeting.recurrence == nil ? nil : occurrence
        // The occurrence may have left the series.
        let startsAt = named.map { timetable.occurrence(at: $0)?.startsAt ?? timetable.zone.instant(of: $0) }
        self.kind = kind
        self.meeting = meeting.id
        name = meeting.name
        self.occurrence = named
        start = Self.text(startsAt ?? timetable.current(at: now).startsAt, in: timetable.zone)
        createdAt = now
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        meeting = try reader.id(2)
        name = try reader.text(3)
        occurrence = try reader.localTime(ifPresent: 4)
        start = try reader.text(5)
        createdAt = try reader.instant(6)
        answer = try reader.number(ifPresent: 7).flatMap(MeetingAnswer.init)
        topic = try reader.number(ifPresent: 8).flatMap(MeetingTopic.init)
        author = try reader.id(ifPresent: 9)
        ending = try reader.number(ifPresent: 10).flatMap(Ending.init)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.id(2, meeting)
        writer.text(3, name)
        writer.localTime(4, occurrence)
        writer.text(5, start)
        writer.instant(6, createdAt)
        writer.choice(7, answer)
        writer.choice(8, topic)
        writer.id(9, author)
        writer.choice(10, ending)
    }

    var endsInvitation: Bool { kind == .removed || kind == .cancelled && occurrence == nil }

    var subject: NoticeSubject { NoticeSubject(Self.subjectType, meeting.rawValue) }

    /// Returns the template arguments.
    ///
    /// - Parameter attendee: The recipient, or in a notice to an organizer the attendee who answered or wrote.
    func facts(attendee: AttendeeID) -> [NoticeArgument] {
        let scope = kind == .removed ? "attendee" : occurrence == nil ? "meeting" : "occurrence"
        var texts = [
            ("meeting", name), ("start", start), (Argument.scope, topic?.name ?? ending?.name ?? scope),
            (Argument.attendee, attendee.description),
        ]
        if let occurrence {
            let day = ending == nil ? " (\(occurrence.date))" : " (\(occurrence.date) – …)"
            texts += [(Argument.occurrence, occurrence.description), ("day", day)]
        }
        if let answer { texts.append(("answer", answer.name)) }
        return texts.map { NoticeArgument($0, .text($1)) } + [NoticeArgument(Argument.createdAt, .instant(createdAt))]
    }

    /// Formats a time so that readers of every language understand it: `2027-03-28 10:00 (Europe/Berlin)`.
    static func text(_ instant: Instant, in zone: NamedTimeZone) -> String {
        "\(zone.localTime(at: instant).description.replacing("T", with: " ")) (\(zone.label))"
    }
}
