import DomainAccounts
package import DomainCore
import KVStore

extension Table {
    static let calendarFeeds = Table(0x91)
    static let calendarReplies = Table(0x92)
    static let meetings = Table(0x94)
    static let meetingTimers = Table(0x95)
    static let occurrenceNotes = Table(0x96)
    static let meetingAttendees = Table(0x97)
    static let meetingGuests = Table(0x98)
    static let meetingAnswerCounts = Table(0x99)
    static let meetingsOfOrganizations = Table(0x9A)
    static let meetingsOfUsers = Table(0x9B)
    static let meetingFeedback = Table(0x9C)
    static let meetingFeedbackLinks = Table(0x9D)
    static let meetingFeedbackTotals = Table(0x9E)
    static let guestAllowances = Table(0x9F)
    static let meetingsOfAddresses = Table.extended(90)
    static let attendeeMessages = Table.extended(91)
    static let messagesOfMeetings = Table.extended(92)
    static let heldAgendas = Table.extended(374)
    static let meetingAnswerTimes = Table.extended(417)
}

extension Meeting: TableRecord {
    package static let table = RecordTable<Meeting>(
        TableDeclaration(
            .meetings,
            "meetings",
            key: "meeting",
            value: .record(Meeting.self),
            personalData: .erased("a personal meeting is cancelled, and keeps only its name and times")
        ),
        indexes: [ofOrganization],
        key: { MeetingKeys.meeting($0.id) }
    )

    static let ofOrganization = TableIndex<Meeting>(
        .meetingsOfOrganizations,
        "meetings-of-organizations",
        key: "organization │ newest meeting first",
        value: .record(MeetingIndexEntry.self),
        isUnique: true,
        entries: { [IndexEntry(MeetingKeys.meeting($0.id, of: $0.organization), MeetingIndexEntry($0))] },
        record: { MeetingKeys.meeting(try $0.record(MeetingIndexEntry.self).meeting) }
    )
}

extension MeetingAttendee: TableRecord {
    package static let table = RecordTable<MeetingAttendee>(
        TableDeclaration(
            .meetingAttendees,
            "meeting-attendees",
            key: "meeting │ attendee",
            value: .record(MeetingAttendee.self),
            personalData: .erased("ids and answers remain, without name and address")
        ),
        indexes: [byAddress, byTime],
        key: { MeetingKeys.attendee($0.id, of: $0.meeting) }
    )

    static let byAddress = TableIndex<MeetingAttendee>(
        .meetingsOfAddresses,
        "meetings-of-addresses",
        key: "folded address │ newest meeting first",
        value: .record(MeetingIndexEntry.self),
        backfill: .meetingsOfAddresses,
        entries: { guest in
            guard guest.user == nil, let email = guest.email else { return [] }
            let key = MeetingKeys.invitations(to: FoldedAddress(email)).appendingNewestFirst(guest.meeting)
            return [IndexEntry(key, MeetingIndexEntry(guest))]
        },
        record: { row in
            let entry = try row.record(MeetingIndexEntry.self)
            guard let attendee = entry.attendee else { throw RecordError("an index entry names no attendee") }
            return MeetingKeys.attendee(attendee, of: entry.meeting)
        }
    )

    static let byTime = TableIndex<MeetingAttendee>(
        .meetingAnswerTimes,
        "meeting-answer-times",
        key: "meeting │ time of the answer, or else of the invitation │ attendee",
        backfill: Backfill("meeting-answer-times", since: 9),
        entries: { attendee in
            let list = MeetingKeys.answers(to: attendee.meeting, at: attendee.answerTime)
            return attendee.isRemoved ? [] : [IndexEntry(list.appending(attendee.id))]
        },
        record: { try MeetingKeys.attendee(AttendeeID($0.number(at: 16)), of: MeetingID($0.number(at: 0))) }
    )
}

extension MeetingsCapability {
    package static let tables: [any DeclaredTables] = [
        Meeting.table,
        // The state does not contain its meeting's id, so its job cannot be a `RecordTimer`.
        TableDeclaration(
            .meetingTimers,
            "meeting-timers",
            key: "meeting",
            value: .record(MeetingTimerState.self),
            personalData: .none
        ),
        TableDeclaration(
            .occurrenceNotes,
            "occurrence-notes",
            key: "meeting │ occurrence",
            value: .record(OccurrenceNotes.self),
            personalData: .erased("those of a personal meeting are deleted")
        ),
        TableDeclaration(
            .heldAgendas,
            "meeting-held-agendas",
            key: "meeting │ local time until which it applied",
            value: .record(OccurrenceNotes.self),
            personalData: .erased("those of a personal meeting are deleted")
        ),
        MeetingAttendee.table, AttendeeMessage.table,
        // The entries of the next two tables hold the meeting's event, so they cannot be derived from an attendee.
        // `MeetingRule` compares them with the attendees in both directions.
        TableDeclaration(
            .meetingGuests,
            "meeting-guests",
            key: "meeting │ folded address",
            value: .record(MeetingIndexEntry.self),
            personalData: .erased("the entries of the user's confirmed address are deleted")
        ),
        TableDeclaration(
            .meetingsOfUsers,
            "meetings-of-users",
            key: "user │ newest meeting first",
            value: .record(MeetingIndexEntry.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .meetingAnswerCounts,
            "meeting-answer-counts",
            key: "meeting │ answer",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .meetingFeedback,
            "meeting-feedback",
            key: "meeting │ occurrence │ feedback",
            value: .record(MeetingFeedback.self),
            personalData: .erased("the rating remains, without the comment")
        ),
        TableDeclaration(
            .meetingFeedbackLinks,
            "meeting-feedback-links",
            key: "meeting │ attendee │ occurrence",
            value: .record(MeetingFeedbackLink.self),
            personalData: .none,
            references: { try $0.record(MeetingFeedbackLink.self).key(in: MeetingID($0.number(at: 0))) }
        ),
        TableDeclaration(
            .meetingFeedbackTotals,
            "meeting-feedback-totals",
            key: "meeting │ occurrence, or 0 for all │ 0 for the count, 1 for the sum of ratings",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .guestAllowances,
            "meeting-guest-allowances",
            key: "user",
            value: .record(Allowance.Usage.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .calendarFeeds,
            "calendar-feeds",
            key: "user",
            value: .record(CalendarFeed.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .calendarReplies,
            "calendar-replies",
            key: "meeting │ attendee",
            value: .record(ReplyHistory.self),
            personalData: .none,
            references: { row in
                let meeting = MeetingID(try row.number(at: 0))
                let attendee = AttendeeID(try row.number(at: 8))
                try row.require(ReplyHistory.key(of: attendee, in: meeting))
                return MeetingKeys.attendee(attendee, of: meeting)
            }
        ),
    ]
}
