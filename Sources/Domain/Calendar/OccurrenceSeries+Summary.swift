package import DomainCore

extension OccurrenceSeries {
    /// The rule in English, such as `Every 2 weeks on Monday and Friday, 10 times`.
    package var summary: String {
        guard let rule else { return "Once" }
        let unit = rule.frequency.unit.rawValue
        let pattern =
            (rule.interval == 1 ? "Every \(unit)" : "Every \(rule.interval) \(unit)s")
            + rule.pattern(from: start.date).daysInWords
        return switch rule.end {
        case .never: pattern
        case .count(let count): pattern + (count == 1 ? ", once" : ", \(count) times")
        case .untilLocal(let until): pattern + ", until \(until.date.inWords)"
        case .until(let until): pattern + ", until \(zone.date(at: until).inWords)"
        }
    }
}

extension RecurrenceRule {
    /// For example ` on the second Tuesday in May`.
    fileprivate var daysInWords: String {
        let monthNames = Self.list(months.map { CalendarDate(monthNumber: 11 + $0).monthName })
        let conditions = [
            weekdays.map(\.name) + nthWeekdays.map { "the \(Self.ordinal($0.position)) \($0.day.name)" },
            monthDays.map { Self.numbered("day", $0) }, yearDays.map { Self.numbered("day", $0) + " of the year" },
        ].filter { !$0.isEmpty }
        if frequency == .yearly, months.count == 1, conditions.joined().count == 1, let day = monthDays.first, day > 0 {
            return " on \(day) \(monthNames)"
        }
        let isChoice = conditions.count > 1 || !setPositions.isEmpty
        var days = conditions.map { Self.list($0, isChoice ? "or" : "and") }.joined(separator: " that is ")
        if !setPositions.isEmpty {
            days = "the \(Self.list(setPositions.map(Self.ordinal))) \(weekdays.isEmpty ? "of " : "")\(days)"
        }
        let weeks = Self.list(weekNumbers.map { Self.numbered("week", $0) })
        return [(" on ", days), (" in ", weeks), (" in ", monthNames)].map { $1.isEmpty ? "" : $0 + $1 }.joined()
    }

    private static func list(_ items: [String], _ conjunction: String = "and") -> String {
        guard let last = items.last, items.count > 1 else { return items.joined() }
        return "\(items.dropLast().joined(separator: ", ")) \(conjunction) \(last)"
    }

    private static func numbered(_ noun: String, _ position: Int) -> String {
        position > 0 ? "\(noun) \(position)" : "the \(ordinal(position)) \(noun)"
    }

    private static func ordinal(_ position: Int) -> String {
        if position < 0 { return position == -1 ? "last" : ordinal(-position) + " to last" }
        if position <= 5 { return ["first", "second", "third", "fourth", "fifth"][position - 1] }
        let hasOwnSuffix = (1...3).contains(position % 10) && position / 10 % 10 != 1
        return "\(position)" + (hasOwnSuffix ? ["st", "nd", "rd"][position % 10 - 1] : "th")
    }
}

extension CalendarDate {
    /// For example `28 March 2027`.
    package var inWords: String { DateFormat.english.text(of: self) }
}
