package import DomainCore

/// A day of the week. Weeks start on Monday (ISO 8601, and the default of RFC 5545).
package enum DayOfWeek: Int, Hashable, Comparable, Sendable, CaseIterable {
    case monday, tuesday, wednesday, thursday, friday, saturday, sunday

    private static let codes = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"]

    /// Parses a two-letter code such as `MO`, in any case.
    package init?(code: some StringProtocol) {
        guard let index = Self.codes.firstIndex(of: code.uppercased()) else { return nil }
        self = Self.allCases[index]
    }

    init(daysSince1970 days: Int) { self = Self.allCases[(days + 3).modulo(7)] }

    /// The two-letter code of RFC 5545.
    package var code: String { Self.codes[rawValue] }

    /// The English name.
    package var name: String { DateFormat.english.weekdays[rawValue] }

    package static func < (a: DayOfWeek, b: DayOfWeek) -> Bool { a.rawValue < b.rawValue }
}

/// A period of the calendar.
package enum CalendarUnit: String, Hashable, Sendable, CaseIterable {
    case day, week, month, year
}

/// Arithmetic is clamped to the years 1 to 9999.
extension CalendarDate {
    /// The days from 1 January of the year 1 to 31 December 9999, counted from 1970.
    static let dayRange = -719_162...2_932_896

    /// Creates the first day of a month, counted from January of the year 0.
    init(monthNumber: Int) {
        let number = min(max(monthNumber, 12), 9999 * 12 + 11)
        guard let date = CalendarDate(year: number / 12, month: number % 12 + 1, day: 1) else {
            preconditionFailure("every month has a first day")
        }
        self = date
    }

    var monthNumber: Int { year * 12 + month - 1 }

    /// The English name of the month.
    package var monthName: String { DateFormat.english.month(of: self) }

    package var dayOfWeek: DayOfWeek { DayOfWeek(daysSince1970: daysSince1970) }

    /// The length of this date's month.
    package var daysInMonth: Int {
        (29...31).reversed().first { CalendarDate(year: year, month: month, day: $0) != nil } ?? 28
    }

    package func adding(days: Int) -> CalendarDate {
        CalendarDate(daysSince1970: min(max(daysSince1970 + days, Self.dayRange.lowerBound), Self.dayRange.upperBound))
    }

    /// Adds or subtracts periods. A day that the resulting month lacks becomes its last day.
    package func adding(_ count: Int, _ unit: CalendarUnit) -> CalendarDate {
        switch unit {
        case .day: return adding(days: count)
        case .week: return adding(days: 7 * count)
        case .year: return adding(12 * count, .month)
        case .month:
            let first = CalendarDate(monthNumber: monthNumber + count)
            return first.adding(days: min(day, first.daysInMonth) - 1)
        }
    }

    /// Returns the first day of the period that contains this date.
    package func start(of unit: CalendarUnit) -> CalendarDate {
        switch unit {
        case .day: self
        case .week: adding(days: -dayOfWeek.rawValue)
        case .month: CalendarDate(monthNumber: monthNumber)
        case .year: CalendarDate(monthNumber: year * 12)
        }
    }

    /// The ISO 8601 week, which belongs to the year of its Thursday.
    package var isoWeek: (year: Int, week: Int) {
        let thursday = adding(days: DayOfWeek.thursday.rawValue - dayOfWeek.rawValue)
        return (thursday.year, (thursday.daysSince1970 - thursday.start(of: .year).daysSince1970) / 7 + 1)
    }
}

extension Int {
    /// The remainder in `0..<divisor`, also for a negative number.
    func modulo(_ divisor: Int) -> Int { (self % divisor + divisor) % divisor }

    /// The quotient, rounded down.
    func flooredQuotient(_ divisor: Int) -> Int { (self - modulo(divisor)) / divisor }
}
