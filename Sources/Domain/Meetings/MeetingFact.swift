package import DomainCalendar
package import DomainCore

/// Notifies the people concerned of something that happened to a meeting. It is written in the commit of the change.
package struct MeetingFact: Job, Hashable {
    package static let kind = JobKind(135, "meeting-fact")

    /// A nil occurrence stands for the whole meeting.
    package enum Change: Hashable, Sendable {
        case invited([AttendeeID])
        case removed(AttendeeID)
        case changed(occurrence: LocalDateTime?)
        case cancelled(occurrence: LocalDateTime?)
        case reminder(occurrence: LocalDateTime)
        case answered(AttendeeID, MeetingAnswer, occurrence: LocalDateTime?)
        /// A change that keeps the meeting's ``Meeting/sequence``, such as a new agenda.
        case revised(MeetingTopic, occurrence: LocalDateTime?)
        /// An organizer has answered for an attendee.
        case entered(AttendeeID, occurrence: LocalDateTime?)
        case feedbackDue(occurrence: LocalDateTime)
        /// An attendee has written a message. The fact has the number of the ``AttendeeMessage``.
        case wrote(AttendeeID)
        /// The series now ends before this occurrence. If it is continued, a later part has the remaining ones.
        case shortened(from: LocalDateTime, isContinued: Bool)
    }

    package let meeting: MeetingID
    /// A newly minted number, which distinguishes the facts of a meeting.
    package let number: UInt64
    /// The user whose request it was. Their own answers are not reported to them as the host.
    package let actor: UserID?
    /// The meeting's sequence after the change.
    package let sequence: UInt64
    package let change: Change
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { meeting.rawValue }
    package var revision: UInt64 { number }

    package init(_ change: Change, of meeting: Meeting, number: UInt64, by actor: UserID?) {
        self.meeting = meeting.id
        self.number = number
        self.actor = actor
        sequence = meeting.sequence
        self.change = change
    }

    private enum Tag: UInt64 {
        case invited = 1
        case removed, changed, cancelled, reminder, answered, revised, entered, feedbackDue, wrote, shortened
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        meeting = try reader.id(1)
        number = try reader.number(2)
        actor = try reader.id(ifPresent: 3)
        sequence = try reader.number(4)
        switch try reader.choice(5, as: Tag.self) {
        case .invited: change = .invited(try reader.numbers(6).map { AttendeeID($0) })
        case .removed: change = .removed(try reader.id(6))
        case .changed: change = .changed(occurrence: try reader.localTime(ifPresent: 8))
        case .cancelled: change = .cancelled(occurrence: try reader.localTime(ifPresent: 8))
        case .reminder: change = .reminder(occurrence: try reader.localTime(8))
        case .revised: change = .revised(try reader.choice(7), occurrence: try reader.localTime(ifPresent: 8))
        case .entered: change = .entered(try reader.id(6), occurrence: try reader.localTime(ifPresent: 8))
        case .feedbackDue: change = .feedbackDue(occurrence: try reader.localTime(8))
        case .wrote: change = .wrote(try reader.id(6))
        case .shortened:
            change = .shortened(from: try reader.localTime(8), isContinued: try reader.flag(ifPresent: 9) ?? false)
        case .answered:
            change = .answered(try reader.id(6), try reader.choice(7), occurrence: try reader.localTime(ifPresent: 8))
        }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, meeting)
        writer.number(2, number)
        writer.id(3, actor)
        writer.number(4, sequence)
        switch change {
        case .invited(let attendees):
            writer.choice(5, Tag.invited)
            writer.numbers(6, attendees.map(\.rawValue))
        case .removed(let attendee):
            writer.choice(5, Tag.removed)
            writer.id(6, attendee)
        case .changed(let occurrence):
            writer.choice(5, Tag.changed)
            writer.localTime(8, occurrence)
        case .cancelled(let occurrence):
            writer.choice(5, Tag.cancelled)
            writer.localTime(8, occurrence)
        case .reminder(let occurrence):
            writer.choice(5, Tag.reminder)
            writer.localTime(8, occurrence)
        case .revised(let topic, let occurrence):
            writer.choice(5, Tag.revised)
            writer.choice(7, topic)
            writer.localTime(8, occurrence)
        case .entered(let attendee, let occurrence):
            writer.choice(5, Tag.entered)
            writer.id(6, attendee)
            writer.localTime(8, occurrence)
        case .feedbackDue(let occurrence):
            writer.choice(5, Tag.feedbackDue)
            writer.localTime(8, occurrence)
        case .wrote(let attendee):
            writer.choice(5, Tag.wrote)
            writer.id(6, attendee)
        case .shortened(let occurrence, let isContinued):
            writer.choice(5, Tag.shortened)
            writer.localTime(8, occurrence)
            writer.flag(9, isContinued ? true : nil)
        case .answered(let attendee, let answer, let occurrence):
            writer.choice(5, Tag.answered)
            writer.id(6, attendee)
            writer.choice(7, answer)
            writer.localTime(8, occurrence)
        }
    }
}
