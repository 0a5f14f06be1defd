package import DomainCore

/// The occurrences of a rule from a start in a time zone. All have the start's local time of day.
///
/// Meetings and report schedules compute their dates with this type. It combines the module's main types:
///
/// - A ``LocalDateTime`` is a reading of a wall clock, without a zone. An `Instant` is a point in time.
/// - A ``NamedTimeZone`` converts between the two. A local time that the clock skips is moved forward by the length of
///   the gap, and one that occurs twice means the first.
/// - A ``RecurrenceRule`` is an iCalendar `RRULE` with at most one occurrence a day. ``DayPattern`` finds its days.
///
/// Occurrences are computed on demand, so a series needs no end. One without an end stops with the year 9998.
package struct OccurrenceSeries: Hashable, Sendable {
    package struct Occurrence: Hashable, Sendable {
        /// The time that the rule gives, even if the clock skips it.
        package let local: LocalDateTime
        package let instant: Instant
    }

    package let start: LocalDateTime
    package let zone: NamedTimeZone
    /// Nil for a single occurrence. Its end is never a local time.
    package let rule: RecurrenceRule?
    private let pattern: DayPattern
    /// No occurrence is after this day.
    private var lastDay = DayPattern.horizon

    /// - Throws: If the rule is unsupported, or the start is not its first occurrence.
    package init(start: LocalDateTime, zone: NamedTimeZone, rule: RecurrenceRule?) throws(RecurrenceError) {
        let rule = try rule?.resolved(start: start, zone: zone)
        let effective = rule ?? RecurrenceRule(frequency: .daily, end: .count(1))
        self.start = start
        self.zone = zone
        self.rule = rule
        pattern = DayPattern(start: start.date, rule: effective)
        guard pattern.contains(start.daysSince1970) else {
            throw RecurrenceError(
                "The start must be one of the rule's days, but it is \(start.date.dayOfWeek.name), \(start.date.inWords)."
            )
        }
        switch effective.end {
        case .never, .untilLocal: break
        case .count(let count): lastDay = pattern.day(ofOccurrence: count) ?? lastDay
        case .until(let until):
            guard let last = last(before: until.advanced(by: .milliseconds(1))) else {
                throw RecurrenceError("The end of the series (UNTIL) must not be before its start.")
            }
            lastDay = last.local.daysSince1970
        }
    }

    /// The occurrences from a point on, computed on demand.
    package struct Occurrences: Sequence, IteratorProtocol, Sendable {
        fileprivate let series: OccurrenceSeries
        fileprivate var nextDay: Int

        package mutating func next() -> Occurrence? {
            guard nextDay <= series.lastDay, let day = series.pattern.first(onOrAfter: nextDay), day <= series.lastDay
            else { return nil }
            nextDay = day + 1
            return series.occurrence(on: day)
        }
    }

    /// Returns the occurrences whose local time is not before `local`, or all of them.
    package func occurrences(from local: LocalDateTime? = nil) -> Occurrences {
        let local = local ?? start
        return Occurrences(series: self, nextDay: local.daysSince1970 + (local.minuteOfDay > start.minuteOfDay ? 1 : 0))
    }

    package func occurrences(startingAtOrAfter instant: Instant) -> Occurrences {
        // A gap can move an occurrence into the next day.
        var rest = Occurrences(series: self, nextDay: zone.localTime(at: instant).daysSince1970 - 1)
        var probe = rest
        while let next = probe.next(), next.instant < instant { rest = probe }
        return rest
    }

    /// Returns the first occurrence that starts strictly after an instant.
    package func first(after instant: Instant) -> Occurrence? {
        occurrences(startingAtOrAfter: instant).first { $0.instant > instant }
    }

    /// Returns the last occurrence that starts strictly before an instant.
    package func last(before instant: Instant) -> Occurrence? {
        // A clock that is set back at midnight shows the previous day again.
        var limit = min(lastDay, zone.localTime(at: instant).daysSince1970 + 1)
        while let day = pattern.last(onOrBefore: limit) {
            let occurrence = occurrence(on: day)
            if occurrence.instant < instant { return occurrence }
            limit = day - 1
        }
        return nil
    }

    /// The final occurrence, or nil if the rule has no end.
    package var last: Occurrence? {
        rule?.end == .never ? nil : pattern.last(onOrBefore: lastDay).map(occurrence(on:))
    }

    /// Returns whether the rule gives this local time.
    package func contains(_ local: LocalDateTime) -> Bool {
        let day = local.daysSince1970
        return local.minuteOfDay == start.minuteOfDay && day <= lastDay && pattern.contains(day)
    }

    private func occurrence(on day: Int) -> Occurrence {
        let local = LocalDateTime(minutesSince1970: day * 1_440 + start.minuteOfDay)
        return Occurrence(local: local, instant: zone.instant(of: local))
    }
}
