package import DomainAttachments
package import DomainCalendar
package import DomainCore

package struct MeetingID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A single meeting, or a series if it has a ``recurrence``.
///
///     scheduled ──┬─▶ ended ─────┬─▶ archived
///                 └─▶ cancelled ─┘
///
/// A meeting ends after its last occurrence. An edit that makes it unfinished again returns it from `ended` to
/// `scheduled`. An organizer can archive an ended or cancelled meeting. A timer does so after `meetings.archiveDays`.
/// Times are local times in ``timeZone``, so a series keeps its time of day when the clocks change.
///
/// A series can be edited in three ways:
///
/// - An edit of one occurrence is an ``OccurrenceChange`` in ``changes``. Its agenda, minutes and files are a separate
///   ``OccurrenceNotes`` record.
/// - An edit of the whole series changes this record. Occurrences that have ended keep their ``heldDetails``.
/// - An edit of "this and following" *splits* the series. This record ends before that occurrence, and a new meeting
///   with the same attendees continues it (``next``). A ``MeetingSeries`` joins these *parts* for a reader.
///
/// An answer (RSVP) remembers the ``sequence`` at which it was given, and is outdated by a newer time of the meeting.
/// Answers, feedback and reminders are stored in other records, so they do not change this record's version.
///
/// One read gives the whole timetable, and one version covers it. A record for each occurrence would need a horizon and
/// a job that extends it, and a new rule would rewrite all of them. An answer writes only its attendee and two
/// counters, and the counter of acceptances has the capacity as its ceiling, so answers do not conflict. There are no
/// counters for single dates, because an answer for an endless series would have to change them all. There is no search
/// index either: a user has few meetings, which are scanned within a budget and listed in the order of their creation.
package struct Meeting: Record, Hashable {
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case scheduled = 1
        case ended = 2
        case cancelled = 3
        case archived = 4

        package var name: String {
            switch self {
            case .scheduled: "scheduled"
            case .ended: "ended"
            case .cancelled: "cancelled"
            case .archived: "archived"
            }
        }
    }

    package enum Step: Hashable, Sendable { case end, cancel, archive }

    static let lifeCycle = LifeCycle<Status, Step>([
        .init(.scheduled, .end, .ended), .init(.scheduled, .cancel, .cancelled),
        .init(.ended, .archive, .archived), .init(.cancelled, .archive, .archived),
    ])

    package let id: MeetingID
    package let organization: OrganizationID
    package let event: EventID?
    package let creator: UserID
    package var name: String
    /// The start of the first occurrence.
    package var start: LocalDateTime
    /// The IANA name of the time zone.
    package var timeZone: String
    /// Elapsed time, which a daylight saving transition does not change.
    package var durationMinutes = 60
    package var recurrence: RecurrenceRule?
    package var location: String?
    /// The URL for joining online.
    package var link: String?
    package var agenda: String?
    /// The written record of the meeting, not a duration.
    package var minutes: String?
    package var attachments: [AttachmentID] = []
    /// The most attendees who can accept, or nil for no limit. A series has no limit.
    package var capacity: Int?
    /// How long before each start the reminder is sent, or nil for no reminder.
    package var reminderMinutes: Int? = 1_440
    package var status = Status.scheduled
    /// The time of the cancellation. Unlike the status, it survives archiving.
    package var cancelledAt: Instant?
    /// The iCalendar `SEQUENCE`.
    package var sequence: UInt64 = 0
    /// The ``sequence`` that gave the whole meeting its current time. Answers given before it are outdated.
    package var timeSequence: UInt64 = 0
    package let createdAt: Instant
    package var updatedAt: Instant
    /// The occurrences that differ from the recurrence rule, in the rule's order. Empty for a single meeting.
    ///
    /// If a new rule drops an occurrence that has notes, that occurrence stays here as a cancelled one.
    package var changes: [OccurrenceChange] = []
    /// Counts the changes of ``OccurrenceNotes``, so that each gives this record a new version.
    var notesRevision: UInt64 = 0
    package var cancelReason: String?
    /// The earlier and the later part of a series that was changed from one occurrence on.
    package var previous: MeetingID?
    package var next: MeetingID?
    /// Whether an ``AttendeeCopyJob`` is still copying the attendees of ``previous``.
    var awaitsAttendees = false
    /// When an edit last moved the start into the past. It replaces ``createdAt`` as the time at which the start was
    /// entered, so that a mistyped start can be corrected again.
    var backdatedAt: Instant?
    /// Set by an admin. Only the organization's members can then read the meeting, and attendees get no emails about it
    /// but a cancellation.
    package var isHidden = false
    /// The earlier details of the series, which still apply to occurrences that had ended by each edit. Oldest first.
    var heldDetails: [SeriesDetails] = []
    /// The organizers who took the meeting over from its creator, the latest last. An organizer who was notified of an
    /// answer in the host's stead is listed too, followed by the host again.
    var successors: [UserID] = []
    package var unknownFields = UnknownFields()

    package var wasCancelled: Bool { cancelledAt != nil }

    /// The organizer who is notified of answers and messages.
    package var host: UserID { successors.last ?? creator }
    /// Everybody who is or was the ``host``, or stood in for them. Erasure searches their inboxes for attendees' names.
    var hosts: [UserID] { [creator] + successors }

    package init(
        id: MeetingID,
        organization: OrganizationID,
        event: EventID? = nil,
        creator: UserID,
        name: String,
        start: LocalDateTime,
        timeZone: String,
        createdAt: Instant
    ) {
        self.id = id
        self.organization = organization
        self.event = event
        self.creator = creator
        self.name = name
        self.start = start
        self.timeZone = timeZone
        self.createdAt = createdAt
        updatedAt = createdAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        event = try reader.id(ifPresent: 3)
        creator = try reader.id(4)
        name = try reader.text(5)
        start = try reader.localTime(6)
        timeZone = try reader.text(7)
        durationMinutes = Int(clamping: try reader.number(8))
        if let text = try reader.text(ifPresent: 9) {
            guard let rule = try? RecurrenceRule(parsing: text) else { throw RecordError("invalid recurrence rule") }
            recurrence = rule
        }
        location = try reader.text(ifPresent: 10)
        link = try reader.text(ifPresent: 11)
        agenda = try reader.text(ifPresent: 12)
        minutes = try reader.text(ifPresent: 13)
        attachments = try reader.numbers(14).map { AttachmentID($0) }
        capacity = try reader.number(ifPresent: 15).map { Int(clamping: $0) }
        reminderMinutes = try reader.number(ifPresent: 16).map { Int(clamping: $0) }
        status = try reader.choice(17)
        cancelledAt = try reader.instant(ifPresent: 18)
        sequence = try reader.number(19)
        timeSequence = try reader.number(20)
        createdAt = try reader.instant(21)
        updatedAt = try reader.instant(22)
        changes = try reader.records(23)
        notesRevision = try reader.number(24)
        cancelReason = try reader.text(ifPresent: 25)
        previous = try reader.id(ifPresent: 26)
        next = try reader.id(ifPresent: 27)
        awaitsAttendees = try reader.flag(ifPresent: 28) ?? false
        backdatedAt = try reader.instant(ifPresent: 29)
        isHidden = try reader.flag(ifPresent: 30) ?? false
        heldDetails = try reader.records(31)
        successors = try reader.numbers(32).map { UserID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, event)
        writer.id(4, creator)
        writer.text(5, name)
        writer.localTime(6, start)
        writer.text(7, timeZone)
        writer.number(8, UInt64(durationMinutes))
        writer.text(9, recurrence?.description)
        writer.text(10, location)
        writer.text(11, link)
        writer.text(12, agenda)
        writer.text(13, minutes)
        writer.numbers(14, attachments.map(\.rawValue))
        writer.number(15, capacity.map { UInt64($0) })
        writer.number(16, reminderMinutes.map { UInt64($0) })
        writer.choice(17, status)
        writer.instant(18, cancelledAt)
        writer.number(19, sequence)
        writer.number(20, timeSequence)
        writer.instant(21, createdAt)
        writer.instant(22, updatedAt)
        writer.records(23, changes)
        writer.number(24, notesRevision)
        writer.text(25, cancelReason)
        writer.id(26, previous)
        writer.id(27, next)
        writer.flag(28, awaitsAttendees ? true : nil)
        writer.instant(29, backdatedAt)
        writer.flag(30, isHidden ? true : nil)
        writer.records(31, heldDetails)
        writer.numbers(32, successors.map(\.rawValue))
    }
}

