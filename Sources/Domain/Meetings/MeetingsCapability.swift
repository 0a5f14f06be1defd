package import DomainAccounts
package import DomainAttachments
package import DomainConfiguration
package import DomainCore
package import KVStore

/// An organization's meetings, with invitations, answers, calendar files and feedback.
///
/// - A ``Meeting`` is a single meeting or a series. ``Meetings`` has the operations.
/// - A ``MeetingOccurrence`` is one date of a meeting. ``MeetingTimetable`` computes occurrences, and none is stored.
/// - A ``MeetingAttendee`` is the invitation of a user, or of a *guest*, who has only an email address. It holds a
///   ``MeetingAnswer`` for the whole meeting, and any different answers for single occurrences.
/// - A ``MeetingView`` is a meeting as one reader may see it.
/// - A ``MeetingFeedback`` rates one occurrence, and does not name its author. A separate ``MeetingFeedbackLink`` leads
///   from the author to it.
/// - ``MeetingCalendars`` serves iCalendar files and feeds. ``MeetingReplies`` reads the replies that calendars email.
///
/// A change that people must learn of commits a ``MeetingFact``. Its job notifies the attendees, a page at a time
/// (``MeetingFanOut``). ``MeetingMail`` reads the meeting when an email is sent, so a late email cannot take a calendar
/// back to an earlier state.
///
/// Each meeting has one ``MeetingTimer``, however many occurrences it has. That job sends the reminders and the
/// requests for feedback, and ends and archives the meeting.
package enum MeetingsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        let meetings = Meetings(registry)
        registry.add(
            meetings,
            jobHandlers: [meetings.timerHandler, meetings.copyHandler, GuestErasure.handler(meetings)]
        )
        MeetingInvitations.register(in: &registry)
    }

    package static func verificationRules() -> [any VerificationRule] { [MeetingRule(), CalendarRule()] }

    package static let requestSubjects = ownRequestSubjects + MeetingInvitations.requestSubjects

    private static let ownRequestSubjects = [RequestSubject.Kind.meeting, .existingMeeting].map { kind in
        RequestSubjectRule(kind, named: "meeting", record: Meeting.self) { (id: MeetingID, _) in MeetingKeys.meeting(id)
        }
    }
}

extension MeetingsCapability: SettingsProvider {
    package static let settings: [any AnySetting] = [
        Setting.meetingFeedbackDays, Setting.meetingArchiveDays, Setting.meetingGuestsPerDay,
    ]
}

extension Setting where Value == Int {
    package static let meetingFeedbackDays = Setting(
        "meetings.feedbackDays",
        default: 14,
        in: 0...365,
        summary: "Days after the end of a meeting during which attendees can give feedback."
    )
    package static let meetingArchiveDays = Setting(
        "meetings.archiveDays",
        default: 30,
        in: 0...3_650,
        summary: "Days until a meeting is archived. A change applies to meetings that end or are cancelled after it."
    )
    package static let meetingGuestsPerDay = Setting(
        "meetings.guestsPerDay",
        default: 5_000,
        in: 0...1_000_000,
        summary: "Guests that one user can invite to meetings by email address in a day."
    )
}

extension MeetingsCapability: AttachmentOwnerProvider {
    package static let attachmentOwnerKind = AttachmentOwner.Kind.meeting
    /// The files belong to the meeting's organization. Erasure deletes those of personal meetings.
    package static let keepsFilesOfErasedUsers = true

    /// Organizers and attendees may read a meeting's files. Other members of the organization may not.
    package static func mayReadAttachments(
        of owner: AttachmentOwner,
        _ actor: Actor,
        in snapshot: Snapshot,
        _ registry: ServiceRegistry
    ) async throws -> Bool {
        do {
            let caller = MeetingCaller.user(actor.user, of: MeetingID(owner.id))
            return try await registry[Meetings.self].view(as: caller, in: snapshot).showsMinutes
        } catch let error as DomainError where error == .notFound {
            return false
        }
    }
}
