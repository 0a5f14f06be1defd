package import DomainCalendar
package import DomainCore

/// A report that is made at each occurrence of a recurrence. An occurrence is a *slot*, named by its local time.
package struct ReportSchedule: Record, Hashable {
    /// The raw values are persisted.
    package enum PauseReason: UInt64, Hashable, Sendable, CaseIterable {
        case requested = 1
        /// The owner is no longer an organizer.
        case ownerLeft = 2
        /// ``ReportLimits/failures`` reports in a row have failed.
        case failing = 3

        package var name: String { self == .ownerLeft ? "owner-left" : "\(self)" }
    }

    package let id: ReportScheduleID
    package let organization: OrganizationID
    /// The organizer who last changed it. It runs with their rights.
    package internal(set) var owner: UserID
    package internal(set) var source: ReportSource
    package internal(set) var format: ReportFormat
    package internal(set) var start: LocalDateTime
    package internal(set) var timeZone: String
    /// A canonical RRULE; nil for a single slot.
    package internal(set) var recurrence: String?
    package internal(set) var period: ReportPeriod
    package internal(set) var recipients: [UserID]
    /// Nil while it is active.
    package internal(set) var pauseReason: PauseReason?
    /// The time of the next slot, and the due time of the timer. Nil while paused, and after the last slot.
    package internal(set) var nextAt: Instant?
    /// The latest slot that has a report. Later slots must have later names, even if the time zone is changed.
    var lastSlot: LocalDateTime?
    /// The number of reports in a row that have failed.
    var failures = 0
    package let createdAt: Instant
    package var unknownFields = UnknownFields()

    init(_ id: ReportScheduleID, _ draft: ReportSchedules.Draft, by owner: UserID, at now: Instant) {
        self.id = id
        organization = draft.organization(for: owner)
        self.owner = owner
        source = draft.source
        format = draft.format
        start = draft.start
        timeZone = draft.timeZone
        recurrence = draft.recurrence
        period = draft.period
        recipients = draft.recipients
        createdAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        owner = try reader.id(3)
        let (reference, query) = (try reader.text(ifPresent: 4), try reader.text(ifPresent: 5))
        guard let found = reference.flatMap(ReportSource.init(reference:)) ?? query.map(ReportSource.query) else {
            throw RecordError("a schedule has neither a known report nor a query")
        }
        source = found
        format = try reader.choice(6)
        start = try reader.localTime(7)
        timeZone = try reader.text(8)
        recurrence = try reader.text(ifPresent: 9)
        period = try reader.choice(10)
        recipients = try reader.numbers(11).map { UserID($0) }
        pauseReason = try reader.choice(ifPresent: 12)
        nextAt = try reader.instant(ifPresent: 13)
        lastSlot = try reader.localTime(ifPresent: 14)
        failures = try reader.tally(15)
        createdAt = try reader.instant(16)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, owner)
        writer.text(4, source.reference)
        writer.text(5, source.query)
        writer.choice(6, format)
        writer.localTime(7, start)
        writer.text(8, timeZone)
        writer.text(9, recurrence)
        writer.choice(10, period)
        writer.numbers(11, recipients.map(\.rawValue))
        writer.choice(12, pauseReason)
        writer.instant(13, nextAt)
        writer.localTime(14, lastSlot)
        writer.tally(15, failures)
        writer.instant(16, createdAt)
    }

    package func series() throws(RecurrenceError) -> OccurrenceSeries {
        let rule = try recurrence.map { text throws(RecurrenceError) in try RecurrenceRule(parsing: text) }
        return try OccurrenceSeries(start: start, zone: NamedTimeZone(storedOrUTC: timeZone), rule: rule)
    }

    /// Returns the slots at or after a time that have no report yet. The sequence may be endless.
    func slots(from time: Instant) throws(RecurrenceError) -> some Sequence<OccurrenceSeries.Occurrence> {
        try series().occurrences(startingAtOrAfter: time).lazy.drop { [lastSlot] slot in
            lastSlot.map { slot.local <= $0 } ?? false
        }
    }

    var home: Home { Home(namedBy: id) }
}

/// The time that a slot's report covers. The raw values are persisted.
package enum ReportPeriod: UInt64, Hashable, Sendable, CaseIterable {
    case day = 1
    case week = 2
    case month = 3
    case year = 4
    case all = 5

    package var name: String { "\(self)" }

    /// Returns the last whole period before a time, or all time until then.
    package func bounds(before time: Instant, in zone: NamedTimeZone) -> (from: Instant?, to: Instant?) {
        guard let unit = CalendarUnit(rawValue: name) else { return (nil, time) }
        let end = zone.date(at: time).start(of: unit)
        return (zone.startOfDay(end.adding(-1, unit)), zone.startOfDay(end))
    }
}
