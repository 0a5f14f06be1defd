import DomainCalendar
import DomainCore

/// A `VTIMEZONE`: a zone's clock changes during a period, as yearly rules.
///
/// Outlook reads only rules of the form "the nth or last weekday of a month" (MS-OXCICAL, 2.1.3.1.1.19.2.2). Changes
/// in consecutive years are therefore grouped into the longest runs of that form. Berlin and New York need one rule
/// for each direction; a zone such as Jerusalem ("the Friday before the last Sunday") needs several that end.
struct ZoneDefinition {
    /// The years ahead for which the changes are computed. The last rules of a zone have no end.
    private static let horizonYears = 30

    private let zone: NamedTimeZone
    private let start: Instant
    private var observances: [Observance] = []

    /// A change that recurs every year on the same weekday of the same month.
    private struct Observance {
        let first: ClockChange
        var last: ClockChange
        /// The positions of the weekday in its month that fit every change so far.
        var ordinals: [Int]
        var isEndless = false

        init(_ change: ClockChange) {
            first = change
            last = change
            ordinals = Self.ordinals(of: change.onset.date)
        }

        /// Adds next year's change, and returns false if it does not follow the rule.
        mutating func extend(by change: ClockChange) -> Bool {
            let old = last.onset
            let new = change.onset
            let common = ordinals.filter(Self.ordinals(of: new.date).contains)
            guard (change.offsetBefore, change.offsetAfter) == (last.offsetBefore, last.offsetAfter),
                new.date.year == old.date.year + 1, new.date.month == old.date.month,
                new.date.dayOfWeek == old.date.dayOfWeek, new.minuteOfDay == old.minuteOfDay, !common.isEmpty
            else { return false }
            last = change
            ordinals = common
            return true
        }

        var rule: String? {
            guard isEndless || last != first else { return nil }
            let date = first.onset.date
            // Python's dateutil reads `UNTIL` as a local time, and would drop the last change east of Greenwich.
            let until = last.at.advanced(by: .seconds(max(0, last.offsetBefore)))
            return "FREQ=YEARLY;BYMONTH=\(date.month);BYDAY=\(ordinals[0])\(date.dayOfWeek.code)"
                + (isEndless ? "" : ";UNTIL=\(until.basicFormat)")
        }

        private static func ordinals(of date: CalendarDate) -> [Int] {
            (date.day + 7 > date.daysInMonth ? [-1] : []) + (date.day <= 28 ? [(date.day + 6) / 7] : [])
        }
    }

    /// - Parameter end: ``Instant/latest`` if the period has no end.
    init(_ zone: NamedTimeZone, from start: Instant, to end: Instant, now: Instant) {
        self.zone = zone
        self.start = start
        let firstYear = zone.date(at: start).year
        let lastYear = min(max(firstYear, zone.date(at: now).year) + Self.horizonYears, 9998)
        for change in zone.clockChanges(in: firstYear - 1...lastYear) {
            let isAdded = observances.indices.reversed().contains { observances[$0].extend(by: change) }
            if !isAdded { observances.append(Observance(change)) }
        }
        for index in observances.indices {
            observances[index].isEndless = observances[index].last.onset.date.year >= lastYear
        }
        observances.removeAll { $0.first.at > end }
    }

    func write(to writer: inout CalendarWriter) {
        writer.component("VTIMEZONE") { writer in
            writer.property("TZID", zone.name)
            if observances.first?.first.at ?? .latest > start {
                let offset = zone.offsetSeconds(at: start)
                Self.write(onset: "19700101T000000", from: offset, to: offset, rule: nil, &writer)
            }
            for observance in observances {
                let first = observance.first
                let onset = first.onset.basicFormat
                Self.write(
                    onset: onset,
                    from: first.offsetBefore,
                    to: first.offsetAfter,
                    rule: observance.rule,
                    &writer
                )
            }
        }
    }

    private static func write(onset: String, from: Int, to: Int, rule: String?, _ writer: inout CalendarWriter) {
        writer.component(to > from ? "DAYLIGHT" : "STANDARD") { writer in
            writer.property("DTSTART", onset)
            writer.property("TZOFFSETFROM", text(offset: from))
            writer.property("TZOFFSETTO", text(offset: to))
            if let rule { writer.property("RRULE", rule) }
        }
    }

    private static func text(offset: Int) -> String {
        let size = abs(offset)
        return (offset < 0 ? "-" : "+") + Digits.text(size / 3_600, 2) + Digits.text(size / 60 % 60, 2)
            + (size % 60 == 0 ? "" : Digits.text(size % 60, 2))
    }
}
