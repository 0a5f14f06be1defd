import DomainAccounts
import DomainCalendar
package import DomainCore

/// The key layout of meetings. A meeting's records are in its bucket, so an answer usually commits in one partition.
/// The lists of meetings are in the buckets of their organizations, users and addresses.
package enum MeetingKeys {
    static func meeting(_ id: MeetingID) -> DomainKey { rows(.meetings, of: id) }

    static func timer(of id: MeetingID) -> DomainKey { rows(.meetingTimers, of: id) }

    static func notes(of id: MeetingID) -> DomainKey { rows(.occurrenceNotes, of: id) }

    static func notes(_ occurrence: LocalDateTime, of id: MeetingID) -> DomainKey {
        notes(of: id).appending(number(occurrence))
    }

    static func heldAgendas(of id: MeetingID) -> DomainKey { rows(.heldAgendas, of: id) }

    static func heldAgenda(until: LocalDateTime, of id: MeetingID) -> DomainKey {
        heldAgendas(of: id).appending(number(until))
    }

    /// Returns the prefix of a meeting's attendees, including those who were removed.
    package static func attendees(of id: MeetingID) -> DomainKey { rows(.meetingAttendees, of: id) }

    static func attendee(_ attendee: AttendeeID, of id: MeetingID) -> DomainKey {
        attendees(of: id).appending(attendee)
    }

    static func answers(to id: MeetingID, at time: Instant) -> DomainKey {
        rows(.meetingAnswerTimes, of: id).appending(time.milliseconds)
    }

    static func guest(_ address: String, of id: MeetingID) -> DomainKey {
        rows(.meetingGuests, of: id).appending(FoldedAddress(address).text)
    }

    static func count(_ answer: MeetingAnswer, of id: MeetingID) -> DomainKey {
        rows(.meetingAnswerCounts, of: id).appending(answer.rawValue)
    }

    static func meetings(of organization: OrganizationID) -> DomainKey {
        DomainKey(.meetingsOfOrganizations, in: Bucket(of: organization)).appending(organization)
    }

    static func meeting(_ id: MeetingID, of organization: OrganizationID) -> DomainKey {
        meetings(of: organization).appendingNewestFirst(id)
    }

    /// Returns the prefix of the meetings to which a user was invited, including those they were removed from.
    @Sendable static func invitations(of user: UserID) -> DomainKey { Table.meetingsOfUsers.rows(of: user) }

    static func invitation(to id: MeetingID, of user: UserID) -> DomainKey {
        invitations(of: user).appendingNewestFirst(id)
    }

    /// Returns the prefix of the meetings to which an address was invited as a guest.
    static func invitations(to address: FoldedAddress) -> DomainKey {
        DomainKey(.meetingsOfAddresses, in: Bucket(of: address.text)).appending(address.text)
    }

    static func messages(of id: MeetingID) -> DomainKey { rows(.messagesOfMeetings, of: id) }

    static func messages(of attendee: AttendeeID, in id: MeetingID) -> DomainKey {
        rows(.attendeeMessages, of: id).appending(attendee)
    }

    /// Returns the prefix of the feedback on an occurrence, or on all occurrences if it is nil.
    static func feedback(on occurrence: LocalDateTime?, of id: MeetingID) -> DomainKey {
        let all = rows(.meetingFeedback, of: id)
        return occurrence.map { all.appending(number($0)) } ?? all
    }

    static func feedbackLinks(of attendee: AttendeeID, in id: MeetingID) -> DomainKey {
        rows(.meetingFeedbackLinks, of: id).appending(attendee)
    }

    static func feedbackLink(on occurrence: LocalDateTime, of attendee: AttendeeID, in id: MeetingID) -> DomainKey {
        feedbackLinks(of: attendee, in: id).appending(number(occurrence))
    }

    static func feedbackTotals(on occurrence: LocalDateTime?, of id: MeetingID) -> (count: DomainKey, sum: DomainKey) {
        let prefix = rows(.meetingFeedbackTotals, of: id).appending(occurrence.map(number) ?? 0)
        return (prefix.appending(byte: 0), prefix.appending(byte: 1))
    }

    private static func rows(_ table: Table, of id: MeetingID) -> DomainKey {
        table.rows(ownedBy: id)
    }

    /// Never 0, which stands for all occurrences.
    private static func number(_ occurrence: LocalDateTime) -> UInt64 {
        UInt64(clamping: occurrence.minutesSince1970) + 1
    }
}

/// An index entry that points to a meeting and, in the indexes of users and guests, to their attendee record.
package struct MeetingIndexEntry: Record, Hashable {
    package let meeting: MeetingID
    package let event: EventID?
    package let attendee: AttendeeID?
    package var unknownFields = UnknownFields()

    init(_ meeting: Meeting, attendee: AttendeeID? = nil) {
        self.meeting = meeting.id
        event = meeting.event
        self.attendee = attendee
    }

    /// An entry without the event, which an attendee's record does not have.
    init(_ attendee: MeetingAttendee) {
        meeting = attendee.meeting
        event = nil
        self.attendee = attendee.id
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        meeting = try reader.id(1)
        event = try reader.id(ifPresent: 2)
        attendee = try reader.id(ifPresent: 3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, meeting)
        writer.id(2, event)
        writer.id(3, attendee)
    }
}
