import DomainCalendar
import DomainCore

/// The time of day in a cell, and its zone: `T02:30:00Z`, `10:15 PM PST`, `23:00:00.5 +0100`.
struct ImportTime {
    enum Zone {
        case offset(minutes: Int)
        case named(NamedTimeZone)

        /// Offsets in hours. Abbreviations with several common meanings, such as IST, are omitted. CST is the American
        /// zone.
        private static let abbreviations = [
            "z": 0, "utc": 0, "gmt": 0, "wet": 0, "bst": 1, "west": 1, "cet": 1, "mez": 1, "cest": 2, "mesz": 2,
            "eet": 2,
            "eest": 3, "est": -5, "edt": -4, "cst": -6, "cdt": -5, "mst": -7, "mdt": -6, "pst": -8, "pdt": -7,
            "akst": -9, "akdt": -8, "hst": -10, "jst": 9, "awst": 8, "aest": 10, "aedt": 11, "nzst": 12, "nzdt": 13,
        ]

        /// Finds a zone among the words of a cell or a header.
        init?(in text: String) {
            for phrase in text.searchable.split(whereSeparator: "()[]".contains) {
                let words = phrase.split { $0 == " " || $0 == "_" && !phrase.contains("/") }
                guard let zone = ([phrase] + words.reversed()).lazy.compactMap(Self.zone).first else { continue }
                self = zone
                return
            }
            return nil
        }

        private static func zone(_ word: Substring) -> Zone? {
            if let hours = abbreviations[String(word)] { return .offset(minutes: 60 * hours) }
            if word.contains("/") { return NamedTimeZone(String(word)).map(Zone.named) }
            let offset = word.hasPrefix("utc") || word.hasPrefix("gmt") ? word.dropFirst(3) : word
            let digits = offset.dropFirst().filter { $0 != ":" }
            guard offset.first == "+" || offset.first == "-", digits.count <= 4, let value = UInt16(digits) else {
                return nil
            }
            let (hours, minutes) = digits.count > 2 ? Int(value).quotientAndRemainder(dividingBy: 100) : (Int(value), 0)
            guard hours <= 14, minutes < 60 else { return nil }
            return .offset(minutes: (offset.first == "-" ? -1 : 1) * (60 * hours + minutes))
        }
    }

    private let minuteOfDay: Int
    let zone: Zone?

    init?(in text: String) {
        guard text.utf8.count <= 80, let colon = text.firstIndex(of: ":"),
            var hour = UInt8(text[..<colon].suffix(2).drop { !$0.isNumber }),
            let minute = UInt8(text[colon...].dropFirst().prefix(2)), hour < 24, minute < 60
        else { return nil }
        var rest = text[colon...].drop { $0.isNumber || ":. ".contains($0) }.lowercased().filter { $0 != "." }
        if let half = rest.split(separator: " ").first, half == "am" || half == "pm" {
            hour = hour % 12 + (half == "pm" ? 12 : 0)
            rest.removeFirst(2)
        }
        minuteOfDay = 60 * Int(hour) + Int(minute)
        zone = Zone(in: rest)
    }

    /// Returns the day in `target` of this time on `date` in `source`.
    func day(on date: CalendarDate, in source: Zone, convertedTo target: NamedTimeZone) -> CalendarDate {
        // The result must not be before 1970.
        guard date.daysSince1970 > 1 else { return date }
        let local = LocalDateTime(date).adding(minutes: minuteOfDay)
        switch source {
        case .named(let zone): return target.date(at: zone.instant(of: local))
        case .offset(let minutes):
            return target.date(at: NamedTimeZone.utc.instant(of: local.adding(minutes: -minutes)))
        }
    }
}
