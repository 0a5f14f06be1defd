import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// A meeting's details while a request changes them.
struct MeetingInput: Sendable {
    fileprivate var details: MeetingDetails
    /// Why the recurrence rule was refused. The API reports this as `unsupported-recurrence`, not as a validation
    /// error.
    fileprivate var recurrenceError: RecurrenceError?

    fileprivate static let zone = BytesRule.bytes(1...100, example: "Europe/Berlin")
    private static let location = TextRule.text(MeetingLimits.locationCharacters)
    private static let notes = PastedTextRule(MeetingLimits.notesCharacters)
    private static let duration = CountRule(MeetingLimits.durationMinutes)
    private static let capacity = CountRule(MeetingLimits.capacity)
    private static let reminder = CountRule(MeetingLimits.reminderMinutes)
    private static let reason = TextRule.text(MeetingLimits.reasonCharacters)
    private static let aboutDuration = "Elapsed time. 60 for a new meeting."
    private static let aboutFiles = "Files that are left out are deleted."
    private static let aboutLink = "For example, of a video call."
    private static let aboutReminder = "1440 for a new meeting. `null` turns reminders off."

    static let fields = InputFields<Self> {
        InputField(required: "name", \.details.name, .text(MeetingLimits.nameCharacters))
        InputField(required: "start", \.details.start, MeetingTimeRule(), "The local time of the first occurrence.")
        InputField(required: "timeZone", \.details.timeZone, zone, "An IANA time zone name.")
        InputField("durationMinutes", \.details.durationMinutes, duration, or: 60, aboutDuration)
        InputField("recurrence", \.recurrence, RecurrenceTextRule(), "An RRULE that fits `start`.")
        InputField("location", \.details.location, location)
        InputField("link", \.details.link, MeetingLinkRule(), aboutLink)
        InputField("agenda", \.details.agenda, notes).normalized(nonEmpty)
        InputField("minutes", \.details.minutes, notes).normalized(nonEmpty)
        InputField("attachmentIds", \.attachments, AttachmentSchemas.ids, aboutFiles)
        InputField("capacity", \.details.capacity, capacity, "The limit of `accepted` answers. Not with `recurrence`.")
        InputField("reminderMinutes", \.details.reminderMinutes, reminder, aboutReminder)
    }
    fileprivate static let optionalFields = fields.without("name", "start", "timeZone")

    static let occurrenceFields = InputFields<OccurrenceDetails> {
        InputField("start", \.start, MeetingTimeRule(), "In the meeting's time zone.")
        InputField("durationMinutes", \.durationMinutes, duration)
        InputField("location", \.location, location)
        InputField("link", \.link, MeetingLinkRule(), aboutLink)
        InputField("agenda", \.agenda, notes).normalized(nonEmpty)
        InputField("minutes", \.minutes, notes).normalized(nonEmpty)
        InputField("attachmentIds", \.optionalAttachments, AttachmentSchemas.ids, aboutFiles)
        InputField("cancelled", \.isCancelled, .flag, or: false, "`false` restores a cancelled occurrence.")
        InputField("cancelReason", \.cancelReason, reason, "Kept while the occurrence is cancelled.")
    }

    private var recurrence: String? {
        get { details.recurrence?.description }
        set {
            guard let newValue else {
                details.recurrence = nil
                return
            }
            do { details.recurrence = try RecurrenceRule(parsing: newValue) } catch { recurrenceError = error }
        }
    }

    private var attachments: [AttachmentID]? {
        get { details.attachments }
        set { details.attachments = newValue ?? [] }
    }

    @Sendable private static func nonEmpty(_ text: String) -> String? { text.isEmpty ? nil : text }
}

extension OccurrenceDetails {
    fileprivate var optionalAttachments: [AttachmentID]? {
        get { attachments }
        set { attachments = newValue ?? [] }
    }
}

