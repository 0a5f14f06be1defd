import DomainCalendar
import DomainCore
import DomainEvents

/// Maps the dates that depend on an event, such as the end of a sale, from the event's old dates to its new ones.
///
/// | old date | new date |
/// | --- | --- |
/// | before the event's first day | as many days before the new first day, at the same time on the local clock |
/// | from that day on | as long before or after the new start |
/// | from the event's end on, if both versions have an end | as long after the new end |
///
/// A deadline at 23:59 therefore stays at 23:59 across a change of daylight saving time, and also if the event begins
/// half an hour later.
struct EventShift {
    private let old: Dates
    private let new: Dates

    private struct Dates {
        let starts: Instant
        let ends: Instant?
        let overAt: Instant
        let zone: NamedTimeZone

        init?(_ details: EventDetails) {
            guard let starts = details.starts, let overAt = details.overAt else { return nil }
            self.starts = starts
            self.overAt = overAt
            ends = details.ends
            zone = NamedTimeZone(storedOrUTC: details.timeZone)
        }

        var firstDay: CalendarDate { zone.date(at: starts) }
    }

    /// Returns nil unless both versions of the event have a start.
    init?(from old: EventDetails, to new: EventDetails) {
        guard let old = Dates(old), let new = Dates(new) else { return nil }
        self.old = old
        self.new = new
    }

    func shifted(_ time: Instant) -> Instant {
        if let oldEnd = old.ends, let newEnd = new.ends, oldEnd <= time {
            return newEnd.advanced(by: time.duration(since: oldEnd))
        }
        guard old.zone.date(at: time) < old.firstDay else {
            return new.starts.advanced(by: time.duration(since: old.starts))
        }
        let days = new.firstDay.daysSince1970 - old.firstDay.daysSince1970
        let minute = new.zone.instant(of: old.zone.localTime(at: time).adding(days: days))
        return minute.advanced(by: .milliseconds(time.milliseconds % 60_000))
    }

    // MARK: Events that are on sale

    /// Returns the new start of a sale or a promo code. A sale or code that has already started is not interrupted.
    func opening(_ time: Instant, at now: Instant) -> Instant {
        guard now < time, follows(time, at: now) else { return time }
        return max(shifted(time), now)
    }

    /// Returns the new end of a sale, of a promo code or of the period for returns. A move never ends one of them at
    /// once: a deadline that would fall in the past keeps its old date. That date is limited to the event's new start
    /// or, if the event has started, to its end.
    func deadline(_ time: Instant, at now: Instant) -> Instant {
        guard follows(time, at: now) else { return time }
        let moved = shifted(time)
        if now < moved { return moved }
        return min(time, now < new.starts ? new.starts : new.overAt)
    }

    /// Returns whether a date moves with the event.
    ///
    /// A date that has passed does not move, so that an early price does not return. A date on one of the event's own
    /// days moves even if it has passed, because an event may be postponed at the last moment.
    ///
    /// An event that is moved into the past may have a mistyped year, so such a move changes no date.
    private func follows(_ time: Instant, at now: Instant) -> Bool {
        guard now < new.overAt else { return false }
        let isOnEventDay = old.firstDay <= old.zone.date(at: time) && time <= old.overAt
        return isOnEventDay || (now < time && now < old.overAt)
    }
}
