package import DomainCalendar
package import DomainCore

/// One occurrence of a meeting, with its changes applied.
package struct MeetingOccurrence: Hashable, Comparable, Sendable {
    /// The local time that the rule gives it.
    package let occurrence: LocalDateTime
    /// The local time at which it starts.
    package let start: LocalDateTime
    package let startsAt: Instant
    package let durationMinutes: Int
    /// Whether it was cancelled, alone or with the whole meeting before it started.
    package let isCancelled: Bool
    package let cancelReason: String?
    package let location: String?
    package let link: String?
    package let hasNotes: Bool

    package var endsAt: Instant { startsAt.advanced(by: .minutes(durationMinutes)) }

    package static func < (a: Self, b: Self) -> Bool { (a.startsAt, a.occurrence) < (b.startsAt, b.occurrence) }
}

/// Computes the occurrences of a meeting from its rule and its changes. None of them is stored.
package struct MeetingTimetable: Sendable {
    package let series: OccurrenceSeries
    private let meeting: Meeting
    /// The occurrences that have a change, by start.
    private var changed: [MeetingOccurrence] = []
    private let changedTimes: Set<LocalDateTime>

    package var zone: NamedTimeZone { series.zone }

    package init(_ meeting: Meeting) {
        let zone = NamedTimeZone(storedOrUTC: meeting.timeZone)
        // A stored rule fits its start, unless new time zone data has moved the start past `UNTIL`.
        guard
            let series = (try? OccurrenceSeries(start: meeting.start, zone: zone, rule: meeting.recurrence))
                ?? (try? OccurrenceSeries(start: meeting.start, zone: zone, rule: nil))
        else { preconditionFailure("a start without a rule is always valid") }
        self.series = series
        self.meeting = meeting
        changedTimes = Set(meeting.changes.map(\.occurrence))
        changed = meeting.changes.map { resolve($0) }.sorted()
    }

    /// Returns the occurrence that the rule puts at a local time, or nil if it puts none there. An occurrence that a
    /// new rule has dropped, and that was kept for its notes, is returned as a cancelled one.
    package func occurrence(at local: LocalDateTime) -> MeetingOccurrence? {
        if changedTimes.contains(local) { return changed.first { $0.occurrence == local } }
        return series.contains(local) ? resolve(OccurrenceChange(local)) : nil
    }

    /// Returns the first occurrences, by start, that end after `from` and start before `to`.
    ///
    /// - Parameter isIncluded: Must not reject an unbounded number of occurrences, unless `to` is set.
    package func occurrences(
        from: Instant? = nil,
        to: Instant? = nil,
        limit: Int,
        where isIncluded: (MeetingOccurrence) -> Bool = { _ in true }
    ) -> [MeetingOccurrence] {
        let from = from ?? Instant(milliseconds: 0)
        let to = to ?? .latest
        var found: [MeetingOccurrence] = []
        let longest = meeting.heldDetails.map(\.durationMinutes).reduce(meeting.durationMinutes, max)
        for next in series.occurrences(startingAtOrAfter: from.advanced(by: .minutes(-longest))) {
            if found.count == limit || next.instant >= to { break }
            if changedTimes.contains(next.local) { continue }
            let occurrence = resolve(OccurrenceChange(next.local), startingAt: next.instant)
            if occurrence.endsAt > from, isIncluded(occurrence) { found.append(occurrence) }
        }
        found += changed.filter { $0.endsAt > from && $0.startsAt < to && isIncluded($0) }
        return Array(found.sorted().prefix(limit))
    }

    /// Returns the first occurrence in a period that was not cancelled individually.
    package func first(from: Instant? = nil, to: Instant? = nil) -> MeetingOccurrence? {
        let cancelled = Set(meeting.changes.filter(\.isCancelled).map(\.occurrence))
        return occurrences(from: from, to: to, limit: 1) { !cancelled.contains($0.occurrence) }.first
    }

    /// Returns the occurrence that is under way or comes next, and otherwise the last one.
    package func current(at now: Instant) -> MeetingOccurrence {
        first(from: now) ?? last ?? resolve(OccurrenceChange(meeting.start))
    }

    /// The occurrence that ends last, or nil if the series is endless. One that was cancelled individually counts only
    /// if all were.
    package var last: MeetingOccurrence? {
        guard var regular = series.last else { return nil }
        while changedTimes.contains(regular.local), let earlier = series.last(before: regular.instant) {
            regular = earlier
        }
        var held = meeting.changes.filter { !$0.isCancelled }.map { resolve($0) }
        if !changedTimes.contains(regular.local) { held.append(resolve(OccurrenceChange(regular.local))) }
        return (held.isEmpty ? changed : held).max { $0.endsAt < $1.endsAt }
    }

    /// Returns the latest occurrences that have ended and were not cancelled, latest first.
    package func held(by now: Instant, limit: Int) -> [MeetingOccurrence] {
        var found: [MeetingOccurrence] = []
        var bound = min(now, meeting.cancelledAt ?? now)
        while found.count < limit, let earlier = series.last(before: bound) {
            bound = earlier.instant
            let occurrence = resolve(OccurrenceChange(earlier.local), startingAt: earlier.instant)
            if !changedTimes.contains(earlier.local), occurrence.endsAt <= now { found.append(occurrence) }
        }
        found += changed.filter { !$0.isCancelled && $0.endsAt <= now }
        return Array(found.sorted(by: >).prefix(limit))
    }

    /// Returns the latest occurrences that were held before the series got its current details, latest first.
    func heldWithEarlierDetails(limit: Int) -> [MeetingOccurrence] {
        meeting.heldDetails.last?.until.map { held(by: zone.instant(of: $0), limit: limit) } ?? []
    }

    package func hasBegun(at now: Instant) -> Bool { first().map { $0.startsAt <= now } ?? false }

    func isOver(at now: Instant) -> Bool { last.map { $0.endsAt <= now } ?? false }

    private func resolve(_ change: OccurrenceChange, startingAt known: Instant? = nil) -> MeetingOccurrence {
        let start = change.start ?? change.occurrence
        let startsAt = known ?? zone.instant(of: start)
        let isCancelledWithAll = meeting.cancelledAt.map { $0 <= startsAt } ?? false
        let details = meeting.seriesDetails(forStart: start)
        return MeetingOccurrence(
            occurrence: change.occurrence,
            start: start,
            startsAt: startsAt,
            durationMinutes: change.durationMinutes ?? details.durationMinutes,
            isCancelled: change.isCancelled || isCancelledWithAll,
            cancelReason: change.cancelReason ?? (isCancelledWithAll ? meeting.cancelReason : nil),
            location: change.location ?? details.location,
            link: change.link ?? details.link,
            hasNotes: change.hasNotes
        )
    }
}

extension Meeting {
    /// Returns the series' time of day on the date of an occurrence, which may be from before the series was moved.
    package func slot(onDateOf occurrence: LocalDateTime) -> LocalDateTime {
        LocalDateTime(occurrence.date, minute: start.minuteOfDay)
    }
}
