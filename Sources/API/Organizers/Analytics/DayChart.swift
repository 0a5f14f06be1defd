import APIPageFramework
import APISiteServices
import DomainAnalytics

/// Consecutive days of an event's activity.
struct DayWindow: Sendable {
    let dates: [CalendarDate]
    let days: [CalendarDate: EventActivity.Day]
    let today: CalendarDate

    init(_ activity: EventActivity, length: Int) { self.init(activity.days, today: activity.today, length: length) }

    /// The window ends today. If it would be empty, it ends with the last activity instead.
    init(_ active: [EventActivity.Day], today: CalendarDate, length: Int) {
        self.today = today
        let last = active.last?.date ?? today
        let end = last <= today.adding(days: -length) ? last : max(last, today)
        dates = (1 - length...0).map { end.adding(days: $0) }
        days = Dictionary(uniqueKeysWithValues: active.map { ($0.date, $0) })
    }

    /// Formats a date as `8 June`, with its year unless that is the current one.
    func text(_ date: CalendarDate) -> String {
        TimeText.Parts(date: date, hour: 0, minute: 0).day(now: TimeText.Parts(date: today, hour: 0, minute: 0))
    }
}

/// A bar for each day, for the template `day-chart`. A page shows the same values in a table.
struct DayChart: Sendable {
    /// The SVG units of a day and of the chart's height. The browser stretches both.
    private static let dayWidth = 10
    private static let height = 180

    struct Bar: Sendable {
        let x: Int
        let y: Int
        let height: Int
        let isToday: Bool
        let tip: String
    }

    struct Value: Sendable {
        let name: String
        let amount: String
    }

    let label: String
    /// What a screen reader says instead of the picture.
    let summary: String
    let width: Int
    let bars: [Bar]
    /// The axis labels, from top to bottom.
    let marks: [String]
    let firstDay: String
    let lastDay: String
    let values: [Value]
    let total: String
    let count: Int

    init(_ label: String, _ window: DayWindow, money: (EventActivity.Day) -> Money, _ currency: Currency) {
        let unit = MoneyText.unit(currency)
        self.init(
            label,
            window,
            unit: unit,
            value: { money($0).amount },
            text: { MoneyText.short(Money($0, currency)) }
        )
    }

    /// - Parameter unit: The smallest step of the axis.
    init(
        _ label: String,
        _ window: DayWindow,
        unit: Int64 = 1,
        value: (EventActivity.Day) -> Int64,
        text: (Int64) -> String
    ) {
        let numbers = window.dates.map { window.days[$0].map(value) ?? 0 }
        let values = zip(window.dates, numbers).map { Value(name: window.text($0), amount: text($1)) }
        let best = numbers.indices.max { numbers[$0] < numbers[$1] } ?? 0
        let top = Self.round(up: max(3 * unit, numbers[best]))
        self.label = label
        self.values = values
        count = numbers.count
        width = count * Self.dayWidth
        bars = numbers.indices.filter { numbers[$0] > 0 }.map { index in
            let height = max(1, Int(Double(numbers[index]) / Double(top) * Double(Self.height)))
            return Bar(
                x: index * Self.dayWidth + 1,
                y: Self.height - height,
                height: height,
                isToday: window.dates[index] == window.today,
                tip: "\(values[index].name): \(values[index].amount)"
            )
        }
        marks = [3, 2, 1, 0].map { text(top / 3 * $0) }
        firstDay = values[0].name
        lastDay = window.dates.last == window.today ? "Today" : values[count - 1].name
        total = text(numbers.reduce(0, &+))
        let peak = numbers[best] > 0 ? " Best day: \(values[best].name), \(values[best].amount)." : ""
        summary = "\(label): \(total) from \(firstDay) to \(values[count - 1].name).\(peak)"
    }

    /// Rounds up to the next of 3, 6, 9, 15, 30, 60 …, so that the axis divides evenly into thirds.
    private static func round(up number: Int64) -> Int64 {
        var unit: Int64 = 1
        while unit <= .max / 15 {
            for factor: Int64 in [3, 6, 9, 15] where factor * unit >= number { return factor * unit }
            unit *= 10
        }
        return .max
    }
}
