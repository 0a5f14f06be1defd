import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainMeetings
import Hummingbird

/// The parts of a series that a visitor may read, which the pages show as one meeting. A single meeting has one part
/// with one date.
struct SeriesVisit: Sendable {
    /// In the order of time.
    let parts: [MeetingVisit]
    /// The part with the next date, or else the last one. A change of the whole series starts here.
    let current: MeetingVisit

    var name: String { current.meeting.name }
    var now: Instant { current.view.now }
    var repeats: Bool { parts.count > 1 || current.meeting.recurrence != nil }
    var next: MeetingDate { current.next }

    init(_ series: MeetingSeries, _ call: PageCall, _ meetings: Meetings) {
        func visit(_ view: MeetingView) -> MeetingVisit {
            MeetingVisit(view, token: call.part("token").isEmpty ? nil : meetings.token(for: view.meeting.id, view))
        }
        parts = series.parts.map(visit)
        current = visit(series.current)
    }

    /// Returns the part that the page's path names.
    func part(of call: PageCall) -> MeetingVisit {
        parts.first { (call.request.uri.path + "/").hasPrefix($0.base + "/") } ?? current
    }

    // MARK: Dates

    /// Returns the first dates that end after `from` and start before `to`, including cancelled ones.
    func dates(from: Instant? = nil, to: Instant? = nil, limit: Int) -> [MeetingDate] {
        let all = parts.flatMap { part in
            part.timetable.occurrences(from: from, to: to, limit: limit).map { MeetingDate(part: part, occurrence: $0) }
        }
        return Array(all.sorted { $0.occurrence < $1.occurrence }.prefix(limit))
    }

    /// Returns the last dates that start before a time and are not cancelled, from the two years before it.
    func dates(before end: Instant, limit: Int) -> [MeetingDate] {
        var found: [MeetingDate] = []
        for days in [32, 732] where found.count < limit {
            found = dates(from: end.advanced(by: .days(-days)), to: end, limit: .max)
                .filter { !$0.occurrence.isCancelled }
        }
        return found.suffix(limit)
    }

    /// Returns the date that a link names. Since the link was sent, the date may have gone to another part, or the
    /// series to another time of day.
    func date(_ local: LocalDateTime, _ call: PageCall) -> MeetingDate? {
        for part in [part(of: call)] + parts.reversed() {
            for time in [local, part.meeting.slot(onDateOf: local)] {
                if let found = part.timetable.occurrence(at: time) { return MeetingDate(part: part, occurrence: found) }
            }
        }
        return nil
    }

    /// Returns the date in the page's path.
    func date(of call: PageCall) throws(Problem) -> MeetingDate {
        guard let found = date(try call.meetingOccurrence(), call) else { throw .notFound() }
        return found
    }

    // MARK: Lists

    /// Returns a page of the parts' lists, joined with the latest part first. A cursor begins with its part's id.
    func page<Item>(
        _ request: PageRequest,
        of list: (MeetingVisit, PageRequest) async throws -> Page<Item>
    ) async throws -> Page<Item> {
        func prefix(_ part: MeetingVisit) -> [UInt8] {
            withUnsafeBytes(of: part.meeting.id.rawValue.bigEndian) { Array($0) }
        }
        var items: [Item] = []
        var places: [[UInt8]] = []
        var after = request.after.map { Array($0.dropFirst(MemoryLayout<UInt64>.size)) }
        for part in parts.reversed().drop(while: { request.after?.starts(with: prefix($0)) == false }) {
            if items.count == request.limit { return Page(items: items, places: places, next: places.last) }
            let page = try await list(part, PageRequest(limit: request.limit - items.count, after: after))
            items += page.items
            places += page.places.map { prefix(part) + $0 }
            if let next = page.next { return Page(items: items, places: places, next: prefix(part) + next) }
            after = nil
        }
        return Page(items: items, places: places, next: nil)
    }

    /// Returns the links to the meeting's pages.
    func menu(_ call: PageCall) -> [MenuLink] {
        var pages = [(suffix: "", text: tr("Overview"))]
        if repeats { pages.append(("/dates", tr("Dates"))) }
        if current.isOrganizer {
            pages += [("/attendees", "Attendees"), ("/messages", "Messages"), ("/feedback", "Feedback")]
            if current.meeting.status != .archived {
                pages.append(("/notes", repeats ? "Standing agenda" : "Notes and files"))
            }
            if current.isEditable { pages.append(("/edit", repeats ? "Edit the series" : "Edit")) }
        }
        let shown = call.request.uri.path.split(separator: "/").dropFirst(2).first.map { "/\($0)" } ?? ""
        return pages.map { MenuLink(address: current.base + $0.suffix, text: $0.text, isCurrent: $0.suffix == shown) }
    }
}

/// One date of a meeting, and the part of the series that has it.
struct MeetingDate: Sendable {
    let part: MeetingVisit
    let occurrence: MeetingOccurrence

    /// The local time that the recurrence rule gives this date, even if it was moved. Paths and forms identify it by
    /// this.
    var slot: LocalDateTime { occurrence.occurrence }
    var address: String { "\(part.base)/dates/\(slot)" }
    var when: String { part.when(occurrence) }
    var hasBegun: Bool { occurrence.startsAt <= part.view.now }
    var isOver: Bool { occurrence.endsAt <= part.view.now }
    var takesAnswers: Bool { part.meeting.status == .scheduled && !occurrence.isCancelled && !isOver }
    /// False for a date that has left the rule, and is listed only because it has notes.
    var isInRule: Bool { part.timetable.series.contains(slot) }

    /// For example `30 March`.
    var day: String {
        let zone = part.meeting.timeZone
        return TimeText.parts(occurrence.startsAt, in: zone).day(now: TimeText.parts(part.view.now, in: zone))
    }

    var movedFrom: String? {
        guard occurrence.start != slot else { return nil }
        let usual = part.timetable.zone.instant(of: slot)
        let text = TimeText.span(usual, nil, in: part.meeting.timeZone, now: part.view.now)
        return tr("Moved from \(text)")
    }

    /// The visitor's own answer, if they are invited.
    var answer: MeetingLabel? { part.view.attendee.map { MeetingLabel($0, for: slot, in: part.meeting) } }

    func option(chosen: LocalDateTime?) -> MeetingForm.Option {
        MeetingForm.Option(value: slot.description, text: when, isChosen: slot == chosen)
    }
}
