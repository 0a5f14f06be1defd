import DomainCore

extension RecurrenceRule {
    /// The last second of 9999, after which a time has no text form.
    private static let latestEnd = Instant(milliseconds: 253_402_300_799_000)

    func validate() throws(RecurrenceError) {
        guard Self.intervals.contains(interval) else { throw .interval }
        if case .count(let count) = end, !Self.counts.contains(count) { throw .count }
        try require(months.allSatisfy { (1...12).contains($0) }, "BYMONTH must list numbers from 1 to 12.")
        try check("BYMONTHDAY", monthDays, upTo: 31, in: [.monthly, .yearly])
        try check("BYYEARDAY", yearDays, upTo: 366, in: [.yearly])
        try check("BYWEEKNO", weekNumbers, upTo: 53, in: [.yearly])
        try check("BYSETPOS", setPositions, upTo: 366, in: [.weekly, .monthly, .yearly])
        let weeks: UInt = countsWeekdaysInYear ? 53 : 5
        try check("A position in BYDAY", nthWeekdays.map(\.position), upTo: weeks, in: [.monthly, .yearly])
        try require(setPositions.isEmpty || namesDays || !months.isEmpty, "BYSETPOS needs a part such as BYDAY.")
        // Programs disagree on the meaning of these two.
        try require(weekdays.isEmpty || nthWeekdays.isEmpty, "In BYDAY, all days or none must have a position.")
        try require(weekNumbers.isEmpty || !weekdays.isEmpty, "BYWEEKNO needs BYDAY without positions.")
    }

    var countsWeekdaysInYear: Bool { frequency == .yearly && months.isEmpty }

    /// Returns the rule with its end in UTC, and without the parts that repeat the start's time.
    func resolved(start: LocalDateTime, zone: NamedTimeZone) throws(RecurrenceError) -> RecurrenceRule {
        try validate()
        try require(hour ?? start.hour == start.hour, "BYHOUR must be the hour of the start.")
        try require(minute ?? start.minute == start.minute, "BYMINUTE must be the minute of the start.")
        var rule = self
        rule.hour = nil
        rule.minute = nil
        if case .untilLocal(let local) = end { rule.end = .until(min(zone.instant(of: local), Self.latestEnd)) }
        return rule
    }

    private func check(
        _ name: String,
        _ positions: [Int],
        upTo limit: UInt,
        in frequencies: [Frequency]
    ) throws(RecurrenceError) {
        if positions.isEmpty { return }
        try require(frequencies.contains(frequency), "\(name) cannot be used with FREQ=\(frequency.rawValue).")
        try require(
            positions.allSatisfy { (1...limit).contains($0.magnitude) },
            "\(name) must be from 1 to \(limit), or from -1 to -\(limit) to count from the end."
        )
    }

    private func require(_ condition: Bool, _ reason: @autoclosure () -> String) throws(RecurrenceError) {
        if !condition { throw RecurrenceError(reason()) }
    }
}
