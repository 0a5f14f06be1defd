import DomainCore

/// The days that a rule selects, regardless of its end. Days are counted from 1970.
///
/// Time is divided into periods of the rule's unit, numbered from the start's period. A search computes the period of
/// a day and looks only at its neighbours, so its cost does not depend on the distance from the start.
struct DayPattern: Hashable, Sendable {
    private let start: CalendarDate
    private let rule: RecurrenceRule
    private let filter: DayFilter

    /// The last day of 9998.
    static let horizon = CalendarDate.dayRange.upperBound - 365

    init(start: CalendarDate, rule: RecurrenceRule) {
        self.start = start
        self.rule = rule.pattern(from: start)
        filter = DayFilter(self.rule)
    }

    func contains(_ day: Int) -> Bool {
        day >= start.daysSince1970 && day <= Self.horizon && days(in: period(of: day)).contains(day)
    }

    func first(onOrAfter day: Int) -> Int? {
        let day = max(day, start.daysSince1970)
        guard day <= Self.horizon else { return nil }
        for period in period(of: day)...period(of: Self.horizon) {
            if let found = days(in: period).first(where: { $0 >= day }) { return found <= Self.horizon ? found : nil }
        }
        return nil
    }

    func last(onOrBefore day: Int) -> Int? {
        let first = start.daysSince1970
        let day = min(day, Self.horizon)
        guard day >= first else { return nil }
        for period in (0...period(of: day)).reversed() {
            if let found = days(in: period).last(where: { $0 <= day }) { return found >= first ? found : nil }
        }
        return nil
    }

    /// Returns the day of the nth occurrence, or nil if it is beyond the horizon.
    func day(ofOccurrence number: Int) -> Int? {
        let first = start.daysSince1970
        var skipped = number - 1 + days(in: 0).count { $0 < first }
        var firstPeriod = 0
        if rule.months.isEmpty, rule.frequency == .weekly || rule.frequency == .daily && rule.weekdays.isEmpty {
            // All periods have the same number of days.
            (firstPeriod, skipped) = skipped.quotientAndRemainder(dividingBy: days(in: 0).count)
        }
        var counts: [Int: Int] = [:]
        for period in stride(from: firstPeriod, through: period(of: Self.horizon), by: 1) {
            let layout = layout(of: period)
            let count = layout.flatMap { counts[$0] } ?? days(in: period).count
            if skipped < count {
                let day = days(in: period)[skipped]
                return day <= Self.horizon ? day : nil
            }
            if let layout { counts[layout] = count }
            skipped -= count
        }
        return nil
    }

    /// Returns the last period that begins on or before a day.
    private func period(of day: Int) -> Int {
        let units =
            switch rule.frequency {
            case .daily: day - start.daysSince1970
            case .weekly: (day - startOfFirstWeek) / 7
            case .monthly: CalendarDate(daysSince1970: day).monthNumber - start.monthNumber
            case .yearly: CalendarDate(daysSince1970: day).year - start.year
            }
        return units / rule.interval
    }

    private var startOfFirstWeek: Int {
        start.daysSince1970 - (start.dayOfWeek.rawValue - rule.weekStart.rawValue).modulo(7)
    }

    /// Returns the first day of a period of a monthly or yearly rule.
    private func firstDate(of period: Int) -> CalendarDate {
        let units = period * rule.interval
        return CalendarDate(
            monthNumber: rule.frequency == .yearly ? 12 * (start.year + units) : start.monthNumber + units
        )
    }

    /// Returns a number that months or years share if their calendars are alike, so that a sparse rule with a large
    /// `COUNT` need not test every day of thousands of years.
    private func layout(of period: Int) -> Int? {
        guard rule.frequency == .monthly || rule.frequency == .yearly else { return nil }
        let first = firstDate(of: period)
        // Week numbers also depend on the adjacent years.
        let leap = (0...2).first { CalendarDate(year: first.year - 1 + $0, month: 2, day: 29) != nil } ?? 3
        return (first.month * 7 + first.dayOfWeek.rawValue) * 4 + leap
    }

    /// Returns a period's days in ascending order. It may have none.
    private func days(in period: Int) -> [Int] {
        let units = period * rule.interval
        let days: [Int]
        switch rule.frequency {
        case .daily: days = filter.days(from: start.daysSince1970 + units, count: 1)
        case .weekly: days = filter.days(from: startOfFirstWeek + 7 * units, count: 7)
        case .monthly: days = filter.days(inMonthFrom: firstDate(of: period))
        case .yearly:
            let january = firstDate(of: period).monthNumber
            days = (january..<january + 12).flatMap { filter.days(inMonthFrom: CalendarDate(monthNumber: $0)) }
        }
        return filter.atSetPositions(days)
    }
}
