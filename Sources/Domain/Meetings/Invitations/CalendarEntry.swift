import DomainCalendar
import DomainCore

/// The `VEVENT`s of one meeting: one for the meeting, and one for each occurrence that differs from its rule.
struct CalendarEntry {
    struct Party {
        let name: String
        let address: String
    }

    let meeting: Meeting
    let organizer: Party
    /// The time of the last change to anything that the entry shows.
    let stamp: Instant
    /// The agendas of single occurrences.
    var agendas: [LocalDateTime: String] = [:]
    /// The latest occurrences that were held before the series got its current details.
    var held: [LocalDateTime] = []
    /// The only `ATTENDEE`, in an invitation.
    var recipient: (attendee: MeetingAttendee, address: String)?

    /// Every exception repeats the agenda. They share this many characters, so that a file's size stays bounded.
    private static let exceptionCharacters = 200_000
    /// The years ahead in which occurrences at a clock change are written out, and the most that are.
    private static let clockChangeYears = 5
    private static let maxClockChangeOccurrences = 100

    var isCancelled: Bool { meeting.wasCancelled || isWithdrawn }

    private var isWithdrawn: Bool { recipient?.attendee.isRemoved == true }

    /// Returns the iCalendar `UID`. It has no host name, because operators can change theirs and a `UID` must not
    /// change.
    static func uid(of meeting: MeetingID) -> String { "meeting-\(meeting)@gala" }

    func write(to writer: inout CalendarWriter) {
        let timetable = MeetingTimetable(meeting)
        let zone = timetable.zone
        let start = zone.instant(of: meeting.start)
        let first = Span(meeting.start, start, minutes: meeting.durationMinutes, in: zone)
        writer.component("VEVENT") { writer in
            writeIdentity(&writer)
            if let rule = timetable.series.rule {
                writeSeries(rule, of: timetable.series, from: first, &writer)
            } else {
                first.writeInUTC(&writer)
            }
            writeDetails(location: meeting.location, link: meeting.link, agenda: meeting.agenda, &writer)
            writeParties(for: nil, &writer)
        }
        // The `CANCEL` of a whole series must have no `RECURRENCE-ID` (RFC 5546, section 3.2.5).
        guard timetable.series.rule != nil, recipient == nil || !isCancelled else { return }
        let exceptions = exceptions(timetable)
        for occurrence in exceptions {
            let span = Span(occurrence.start, occurrence.startsAt, minutes: occurrence.durationMinutes, in: zone)
            let agenda = self.agenda(of: occurrence).map {
                Self.clipped($0, to: Self.exceptionCharacters / exceptions.count)
            }
            writer.component("VEVENT") { writer in
                writeIdentity(&writer)
                writer.property("RECURRENCE-ID", ["TZID": zone.name], occurrence.occurrence.basicFormat)
                if span.touchesClockChange { span.writeInUTC(&writer) } else { span.writeInZone(&writer) }
                writeDetails(location: occurrence.location, link: occurrence.link, agenda: agenda, &writer)
                writeParties(for: occurrence.occurrence, &writer)
            }
        }
    }

    /// An occurrence that was held never gets the series' later agenda, even if its own was not read.
    private func agenda(of occurrence: MeetingOccurrence) -> String? {
        let followsSeries = meeting.seriesDetails(forStart: occurrence.start).until == nil
        return agendas[occurrence.occurrence] ?? (followsSeries ? meeting.agenda : nil)
    }

    // MARK: Times

    private func writeSeries(
        _ rule: RecurrenceRule,
        of series: OccurrenceSeries,
        from first: Span,
        _ writer: inout CalendarWriter
    ) {
        first.writeInZone(&writer)
        // Without its time in the rule, libical moves the whole series when the clock skips the first start.
        let time = first.isSkipped ? ";BYHOUR=\(first.local.hour);BYMINUTE=\(first.local.minute)" : ""
        writer.property("RRULE", rule.description + time)
        for change in meeting.changes where change.isCancelled && series.contains(change.occurrence) {
            writer.property("EXDATE", ["TZID": first.zone.name], change.occurrence.basicFormat)
        }
    }

    /// Returns the occurrences that need a `VEVENT` of their own, in the rule's order.
    private func exceptions(_ timetable: MeetingTimetable) -> [MeetingOccurrence] {
        var times = Set(occurrencesAtClockChanges(timetable) + held)
        for change in meeting.changes {
            let differs =
                change.start != nil || change.durationMinutes != nil || change.location != nil || change.link != nil
            if differs || agendas[change.occurrence] != nil { times.insert(change.occurrence) }
        }
        if let attendee = recipient?.attendee {
            let answered = attendee.occurrenceAnswers.map { meeting.slot(onDateOf: $0.occurrence) }
            // An occurrence that was moved back to the rule's time needs a new answer too.
            let moved = meeting.changes.filter { $0.timeSequence != nil }.map(\.occurrence)
            times.formUnion((answered + moved).filter { status(for: $0) != status(for: nil) })
        }
        times.subtract(meeting.changes.filter(\.isCancelled).map(\.occurrence))
        return times.sorted().compactMap(timetable.occurrence(at:))
    }

