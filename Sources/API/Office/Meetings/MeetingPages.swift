internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings
internal import KVStore

/// The main page of a meeting, on which attendees answer. Opening it changes nothing, because mail scanners open links.
struct MeetingPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] { shared("", show: show, send: answer) }

    private struct View: Sendable {
        let head: MeetingHead
        let facts: OccurrenceFacts
        let organizer: String?
        let repeats: String?
        /// The page of the occurrence that `facts` describes, in a series.
        let next: String?
        let parts: [MenuLink]
        let places: String?
        let rsvp: AnswerForm?
        let canRate: Bool
        let tally: String?
        let agenda: String?
        let minutes: String?
        let files: [FileLink]
        let canCancel: Bool
        let canArchive: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await visit(call)
        let (meeting, current) = (visit.meeting, visit.timetable.current(at: visit.view.now))
        let tally = visit.isOrganizer || meeting.capacity != nil ? try await meetings.tally(of: visit.view) : nil
        let isSeries = meeting.recurrence != nil
        let left = meeting.status == .scheduled ? meeting.capacity.map { Int64($0) - (tally?.accepted ?? 0) } : nil
        let files = try await platform.attachments.files(meeting.attachments).map { file in
            call.part("token").isEmpty ? FileLink(file) : FileLink(file, below: visit.base)
        }
        let view = View(
            head: MeetingHead(visit, call),
            facts: OccurrenceFacts(current, visit, label: isSeries && meeting.status == .scheduled ? "Next" : "When"),
            organizer: try await platform.services.database.snapshot().displayName(of: meeting.organization),
            repeats: isSeries ? visit.timetable.series.summary : nil,
            next: isSeries ? visit.address(of: current) : nil,
            parts: try await otherParts(of: visit, call),
            places: left.map { CountText.capital(CountText.of(max(0, $0), "place")) + " left" },
            rsvp: AnswerForm(visit, for: nil),
            canRate: !meetings.occurrencesOpenForFeedback(visit.view).isEmpty,
            tally: visit.isOrganizer ? tally?.words : nil,
            agenda: meeting.agenda,
            minutes: meeting.minutes,
            files: files,
            canCancel: visit.isOrganizer && meeting.status == .scheduled,
            canArchive: visit.isOrganizer && (meeting.status == .ended || meeting.status == .cancelled)
        )
        return .page("meeting", view, title: meeting.name)
    }

    /// Returns links to the earlier and the later part of a series, if the visitor can read them.
    private func otherParts(of visit: MeetingVisit, _ call: PageCall) async throws -> [MenuLink] {
        let parts = [
            (visit.meeting.previous, "Earlier dates and files"), (visit.meeting.next, "This series continues"),
        ]
        var items: [MenuLink] = []
        for case (let id?, let text) in parts {
            let token = call.part("token").isEmpty ? nil : meetings.token(for: id, visit.view)
            do {
                _ = try await meetings.view(as: token.map(MeetingCaller.token) ?? .user(call.user(), of: id))
            } catch let error as DomainError where error == .notFound {
                continue
            }
            items.append(
                .init(address: token.map { "/rsvps/" + $0 } ?? "/meetings/\(id)", text: text, isCurrent: false)
            )
        }
        return items
    }

    @Sendable private func answer(_ call: PageCall) async throws -> PageReply {
        let visit = try await AnswerForm.send(call, for: nil, to: meetings)
        return .redirect(visit.base + "?done=answered")
    }
}

/// Serves a meeting's files to the holder of an invitation's link.
struct InvitationFilePages: PageGroup {
    private let platform: Platform
    private let budget: MemoryBudget

    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        budget = services.bodies.budget
    }

    var routes: [PageRoute] {
        [
            PageRoute("/rsvps/{token}/files/{attachment}") { call in
                let owner = AttachmentOwner(
                    .meeting,
                    try await platform.meetings.view(as: call.meetingCaller()).meeting.id
                )
                let download = try await platform.attachments.open(call.id("attachment"), of: owner)
                return .other(try download.response(to: call.request, in: budget))
            }
        ]
    }
}

/// The time and place of an occurrence, for the partial `meeting-facts`.
struct OccurrenceFacts: Sendable {
    let label: String
    let when: String
    let zone: String
    let location: String?
    let link: String?
    let cancelReason: String?

    init(_ occurrence: MeetingOccurrence, _ visit: MeetingVisit, label: String = "When") {
        self.label = label
        (when, zone) = (visit.when(occurrence), visit.zone)
        (location, link) = (occurrence.location, occurrence.link)
        cancelReason = occurrence.cancelReason
    }
}

/// The buttons with which an attendee answers, for the partial `meeting-answer`.
struct AnswerForm: Sendable {
    let question: String
    let attendee: String
    let label: MeetingLabel
    let isOutdated: Bool
    let sequence: String
    /// Set if answers for single occurrences override this one.
    let exceptions: String?

    /// Nil if the visitor is not invited, or it is too late to answer.
    init?(_ visit: MeetingVisit, for occurrence: MeetingOccurrence?) {
        let meeting = visit.meeting
        guard let found = visit.view.attendee, meeting.status == .scheduled else { return nil }
        if let occurrence, occurrence.isCancelled || occurrence.endsAt <= visit.view.now { return nil }
        question = occurrence == nil ? "Are you coming?" : "Are you coming on this date?"
        attendee = found.name
        label = MeetingLabel(found, for: occurrence?.occurrence, in: meeting)
        isOutdated = found.isOutdated(for: occurrence?.occurrence, in: meeting)
        sequence = "\(meeting.sequence)"
        let count = found.occurrenceAnswers.count { own in
            own.answer != found.answer
                && visit.timetable.occurrence(at: meeting.slot(onDateOf: own.occurrence)).map {
                    $0.endsAt > visit.view.now
                } == true
        }
        exceptions = occurrence == nil && count > 0 ? CountText.of(Int64(count), "date") : nil
    }

    static func reply(_ call: PageCall, for occurrence: LocalDateTime?) throws -> MeetingReply {
        let pressed = call.form.text("answer")
        guard let answer = MeetingAnswer.allCases.first(where: { $0.name == pressed && $0 != .invited }) else {
            throw FormRejection(form: call.form.withNotice("Please press one of the three buttons"))
        }
        let sequence = call.form.text("sequence").flatMap { UInt64($0) }
        return MeetingReply(answer: answer, occurrence: occurrence, sequence: sequence)
    }

    /// Records the answer of the button that was pressed.
    static func send(
        _ call: PageCall,
        for occurrence: LocalDateTime?,
        to meetings: Meetings
    ) async throws -> MeetingVisit {
        var reply = try reply(call, for: occurrence)
        reply.note = try call.read { $0.optional("note", "Note", PastedTextRule(MeetingLimits.commentCharacters)) }
        let view = try await RetryPolicy().run(
            { [reply] in try await meetings.answer(reply, as: call.meetingCaller()) },
            settledBy: \.isAboutState
        )
        return MeetingVisit(view, call)
    }
}

extension MeetingTally {
    /// For example `3 coming, 1 maybe, 0 not coming, 2 without an answer`.
    var words: String {
        if total == 0 { return "Nobody is invited yet" }
        return "\(accepted) coming, \(maybe) maybe, \(rejected) not coming, \(invited) without an answer"
    }
}
