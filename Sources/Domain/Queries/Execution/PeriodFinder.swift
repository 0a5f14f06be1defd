import DomainCalendar
import DomainCore

/// Derives from a query's `where` a period that contains the time in one column of every row that can pass.
/// The period may be wider than necessary, because the filter still tests each row.
struct PeriodFinder {
    /// The start of a day differs by less than this between any two time zones.
    private static let zoneDifference = Duration.hours(27)

    private let field: QueryField
    private let plan: QueryPlan
    private let zone: NamedTimeZone

    init(for field: QueryField, in plan: QueryPlan, _ zone: NamedTimeZone) {
        self.field = field
        self.plan = plan
        self.zone = zone
    }

    /// - Parameter evaluator: Supplies the values of `:from`, `:to` and local times.
    func period(with evaluator: QueryEvaluator) -> TimeRange {
        plan.filter.map { range(where: evaluator.bound($0), is: true) } ?? .all
    }

    private func range(where test: QueryPlan.Test, is outcome: Bool) -> TimeRange {
        switch (test, outcome) {
        case (.compare(let expression, let comparison, .literal(.value(let value))), _):
            return range(where: expression, outcome ? comparison : comparison.negated, value)
        case (.isAmong(let expression, let literals), true):
            return range(where: .any(literals.map { .compare(expression, .equal, .literal($0)) }), is: true)
        case (.not(let inner), _): return range(where: inner, is: !outcome)
        case (.all(let parts), true), (.any(let parts), false):
            return parts.reduce(.all) { $0.intersection(range(where: $1, is: outcome)) }
        case (.any(let parts), true), (.all(let parts), false):
            let ranges = parts.map { range(where: $0, is: outcome) }
            return ranges.reduce(ranges.first ?? .all) { $0.hull($1) }
        default: return .all
        }
    }

    private func range(
        where expression: QueryPlan.Expression,
        _ comparison: QueryComparison,
        _ value: QueryValue
    ) -> TimeRange {
        switch (expression, value) {
        case (.field(let index), .time(let time)) where plan.fields[index] == field:
            return Self.range(comparison, equalFrom: time, greaterFrom: time.advanced(by: .milliseconds(1)))
        case (.period(let period, .field(let index)), .text) where plan.fields[index] == field:
            return range(where: period, comparison, value)
        case (.field(let index), .text) where plan.fields[index] == .date && field == .at && plan.table == .allGifts:
            // The column is in the organization's zone, which may not be the query's.
            return range(where: .day, comparison, value).widened(by: Self.zoneDifference)
        default: return .all
        }
    }

    private func range(where period: QueryPeriod, _ comparison: QueryComparison, _ text: QueryValue) -> TimeRange {
        func order(on day: CalendarDate) -> Int { QueryValue.text(period.text(containing: day)).compare(to: text) }
        return Self.range(
            comparison,
            equalFrom: startOfFirstDay { order(on: $0) >= 0 },
            greaterFrom: startOfFirstDay { order(on: $0) > 0 }
        )
    }

    /// Searches all days. The condition must hold for every day after one for which it holds.
    private func startOfFirstDay(where condition: (CalendarDate) -> Bool) -> Instant {
        let days = TimeRange.all.days(in: zone)
        guard condition(days.upperBound) else { return .latest }
        var low = days.lowerBound.daysSince1970
        var high = days.upperBound.daysSince1970
        while low < high {
            let middle = low + (high - low) / 2
            if condition(CalendarDate(daysSince1970: middle)) { high = middle } else { low = middle + 1 }
        }
        return zone.startOfDay(CalendarDate(daysSince1970: low))
    }

    /// Returns the times for which a comparison holds, given the first times at which its left side is at least equal
    /// to its right side, and greater. The beginning and the end of time become open bounds.
    private static func range(_ comparison: QueryComparison, equalFrom: Instant, greaterFrom: Instant) -> TimeRange {
        var range =
            switch comparison {
            case .equal: TimeRange(from: equalFrom, to: greaterFrom)
            case .notEqual: TimeRange.all
            case .less: TimeRange(to: equalFrom)
            case .lessOrEqual: TimeRange(to: greaterFrom)
            case .greater: TimeRange(from: greaterFrom)
            case .greaterOrEqual: TimeRange(from: equalFrom)
            }
        if range.from?.milliseconds == 0 { range.from = nil }
        if range.to == .latest { range.to = nil }
        return range
    }
}
