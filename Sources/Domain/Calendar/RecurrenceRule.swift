package import DomainCore

/// An iCalendar `RRULE` (RFC 5545, section 3.3.10) with at most one occurrence a day.
///
/// Lists are in ascending order, and an empty one is absent. Negative positions count from the end: -1 is the last.
///
/// Gala parses and expands rules itself, because Debian's libical (3.0.16) can shift the occurrence that follows a time
/// that the clock skips.
package struct RecurrenceRule: Hashable, Sendable, CustomStringConvertible {
    package enum Frequency: String, Hashable, Sendable, CaseIterable {
        case daily = "DAILY"
        case weekly = "WEEKLY"
        case monthly = "MONTHLY"
        case yearly = "YEARLY"

        package var unit: CalendarUnit {
            switch self {
            case .daily: .day
            case .weekly: .week
            case .monthly: .month
            case .yearly: .year
            }
        }
    }

    package enum End: Hashable, Sendable {
        case never
        /// The number of occurrences, including the first.
        case count(Int)
        /// The latest instant at which an occurrence may start.
        case until(Instant)
        /// The same as a local time, which ``OccurrenceSeries`` converts to an instant.
        case untilLocal(LocalDateTime)
    }

    /// One day of each month.
    package enum MonthlyDay: Hashable, Sendable {
        case day(Int)
        case weekday(Int, DayOfWeek)
    }

    /// An element of `BYDAY` such as `2TU`. It counts within the month, or the year in a yearly rule without `BYMONTH`.
    struct NthWeekday: Hashable, Comparable, Sendable {
        let position: Int
        let day: DayOfWeek

        static func < (a: Self, b: Self) -> Bool { (a.position, a.day) < (b.position, b.day) }
    }

    package static let intervals = 1...999
    package static let counts = 1...1_000

    package let frequency: Frequency
    package let interval: Int
    package var end: End
    /// `BYDAY` without positions.
    package internal(set) var weekdays: [DayOfWeek]
    var nthWeekdays: [NthWeekday] = []
    package internal(set) var monthDays: [Int] = []
    var yearDays: [Int] = []
    var weekNumbers: [Int] = []
    package internal(set) var months: [Int] = []
    /// Selects among the days that the other parts give in one period.
    package internal(set) var setPositions: [Int] = []
    var weekStart = DayOfWeek.monday
    /// `BYHOUR` and `BYMINUTE`, which may only repeat the start's time.
    var hour: Int?
    var minute: Int?

    /// Creates a rule from its parts, which ``OccurrenceSeries`` validates.
    package init(
        frequency: Frequency,
        interval: Int = 1,
        end: End = .never,
        weekdays: [DayOfWeek] = [],
        monthlyDay: MonthlyDay? = nil
    ) {
        self.frequency = frequency
        self.interval = interval
        self.end = end
        self.weekdays = DayOfWeek.allCases.filter(weekdays.contains)
        switch monthlyDay {
        case nil: break
        case .day(let day): monthDays = [day]
        case .weekday(let position, let day): nthWeekdays = [NthWeekday(position: position, day: day)]
        }
    }

    /// The day of a monthly rule that names exactly one.
    package var monthlyDay: MonthlyDay? {
        let days = monthDays.map(MonthlyDay.day) + nthWeekdays.map { .weekday($0.position, $0.day) }
        return frequency == .monthly && days.count == 1 ? days[0] : nil
    }

    /// Whether the rule says more than the fields of a simple picker can: a frequency, an interval below 100, the
    /// weekdays of a week or one day of a month, and an end that is no local time.
    package var isExtended: Bool {
        if case .untilLocal = end { return true }
        let basic = RecurrenceRule(
            frequency: frequency,
            interval: min(interval, 99),
            end: end,
            weekdays: frequency == .weekly ? weekdays : [],
            monthlyDay: monthlyDay
        )
        return self != basic || monthDays.contains { $0 < -1 }
    }

    /// Whether the rule has `BYDAY`, `BYMONTHDAY` or `BYYEARDAY`. Otherwise its days follow from the start.
    var namesDays: Bool { !(weekdays.isEmpty && nthWeekdays.isEmpty && monthDays.isEmpty && yearDays.isEmpty) }

    /// Returns the rule without its end, and with the days that it takes from the start spelled out.
    package func pattern(from start: CalendarDate) -> RecurrenceRule {
        var rule = self
        rule.end = .never
        if namesDays { return rule }
        switch frequency {
        case .daily: break
        case .weekly: rule.weekdays = [start.dayOfWeek]
        case .monthly: rule.monthDays = [start.day]
        case .yearly:
            rule.monthDays = [start.day]
            rule.months = months.isEmpty ? [start.month] : months
        }
        return rule
    }

    /// Returns a rule that takes the last day of a month that lacks this rule's only day, instead of skipping it.
    package func clampingToMonthEnd(from start: CalendarDate) -> RecurrenceRule {
        var rule = pattern(from: start)
        guard rule.monthDays.count == 1, rule.monthDays[0] > 28, frequency == .monthly || rule.months.count == 1,
            weekdays.isEmpty, nthWeekdays.isEmpty, yearDays.isEmpty, setPositions.isEmpty
        else { return self }
        rule.monthDays = Array(28...rule.monthDays[0])
        rule.setPositions = [-1]
        rule.end = end
        return rule
    }

    /// The canonical text, such as `FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,FR;COUNT=10`.
    package var description: String {
        var parts = ["FREQ=\(frequency.rawValue)"]
        func add(_ name: String, _ values: [some CustomStringConvertible]) {
            if !values.isEmpty { parts.append(name + "=" + values.map(\.description).joined(separator: ",")) }
        }
        if interval != 1 { add("INTERVAL", [interval]) }
        add("BYMONTH", months)
        add("BYWEEKNO", weekNumbers)
        add("BYYEARDAY", yearDays)
        add("BYMONTHDAY", monthDays)
        add("BYDAY", weekdays.map(\.code) + nthWeekdays.map { "\($0.position)\($0.day.code)" })
        if let hour { add("BYHOUR", [hour]) }
        if let minute { add("BYMINUTE", [minute]) }
        add("BYSETPOS", setPositions)
        if weekStart != .monday { add("WKST", [weekStart.code]) }
        switch end {
        case .never: break
        case .count(let count): add("COUNT", [count])
        case .until(let instant): add("UNTIL", [instant.basicFormat])
        case .untilLocal(let local): add("UNTIL", [local.basicFormat])
        }
        return parts.joined(separator: ";")
    }
}

/// A recurrence rule is malformed or unsupported, or its start does not fit it.
package struct RecurrenceError: Error, Hashable, Sendable {
    /// A sentence for the user. It never quotes arbitrary input.
    package let reason: String

    package init(_ reason: String) { self.reason = reason }

    static let interval = RecurrenceError("INTERVAL must be a number from 1 to 999.")
    static let count = RecurrenceError("COUNT must be a number from 1 to 1000.")
}
