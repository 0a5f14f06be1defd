import APIPageFramework
import APISiteServices

/// The fields with which people choose a recurrence rule, for the partial `recurrence-picker`.
///
/// The rule takes its day from the start, so the two cannot disagree, except in the ticked days of a weekly rule. Fields
/// that do not belong to the chosen frequency are hidden by the style sheet, and ignored. A rule that the
/// fields cannot express is entered as text, which overrides them.
struct RecurrencePicker: Sendable {
    struct Day: Sendable {
        let field: String
        let text: String
        let isTicked: Bool
    }

    private enum MonthlyChoice: String {
        case day
        case weekday
        case lastWeekday
        case lastDay
    }

    let days: [Day]
    let allowsOnce: Bool
    /// Whether calendar programs get the rule.
    let isForCalendars: Bool

    init(_ form: Form, allowsOnce: Bool = true, isForCalendars: Bool = false) {
        self.isForCalendars = isForCalendars
        self.allowsOnce = allowsOnce
        days = DayOfWeek.allCases.map {
            Day(field: Self.field($0), text: $0.name, isTicked: form.isTicked(Self.field($0)))
        }
    }

    private static func field(_ day: DayOfWeek) -> String { "on-" + day.code }

    // MARK: Reading

    /// Returns the chosen rule. Nil means once, unless an error was recorded.
    ///
    /// - Parameter start: Nil if that field has an error.
    static func read(_ form: inout Form, start: LocalDateTime?, zone: NamedTimeZone) -> RecurrenceRule? {
        guard let choice = form.text("repeat"), choice != "once" else { return nil }
        if let text = form.text("rule") { return start.flatMap { read(text, &form, start: $0, zone: zone) } }
        guard let frequency = RecurrenceRule.Frequency.allCases.first(where: { name($0) == choice }) else {
            form.refuse("repeat", "Repeats", "Please choose one of the options.")
            return nil
        }
        let errorCount = form.faults.count
        let interval = form.number("every", "Interval", 1...Int64(RecurrenceRule.intervals.upperBound)) ?? 1
        let end = readEnd(&form, start: start, zone: zone)
        guard let start else { return nil }
        let rule = RecurrenceRule(
            frequency: frequency,
            interval: Int(interval),
            end: end,
            weekdays: frequency == .weekly ? readWeekdays(&form, start.date) : [],
            monthlyDay: frequency == .monthly ? readMonthlyDay(&form, start.date) : nil
        )
        guard form.faults.count == errorCount else { return nil }
        do throws(RecurrenceError) {
            return try OccurrenceSeries(start: start, zone: zone, rule: rule).rule
        } catch {
            form.refuse("repeat", "Repeats", error.reason)
            return nil
        }
    }

    private static func read(
        _ text: String,
        _ form: inout Form,
        start: LocalDateTime,
        zone: NamedTimeZone
    ) -> RecurrenceRule? {
        do throws(RecurrenceError) {
            return try OccurrenceSeries(start: start, zone: zone, rule: RecurrenceRule(parsing: text)).rule
        } catch {
            form.refuse("rule", "Calendar rule", error.reason)
            return nil
        }
    }

    private static func readEnd(_ form: inout Form, start: LocalDateTime?, zone: NamedTimeZone) -> RecurrenceRule.End {
        let times = form.number("times", "How many times", 1...Int64(RecurrenceRule.counts.upperBound))
        guard let text = form.text("until") else { return times.map { .count(Int($0)) } ?? .never }
        guard let last = LocalDateTime(text + "T00:00")?.date else {
            form.refuse("until", "Last day", "Please use the format 2027-06-12.")
            return .never
        }
        if times != nil { form.refuse("until", "Last day", "Please enter a number of times or a last day, not both.") }
        if let start, last < start.date { form.refuse("until", "Last day", "The last day is before the first day.") }
        return .until(zone.startOfDay(last.adding(days: 1)).advanced(by: .seconds(-1)))
    }

    private static func readWeekdays(_ form: inout Form, _ first: CalendarDate) -> [DayOfWeek] {
        let days = DayOfWeek.allCases.filter { form.isTicked(field($0)) }
        if !days.isEmpty, !days.contains(first.dayOfWeek) {
            let day = first.dayOfWeek.name
            form.refuse(
                "weekdays",
                "On these days",
                "The first day is a \(day). Tick \(day), or choose another first day."
            )
        }
        return days
    }

    private static func readMonthlyDay(_ form: inout Form, _ first: CalendarDate) -> RecurrenceRule.MonthlyDay? {
        switch form.text("monthly").flatMap(MonthlyChoice.init) ?? .day {
        case .day: return nil
        case .weekday: return .weekday((first.day - 1) / 7 + 1, first.dayOfWeek)
        case .lastWeekday:
            if first.day + 7 <= first.daysInMonth {
                let detail = "\(first.inWords) is not the last \(first.dayOfWeek.name) of its month."
                form.refuse("monthly", "Day of the month", detail)
            }
            return .weekday(-1, first.dayOfWeek)
        case .lastDay:
            if first.day != first.daysInMonth {
                form.refuse("monthly", "Day of the month", "\(first.inWords) is not the last day of its month.")
            }
            return .day(-1)
        }
    }

    // MARK: Showing

    /// Fills in a stored rule, as a browser sends it if nobody touches the fields.
    static func suggest(_ rule: RecurrenceRule?, start: LocalDateTime, zone: NamedTimeZone, in form: inout Form) {
        form.suggest(rule.map { name($0.frequency) } ?? "once", for: "repeat")
        form.couple(["start", "timeZone", "repeat", "on-*", "monthly", "every", "rule"])
        form.couple(["times", "until"])
        if rule?.isExtended ?? true { form.suggest(MonthlyChoice.day.rawValue, for: "monthly") }
        guard let rule else { return }
        if rule.isExtended { return form.suggest(rule.description, for: "rule") }
        form.suggest("\(rule.interval)", for: "every")
        for day in rule.weekdays { form.suggest("yes", for: field(day)) }
        let monthly: MonthlyChoice =
            switch rule.monthlyDay {
            case .day(-1): .lastDay
            case .weekday(-1, _): .lastWeekday
            case .weekday: .weekday
            case .day, nil: .day
            }
        form.suggest(monthly.rawValue, for: "monthly")
        switch rule.end {
        case .never, .untilLocal: break
        case .count(let count): form.suggest("\(count)", for: "times")
        case .until(let instant):
            // The last day is the one on which an occurrence can still start.
            let local = zone.localTime(at: instant)
            let last = local.minuteOfDay < start.minuteOfDay ? local.date.adding(days: -1) : local.date
            form.suggest(last.description, for: "until")
        }
    }

    private static func name(_ frequency: RecurrenceRule.Frequency) -> String { frequency.rawValue.lowercased() }
}
