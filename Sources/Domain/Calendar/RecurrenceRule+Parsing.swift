import DomainCore

extension RecurrenceRule {
    private static let supportedParts = [
        "FREQ", "INTERVAL", "COUNT", "UNTIL", "BYDAY", "BYMONTHDAY", "BYYEARDAY", "BYWEEKNO", "BYMONTH", "BYSETPOS",
        "WKST", "BYHOUR", "BYMINUTE", "BYSECOND",
    ]

    /// Parses a rule. Case, spaces, the order of its parts and a leading `RRULE:` do not matter.
    package init(parsing text: String) throws(RecurrenceError) {
        let parts = try Self.parts(of: text)
        guard let frequency = parts["FREQ"].flatMap(Frequency.init) else {
            throw RecurrenceError("FREQ must be DAILY, WEEKLY, MONTHLY or YEARLY.")
        }
        guard let interval = Int(parts["INTERVAL"] ?? "1") else { throw .interval }
        self.init(
            frequency: frequency,
            interval: interval,
            end: try Self.end(count: parts["COUNT"], until: parts["UNTIL"])
        )
        if let days = parts["BYDAY"] { try readWeekdays(days) }
        monthDays = try Self.numbers("BYMONTHDAY", in: parts)
        yearDays = try Self.numbers("BYYEARDAY", in: parts)
        weekNumbers = try Self.numbers("BYWEEKNO", in: parts)
        months = try Self.numbers("BYMONTH", in: parts)
        setPositions = try Self.numbers("BYSETPOS", in: parts)
        try readTime(parts)
        if let code = parts["WKST"] { try readWeekStart(code) }
        try validate()
    }

    private static func parts(of text: String) throws(RecurrenceError) -> [String: String] {
        var rule = text.uppercased().filter { !$0.isWhitespace }[...]
        if rule.starts(with: "RRULE:") { rule = rule.dropFirst(6) }
        var parts: [String: String] = [:]
        for part in rule.split(separator: ";") {
            let pair = part.split(separator: "=", omittingEmptySubsequences: false).map { String($0) }
            guard pair.count == 2 else {
                throw RecurrenceError("A rule must consist of NAME=VALUE parts, such as FREQ=WEEKLY;BYDAY=MO,TH.")
            }
            guard supportedParts.contains(pair[0]) else {
                let isName = (1...12).contains(pair[0].count) && pair[0].allSatisfy { $0.isASCII && $0.isLetter }
                throw RecurrenceError(
                    (isName ? "\(pair[0]) is not supported. " : "")
                        + "A rule can have \(supportedParts.joined(separator: ", "))."
                )
            }
            guard parts.updateValue(pair[1], forKey: pair[0]) == nil else {
                throw RecurrenceError("\(pair[0]) must occur only once.")
            }
        }
        return parts
    }

    private static func numbers(_ name: String, in parts: [String: String]) throws(RecurrenceError) -> [Int] {
        guard let items = parts[name]?.split(separator: ",", omittingEmptySubsequences: false) else { return [] }
        let numbers = items.compactMap { Int($0) }
        guard numbers.count == items.count else { throw RecurrenceError("\(name) must list whole numbers.") }
        return Set(numbers).sorted()
    }

    private mutating func readWeekdays(_ text: String) throws(RecurrenceError) {
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            let position = Int(item.dropLast(2))
            guard let day = DayOfWeek(code: item.suffix(2)), position != nil || item.count == 2 else {
                throw RecurrenceError("BYDAY must list days such as MO,TH, or days with positions such as 2TU,-1FR.")
            }
            if let position {
                nthWeekdays.append(NthWeekday(position: position, day: day))
            } else {
                weekdays.append(day)
            }
        }
        weekdays = Set(weekdays).sorted()
        nthWeekdays = Set(nthWeekdays).sorted()
    }

    private mutating func readTime(_ parts: [String: String]) throws(RecurrenceError) {
        let hours = try Self.numbers("BYHOUR", in: parts)
        let minutes = try Self.numbers("BYMINUTE", in: parts)
        guard hours.count <= 1, minutes.count <= 1, Int(parts["BYSECOND"] ?? "0") == 0 else {
            throw RecurrenceError("BYHOUR, BYMINUTE and BYSECOND can only repeat the time of the start.")
        }
        hour = hours.first
        minute = minutes.first
    }

    /// Drops a `WKST` that has no effect, so that adding it does not make another rule.
    private mutating func readWeekStart(_ code: String) throws(RecurrenceError) {
        guard let day = DayOfWeek(code: code) else { throw RecurrenceError("WKST must be a day such as MO or SU.") }
        let groupsByWeek = frequency == .weekly && weekdays.count > 1 && (interval > 1 || !setPositions.isEmpty)
        if groupsByWeek || !weekNumbers.isEmpty { weekStart = day }
    }

    private static func end(count: String?, until: String?) throws(RecurrenceError) -> End {
        switch (count, until) {
        case (nil, nil): return .never
        case (_?, _?): throw RecurrenceError("A rule can have COUNT or UNTIL, not both.")
        case (let count?, nil):
            guard let count = Int(count) else { throw .count }
            return .count(count)
        case (nil, let until?):
            if let instant = Instant(basicFormat: until) { return .until(instant) }
            // Calendars write a date for all-day events, and a local time for events without a zone.
            guard let wall = Instant(basicFormat: until + (until.count == 8 ? "T235959Z" : "Z")) else {
                throw RecurrenceError("UNTIL must be a time such as 20271231T235959Z, or a date such as 20271231.")
            }
            return .untilLocal(NamedTimeZone.utc.localTime(at: wall))
        }
    }
}
