import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import KVStore

/// The page of a date, on which attendees answer. A meeting's overview is the page of its next date.
///
/// Opening the page changes nothing, because email scanners open links.
struct MeetingPages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        let answering: ([Endpoint], [Endpoint]) = ([.put("/v1/meetings/{meeting}/rsvp")], [.put("/v1/rsvps/{token}")])
        return shared("", performing: answering, show: showNext, send: answer)
            + shared("/dates/{occurrence}", performing: answering, show: showDate, send: answer)
    }

    private struct View: Sendable {
        let head: MeetingHead
        let actions: DateActions
        let facts: DateFacts
        let organizer: String?
        let repeats: String?
        let previous: MenuLink?
        let places: String?
        let rsvp: AnswerForm?
        /// The visitor's answer, once it is too late to change it.
        let answered: MeetingLabel?
        let tally: MenuLink?
        let agenda: String?
        let minutes: String?
        let files: [FileLink]
        let common: CommonNotes
    }

    /// The minutes and files that belong to a series, and not to one of its dates.
    private struct CommonNotes: Sendable {
        var texts: [String] = []
        var files: [FileLink] = []
    }

    @Sendable private func showNext(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        // The invitation to a later part is about that part's dates.
        let own = series.part(of: call).next
        return try await show(own.takesAnswers ? own : series.next, of: series, call)
    }

    @Sendable private func showDate(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        let date = series.date(try call.meetingOccurrence(), call)
        if date == nil, call.request.isRead {
            return .redirect(series.current.base + (series.repeats ? "/dates?missing=1" : ""))
        }
        return try await show(date ?? series.next, of: series, call)
    }

    private func show(_ date: MeetingDate, of series: SeriesVisit, _ call: PageCall) async throws -> PageReply {
        let part = date.part
        let meeting = date.part.meeting
        let notes = try await meetings.occurrence(date.slot, as: part.caller(call)).occurrence
        let isPlanned = !date.occurrence.isCancelled
        let previous = series.dates(before: date.occurrence.startsAt, limit: 1).first
        let attendees = part.base + "/attendees" + (series.repeats ? "?date=\(date.slot)" : "")
        let view = View(
            head: MeetingHead(series, on: date, call),
            actions: DateActions(date, in: series, meetings),
            facts: DateFacts(date, in: series),
            organizer: try await platform.services.database.snapshot().displayName(of: meeting.organization),
            repeats: part.rhythm,
            previous: previous.map { MenuLink(address: $0.address, text: $0.day) },
            places: try await placesLeft(in: part),
            rsvp: AnswerForm(date, in: series, call),
            answered: isPlanned && date.isOver ? date.answer : nil,
            tally: part.isOrganizer && isPlanned
                ? MenuLink(address: attendees, text: try await answers(on: date)) : nil,
            agenda: notes.agenda,
            minutes: notes.minutes,
            files: try await links(to: notes.attachments, of: part),
            common: try await commonNotes(of: series)
        )
        return .page("meeting", view, title: series.repeats ? "\(meeting.name), \(date.when)" : meeting.name)
    }

    private func placesLeft(in part: MeetingVisit) async throws -> String? {
        guard part.meeting.status == .scheduled, let capacity = part.meeting.capacity else { return nil }
        let left = try await Int64(capacity) - meetings.tally(of: part.view).accepted
        return left > 0 ? tr(left, "Room for one more", "Room for {n} more") : tr("The meeting is full.")
    }

    private func commonNotes(of series: SeriesVisit) async throws -> CommonNotes {
        var notes = CommonNotes()
        for part in series.parts where part.meeting.recurrence != nil {
            if let minutes = part.meeting.minutes { notes.texts.append(minutes) }
            notes.files += try await links(to: part.meeting.attachments, of: part)
        }
        return notes
    }

    private func links(to files: [AttachmentID], of part: MeetingVisit) async throws -> [FileLink] {
        try await platform.attachments.files(files).map { FileLink($0, below: part.token == nil ? "" : part.base) }
    }

    // MARK: Answering

    @Sendable private func answer(_ call: PageCall) async throws -> PageReply {
        let series = try await visit(call)
        let inPath = call.part("occurrence").isEmpty ? nil : try call.meetingOccurrence()
        guard let slot = call.form.text("date").flatMap({ LocalDateTime($0) }) ?? inPath else {
            try await AnswerForm.send(call, for: nil, as: call.meetingCaller(), to: meetings)
            return .redirect(series.current.base + "?done=answered")
        }
        guard let date = series.date(slot, call) else {
            let notice = tr("The meeting has a new time. Look at it, and answer again.")
            throw FormRejection(form: call.form.withNotice(notice), status: 409)
        }
        try await AnswerForm.send(call, for: date.slot, as: date.part.caller(call), to: meetings)
        return .redirect(date.address + (call.form.text("dates") == "all" ? "?done=answeredAll" : "?done=answered"))
    }
}

