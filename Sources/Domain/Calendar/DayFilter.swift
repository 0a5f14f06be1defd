import DomainCore

/// Applies the `BY…` parts of a rule to days, which are counted from 1970. A day must satisfy every part.
struct DayFilter: Hashable, Sendable {
    /// Positions from 1, or from -1 at the end. An empty set allows every position.
    private struct Positions: Hashable {
        let values: Set<Int>

        init(_ values: [Int]) { self.values = Set(values) }

        func allow(_ index: Int, of count: Int) -> Bool {
            values.isEmpty || values.contains(index + 1) || values.contains(index - count)
        }
    }

    private let rule: RecurrenceRule
    private let monthDays: Positions
    private let yearDays: Positions
    private let weekNumbers: Positions
    private let setPositions: Positions
    private let nthWeekdays: [DayOfWeek: Positions]

    init(_ rule: RecurrenceRule) {
        self.rule = rule
        monthDays = Positions(rule.monthDays)
        yearDays = Positions(rule.yearDays)
        weekNumbers = Positions(rule.weekNumbers)
        setPositions = Positions(rule.setPositions)
        nthWeekdays = Dictionary(grouping: rule.nthWeekdays, by: \.day).mapValues { Positions($0.map(\.position)) }
    }

    /// For daily and weekly rules, which can only name weekdays and months.
    func days(from first: Int, count: Int) -> [Int] {
        (first..<first + count).filter { allowsWeekday($0) && allowsMonth(CalendarDate(daysSince1970: $0)) }
    }

    func days(inMonthFrom first: CalendarDate) -> [Int] {
        guard allowsMonth(first) else { return [] }
        let month = first.daysSince1970..<first.daysSince1970 + first.daysInMonth
        let year = Self.days(inYearOf: first)
        return month.filter { day in
            monthDays.allow(day - month.lowerBound, of: month.count)
                && yearDays.allow(day - year.lowerBound, of: year.count) && allowsWeekday(day)
                && allowsNthWeekday(day, in: rule.countsWeekdaysInYear ? year : month) && allowsWeek(day)
        }
    }

    func atSetPositions(_ days: [Int]) -> [Int] {
        if rule.setPositions.isEmpty { return days }
        return days.indices.filter { setPositions.allow($0, of: days.count) }.map { days[$0] }
    }

    private func allowsMonth(_ date: CalendarDate) -> Bool { rule.months.isEmpty || rule.months.contains(date.month) }

    private func allowsWeekday(_ day: Int) -> Bool {
        rule.weekdays.isEmpty || rule.weekdays.contains(DayOfWeek(daysSince1970: day))
    }

    private func allowsNthWeekday(_ day: Int, in span: Range<Int>) -> Bool {
        if nthWeekdays.isEmpty { return true }
        let (index, count) = Self.rank(ofWeekday: day, in: span)
        return nthWeekdays[DayOfWeek(daysSince1970: day)]?.allow(index, of: count) ?? false
    }

    /// A week belongs to the year of its fourth day.
    private func allowsWeek(_ day: Int) -> Bool {
        if rule.weekNumbers.isEmpty { return true }
        let fourth = day - (DayOfWeek(daysSince1970: day).rawValue - rule.weekStart.rawValue).modulo(7) + 3
        let (index, count) = Self.rank(ofWeekday: fourth, in: Self.days(inYearOf: CalendarDate(daysSince1970: fourth)))
        return weekNumbers.allow(index, of: count)
    }

    /// Returns a day's index among the days of a span that have its weekday, and their number.
    private static func rank(ofWeekday day: Int, in span: Range<Int>) -> (index: Int, count: Int) {
        let index = (day - span.lowerBound) / 7
        return (index, index + 1 + (span.upperBound - 1 - day) / 7)
    }

    private static func days(inYearOf date: CalendarDate) -> Range<Int> {
        date.start(of: .year).daysSince1970..<CalendarDate(monthNumber: date.year * 12 + 11).daysSince1970 + 31
    }
}
