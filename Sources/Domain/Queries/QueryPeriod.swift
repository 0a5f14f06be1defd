package import DomainAccounts
import DomainCalendar
package import DomainCore

/// A period of the calendar, by which queries group and which reports cover. Weeks begin on Monday.
package enum QueryPeriod: String, Hashable, Sendable, CaseIterable {
    case day, week, month, quarter, year

    /// Returns the first day of the period that contains a date, or of one that many periods later.
    ///
    /// - Parameter yearStart: The start of the organization's year. Quarters are always those of the calendar.
    package func start(
        containing date: CalendarDate,
        advancedBy count: Int = 0,
        yearStart: TaxYearStart
    ) -> CalendarDate {
        switch self {
        case .day: date.adding(days: count)
        case .week: date.start(of: .week).adding(count, .week)
        case .month: date.start(of: .month).adding(count, .month)
        case .quarter: date.start(of: .month).adding(3 * count - (date.month - 1) % 3, .month)
        case .year:
            date.start(of: .year).adding(yearStart.year(of: date) - date.year + count, .year)
                .adding(yearStart.month - 1, .month).adding(days: yearStart.day - 1)
        }
    }

    /// Returns the value of the function with this name. The values sort in the order of time, and a year is a calendar
    /// year.
    func text(containing date: CalendarDate) -> String {
        switch self {
        case .day: date.description
        case .week: date.start(of: .week).description
        case .month: "\(Digits.text(date.year, 4))-\(Digits.text(date.month, 2))"
        case .quarter: "\(Digits.text(date.year, 4))-Q\((date.month + 2) / 3)"
        case .year: Digits.text(date.year, 4)
        }
    }

    /// Rewrites a period in another unambiguous spelling, such as `12/29/2026`, `2026-3` or `q1 2027`.
    func normalized(_ text: String) -> String? {
        let parts = text.lowercased().split { "-/. ".contains($0) || self == .quarter && $0 == "q" }
        var numbers = parts.compactMap { $0.count <= 4 ? Int($0) : nil }
        guard numbers.count == parts.count, let yearIndex = parts.firstIndex(where: { $0.count == 4 }) else {
            return nil
        }
        let year = numbers.remove(at: yearIndex)
        func date(_ month: Int, _ day: Int) -> CalendarDate? { CalendarDate(year: year, month: month, day: day) }
        switch (self, numbers.count) {
        case (.year, 0): return date(1, 1).map(self.text)
        case (.quarter, 1) where text.lowercased().contains("q"): return date(3 * numbers[0], 1).map(self.text)
        case (.month, 1): return date(numbers[0], 1).map(self.text)
        case (.day, 2), (.week, 2):
            let monthFirst = date(numbers[0], numbers[1])
            let dayFirst = date(numbers[1], numbers[0])
            if yearIndex == 0 { return monthFirst?.description }
            let readings = [monthFirst, dayFirst].compactMap(\.self).withoutDuplicates()
            return readings.count == 1 ? readings[0].description : nil
        default: return nil
        }
    }
}
