internal import APIFrame
internal import APIKit
internal import APIPlatform
internal import DomainMeetings

/// The dates of a series: listing them, answering for one, and changing one.
struct OccurrencePages: MeetingPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        shared("/dates", show: showAll) + shared("/dates/{occurrence}", show: showOne, send: answer) + [
            // The form has no files, but agenda and minutes exceed the size of an ordinary form.
            PageRoute("/meetings/{meeting}/dates/{occurrence}/edit", for: .users, show: showEditor, send: change)
                .acceptingFiles(platform.attachments)
        ]
    }

    // MARK: List

    private struct Row: Sendable {
        let address: String
        let when: String
        let note: String?
        let label: MeetingLabel?
    }

    private struct All: Sendable {
        let head: MeetingHead
        let summary: String
        let rows: [Row]
        /// Whether dates that are over were left out.
        let hasEarlier: Bool
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await visit(call)
        let showsAll = call.query["all"] != nil || visit.meeting.status != .scheduled
        let page = try await meetings.occurrences(
            as: call.meetingCaller(),
            from: showsAll ? nil : visit.view.now,
            to: nil,
            call.page(limit: 25)
        )
        let rows = page.items.map(\.occurrence).map { occurrence in
            let own = visit.view.attendee.map { MeetingLabel($0, for: occurrence.occurrence, in: visit.meeting) }
            return Row(
                address: visit.address(of: occurrence),
                when: visit.when(occurrence),
                note: Self.movedFrom(occurrence, visit),
                label: occurrence.isCancelled ? MeetingLabel("Cancelled", tone: "bad") : own
            )
        }
        let first = visit.timetable.occurrences(limit: 1).first
        let view = All(
            head: MeetingHead(visit, call),
            summary: "\(visit.timetable.series.summary). Times are in \(visit.zone).",
            rows: rows,
            hasEarlier: !showsAll && first.map { $0.endsAt <= visit.view.now } == true,
            more: call.next(page).map { $0 + (showsAll ? "&all=1" : "") }
        )
        return .page("meeting-dates", view, title: "Dates of " + visit.meeting.name)
    }

    private static func movedFrom(_ occurrence: MeetingOccurrence, _ visit: MeetingVisit) -> String? {
        guard occurrence.start != occurrence.occurrence else { return nil }
        let usual = visit.timetable.zone.instant(of: occurrence.occurrence)
        return "Moved from " + TimeText.span(usual, nil, in: visit.meeting.timeZone, now: visit.view.now)
    }

    // MARK: One date

    private struct One: Sendable {
        let head: MeetingHead
        let facts: OccurrenceFacts
        let note: String?
        let isCancelled: Bool
        let rsvp: AnswerForm?
        let rate: String?
        let editor: String?
        let following: String?
        let agenda: String?
        let minutes: String?
    }

    private func find(_ call: PageCall) async throws -> (visit: MeetingVisit, found: OccurrenceView) {
        let (view, found) = try await meetings.occurrence(call.meetingOccurrence(), as: call.meetingCaller())
        return (try await visit(view, call), found)
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (visit, found) = try await find(call)
        let occurrence = found.occurrence
        let canRate = meetings.occurrencesOpenForFeedback(visit.view).contains(occurrence)
        let isComing = visit.meeting.status == .scheduled && occurrence.startsAt > visit.view.now
        let view = One(
            head: MeetingHead(visit, call),
            facts: OccurrenceFacts(occurrence, visit),
            note: Self.movedFrom(occurrence, visit),
            isCancelled: occurrence.isCancelled,
            rsvp: AnswerForm(visit, for: occurrence),
            rate: canRate ? "\(visit.base)/rate?date=\(occurrence.occurrence)" : nil,
            editor: visit.isOrganizer && visit.meeting.status != .archived
                ? visit.address(of: occurrence) + "/edit" : nil,
            following: visit.isOrganizer && isComing && visit.meeting.recurrence != nil
                ? visit.address(of: occurrence) + "/following" : nil,
            agenda: found.agenda,
            minutes: found.minutes
        )
        return .page("meeting-date", view, title: "\(visit.meeting.name), \(visit.when(occurrence))")
    }

    @Sendable private func answer(_ call: PageCall) async throws -> PageReply {
        let occurrence = try call.meetingOccurrence()
        let visit = try await AnswerForm.send(call, for: occurrence, to: meetings)
        return .redirect("\(visit.base)/dates/\(occurrence)?done=answered")
    }

    // MARK: Changing

    private struct Editor: Sendable {
        let head: MeetingHead
        let when: String
        let zone: String
        let version: String
        let back: String
        let isScheduled: Bool
        let isCancelled: Bool
    }

    @Sendable private func showEditor(_ call: PageCall) async throws -> PageReply {
        let (visit, found) = try await find(call)
        guard visit.isOrganizer else { throw Problem.forbidden }
        guard visit.meeting.recurrence != nil else { return .redirect(visit.base + "/edit") }
        let occurrence = found.occurrence
        var form = call.form
        form.suggest(occurrence.start.description, for: "start")
        form.suggest("\(occurrence.durationMinutes)", for: "duration")
        form.suggest(occurrence.location, for: "location")
        form.suggest(occurrence.link, for: "link")
        form.suggest(found.agenda, for: "agenda")
        form.suggest(found.minutes, for: "minutes")
        let view = Editor(
            head: MeetingHead(visit, call),
            when: visit.when(occurrence),
            zone: visit.zone,
            version: visit.version,
            back: visit.address(of: occurrence),
            isScheduled: visit.meeting.status == .scheduled || visit.isEditable && occurrence.isCancelled,
            isCancelled: occurrence.isCancelled
        )
        return .page("meeting-date-editor", view, title: "Change one date of " + visit.meeting.name, form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let (visit, found) = try await find(call)
        guard visit.isOrganizer else { throw Problem.forbidden }
        let edit = try call.read { Self.edit(&$0, isScheduled: visit.meeting.status == .scheduled) }
        let local = found.occurrence.occurrence
        do {
            _ = try await meetings.change(
                local,
                of: visit.meeting.id,
                seen: call.meetingVersion(),
                by: call.user(),
                edit
            )
        } catch let error as DomainError where error.kind == .stale {
            // After a double click, the occurrence already is as the form wants it.
            let current = OccurrenceDetails(showing: try await find(call).found)
            var wanted = current
            edit(&wanted)
            guard wanted == current else { throw call.meetingChangedMeanwhile }
        }
        return .redirect(visit.address(of: found.occurrence) + "?done=saved")
    }

    private static func edit(_ form: inout Form, isScheduled: Bool) -> (inout OccurrenceDetails) -> Void {
        if let step = form.text("step") {
            let reason = form.meetingCancelReason()
            return { ($0.isCancelled, $0.cancelReason) = (step == "cancel", reason) }
        }
        // The page omits these fields once the meeting is over.
        let hasTimes = isScheduled || form.text("start") != nil
        let times = hasTimes ? (form.meetingStart(), form.meetingDuration(), form.meetingPlace()) : nil
        let (agenda, minutes) = (form.meetingNotes("agenda", "Agenda"), form.meetingNotes("minutes", "Minutes"))
        return { details in
            (details.agenda, details.minutes) = (agenda, minutes)
            guard let (start, duration, place) = times else { return }
            (details.start, details.durationMinutes) = (start, duration)
            (details.location, details.link) = place
        }
    }
}

extension OccurrenceDetails {
    /// The values that the editor shows, including those that follow the meeting.
    fileprivate init(showing view: OccurrenceView) {
        self.init()
        (start, durationMinutes) = (view.occurrence.start, view.occurrence.durationMinutes)
        (location, link, isCancelled) = (view.occurrence.location, view.occurrence.link, view.occurrence.isCancelled)
        (agenda, minutes, cancelReason) = (view.agenda, view.minutes, view.occurrence.cancelReason)
    }
}
