import DomainCore

/// The yearly rule at the end of a TZif file, such as `CET-1CEST,M3.5.0,M10.5.0/3` (RFC 9636, section 3.3).
/// It applies from the file's last transition on.
struct POSIXZoneRule: Sendable {
    fileprivate enum Day {
        /// From 0, counting 29 February.
        case ofYear(Int)
        /// From 1, never counting 29 February.
        case julian(Int)
        /// Week 5 is the last. Weekday 0 is Sunday.
        case weekday(Int, week: Int, month: Int)
    }

    fileprivate struct Change {
        let day: Day
        /// From the day's midnight, on the clock before the change. It may be negative or exceed a day.
        let seconds: Int

        func localSeconds(in year: Int) -> Int {
            let january = CalendarDate(monthNumber: year * 12).daysSince1970
            let days: Int
            switch day {
            case .ofYear(let number): days = january + number
            case .julian(let number):
                let march = CalendarDate(monthNumber: year * 12 + 2).daysSince1970
                days = number < 60 ? january + number - 1 : march + number - 60
            case .weekday(let weekday, let week, let month):
                let first = CalendarDate(monthNumber: year * 12 + month - 1)
                // `dayOfWeek` counts from Monday.
                let offset = (weekday - first.dayOfWeek.rawValue - 1).modulo(7) + 7 * (week - 1)
                days = first.daysSince1970 + (offset < first.daysInMonth ? offset : offset - 7)
            }
            return days * .secondsPerDay + seconds
        }
    }

    private let standardOffset: Int
    private var daylight: (offset: Int, start: Change, end: Change)?

    init?(_ text: ArraySlice<UInt8>) {
        var parser = RuleParser(rest: text)
        guard parser.skipName(), let west = parser.seconds(maxHours: 24) else { return nil }
        standardOffset = -west
        if parser.rest.isEmpty { return }
        guard parser.skipName(),
            let daylightWest = parser.rest.first == UInt8(ascii: ",") ? west - 3_600 : parser.seconds(maxHours: 24),
            let start = parser.change(), let end = parser.change(), parser.rest.isEmpty
        else { return nil }
        daylight = (-daylightWest, start, end)
    }

    /// Returns the seconds east of UTC at a time given in seconds since 1970.
    func offsetSeconds(at time: Int) -> Int {
        guard let daylight else { return standardOffset }
        let year = CalendarDate(daysSince1970: 0).adding(days: (time + standardOffset).flooredQuotient(.secondsPerDay))
            .year
        let start = daylight.start.localSeconds(in: year) - standardOffset
        let end = daylight.end.localSeconds(in: year) - daylight.offset
        let isDaylight = start <= end ? (start..<end).contains(time) : !(end..<start).contains(time)
        return isDaylight ? daylight.offset : standardOffset
    }
}

private struct RuleParser {
    var rest: ArraySlice<UInt8>

    /// Skips `CET` or `<+01>`.
    mutating func skipName() -> Bool {
        if skip("<") {
            rest = rest.drop { $0 != UInt8(ascii: ">") }
            return skip(">")
        }
        let count = rest.prefix { UInt8(ascii: "a")...UInt8(ascii: "z") ~= $0 | 0x20 }.count
        rest.removeFirst(count)
        return count >= 3
    }

    /// Reads `[+-]h[:m[:s]]`.
    mutating func seconds(maxHours: Int) -> Int? {
        let sign = !skip("+") && skip("-") ? -1 : 1
        guard let hours = number(in: 0...maxHours), let minutes = skip(":") ? number(in: 0...59) : 0,
            let seconds = skip(":") ? number(in: 0...59) : 0
        else { return nil }
        return sign * (hours * 3_600 + minutes * 60 + seconds)
    }

    /// Reads `,day[/time]`.
    mutating func change() -> POSIXZoneRule.Change? {
        guard skip(","), let day = day(), let time = skip("/") ? seconds(maxHours: 167) : 7_200 else { return nil }
        return POSIXZoneRule.Change(day: day, seconds: time)
    }

    private mutating func day() -> POSIXZoneRule.Day? {
        if skip("J") { return number(in: 1...365).map { .julian($0) } }
        guard skip("M") else { return number(in: 0...365).map { .ofYear($0) } }
        guard let month = number(in: 1...12), skip("."), let week = number(in: 1...5), skip(".") else { return nil }
        return number(in: 0...6).map { .weekday($0, week: week, month: month) }
    }

    private mutating func number(in range: ClosedRange<Int>) -> Int? {
        let digits = rest.prefix { UInt8(ascii: "0")...UInt8(ascii: "9") ~= $0 }
        rest.removeFirst(digits.count)
        return Int(String(decoding: digits, as: UTF8.self)).flatMap { range.contains($0) ? $0 : nil }
    }

    private mutating func skip(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest.removeFirst()
        return true
    }
}
