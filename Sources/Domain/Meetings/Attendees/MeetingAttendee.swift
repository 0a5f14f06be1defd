package import DomainCalendar
package import DomainCore

package struct AttendeeID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The state of an invitation.
package enum MeetingAnswer: UInt64, Hashable, Sendable, CaseIterable {
    /// Not answered yet.
    case invited = 1
    case accepted = 2
    case rejected = 3
    case maybe = 4

    package var name: String {
        switch self {
        case .invited: "invited"
        case .accepted: "accepted"
        case .rejected: "rejected"
        case .maybe: "maybe"
        }
    }
}

/// A user or a guest who was invited to a meeting.
package struct MeetingAttendee: Record, Hashable {
    package let id: AttendeeID
    package internal(set) var meeting: MeetingID
    /// Nil for a guest, until a signed-in user with the guest's confirmed address answers "accepted" or "maybe".
    package internal(set) var user: UserID?
    /// The address that the organizer typed, or nil if they typed a username. Emails to a user go to the address in
    /// their profile.
    package var email: String?
    /// The name at the time of the invitation. Empty after the attendee was erased. Organizers see it only through
    /// `Snapshot.disclosed(_:)`. For a user whom somebody else invited by username, that shows the username instead,
    /// except while ``isConfirmed`` holds. A rejection does not disclose the name.
    package var name: String
    /// The answer for the whole meeting.
    package var answer = MeetingAnswer.invited
    /// The meeting's sequence, its revision number, that the attendee saw when they gave ``answer``.
    package var answeredSequence: UInt64 = 0
    package var answeredAt: Instant?
    /// Answers for single occurrences, which override ``answer``. In the rule's order.
    package var occurrenceAnswers: [OccurrenceAnswer] = []
    package var invitedBy: UserID
    package var invitedAt: Instant
    /// A removed attendee has no access and no place. The record stays, so that a cancellation can be sent.
    package var isRemoved = false
    /// Whether an organizer entered ``answer``. It then proves nothing about the attendee.
    package var isEntered = false
    /// The other record of the same person, in whose favour this one was removed. Its links lead there.
    var mergedInto: AttendeeID?
    /// The ``linkRevision`` of that other record at the merge. This record's links end when those of the other do.
    var mergedLinkRevision: UInt64 = 0
    /// How often the person was invited again after a removal. Only the links of the latest invitation work.
    var linkRevision: UInt64 = 0
    /// The language and time zone of the browser in which the attendee last answered.
    var locale: AttendeeLocale?
    package var unknownFields = UnknownFields()

    package init(
        id: AttendeeID,
        meeting: MeetingID,
        user: UserID?,
        email: String?,
        name: String,
        invitedBy: UserID,
        invitedAt: Instant
    ) {
        self.id = id
        self.meeting = meeting
        self.user = user
        self.email = email
        self.name = name
        self.invitedBy = invitedBy
        self.invitedAt = invitedAt
    }

    /// The time since which ``answer`` holds: that of the answer, or else of the invitation.
    package var answerTime: Instant { answeredAt ?? invitedAt }

    /// Returns the answer that applies to an occurrence, or to the whole meeting if `occurrence` is nil.
    package func answer(for occurrence: LocalDateTime?) -> MeetingAnswer {
        exception(for: occurrence)?.answer ?? answer
    }

    package func isEntered(for occurrence: LocalDateTime?) -> Bool {
        exception(for: occurrence)?.isEntered ?? isEntered
    }

    /// Whether one of the present answers is "accepted" or "maybe", and was not entered by an organizer. That confirms
    /// a guest's address, which lifts its daily limit for the meeting's emails.
    var isConfirmed: Bool {
        let own = (isEntered ? [] : [answer]) + occurrenceAnswers.filter { !$0.isEntered }.map(\.answer)
        return own.contains { $0 == .accepted || $0 == .maybe }
    }

    /// Returns the attendee's own answer for an occurrence. It is matched by date, so it survives a move of the series
    /// to another time of day.
    func exception(for occurrence: LocalDateTime?) -> OccurrenceAnswer? {
        occurrenceAnswers.filter { $0.occurrence.date == occurrence?.date }.max { $0.sequence < $1.sequence }
    }

    /// Returns whether the meeting or the occurrence got a new time after that answer was given.
    package func isOutdated(for occurrence: LocalDateTime? = nil, in meeting: Meeting) -> Bool {
        let sequence = exception(for: occurrence)?.sequence ?? answeredSequence
        return answer(for: occurrence) != .invited && sequence < meeting.timeSequence(for: occurrence)
    }

    /// Returns the answer that applies, or `invited` if it is outdated.
    package func currentAnswer(for occurrence: LocalDateTime?, in meeting: Meeting) -> MeetingAnswer {
        isOutdated(for: occurrence, in: meeting) ? .invited : answer(for: occurrence)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        meeting = try reader.id(2)
        user = try reader.id(ifPresent: 3)
        email = try reader.text(ifPresent: 4)
        name = try reader.text(5)
        answer = try reader.choice(6)
        answeredSequence = try reader.number(7)
        answeredAt = try reader.instant(ifPresent: 8)
        occurrenceAnswers = try reader.records(9)
        invitedBy = try reader.id(10)
        invitedAt = try reader.instant(11)
        isRemoved = try reader.flag(ifPresent: 12) ?? false
        isEntered = try reader.flag(ifPresent: 13) ?? false
        mergedInto = try reader.id(ifPresent: 14)
        locale = try reader.record(ifPresent: 15)
        linkRevision = try reader.number(ifPresent: 16) ?? 0
        mergedLinkRevision = try reader.number(ifPresent: 17) ?? 0
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, meeting)
        writer.id(3, user)
        writer.text(4, email)
        writer.text(5, name)
        writer.choice(6, answer)
        writer.number(7, answeredSequence)
        writer.instant(8, answeredAt)
        writer.records(9, occurrenceAnswers)
        writer.id(10, invitedBy)
        writer.instant(11, invitedAt)
        writer.flag(12, isRemoved ? true : nil)
        writer.flag(13, isEntered ? true : nil)
        writer.id(14, mergedInto)
        writer.record(15, locale)
        writer.number(16, linkRevision == 0 ? nil : linkRevision)
        writer.number(17, mergedLinkRevision == 0 ? nil : mergedLinkRevision)
    }
}

/// An attendee's answer for one occurrence of a series.
package struct OccurrenceAnswer: Record, Hashable {
    package let occurrence: LocalDateTime
    package let answer: MeetingAnswer
    /// The meeting's sequence when the answer was given.
    package let sequence: UInt64
    let isEntered: Bool
    package var unknownFields = UnknownFields()

    package init(_ occurrence: LocalDateTime, _ answer: MeetingAnswer, sequence: UInt64, isEntered: Bool = false) {
        self.occurrence = occurrence
        self.answer = answer
        self.sequence = sequence
        self.isEntered = isEntered
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        occurrence = try reader.localTime(1)
        answer = try reader.choice(2)
        sequence = try reader.number(3)
        isEntered = try reader.flag(ifPresent: 4) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.localTime(1, occurrence)
        writer.choice(2, answer)
        writer.number(3, sequence)
        writer.flag(4, isEntered ? true : nil)
    }
}
