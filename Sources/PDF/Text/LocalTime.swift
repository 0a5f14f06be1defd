internal import Foundation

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
    private let offsetSeconds: Int

    /// - Parameters:
    ///   - milliseconds: The time since 1970, UTC.
    ///   - zone: An IANA time zone name. An unknown name falls back to UTC.
    public init(milliseconds: Int64, zone: String?) {
        let known = zone.flatMap { TimeZone(identifier: $0) }
        self.zone = known == nil ? nil : zone
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = known ?? .gmt
        let date = Date(timeIntervalSince1970: Double(milliseconds / 1_000))
        let parts = calendar.dateComponents([.year, .month, .day, .weekday, .hour, .minute, .second], from: date)
        offsetSeconds = calendar.timeZone.secondsFromGMT(for: date)
        year = parts.year ?? 1970
        month = parts.month ?? 1
        day = parts.day ?? 1
        weekday = (parts.weekday ?? 1) - 1
        hour = parts.hour ?? 0
        minute = parts.minute ?? 0
        second = parts.second ?? 0
    }

    func isOnSameDay(as other: LocalTime) -> Bool { (year, month, day) == (other.year, other.month, other.day) }

    /// `2027-06-12T19:00:00Z`. Valid only for UTC.
    var iso8601: String {
        "\(year)-\(Self.two(month))-\(Self.two(day))T\(Self.two(hour)):\(Self.two(minute)):\(Self.two(second))Z"
    }

    /// `12 June 2027`.
    func date(in language: DocumentLanguage) -> String {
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

    /// The zone's name, or the offset of a fixed zone, whose name has the opposite sign: `UTC−5` for `Etc/GMT+5`.
    var zoneLabel: String? {
        guard zone?.hasPrefix("Etc/") == true else { return zone }
        return offsetSeconds == 0 ? "UTC" : "UTC\(offsetSeconds < 0 ? "−" : "+")\(abs(offsetSeconds) / 3_600)"
    }

    /// The zone's city: `New York` for `America/New_York`; nil for UTC and zones without one.
    var place: String? {
        guard let zone, let slash = zone.lastIndex(of: "/"), !zone.hasPrefix("Etc/") else { return nil }
        return String(zone[zone.index(after: slash)...]).replacing("_", with: " ")
    }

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
