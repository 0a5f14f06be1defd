import DomainCalendar
import DomainCore
import DomainPayments

/// The time between two dates of a recurring gift.
///
/// Dates follow the clocks of a time zone. A monthly donation that starts on 31 January at 18:30 recurs on 28 February
/// and 31 March, always at 18:30 local time.
public struct GiftInterval: Hashable, Sendable, CaseIterable {
    /// The length in months, or 0 if it is given by ``seconds``.
    let months: Int
    let seconds: Int

    /// Seven days.
    public static let weekly = GiftInterval(seconds: 7 * .secondsPerDay)
    /// The same day of each month, or the last day of a shorter month.
    public static let monthly = GiftInterval(months: 1)
    /// The same day of each year. 29 February becomes 28 February in years without it.
    public static let yearly = GiftInterval(months: 12)

    /// The intervals that donors can choose.
    public static let allCases = [weekly, monthly, yearly]

    private init(months: Int) {
        self.months = months
        seconds = 0
    }

    /// Creates an interval of any length, for simulations that are shorter than a week.
    package init(seconds: Int) {
        precondition(seconds > 0, "the interval must be positive")
        months = 0
        self.seconds = seconds
    }

    /// Creates an interval from its stored fields. Returns nil if they are invalid.
    init?(months: UInt64, seconds: UInt64) {
        guard (months == 0) != (seconds == 0), months <= 12, seconds <= 366 * .secondsPerDay else { return nil }
        self.months = Int(months)
        self.seconds = Int(seconds)
    }

    /// The name used in the API.
    public var name: String {
        switch self {
        case .weekly: "weekly"
        case .monthly: "monthly"
        case .yearly: "yearly"
        default: "every \(seconds) seconds"
        }
    }

    // MARK: Dates

    /// The number of dates in a year.
    var datesPerYear: Int64 { Int64(months > 0 ? 12 / months : 365 * .secondsPerDay / seconds) }

    /// An upper bound on the time between two dates, in milliseconds, apart from changes of the clocks.
    private var maxMilliseconds: UInt64 { UInt64(months > 0 ? months * 31 * .secondsPerDay : seconds) * 1_000 }

    /// An upper bound on the time between two dates.
    package var maxLength: Duration { .milliseconds(maxMilliseconds) }

    /// Returns the last date at or before `time`, and the date after it. Earlier dates count as missed.
    ///
    /// - Parameters:
    ///   - first: A date that has been reached.
    ///   - day: The local day of the month of the gift's start, or of the next date that the donor last set.
    func dates(
        until time: Instant,
        from first: Instant,
        day: Int,
        in zone: NamedTimeZone
    ) -> (last: Instant, next: Instant) {
        let elapsed = time > first ? time.milliseconds - first.milliseconds : 0
        // The estimate is a few steps short, and does not overshoot even if the clocks have gone back.
        var count = max(0, Int(elapsed / maxMilliseconds) - 1)
        while true {
            let next = date(count + 1, after: first, day: day, in: zone)
            if next > time || next == .latest { return (date(count, after: first, day: day, in: zone), next) }
            count += 1
        }
    }

    /// Returns the date `count` intervals after `first`.
    private func date(_ count: Int, after first: Instant, day: Int, in zone: NamedTimeZone) -> Instant {
        if count == 0 { return first }
        guard seconds.isMultiple(of: .secondsPerDay) else { return first.advanced(by: .seconds(count * seconds)) }
        let start = zone.localTime(at: first)
        guard let date = calendarDate(count, after: start.date, day: day) else { return .latest }
        let time = zone.instant(of: LocalDateTime(date, minute: start.minuteOfDay))
        // A clock change that skips the last hour of the day must not move the date into the next month.
        guard zone.date(at: time) <= date else { return zone.startOfDay(date) }
        return time.advanced(by: .milliseconds(first.milliseconds % 60_000))
    }

    /// Returns nil after the year 9999.
    private func calendarDate(_ count: Int, after start: CalendarDate, day: Int) -> CalendarDate? {
        if months == 0 {
            let date = CalendarDate(daysSince1970: start.daysSince1970 + count * seconds / .secondsPerDay)
            return CalendarDate(year: date.year, month: date.month, day: date.day)
        }
        let month = start.year * 12 + start.month - 1 + count * months
        for day in stride(from: day, through: min(day, 28), by: -1) {
            if let date = CalendarDate(year: month / 12, month: month % 12 + 1, day: day) { return date }
        }
        return nil
    }
}

extension GiftInterval {
    var checkoutItem: CheckoutItem {
        switch self {
        case .yearly: .init(en: "Yearly gift", de: "Jährliche Spende", es: "Donación anual", fr: "Don annuel")
        case .monthly: .init(en: "Monthly gift", de: "Monatliche Spende", es: "Donación mensual", fr: "Don mensuel")
        default: .init(en: "Weekly gift", de: "Wöchentliche Spende", es: "Donación semanal", fr: "Don hebdomadaire")
        }
    }
}
