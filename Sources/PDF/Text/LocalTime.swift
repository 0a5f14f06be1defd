import DomainCalendar
import DomainCore

/// A date and time in a time zone.
public struct LocalTime: Hashable, Sendable {
    private let year: Int
    private let month: Int
    private let day: Int
    /// 0 for Sunday.
    private let weekday: Int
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
        let date = CalendarDate(daysSince1970: 0).adding(days: (seconds - secondOfDay) / .secondsPerDay)
        year = date.year
        month = date.month
        day = date.day
        weekday = (date.dayOfWeek.rawValue + 1) % 7
        hour = secondOfDay / 3_600
        minute = secondOfDay / 60 % 60
        second = secondOfDay % 60
    }

    func isOnSameDay(as other: LocalTime) -> Bool { (year, month, day) == (other.year, other.month, other.day) }

    /// `2027-06-12T19:00:00Z`. Valid only for UTC.
    var iso8601: String {
        "\(year)-\(Self.two(month))-\(Self.two(day))T\(Self.two(hour)):\(Self.two(minute)):\(Self.two(second))Z"
    }

    /// `12 June 2027`.
    package func date(in language: DocumentLanguage) -> String {
        let month = Self.months(language)[month - 1]
        return switch language {
        case .english: "\(day) \(month) \(year)"
        case .german: "\(day). \(month) \(year)"
        case .spanish: "\(day) de \(month) de \(year)"
        case .french: day == 1 ? "1er \(month) \(year)" : "\(day) \(month) \(year)"
        }
    }

    /// `Saturday 12 June 2027`, capitalized for the start of a line.
    func dateWithWeekday(in language: DocumentLanguage) -> String {
        let separator = language == .german || language == .spanish ? ", " : " "
        return Self.weekdays(language)[weekday] + separator + date(in: language)
    }

    /// `7 pm`, `8:30 pm`, `19:00 Uhr`.
    func time(in language: DocumentLanguage) -> String {
        switch language {
        case .english:
            if minute == 0, hour % 12 == 0 { return hour == 0 ? "midnight" : "noon" }
            return "\((hour + 11) % 12 + 1)\(minute == 0 ? "" : ":" + Self.two(minute))\u{A0}\(hour < 12 ? "am" : "pm")"
        case .german: return "\(hour):\(Self.two(minute))\u{A0}Uhr"
        case .spanish: return "\(hour):\(Self.two(minute))"
        case .french: return "\(hour)\u{A0}h\(minute == 0 ? "" : "\u{A0}" + Self.two(minute))"
        }
    }

    var zoneLabel: String? { zone == nil ? nil : rules.label }

    /// The zone's city; nil for UTC and zones without one.
    var place: String? { rules.city }

    private static func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }

    private static func months(_ language: DocumentLanguage) -> [String] {
        switch language {
        case .english:
            [
                "January", "February", "March", "April", "May", "June", "July", "August", "September", "October",
                "November", "December",
            ]
        case .german:
            [
                "Januar", "Februar", "März", "April", "Mai", "Juni", "Juli", "August", "September", "Oktober",
                "November", "Dezember",
            ]
        case .spanish:
            [
                "enero", "febrero", "marzo", "abril", "mayo", "junio", "julio", "agosto", "septiembre", "octubre",
                "noviembre", "diciembre",
            ]
        case .french:
            [
                "janvier", "février", "mars", "avril", "mai", "juin", "juillet", "août", "septembre", "octobre",
                "novembre", "décembre",
            ]
        }
    }

    private static func weekdays(_ language: DocumentLanguage) -> [String] {
        switch language {
        case .english: ["Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"]
        case .german: ["Sonntag", "Montag", "Dienstag", "Mittwoch", "Donnerstag", "Freitag", "Samstag"]
        case .spanish: ["Domingo", "Lunes", "Martes", "Miércoles", "Jueves", "Viernes", "Sábado"]
        case .french: ["Dimanche", "Lundi", "Mardi", "Mercredi", "Jeudi", "Vendredi", "Samedi"]
        }
    }
}
