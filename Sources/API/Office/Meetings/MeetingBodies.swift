internal import APIKit
internal import APIPlatform
internal import DomainMeetings

/// The optional members of a meeting. Absent members are unchanged, and `null` removes a member.
struct MeetingPatch: Sendable {
    private var name: String?
    private var start: LocalDateTime?
    private var timeZone: String?
    private let durationMinutes: Int64?
    private let recurrence: Change<String>
    private let texts: MeetingTextsPatch
    private let attachments: Change<[AttachmentID]>
    private let capacity: Change<Int64>
    private let reminderMinutes: Change<Int64>

    fileprivate static let zoneRule = BytesRule.bytes(1...100, example: "Europe/Berlin")

    @Sendable static func read(_ body: inout Body) -> Self {
        let name = body.change("name", .text(MeetingLimits.nameCharacters))
        let start = body.change("start", MeetingTimeRule(), "The local time of the first occurrence.")
        let timeZone = body.change("timeZone", zoneRule, "An IANA time zone name.")
        var patch = Self(optionalMembersOf: &body)
        (patch.name, patch.start, patch.timeZone) = (name, start, timeZone)
        return patch
    }

    fileprivate init(optionalMembersOf body: inout Body) {
        durationMinutes = body.change(
            "durationMinutes",
            .integer(MeetingLimits.durationMinutes),
            "Elapsed time. 60 for a new meeting."
        )
        recurrence = body.removableChange("recurrence", RecurrenceTextRule(), "An RRULE that fits `start`.")
        texts = MeetingTextsPatch(&body)
        attachments = body.removableChange(
            "attachmentIds",
            AttachmentSchemas.ids,
            "Files that are left out are deleted."
        )
        capacity = body.removableChange(
            "capacity",
            .integer(MeetingLimits.capacity),
            "The limit of `accepted` answers. Not with `recurrence`."
        )
        reminderMinutes = body.removableChange(
            "reminderMinutes",
            .integer(MeetingLimits.reminderMinutes),
            "1440 for a new meeting. `null` turns reminders off."
        )
    }

    /// Returns the function that applies the patch.
    ///
    /// - Throws: `unsupported-recurrence`.
    func edit() throws(DomainError) -> (inout MeetingDetails) -> Void {
        var rule = Change<RecurrenceRule>.keep
        switch recurrence {
        case .keep: break
        case .remove: rule = .remove
        case .set(let text):
            do throws(RecurrenceError) {
                rule = .set(try RecurrenceRule(parsing: text))
            } catch {
                throw .unsupportedRecurrence(error)
            }
        }
        return { [rule] details in
            details.name = name ?? details.name
            details.start = start ?? details.start
            details.timeZone = timeZone ?? details.timeZone
            details.durationMinutes = durationMinutes.map { Int($0) } ?? details.durationMinutes
            rule.apply(to: &details.recurrence)
            texts.location.apply(to: &details.location)
            texts.link.apply(to: &details.link)
            texts.agenda.apply(to: &details.agenda)
            texts.minutes.apply(to: &details.minutes)
            var files: [AttachmentID]? = details.attachments
            attachments.apply(to: &files)
            details.attachments = files ?? []
            capacity.map { Int($0) }.apply(to: &details.capacity)
            reminderMinutes.map { Int($0) }.apply(to: &details.reminderMinutes)
        }
    }
}

struct NewMeetingBody: Sendable {
    private let required: MeetingDetails
    private let organization: OrganizationID?
    private let event: EventID?
    private let optional: MeetingPatch

    @Sendable static func read(_ body: inout Body) -> Self {
        let required = MeetingDetails(
            name: body.required("name", .text(MeetingLimits.nameCharacters)),
            start: body.required("start", MeetingTimeRule(), "The local time of the first occurrence."),
            timeZone: body.required("timeZone", MeetingPatch.zoneRule, "An IANA time zone name.")
        )
        let organization = body.optional(
            "organizationId",
            .id(OrganizationID.self),
            "Cannot be changed. Without it and `eventId`, the meeting is the caller's own."
        )
        let event = body.alternative("eventId", .id(EventID.self), "The meeting belongs to this event's organization.")
        let optional = MeetingPatch(optionalMembersOf: &body)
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

/// The texts that both a meeting and an occurrence have.
private struct MeetingTextsPatch: Sendable {
    let location: Change<String>
    let link: Change<String>
    let agenda: Change<String>
    let minutes: Change<String>

    init(_ body: inout Body) {
        location = body.removableChange("location", .text(MeetingLimits.locationCharacters))
        link = body.removableChange("link", MeetingLinkRule(), "For example, of a video call.")
        agenda = Self.notes("agenda", &body)
        minutes = Self.notes("minutes", &body)
    }

    private static func notes(_ name: String, _ body: inout Body) -> Change<String> {
        let change = body.removableChange(name, PastedTextRule(MeetingLimits.notesCharacters))
        if case .set("") = change { return .remove }
        return change
    }
}

/// A change of one occurrence. `null` makes a member follow the meeting again.
struct OccurrencePatch: Sendable {
    private let start: Change<LocalDateTime>
    private let durationMinutes: Change<Int64>
    private let texts: MeetingTextsPatch
    private let isCancelled: Bool?
    private let cancelReason: Change<String>

    @Sendable static func read(_ body: inout Body) -> Self {
        Self(
            start: body.removableChange("start", MeetingTimeRule(), "In the meeting's time zone."),
            durationMinutes: body.removableChange("durationMinutes", .integer(MeetingLimits.durationMinutes)),
            texts: MeetingTextsPatch(&body),
            isCancelled: body.change("cancelled", .flag, "`false` restores a cancelled occurrence."),
            cancelReason: body.removableChange(
                "cancelReason",
                .text(MeetingLimits.reasonCharacters),
                "Kept while the occurrence is cancelled."
            )
        )
    }

    func apply(to details: inout OccurrenceDetails) {
        start.apply(to: &details.start)
        durationMinutes.map { Int($0) }.apply(to: &details.durationMinutes)
        texts.location.apply(to: &details.location)
        texts.link.apply(to: &details.link)
        texts.agenda.apply(to: &details.agenda)
        texts.minutes.apply(to: &details.minutes)
        details.isCancelled = isCancelled ?? details.isCancelled
        cancelReason.apply(to: &details.cancelReason)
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
        let email = body.optional("email", .email, "For a guest without an account.")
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
