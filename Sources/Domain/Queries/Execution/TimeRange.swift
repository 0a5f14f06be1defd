import DomainCalendar
import DomainCore

/// The times from `from` until just before `to`. A bound that is nil is open.
struct TimeRange: Hashable, Sendable {
    var from: Instant?
    var to: Instant?

    static let all = TimeRange()

    /// A time whose date exists in every time zone.
    private static let lastDatedTime = Instant.latest.advanced(by: .hours(-48))

    /// A range that has all times of this one, and `to`. An empty range gives one time.
    var bounds: ClosedRange<Instant> {
        let first = from ?? Instant(milliseconds: 0)
        return first...max(first, to ?? .latest)
    }

    func contains(_ time: Instant) -> Bool { time >= from ?? time && to.map { time < $0 } != false }

    func intersection(_ other: TimeRange) -> TimeRange {
        TimeRange(from: [from, other.from].compactMap(\.self).max(), to: [to, other.to].compactMap(\.self).min())
    }

    /// Returns the shortest range that has the bounds of both within it.
    func hull(_ other: TimeRange) -> TimeRange {
        var hull = TimeRange.all
        if let from, let otherFrom = other.from { hull.from = min(from, otherFrom) }
        if let to, let otherTo = other.to { hull.to = max(to, otherTo) }
        return hull
    }

    func widened(by margin: Duration) -> TimeRange {
        TimeRange(from: from?.advanced(by: .zero - margin), to: to?.advanced(by: margin))
    }

    /// Returns the local days that the range touches. An empty range gives one day.
    func days(in zone: NamedTimeZone) -> ClosedRange<CalendarDate> {
        let first = zone.date(at: min(from ?? Instant(milliseconds: 0), Self.lastDatedTime))
        let last = zone.date(at: min(to?.advanced(by: .milliseconds(-1)) ?? .latest, Self.lastDatedTime))
        return first...max(first, last)
    }
}
