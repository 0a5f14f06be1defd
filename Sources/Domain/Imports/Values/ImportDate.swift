import DomainCore

/// A date as a spreadsheet saves it: `2026-12-31`, `31.12.2026`, `12/31/26`, `31 Dec 2026` or `20261231`.
///
/// A weekday before it and a time after it are ignored. ``ImportRowReader`` reads the time separately, and may then
/// convert the day to the organization's time zone.
package struct ImportDate {
    /// The raw values are persisted.
    package enum Order: UInt64, Hashable, Sendable, CaseIterable {
        case dayMonthYear = 1
        case monthDayYear = 2
        case yearMonthDay = 3

        package var name: String { ["day-month-year", "month-day-year", "year-month-day"][Int(rawValue) - 1] }
    }

    private struct Number {
        let value: Int
        let digits: Int
    }

    private var numbers: [Number] = []
    /// The only order that the text allows, if its form shows it.
    private var fixedOrder: Order?

    /// Whether its meaning depends on the order that the file uses.
    var needsOrder: Bool { fixedOrder == nil }

    init?(_ text: String) {
        guard text.utf8.count <= 80 else { return nil }
        var rest = Array(text.searchable.utf8)[...]
        var monthIndex: Int?
        while numbers.count < 3, let first = rest.first {
            let kind = Self.kind(first)
            let token = rest.prefix { Self.kind($0) == kind }
            rest = rest.dropFirst(token.count)
            switch kind {
            case .digit:
                guard token.count <= 8, let value = Digits.value(token),
                    rest.first != UInt8(ascii: ":") || numbers.count == 2
                else { return nil }
                guard token.count == 8, numbers.isEmpty else {
                    numbers.append(Number(value: value, digits: token.count))
                    continue
                }
                numbers = [(value / 10_000, 4), (value / 100 % 100, 2), (value % 100, 2)].map(Number.init)
            case .letter:
                let word = String(decoding: token, as: UTF8.self)
                if let month = Self.months[word] {
                    // `mar.` before a date is Tuesday in French and Spanish.
                    if monthIndex == 0, numbers.count == 2, numbers[0].value == 3 {
                        numbers.removeFirst()
                    } else if monthIndex != nil {
                        return nil
                    }
                    monthIndex = numbers.count
                    numbers.append(Number(value: month, digits: 2))
                } else if !numbers.isEmpty, !["st", "nd", "rd", "th", "er", "of", "de", "del"].contains(word) {
                    return nil
                }
            case .other: guard token.allSatisfy(" .,/-'".utf8.contains) else { return nil }
            }
        }
        // `5 Dec 10:30` has no year.
        guard numbers.count == 3, monthIndex != 2, rest.first != UInt8(ascii: ":") || numbers[2].digits == 4 else {
            return nil
        }
        if numbers[0].digits == 4 {
            fixedOrder = .yearMonthDay
        } else if let monthIndex {
            fixedOrder = monthIndex == 0 ? .monthDayYear : .dayMonthYear
        }
    }

    /// Returns the date, or nil if there is no such day.
    ///
    /// - Parameter thisYear: A two-digit year means the latest such year that is not after next year.
    func date(in order: Order, thisYear: Int) -> CalendarDate? {
        let (year, month, day) =
            switch fixedOrder ?? order {
            case .dayMonthYear: (numbers[2], numbers[1], numbers[0])
            case .monthDayYear: (numbers[2], numbers[0], numbers[1])
            case .yearMonthDay: (numbers[0], numbers[1], numbers[2])
            }
        guard year.digits == 2 || year.digits == 4, month.digits <= 2, day.digits <= 2 else { return nil }
        let full = year.digits == 4 ? year.value : year.value + (2_000 + year.value <= thisYear + 1 ? 2_000 : 1_900)
        return CalendarDate(year: full, month: month.value, day: day.value)
    }

    private enum Kind { case digit, letter, other }

    private static func kind(_ byte: UInt8) -> Kind {
        (48...57).contains(byte) ? .digit : (97...122).contains(byte) ? .letter : .other
    }

    /// English, German, Spanish and French, folded.
    private static let months: [String: Int] = Dictionary(
        uniqueKeysWithValues: [
            "jan january januar janner ene enero janv janvier", "feb february februar febrero fev fevr fevrier",
            "mar march marz maerz mrz marzo mars", "apr april abr abril avr avril", "may mai mayo",
            "jun june juni junio juin", "jul july juli julio juil juillet", "aug august ago agosto aout",
            "sep sept september septiembre septembre", "oct october okt oktober octubre octobre",
            "nov november noviembre novembre", "dec december dez dezember dic diciembre decembre",
        ].enumerated().flatMap { index, names in names.split(separator: " ").map { (String($0), index + 1) } }
    )
}
