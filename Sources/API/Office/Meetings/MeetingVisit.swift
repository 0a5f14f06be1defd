internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings
internal import Hummingbird
internal import KVStore

/// A group of meeting pages.
protocol MeetingPageGroup: PageGroup {
    var platform: Platform { get }

    init(platform: Platform)
}

extension MeetingPageGroup {
    init?(_ services: PageServices) {
        guard let platform = services.platform else { return nil }
        self.init(platform: platform)
    }

    var meetings: Meetings { platform.meetings }

    /// Returns a page twice: below a meeting for signed-in users, and below an invitation's link for its holder.
    func shared(_ suffix: String, show: @escaping PageRoute.Handler, send: PageRoute.Handler? = nil) -> [PageRoute] {
        [
            PageRoute("/meetings/{meeting}" + suffix, for: .users, show: show, send: send),
            PageRoute("/rsvps/{token}" + suffix, show: show, send: send),
        ]
    }

    func visit(_ call: PageCall) async throws -> MeetingVisit {
        try await visit(meetings.view(as: call.meetingCaller()), call)
    }

    /// Also gives the page the meeting's menu, within that of its organization.
    func visit(_ view: MeetingView, _ call: PageCall) async throws -> MeetingVisit {
        let visit = MeetingVisit(view, call)
        let (organization, path) = (visit.meeting.organization, call.request.uri.path)
        if visit.view.role != .attendee, organization != call.optionalUser.map(OrganizationID.personal) {
            try await PageScope.enter(organization, call, platform)
        }
        PageScope.update { $0.record = .init(name: visit.meeting.name, links: visit.links(current: path)) }
        return visit
    }

    /// - Throws: 403 if the caller may read the meeting, but not change it.
    func organizersVisit(_ call: PageCall) async throws -> MeetingVisit {
        let visit = try await visit(call)
        guard visit.isOrganizer else { throw Problem.forbidden }
        return visit
    }
}

/// A meeting as the visitor of one of its pages sees it.
struct MeetingVisit: Sendable {
    let view: MeetingView
    let timetable: MeetingTimetable
    /// The path of the meeting's main page for this visitor.
    let base: String

    var meeting: Meeting { view.meeting }
    var isOrganizer: Bool { view.role == .organizer }
    /// A change can reopen a meeting that has ended.
    var isEditable: Bool { meeting.status == .scheduled || meeting.status == .ended }
    var version: String { "\(view.version.rawValue)" }

    init(_ view: MeetingView, _ call: PageCall) {
        self.view = view
        timetable = MeetingTimetable(view.meeting)
        let token = call.part("token")
        base = token.isEmpty ? "/meetings/\(view.meeting.id)" : "/rsvps/" + URLText.encoded(token)
    }

    func address(of occurrence: MeetingOccurrence) -> String { "\(base)/dates/\(occurrence.occurrence)" }

    /// For example `Tuesday 30 March, 10 am to 11 am`, in the meeting's time zone.
    func when(_ occurrence: MeetingOccurrence) -> String {
        TimeText.span(occurrence.startsAt, occurrence.endsAt, in: meeting.timeZone, now: view.now)
    }

    /// For example `Berlin time`.
    var zone: String { TimeText.zone(meeting.timeZone) }

    /// Returns the links to the meeting's pages.
    fileprivate func links(current path: String) -> [MenuLink] {
        var pages = [(suffix: "", text: "Overview")]
        if meeting.recurrence != nil { pages.append(("/dates", "Dates")) }
        if isOrganizer {
            pages += [("/attendees", "Attendees"), ("/messages", "Messages"), ("/feedback", "Feedback")]
            if meeting.status != .archived { pages.append(("/notes", "Notes and files")) }
            if isEditable { pages.append(("/edit", "Edit")) }
        }
        return pages.map { page in
            let address = base + page.suffix
            let isCurrent = page.suffix.isEmpty ? path == address : path.hasPrefix(address)
            return MenuLink(address: address, text: page.text, isCurrent: isCurrent)
        }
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
        "created": "The meeting is created. Now invite people.", "saved": "Saved.", "answered": "Your answer is saved.",
        "invited": "They are invited.", "removed": "Removed.", "rated": "Thank you. Your feedback is saved.",
    ]

    init(_ visit: MeetingVisit, _ call: PageCall) {
        let meeting = visit.meeting
        (name, base, status) = (meeting.name, visit.base, MeetingLabel(meeting))
        done = call.query["done"].flatMap { Self.confirmations[$0] }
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
        case .ended: self.init("Ended")
        case .cancelled: self.init("Cancelled", tone: "bad")
        case .archived: self.init(meeting.wasCancelled ? "Cancelled, archived" : "Archived")
        }
    }

    init(_ attendee: MeetingAttendee, for occurrence: LocalDateTime? = nil, in meeting: Meeting) {
        let (text, tone) =
            switch attendee.answer(for: occurrence) {
            case .invited: ("No answer", "wait")
            case .accepted: ("Coming", "good")
            case .rejected: ("Not coming", "bad")
            case .maybe: ("Maybe", "warn")
            }
        let isOutdated = attendee.isOutdated(for: occurrence, in: meeting)
        self.init(isOutdated ? text + " (old time)" : text, tone: isOutdated ? "warn" : tone)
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

    /// The version of the meeting that the form was made for.
    func meetingVersion() throws(Problem) -> Timestamp {
        guard let seen = form.text("version").flatMap({ UInt64($0) }) else { throw .preconditionRequired }
        return Timestamp(seen)
    }

    /// The rejection of a form whose meeting was changed after it was opened.
    var meetingChangedMeanwhile: FormRejection {
        let message = "Someone else has changed this. Review your entries and save again"
        return FormRejection(form: form.withNotice(message), status: 412)
    }
}
