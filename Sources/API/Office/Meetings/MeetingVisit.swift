import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// A group of meeting pages.
protocol MeetingPageGroup: SimplePageGroup {
    var platform: Platform { get }
}

extension MeetingPageGroup {
    var meetings: Meetings { platform.meetings }

    /// Returns a page twice: below a meeting for signed-in users, and below an invitation's link for its holder.
    func shared(
        _ suffix: String,
        performing routes: (forUsers: [Endpoint], forLinks: [Endpoint]) = ([], []),
        show: @escaping PageRoute.Handler,
        send: PageRoute.Handler? = nil
    ) -> [PageRoute] {
        [
            PageRoute("/meetings/{meeting}" + suffix, for: .users, performing: routes.forUsers, show: show, send: send),
            PageRoute("/rsvps/{token}" + suffix, performing: routes.forLinks, show: show, send: send),
        ]
    }

    /// Reads the series in the path, and gives the page the meeting's menu within its organization's menu.
    func visit(_ call: PageCall) async throws -> SeriesVisit {
        let series = SeriesVisit(try await meetings.series(as: call.meetingCaller()), call, meetings)
        let organization = series.current.meeting.organization
        if series.current.view.role != .attendee, organization != call.optionalUser.map(OrganizationID.personal) {
            try await PageScope.enter(organization, call, platform)
        }
        let record = PageScope.Record(name: series.name, links: series.menu(call))
        PageScope.update { $0.record = record }
        return series
    }

    /// - Throws: 403 if the caller may read the meeting, but not change it.
    func organizersVisit(_ call: PageCall) async throws -> SeriesVisit {
        let series = try await visit(call)
        guard series.current.isOrganizer else { throw Problem.forbidden }
        return series
    }

    /// For example `3 coming, 1 maybe, 0 not coming, 2 without an answer`.
    func answers(on date: MeetingDate) async throws -> String {
        if let tally = try await meetings.tally(of: date.part.view, on: date.slot) { return tally.words }
        // There are too many attendees to count them by date.
        let words = try await meetings.tally(of: date.part.view).words
        return date.part.meeting.recurrence == nil ? words : "For the whole series: " + words
    }
}

extension MeetingTally {
    fileprivate var words: String {
        if total == 0 { return "Nobody is invited yet" }
        return "\(accepted) coming, \(maybe) maybe, \(rejected) not coming, \(invited) without an answer"
    }
}

/// A single meeting, or one part of a series, as the visitor of one of its pages sees it. A series is split into parts
/// when it is changed from one date on.
struct MeetingVisit: Sendable {
    let view: MeetingView
    let timetable: MeetingTimetable
    /// Set if the visitor came by an invitation's link.
    let token: String?

    var meeting: Meeting { view.meeting }
    /// The path of the overview for this visitor.
    var base: String { token.map { "/rsvps/" + URLText.encoded($0) } ?? "/meetings/\(meeting.id)" }
    var isOrganizer: Bool { view.role == .organizer }
    /// Whether organizers can edit the meeting. That includes an ended meeting, which a change can reopen.
    var isEditable: Bool { meeting.status == .scheduled || meeting.status == .ended }
    /// The date that is under way or comes next, and otherwise the last one.
    var next: MeetingDate { MeetingDate(part: self, occurrence: timetable.current(at: view.now)) }
    var firstDay: String { TimeText.Parts(date: meeting.start.date, hour: 0, minute: 0).fullDate }

    init(_ view: MeetingView, token: String? = nil) {
        self.view = view
        self.token = token
        timetable = MeetingTimetable(view.meeting)
    }

    func caller(_ call: PageCall) throws(Problem) -> MeetingCaller {
        if let token { return .token(token) }
        return .user(try call.user(), of: meeting.id)
    }

    /// For example `Tuesday 30 March, 10 am to 11 am`, in the meeting's time zone.
    func when(_ occurrence: MeetingOccurrence) -> String {
        TimeText.span(occurrence.startsAt, occurrence.endsAt, in: meeting.timeZone, now: view.now)
    }

    /// For example `Berlin time`.
    var zone: String { TimeText.zone(meeting.timeZone) }