/// How one occurrence differs from its series. A nil field follows the meeting.
package struct OccurrenceChange: Record, Hashable {
    /// The local time that the rule gives the occurrence. It identifies the occurrence, also after a move.
    package internal(set) var occurrence: LocalDateTime
    package var start: LocalDateTime?
    package var durationMinutes: Int?
    package var location: String?
    package var link: String?
    package var isCancelled = false
    /// Whether the occurrence has ``OccurrenceNotes``.
    package var hasNotes = false
    package var cancelReason: String?
    /// The meeting's sequence when this occurrence alone last got a new time, even if that was the rule's time again.
    var timeSequence: UInt64?
    package var unknownFields = UnknownFields()

    package init(_ occurrence: LocalDateTime) { self.occurrence = occurrence }

    package init(from reader: inout RecordReader) throws(RecordError) {
        occurrence = try reader.localTime(1)
        start = try reader.localTime(ifPresent: 2)
        durationMinutes = try reader.number(ifPresent: 3).map { Int(clamping: $0) }
        location = try reader.text(ifPresent: 4)
        link = try reader.text(ifPresent: 5)
        isCancelled = try reader.flag(ifPresent: 6) ?? false
        hasNotes = try reader.flag(ifPresent: 7) ?? false
        cancelReason = try reader.text(ifPresent: 8)
        timeSequence = try reader.number(ifPresent: 9)
    }

    package func write(to writer: inout RecordWriter) {
        writer.localTime(1, occurrence)
        writer.localTime(2, start)
        writer.number(3, durationMinutes.map { UInt64($0) })
        writer.text(4, location)
        writer.text(5, link)
        writer.flag(6, isCancelled ? true : nil)
        writer.flag(7, hasNotes ? true : nil)
        writer.text(8, cancelReason)
        writer.number(9, timeSequence)
    }
}

/// The agenda, minutes and files of one occurrence. They are a separate record because those of a long series would
/// exceed the size limit of a value.
package struct OccurrenceNotes: Record, Hashable {
    package var agenda: String?
    package var minutes: String?
    package var attachments: [AttachmentID] = []
    package var unknownFields = UnknownFields()

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        agenda = try reader.text(ifPresent: 1)
        minutes = try reader.text(ifPresent: 2)
        attachments = try reader.numbers(3).map { AttachmentID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, agenda)
        writer.text(2, minutes)
        writer.numbers(3, attachments.map(\.rawValue))
    }
}
