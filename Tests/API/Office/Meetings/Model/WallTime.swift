import Foundation

/// A time on Berlin's clocks. It uses Foundation's calendar and zones, and none of Gala's.
struct WallTime: Hashable, Comparable, CustomStringConvertible {
    static let zoneName = "Europe/Berlin"
    private static let zone = TimeZone(identifier: zoneName) ?? .gmt
    private static let calendar = {
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = .gmt
        return calendar
    }()

    /// Since 1970-01-01T00:00.
    let minutes: Int

    init(minutes: Int) { self.minutes = minutes }

    init(unixSeconds: Int) {
        let offset = Self.zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(unixSeconds)))
        minutes = (unixSeconds + offset) / 60
    }

    /// Parses `2025-10-07T18:00`, `20251007T180000`, or `20251007T160000Z`.
    init(_ text: String) {
        let digits = Int(text.filter(\.isNumber).prefix(12)) ?? 0
        let parts = DateComponents(
            year: digits / 100_000_000,
            month: digits / 1_000_000 % 100,
            day: digits / 10_000 % 100,
            hour: digits / 100 % 100,
            minute: digits % 100
        )
        let seconds = Int(Self.calendar.date(from: parts)?.timeIntervalSince1970 ?? 0)
        self = text.hasSuffix("Z") ? WallTime(unixSeconds: seconds) : WallTime(minutes: seconds / 60)
    }

    private var date: Date { Date(timeIntervalSince1970: Double(minutes * 60)) }

    /// Since 1970-01-01.
    var day: Int { minutes / 1_440 }
    var dayOfMonth: Int { Self.calendar.component(.day, from: date) }
    /// 2 for the second Tuesday.
    var weekOfMonth: Int { (dayOfMonth + 6) / 7 }
    /// For example `14 October`.
    var dayInWords: String {
        let months = "January February March April May June July August September October November December"
        return "\(dayOfMonth) " + months.split(separator: " ")[Self.calendar.component(.month, from: date) - 1]
    }
    var weekday: String { ["TH", "FR", "SA", "SU", "MO", "TU", "WE"][day % 7] }

    var description: String { String(date.ISO8601Format().prefix(16)) }
    var basicFormat: String { description.filter { $0 != "-" && $0 != ":" } + "00" }

    func adding(days: Int = 0, minutes: Int = 0) -> WallTime {
        WallTime(minutes: self.minutes + days * 1_440 + minutes)
    }

    func on(dayOfMonth day: Int) -> WallTime { adding(days: day - dayOfMonth) }

    static func < (a: WallTime, b: WallTime) -> Bool { a.minutes < b.minutes }
}