/// The time and place of a date, for the partial `meeting-facts`.
private struct DateFacts: Sendable {
    let label: String
    let when: String
    let zone: String
    /// With ``endsAt`` and ``zoneName``, lets `page.js` add the time in the browser's zone.
    let startsAt: String
    let endsAt: String
    let zoneName: String
    let movedFrom: String?
    let location: String?
    let link: String?
    /// False for a single meeting, whose heading says so.
    let isCancelled: Bool
    let cancelReason: String?

    init(_ date: MeetingDate, in series: SeriesVisit) {
        let occurrence = date.occurrence
        label =
            series.repeats && date.takesAnswers && occurrence == series.next.occurrence ? tr("Next date") : tr("When")
        when = date.when
        zone = date.part.zone
        movedFrom = date.movedFrom
        startsAt = occurrence.startsAt.description
        endsAt = occurrence.endsAt.description
        zoneName = date.part.meeting.timeZone
        location = occurrence.location
        link = occurrence.link
        isCancelled = series.repeats && occurrence.isCancelled
        cancelReason = occurrence.cancelReason
    }
}

/// The button and the menu in the heading of a date's page.
private struct DateActions: Sendable {
    let primary: MenuLink?
    let others: [MenuLink]

    init(_ date: MeetingDate, in series: SeriesVisit, _ meetings: Meetings) {
        let first = [Self.editor(of: date, in: series), Self.feedback(near: date, in: series, meetings)].compactMap(
            \.self
        )
        primary = first.first
        others = Array(first.dropFirst()) + Self.calendarFiles(of: series) + Self.steps(from: date, in: series)
    }

    private static func editor(of date: MeetingDate, in series: SeriesVisit) -> MenuLink? {
        guard date.part.isOrganizer, date.part.meeting.status != .archived else { return nil }
        let address = series.repeats ? date.address + "/edit" : date.part.base + "/notes"
        if date.hasBegun, !date.occurrence.isCancelled { return MenuLink(address: address, text: "Write minutes") }
        return series.repeats ? MenuLink(address: address, text: "Change this date") : nil
    }

    private static func feedback(near date: MeetingDate, in series: SeriesVisit, _ meetings: Meetings) -> MenuLink? {
        if series.datesOpenForFeedback(meetings).isEmpty { return nil }
        return MenuLink(address: "\(date.part.base)/rate?date=\(date.slot)", text: tr("Give feedback"))
    }

    /// Each part is an entry of its own in a calendar.
    private static func calendarFiles(of series: SeriesVisit) -> [MenuLink] {
        let later = series.parts.drop { $0.base != series.current.base }.dropFirst()
        return [MenuLink(address: series.current.base + "/calendar.ics", text: tr("Add to calendar"))]
            + later.filter { $0.meeting.status == .scheduled }.map {
                MenuLink(address: $0.base + "/calendar.ics", text: tr("Add the dates from \($0.firstDay) to calendar"))
            }
    }

    private static func steps(from date: MeetingDate, in series: SeriesVisit) -> [MenuLink] {
        guard date.part.isOrganizer else { return [] }
        var links: [MenuLink] = []
        if series.repeats, date.part.meeting.status == .scheduled, date.isInRule, !date.hasBegun {
            links.append(MenuLink(address: date.address + "/following", text: "Change this and following dates"))
        }
        let base = series.current.base
        let whole = series.repeats ? "the whole series" : "this meeting"
        switch series.current.meeting.status {
        case .scheduled: links.append(MenuLink(address: base + "/cancel", text: "Cancel " + whole))
        case .ended, .cancelled: links.append(MenuLink(address: base + "/archive", text: "Archive " + whole))
        case .archived: break
        }
        return links
    }
}
