package import APISiteServices

/// Formats times for display. An event's times use its time zone. Others use that of the ``PageScope``, and
/// `page.js` converts them to the browser's zone.
package enum TimeText {
    /// The date and time components of an instant in a time zone. Its texts are in the page's language.
    package struct Parts: Hashable, Sendable {
        package let date: CalendarDate
        package let hour: Int
        package let minute: Int

        package init(date: CalendarDate, hour: Int, minute: Int) {
            self.date = date
            self.hour = hour
            self.minute = minute
        }

        private var format: DateFormat { PageLanguage.current.dateFormat }

        var weekday: String { format.weekday(of: date) }
        package var shortWeekday: String { format.shortWeekday(of: date) }
        package var month: String { format.month(of: date) }
        package var shortMonth: String { format.shortMonth(of: date) }

        /// For example `7 pm`, `8.30 pm` or `noon`; `20:30` in the other languages.
        package var time: String { format.time(hour: hour, minute: minute, style: .page) }

        /// For example `12 June 2027`.
        package var fullDate: String { format.text(of: date) }

        /// Formats the date as `12 June`, adding the year if it is not the current one.
        package func day(now: Parts) -> String { date.year == now.date.year ? format.dayAndMonth(of: date) : fullDate }

        /// Formats the date as `Saturday 12 June`, adding the year if it is not the current one.
        func weekdayAndDay(now: Parts) -> String { format.weekdayPrefix(of: date) + day(now: now) }
    }

    /// - Parameter zone: An IANA time zone name; nil for UTC.
    package static func parts(_ instant: Instant, in zone: String? = PageScope.current.timeZone) -> Parts {
        let seconds = Int(instant.milliseconds / 1_000)
        let local = seconds + Int(TimeZoneRules(storedOrUTC: zone).offsetSeconds(at: Int64(seconds)))
        let day = local >= 0 ? local / .secondsPerDay : -1
        let rest = local - day * .secondsPerDay
        return Parts(date: CalendarDate(daysSince1970: day), hour: rest / 3_600, minute: rest / 60 % 60)
    }

    /// Returns a zone's label, such as `Berlin time` or `UTC−5`.
    package static func zone(_ name: String?) -> String {
        let zone = NamedTimeZone(storedOrUTC: name)
        return zone.city.map { tr("\($0) time") } ?? zone.label
    }

    /// Formats a range as `Saturday 12 June, 7 pm to 11 pm`. An end before 6 am in the same night omits the second
    /// date: `9 pm to 2 am`.
    package static func span(_ start: Instant, _ end: Instant?, in zone: String?, now: Instant) -> String {
        let first = parts(start, in: zone)
        let now = parts(now, in: zone)
        let text = "\(first.weekdayAndDay(now: now)), \(first.time)"
        guard let end, end > start else { return text }
        let last = parts(end, in: zone)
        let isSameNight = last.hour < 6 && end.milliseconds - start.milliseconds < .millisecondsPerDay
        let until = last.date == first.date || isSameNight ? last.time : "\(last.weekdayAndDay(now: now)), \(last.time)"
        return tr("\(text) to \(until)")
    }
}

/// A timestamp for the partial `{{>moment}}`.
package struct Moment: Sendable {
    /// RFC 3339, for `page.js`.
    let exact: String
    /// For example `8 June, 3.41 pm Berlin time`.
    let text: String

    package init(_ instant: Instant, now: Instant) {
        exact = instant.description
        let zone = PageScope.current.timeZone
        let parts = TimeText.parts(instant, in: zone)
        text = "\(parts.day(now: TimeText.parts(now, in: zone))), \(parts.time) \(TimeText.zone(zone))"
    }
}
