package import DomainCore

/// What an attendee wrote to the organizers: a reply to an email, or a note with an answer.
package struct AttendeeMessage: TableRecord, Hashable {
    static let maxCharacters = 20_000
    static let maxPerAttendee = 100

    package let number: UInt64
    package let meeting: MeetingID
    package let attendee: AttendeeID
    package let text: String
    package let createdAt: Instant
    /// The `From` address, if the message came by email. It is not verified.
    package var sender: String?
    package var unknownFields = UnknownFields()

    /// Shortens the text and removes control characters, because the sender of an email would never see an error.
    init(_ number: UInt64, _ text: String, from attendee: MeetingAttendee, at now: Instant) {
        self.number = number
        meeting = attendee.meeting
        self.attendee = attendee.id
        createdAt = now
        let printable = CalendarEntry.clipped(text, to: Self.maxCharacters).unicodeScalars.filter {
            $0 == "\n" || $0 == "\t" || $0.properties.generalCategory != .control
        }
        self.text = String(printable)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        number = try reader.number(1)
        meeting = try reader.id(2)
        attendee = try reader.id(3)
        text = try reader.text(4)
        createdAt = try reader.instant(5)
        sender = try reader.text(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, number)
        writer.id(2, meeting)
        writer.id(3, attendee)
        writer.text(4, text)
        writer.instant(5, createdAt)
        writer.text(6, sender)
    }

    package static let table = RecordTable<AttendeeMessage>(
        TableDeclaration(
            .attendeeMessages,
            "attendee-messages",
            key: "meeting │ attendee │ message",
            value: .record(AttendeeMessage.self),
            personalData: .erased("deleted with the attendee's name"),
            references: { try MeetingKeys.attendee(AttendeeID($0.number(at: 8)), of: MeetingID($0.number(at: 0))) }
        ),
        indexes: [ofMeeting],
        key: { MeetingKeys.messages(of: $0.attendee, in: $0.meeting).appending($0.number) }
    )

    static let ofMeeting = TableIndex<AttendeeMessage>(
        .messagesOfMeetings,
        "messages-of-meetings",
        key: "meeting │ newest message first │ attendee",
        entries: { [IndexEntry(MeetingKeys.messages(of: $0.meeting).appending(~$0.number).appending($0.attendee))] },
        record: { row in
            let meeting = MeetingID(try row.number(at: 0))
            let attendee = AttendeeID(try row.number(at: 16))
            return MeetingKeys.messages(of: attendee, in: meeting).appending(try ~row.number(at: 8))
        }
    )
}
