import DomainAccounts
package import DomainCalendar
package import DomainCore
package import DomainQueries

/// A report that is made at each occurrence of a recurrence. An occurrence is a *slot*, named by its local time.
package struct ReportSchedule: Record, Hashable {
    /// The raw values are persisted.
    package enum PauseReason: UInt64, Hashable, Sendable, CaseIterable {
        case requested = 1
        /// The schedule's owner was blocked, or is no longer an organizer. See ``ScheduleHandover``.
        case ownerLeft = 2
        /// Five reports in a row have failed (``ReportLimits/failures``).
        case failing = 3
        /// The organization was hidden when a slot was due. Showing it again does not resume the schedule.
        case hidden = 4
        /// The account of the schedule's owner was recovered. It is stored as ``requested`` with a flag, which releases
        /// before feature level 9 can read.
        case recovered = 5

        package var name: String { self == .ownerLeft ? "owner-left" : "\(self)" }
    }

    package let id: ReportScheduleID
    package let organization: OrganizationID
    /// The organizer who last changed, paused or resumed it, or their successor after a ``ScheduleHandover``: an owner
    /// of the organization, or else a manager. It runs with their rights.
    package internal(set) var owner: UserID
    package internal(set) var source: ReportSource
    package internal(set) var format: ReportFormat
    package internal(set) var start: LocalDateTime
    package internal(set) var timeZone: String
    /// A canonical RRULE; nil for a single slot.
    package internal(set) var recurrence: String?
    package internal(set) var period: ReportPeriod
    /// The members who are notified of each report and can read it, even if they are only door staff.
    package internal(set) var recipients: [UserID]
    /// Nil unless it is paused. A schedule whose last slot has passed is not paused, but has no ``nextAt``.
    package internal(set) var pauseReason: PauseReason?
    /// The time of the next slot, and the due time of the timer. Nil while paused, and after the last slot.
    package internal(set) var nextAt: Instant?
    /// The latest slot that has a report. Later slots must have later names, even if the time zone is changed.
    var lastSlot: LocalDateTime?
    /// The late entries for the next report, still without its cutoff.
    var nextLateEntries: LateEntries?
    /// The number of reports in a row that have failed.
    var failures = 0
    package let createdAt: Instant
    /// When its owner last changed it. Nil if nobody has since feature level 9.
    var changedAt: Instant?
    package var unknownFields = UnknownFields()

    init(_ id: ReportScheduleID, _ draft: ReportSchedules.Draft, timeZone: String, by owner: UserID, at now: Instant) {
        self.id = id
        organization = draft.organization(for: owner)
        self.owner = owner
        source = draft.source
        format = draft.format
        start = draft.start
        self.timeZone = timeZone
        recurrence = draft.recurrence
        period = draft.period
        recipients = draft.recipients
        createdAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        owner = try reader.id(3)
        let reference = try reader.text(ifPresent: 4)
        let query = try reader.text(ifPresent: 5)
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
        changedAt = try reader.instant(ifPresent: 17)
        if try reader.flag(ifPresent: 18) == true, pauseReason == .requested { pauseReason = .recovered }
        nextLateEntries = try reader.record(ifPresent: 19)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, owner)
        writer.text(4, source.reference)
        writer.text(5, source.storedQuery)
        writer.choice(6, format)
        writer.localTime(7, start)
        writer.text(8, timeZone)
        writer.text(9, recurrence)
        writer.choice(10, period)
        writer.numbers(11, recipients.map(\.rawValue))
        writer.choice(12, pauseReason == .recovered ? PauseReason.requested : pauseReason)
        writer.instant(13, nextAt)
        writer.localTime(14, lastSlot)
        writer.tally(15, failures)
        writer.instant(16, createdAt)
        writer.instant(17, changedAt)
        writer.flag(18, pauseReason == .recovered ? true : nil)
        writer.record(19, nextLateEntries)
    }

    package func series() throws(RecurrenceError) -> OccurrenceSeries {
        let rule = try recurrence.map { text throws(RecurrenceError) in try RecurrenceRule(parsing: text) }
        return try OccurrenceSeries(start: start, zone: NamedTimeZone(storedOrUTC: timeZone), rule: rule)
    }

    /// Returns the slots at or after a time that have no report yet. The sequence may be endless.
    ///
    /// Unlike a meeting, a schedule uses the last day of a month that lacks its day, so that no period is left out.
    func slots(from time: Instant) throws(RecurrenceError) -> some Sequence<OccurrenceSeries.Occurrence> {
        let series = try series()
        let rule = series.rule?.clampingToMonthEnd(from: start.date)
        let clamped = try OccurrenceSeries(start: start, zone: series.zone, rule: rule)
        return clamped.occurrences(startingAtOrAfter: time).lazy.drop { [lastSlot] slot in
            lastSlot.map { slot.local <= $0 } ?? false
        }
    }

    /// Returns the warnings that its reports will have.
    ///
    /// - Parameter definitions: Those of its organization.
    package func warnings(among definitions: [ReportDefinition]) -> [QueryWarning] {
        let query = source.storedQuery ?? definitions.first { source == .definition($0.id) }?.storedQuery
        guard let query, let plan = try? QueryPlan(stored: query) else { return [] }
        let bounds = period.bounds(at: start, in: .utc, yearStart: .january)
        return period == .all ? plan.warnings : plan.warnings(from: bounds.from, to: bounds.to)
    }

    var home: Home { Home(namedBy: id) }
}