extension FieldValues<MeetingInput> {
    /// Returns the function that applies the values.
    ///
    /// - Throws: `unsupported-recurrence`.
    func edit() throws(DomainError) -> (inout MeetingDetails) -> Void {
        let blank = MeetingDetails(name: "", start: LocalDateTime(minutesSince1970: 0), timeZone: "")
        if let error = applied(to: MeetingInput(details: blank)).recurrenceError { throw .unsupportedRecurrence(error) }
        return { $0 = applied(to: MeetingInput(details: $0)).details }
    }
}

struct NewMeetingBody: Sendable {
    private let required: MeetingDetails
    private let organization: OrganizationID?
    private let event: EventID?
    private let optional: FieldValues<MeetingInput>

    @Sendable static func read(_ body: inout Body) -> Self {
        let required = MeetingDetails(
            name: body.required("name", .text(MeetingLimits.nameCharacters)),
            start: body.required("start", MeetingTimeRule(), "The local time of the first occurrence."),
            timeZone: body.required("timeZone", MeetingInput.zone, "An IANA time zone name.")
        )
        let organization = body.optional(
            "organizationId",
            .id(OrganizationID.self),
            "Cannot be changed. Without it and `eventId`, the meeting is the caller's own."
        )
        let event = body.alternative("eventId", .id(EventID.self), "The meeting belongs to this event's organization.")
        let optional = MeetingInput.optionalFields.readChanges(&body)
        body.check(
            organization == nil || event == nil,
            at: "eventId",
            code: "invalid",
            "must be absent with organizationId"
        )
        return Self(required: required, organization: organization, event: event, optional: optional)
    }

    func details() throws(DomainError) -> MeetingDetails {
        var details = required
        try optional.edit()(&details)
        return details
    }

    func owner(for user: UserID) -> Meetings.Owner {
        event.map { .event($0) } ?? .organization(organization ?? .personal(user))
    }
}

enum AttendeeBodies {
    @Sendable static func invitees(_ body: inout Body) -> [MeetingInvitee] {
        body.required(
            "attendees",
            .list(of: ObjectRule(members: invitee), MeetingLimits.inviteesPerRequest, unit: "attendees")
        )
    }

    @Sendable private static func invitee(_ body: inout Body) -> MeetingInvitee {
        let username = body.alternative("username", .bytes(1...64), "For a user.")
        let email = body.optional("email", .email, "For a guest, who needs no account.")
        let name = body.optional("name", .text(MeetingLimits.nameCharacters), "The guest's name. Defaults to `email`.")
        body.check(
            (username == nil) != (email == nil),
            at: "username",
            code: "invalid",
            "must be present if email is absent, and absent otherwise"
        )
        body.check(username == nil || name == nil, at: "name", code: "invalid", "must be absent with username")
        if let username { return .user(username: username) }
        return .guest(email: email ?? "", name: name ?? String((email ?? "").prefix(200)))
    }

    @Sendable static func reply(_ body: inout Body) -> MeetingReply {
        let answer = body.required("answer", .choice(GivenAnswer.self)).answer
        let occurrence = body.optional("occurrence", MeetingTimeRule(), "Answers for this occurrence only.")
        let sequence: Int64? = body.optional(
            "sequence",
            IntegerRule(range: 0...1_000_000_000, unit: ""),
            "The meeting's `sequence` that the attendee saw."
        )
        return MeetingReply(answer: answer, occurrence: occurrence, sequence: sequence.map { UInt64($0) })
    }

    @Sendable static func ownReply(_ body: inout Body) -> MeetingReply {
        var reply = reply(&body)
        reply.note = body.optional(
            "note",
            PastedTextRule(MeetingLimits.commentCharacters),
            "A message to the organizers."
        )
        return reply
    }

    struct Feedback: Sendable {
        let rating: Int
        let comment: String?
        let occurrence: LocalDateTime?
    }

    @Sendable static func feedback(_ body: inout Body) -> Feedback {
        Feedback(
            rating: Int(body.required("rating", .integer(MeetingLimits.rating))),
            comment: body.optional("comment", PastedTextRule(MeetingLimits.commentCharacters)),
            occurrence: body.optional("occurrence", MeetingTimeRule(), "Required for a meeting that repeats.")
        )
    }
}