    /// Calendar programs disagree on times that the clock skips or repeats, and on the end of a meeting during which
    /// it changes. Such occurrences are written as exceptions in UTC, which leaves nothing to interpret.
    private func occurrencesAtClockChanges(_ timetable: MeetingTimetable) -> [LocalDateTime] {
        let zone = timetable.zone
        let year = max(meeting.start.date.year, zone.date(at: stamp).year)
        let near = zone.clockChanges(in: year - 1...year + Self.clockChangeYears).flatMap { change in
            let margin = Duration.seconds(abs(change.offsetAfter - change.offsetBefore) + 1)
            let from = change.at.advanced(by: .zero - margin)
            let to = change.at.advanced(by: margin)
            return timetable.occurrences(from: from, to: to, limit: Self.maxClockChangeOccurrences) {
                Span($0.start, $0.startsAt, minutes: $0.durationMinutes, in: zone).touchesClockChange
            }
        }
        return near.prefix(Self.maxClockChangeOccurrences).map(\.occurrence)
    }

    // MARK: Other properties

    private func writeIdentity(_ writer: inout CalendarWriter) {
        writer.property("UID", Self.uid(of: meeting.id))
        writer.property("SEQUENCE", String(isWithdrawn ? meeting.withdrawalSequence : meeting.sequence))
        writer.property("DTSTAMP", stamp.basicFormat)
        // The `CANCEL` for one attendee must have no status (RFC 5546, section 3.2.5).
        if !isWithdrawn { writer.property("STATUS", isCancelled ? "CANCELLED" : "CONFIRMED") }
    }

    private func writeDetails(location: String?, link: String?, agenda: String?, _ writer: inout CalendarWriter) {
        writer.text("SUMMARY", meeting.name)
        // Not every program shows `URL`, so the link is also in the location or the description.
        writer.text("LOCATION", location ?? link)
        let paragraphs = [agenda, location == nil ? nil : link].compactMap(\.self).filter { !$0.isEmpty }
        writer.text("DESCRIPTION", paragraphs.joined(separator: "\n\n"))
        if let link { writer.property("URL", link) }
    }

    private func writeParties(for occurrence: LocalDateTime?, _ writer: inout CalendarWriter) {
        writer.property("ORGANIZER", ["CN": organizer.name], CalendarWriter.mailto(organizer.address))
        guard let recipient else { return }
        writer.property(
            "ATTENDEE",
            [
                "CN": recipient.attendee.name, "ROLE": "REQ-PARTICIPANT", "PARTSTAT": status(for: occurrence),
                "RSVP": isCancelled ? nil : "TRUE",
            ],
            CalendarWriter.mailto(recipient.address)
        )
        // A proposal of another time is only a message, which no `DECLINECOUNTER` answers.
        writer.property("X-MICROSOFT-DISALLOW-COUNTER", "TRUE")
    }

    private func status(for occurrence: LocalDateTime?) -> String {
        (recipient?.attendee.currentAnswer(for: occurrence, in: meeting) ?? .invited).participationStatus
    }

    static func clipped(_ text: String, to count: Int) -> String {
        let scalars = text.unicodeScalars
        return scalars.dropFirst(count).isEmpty ? text : String(String.UnicodeScalarView(scalars.prefix(count))) + "…"
    }
}

/// The start and end of one occurrence.
private struct Span {
    let local: LocalDateTime
    let start: Instant
    let end: Instant
    let minutes: Int
    let zone: NamedTimeZone

    init(_ local: LocalDateTime, _ start: Instant, minutes: Int, in zone: NamedTimeZone) {
        self.local = local
        self.start = start
        self.minutes = minutes
        self.zone = zone
        end = start.advanced(by: .minutes(minutes))
    }

    /// Whether the local start does not exist, because the clock is set forward over it.
    var isSkipped: Bool { zone.localTime(at: start) != local }

    var touchesClockChange: Bool {
        isSkipped || zone.offsetSeconds(at: start) != zone.offsetSeconds(at: end) || zone.isRepeated(start)
            || zone.isRepeated(end)
    }

    func writeInUTC(_ writer: inout CalendarWriter) {
        writer.property("DTSTART", start.basicFormat)
        writer.property("DTEND", end.basicFormat)
    }

    func writeInZone(_ writer: inout CalendarWriter) {
        writer.property("DTSTART", ["TZID": zone.name], local.basicFormat)
        if touchesClockChange {
            writer.property("DURATION", "PT\(minutes)M")
        } else {
            writer.property("DTEND", ["TZID": zone.name], zone.localTime(at: end).basicFormat)
        }
    }
}

extension MeetingAnswer {
    /// The value of `PARTSTAT`.
    var participationStatus: String {
        switch self {
        case .invited: "NEEDS-ACTION"
        case .accepted: "ACCEPTED"
        case .rejected: "DECLINED"
        case .maybe: "TENTATIVE"
        }
    }
}
