import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings

/// The buttons with which an attendee answers, for the partial `meeting-answer`.
struct AnswerForm: Sendable {
    /// The form of a series names its date, because the overview may show the next one by the time the form is sent.
    let slot: String
    let attendee: String
    let label: MeetingLabel
    let isOutdated: Bool
    let sequence: String
    /// The date, if the attendee can choose between it and all dates.
    let day: String?
    /// Whether "all dates" is preselected.
    let isForAll: Bool
    /// Set if other dates have answers of their own.
    let exceptions: String?

    /// Nil if the visitor is not invited, or it is too late to answer.
    init?(_ date: MeetingDate, in series: SeriesVisit, _ call: PageCall) {
        let meeting = date.part.meeting
        guard let found = date.part.view.attendee, date.takesAnswers else { return nil }
        slot = date.slot.description
        attendee = found.name
        label = MeetingLabel(found, for: date.slot, in: meeting)
        isOutdated = found.isOutdated(for: date.slot, in: meeting)
        sequence = "\(meeting.sequence)"
        day = series.repeats ? date.day : nil
        // An invitation links to the overview, and an email about one date links to that date.
        let isInvitation = call.part("occurrence").isEmpty && found.currentAnswer(for: nil, in: meeting) == .invited
        isForAll = call.form.text("dates").map { $0 == "all" } ?? isInvitation
        let count = series.parts.flatMap { part in part.view.attendee.map(part.exceptions) ?? [] }
            .count { $0.slot != date.slot }
        exceptions =
            count == 0
            ? nil
            : tr(
                count,
                "Your answer for one other date stays as it is.",
                "Your answers for {n} other dates stay as they are."
            )
    }

    static func reply(_ call: PageCall, for occurrence: LocalDateTime?) throws -> MeetingReply {
        let pressed = call.form.text("answer")
        guard let answer = MeetingAnswer.allCases.first(where: { $0.name == pressed && $0 != .invited }) else {
            throw FormRejection(form: call.form.withNotice(tr("Please press one of the three buttons")))
        }
        let sequence = call.form.text("sequence").flatMap { UInt64($0) }
        return MeetingReply(answer: answer, occurrence: occurrence, sequence: sequence)
    }

    /// Records the answer of the button that was pressed.
    ///
    /// - Parameter slot: The date that the form showed. Nil for a single meeting.
    static func send(
        _ call: PageCall,
        for slot: LocalDateTime?,
        as caller: MeetingCaller,
        to meetings: Meetings
    ) async throws {
        func record(_ reply: MeetingReply) async throws -> MeetingView {
            try await RetryPolicy().run(
                { try await meetings.answer(reply, as: caller) },
                settledBy: \.isAboutState
            )
        }
        var first = try reply(call, for: call.form.text("dates") == "all" ? nil : slot)
        first.note = try call.read { $0.optional("note", tr("Note"), PastedTextRule(MeetingLimits.commentCharacters)) }
        let zone = call.form.text("timeZone").flatMap { NamedTimeZone($0) }
        first.locale = AttendeeLocale(language: PageLanguage.negotiated, timeZone: zone?.name)
        let view = try await record(first)
        // "All dates" includes the one shown, even if that has an answer of its own.
        if first.occurrence != slot, view.attendee?.currentAnswer(for: slot, in: view.meeting) != first.answer {
            _ = try await record(reply(call, for: slot))
        }
    }
}