    /// The rule in words. Languages other than English name only its interval.
    var rhythm: String? {
        guard var rule = meeting.recurrence else { return nil }
        if PageLanguage.current == .english {
            // The end of a part is not that of its series, and neither is its count.
            if meeting.previous != nil, let last = timetable.series.last { rule.end = .until(last.instant) }
            if meeting.next != nil { rule.end = .never }
            return try? OccurrenceSeries(start: meeting.start, zone: timetable.zone, rule: rule).summary
        }
        return switch rule.frequency {
        case .daily: tr(rule.interval, "Each day", "Every {n} days")
        case .weekly: tr(rule.interval, "Each week", "Every {n} weeks")
        case .monthly: tr(rule.interval, "Each month", "Every {n} months")
        case .yearly: tr(rule.interval, "Each year", "Every {n} years")
        }
    }

    /// Returns the coming dates for which an attendee has answered otherwise than for the series.
    func exceptions(of attendee: MeetingAttendee) -> [MeetingDate] {
        attendee.occurrenceAnswers.filter { $0.answer != attendee.answer }
            .compactMap { timetable.occurrence(at: meeting.slot(onDateOf: $0.occurrence)) }
            .map { MeetingDate(part: self, occurrence: $0) }
            .filter { $0.takesAnswers && !attendee.isOutdated(for: $0.slot, in: meeting) }
    }
}

/// The heading of a meeting's pages, for the partial `meeting-head`.
struct MeetingHead: Sendable {
    let name: String
    let base: String
    let status: MeetingLabel?
    /// The confirmation of the change that led here.
    let done: String?

    private static let confirmations = [
        "created": "The meeting is created. Now invite people.", "saved": "Saved.",
        "answered": trKey("Your answer is saved."),
        "answeredAll": trKey("Your answer is saved for all dates."),
        "invited": "They are invited.", "removed": "Removed.", "rated": trKey("Thank you. Your feedback is saved."),
    ]

    /// - Parameter date: The page's date, whose part may have another name than the current one.
    init(_ series: SeriesVisit, on date: MeetingDate? = nil, _ call: PageCall) {
        name = date?.part.meeting.name ?? series.name
        base = series.current.base
        status = MeetingLabel(series.current.meeting)
        done = call.query["done"].flatMap { Self.confirmations[$0] }.map { tr(key: $0) }
    }
}

/// A status or an answer, as a badge.
struct MeetingLabel: Sendable {
    let text: String
    let tone: String

    init(_ text: String, tone: String = "") {
        self.text = text
        self.tone = tone
    }

    /// Nil for a scheduled meeting.
    init?(_ meeting: Meeting) {
        switch meeting.status {
        case .scheduled where meeting.isHidden, .ended where meeting.isHidden:
            self.init("Hidden by an admin", tone: "bad")
        case .scheduled: return nil
        case .ended: self.init(tr("Ended"))
        case .cancelled: self.init(tr("Cancelled"), tone: "bad")
        case .archived: self.init(meeting.wasCancelled ? tr("Cancelled, archived") : tr("Archived"))
        }
    }

    init(_ attendee: MeetingAttendee, for occurrence: LocalDateTime? = nil, in meeting: Meeting) {
        let (text, tone) =
            switch attendee.answer(for: occurrence) {
            case .invited: (tr("No answer"), "wait")
            case .accepted: (tr("Coming"), "good")
            case .rejected: (tr("Not coming"), "bad")
            case .maybe: (tr("Maybe"), "warn")
            }
        let isOutdated = attendee.isOutdated(for: occurrence, in: meeting)
        self.init(isOutdated ? tr("\(text) (old time)") : text, tone: isOutdated ? "warn" : tone)
    }
}

extension PageCall {
    func meetingCaller() throws(Problem) -> MeetingCaller {
        let token = part("token")
        return token.isEmpty ? .user(try user(), of: try id("meeting")) : .token(token)
    }

    /// The occurrence in the path.
    func meetingOccurrence() throws(Problem) -> LocalDateTime {
        guard let time = LocalDateTime(part("occurrence").replacing("%3A", with: ":")) else { throw .notFound() }
        return time
    }
}
