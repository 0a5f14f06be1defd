import DomainCalendar
import DomainCore

/// A date and time in a time zone.
public struct LocalTime: Hashable, Sendable {
    private let day: CalendarDate
    private let hour: Int
    private let minute: Int
    private let second: Int
    /// The IANA time zone name; nil for UTC.
    public let zone: String?
    private let rules: NamedTimeZone

    /// - Parameters:
    ///   - milliseconds: The time since 1970, UTC.
    ///   - zone: An IANA time zone name. An unknown name falls back to UTC.
    public init(milliseconds: Int64, zone: String?) {
        let known = zone.flatMap { NamedTimeZone($0) }
        self.zone = known?.name
        rules = known ?? .utc
        let offset = rules.offsetSeconds(at: Instant(milliseconds: UInt64(clamping: milliseconds)))
        let seconds = Int(milliseconds / 1_000) + offset
        let secondOfDay = (seconds % .secondsPerDay + .secondsPerDay) % .secondsPerDay
        day = CalendarDate(daysSince1970: 0).adding(days: (seconds - secondOfDay) / .secondsPerDay)
        hour = secondOfDay / 3_600
        minute = secondOfDay / 60 % 60
        second = secondOfDay % 60
    }

    func isOnSameDay(as other: LocalTime) -> Bool { day == other.day }

    /// `2027-06-12T19:00:00Z`. Valid only for UTC.
    var iso8601: String { "\(day)T\(Digits.text(hour, 2)):\(Digits.text(minute, 2)):\(Digits.text(second, 2))Z" }

    /// `12 June 2027`.
    package func date(in language: DocumentLanguage) -> String { language.dateFormat.text(of: day) }

    /// `Saturday 12 June 2027`, capitalized for the start of a line.
    func dateWithWeekday(in language: DocumentLanguage) -> String {
        let weekday = language.dateFormat.weekdayPrefix(of: day)
        return weekday.prefix(1).uppercased() + weekday.dropFirst() + date(in: language)
    }

    /// `7 pm`, `8:30 pm`, `19:00 Uhr`.
    func time(in language: DocumentLanguage) -> String {
        language.dateFormat.time(hour: hour, minute: minute, style: .document)
    }

    var zoneLabel: String? { zone == nil ? nil : rules.label }

    /// The zone's city; nil for UTC and zones without one.
    var place: String? { rules.city }
}
