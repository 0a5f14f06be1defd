package import APIRequestHandling
package import APISiteServices
package import DomainMeetings
import NIOCore

/// Response schemas for meetings.
package enum MeetingSchemas {
    /// A meeting with the occurrence that its times refer to, which is computed once.
    private struct Timed {
        let meeting: Meeting
        let current: MeetingOccurrence
    }

    package static let meeting: ResponseSchema<MeetingView> = timed.of {
        Timed(meeting: $0.meeting, current: $0.current)
    }

    private static let timed = ResponseSchema<Timed>("Meeting", identity + details + state)

    private static let identity: [ResponseSchema<Timed>.Member] = [
        .id("id") { $0.meeting.id },
        .text("name") { $0.meeting.name },
        .id("organizationId") { $0.meeting.organization },
        .id("eventId", .orNull) { $0.meeting.event },
        .id("creatorId") { $0.meeting.creator },
        .id("hostId", "Who is notified of answers: the creator, or their successor.") { $0.meeting.host },
    ]

    private static let details: [ResponseSchema<Timed>.Member] = [
        .text("start", "The local time of the first occurrence.") { $0.meeting.start.description },
        .text("timeZone") { $0.meeting.timeZone },
        .integer("durationMinutes") { Int64($0.meeting.durationMinutes) },
        .text("recurrence", .orNull) { $0.meeting.recurrence?.description },
        .text("location", .orNull) { $0.meeting.location },
        .text("link", .orNull) { $0.meeting.link },
        .text("agenda", .orNull) { $0.meeting.agenda },
        .text("minutes", .orNull) { $0.meeting.minutes },
        .member("attachmentIds", .list(of: .id)) { $0.meeting.attachments.map(\.rawValue) },
        .integer("capacity", .orNull) { $0.meeting.capacity.map { Int64($0) } },
        .integer("reminderMinutes", .orNull) { $0.meeting.reminderMinutes.map { Int64($0) } },
    ]

    private static let state: [ResponseSchema<Timed>.Member] = [
        .choice("status", Meeting.Status.allCases.map(\.name)) { $0.meeting.status.name },
        .time("startsAt", "Of the occurrence that is under way or comes next, and otherwise of the last.") {
            $0.current.startsAt
        },
        .time("endsAt") { $0.current.endsAt },
        .integer("sequence", "Grows with each change of name, time, place or link, and with each cancellation.") {
            Int64($0.meeting.sequence)
        },
        .text("cancelReason", .orAbsent) { $0.meeting.cancelReason },
        .id("previousId", .orAbsent, "The meeting that this one continues.") { $0.meeting.previous },
        .id("nextId", .orAbsent, "The meeting that continues this one.") { $0.meeting.next },
        .flag("hidden", "Whether an admin has hidden it from its attendees.") { $0.meeting.isHidden },
        .time("createdAt") { $0.meeting.createdAt },
        .time("updatedAt") { $0.meeting.updatedAt },
    ]

    static let occurrence = ResponseSchema<OccurrenceView>(
        "MeetingOccurrence",
        [
            .text("occurrence", "The local time that the rule gives it, also after a move.") {
                $0.occurrence.occurrence.description
            },
            .text("start", "The local time at which it starts.") { $0.occurrence.start.description },
            .integer("durationMinutes") { Int64($0.occurrence.durationMinutes) },
            .time("startsAt") { $0.occurrence.startsAt },
            .time("endsAt") { $0.occurrence.endsAt },
            .flag("cancelled") { $0.occurrence.isCancelled },
            .text("cancelReason", .orAbsent) { $0.occurrence.cancelReason },
            .text("location", .orNull) { $0.occurrence.location },
            .text("link", .orNull) { $0.occurrence.link },
            .text("agenda", .orNull, "Its own, and otherwise the meeting's.") { $0.agenda },
            .text("minutes", .orNull) { $0.minutes },
            .member("attachmentIds", .list(of: .id)) { $0.attachments.map(\.rawValue) },
        ]
    )

    // MARK: Attendees

    /// An attendee's answer for one occurrence, or for the whole meeting if `occurrence` is nil.
    struct Answered: Sendable {
        let attendee: MeetingAttendee
        let meeting: Meeting
        var occurrence: LocalDateTime?
        var mail: MailStatus?

        var answer: String { attendee.answer(for: occurrence).name }
        var isOutdated: Bool { attendee.isOutdated(for: occurrence, in: meeting) }

        var exceptions: [Answered]? {
            if attendee.occurrenceAnswers.isEmpty { return nil }
            return attendee.occurrenceAnswers.map {
                Answered(attendee: attendee, meeting: meeting, occurrence: meeting.slot(onDateOf: $0.occurrence))
            }
        }
    }

    private static let answers = MeetingAnswer.allCases.map(\.name)

    private static let occurrenceAnswer = ResponseSchema<Answered>(
        "OccurrenceAnswer",
        [
            .text("occurrence") { $0.occurrence?.description ?? "" },
            .choice("answer", answers) { $0.answer },
            .flag("outdated") { $0.isOutdated },
        ]
    )

    private static let attendeeMembers: [ResponseSchema<Answered>.Member] = [
        .id("id") { $0.attendee.id },
        .text("name", "A username until the user answers `accepted` or `maybe`. Empty if erased.") { $0.attendee.name },
        .choice("answer", answers) { $0.answer },
        .flag("outdated", "Whether the meeting or occurrence got a new time after this answer.") { $0.isOutdated },
        .flag("enteredByOrganizer") { $0.attendee.isEntered(for: $0.occurrence) },
        .text("mail", .orAbsent, "In the list: what became of the latest invitation, change or cancellation.") {
            $0.mail?.fate.name
        },
        .id("userId", .orAbsent) { $0.attendee.user },
        .text("email", .orAbsent, "Set if they were invited by address.") { $0.attendee.email },
        .text("occurrence", .orAbsent, "The occurrence that `answer` is for, if the request named one.") {
            $0.occurrence?.description
        },
        .member("occurrences", .list(of: occurrenceAnswer), .orAbsent, "Answers for single occurrences.") {
            $0.exceptions
        },
    ]

    static let attendee = ResponseSchema<Answered>("MeetingAttendee", attendeeMembers)

    /// What an invitation's link shows. It includes the meeting, because a token gives no access to `/v1/meetings`.
    static let invitation = ResponseSchema<(answered: Answered, view: MeetingView)>(
        "MeetingInvitation",
        attendeeMembers.map { member in
            .init(name: member.name, schema: member.schema, isRequired: member.isRequired) {
                member.write($0.answered, &$1, $2)
            }
        } + [.member("meeting", meeting) { $0.view }]
    )

    static let attendees = ResponseSchema<[Answered]>(
        "MeetingAttendees",
        [.member("items", .list(of: attendee)) { $0 }]
    )

    package static func invited(_ meeting: Meeting, _ found: [MeetingAttendee]) -> RecordedResponse {
        attendees.recorded(found.map { Answered(attendee: $0, meeting: meeting) }, status: 200)
    }

    package static func changed(_ view: MeetingView) -> RecordedResponse { meeting.recorded(view, status: 200) }

    package static func created(_ view: MeetingView) -> RecordedResponse {
        meeting.recorded(view, location: "/v1/meetings/\(view.meeting.id)")
    }

    static let message = ResponseSchema<(message: AttendeeMessage, author: MeetingAttendee)>(
        "MeetingMessage",
        [
            .id("attendeeId") { $0.author.id },
            .text("name") { $0.author.name },
            .text("text") { $0.message.text },
            .text("from", .orAbsent, "The sender of a mail. It is not verified.") { $0.message.sender },
            .time("createdAt") { $0.message.createdAt },
        ]
    )

    // MARK: Feedback

    static let feedback = ResponseSchema<MeetingFeedback>(
        "MeetingFeedback",
        [
            .integer("rating") { Int64($0.rating) },
            .text("comment", .orNull) { $0.comment },
            .text("occurrence") { $0.occurrence.description },
        ]
    )

    private static let average = ResponseSchema<Int64>(Schema([("type", .string("number"))], words: "number")) {
        hundredths,
        text in
        text.writeString(averageText(hundredths))
    }

    /// Formats hundredths without trailing zeros: `4`, `4.5`, `4.33`.
    package static func averageText(_ hundredths: Int64) -> String {
        let whole = hundredths / 100
        let tenths = hundredths / 10 % 10
        let rest = hundredths % 10
        return rest != 0 ? "\(whole).\(tenths)\(rest)" : tenths != 0 ? "\(whole).\(tenths)" : "\(whole)"
    }

    static let feedbackSummary = ResponseSchema<(summary: MeetingFeedbackSummary, cursor: String?)>(
        "MeetingFeedbackSummary",
        [
            .integer("count") { $0.summary.count },
            .member("average", average, .orNull, "Rounded to two decimals.") { $0.summary.averageHundredths },
            .member("items", .list(of: feedback)) { $0.summary.page.items },
            .text("nextCursor", .orNull, "The cursor of the next page, or null on the last page.") { $0.cursor },
        ]
    )
}
