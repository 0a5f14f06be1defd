internal import DomainCalendar
internal import DomainCore

/// Evaluates expressions and tests on source rows, for one period and time zone.
struct QueryEvaluator: Sendable {
    private let zone: NamedTimeZone
    private let from: Instant
    private let to: Instant

    init(_ scope: QueryScope, _ zone: NamedTimeZone) {
        self.zone = zone
        from = scope.from ?? Instant(milliseconds: 0)
        to = scope.to ?? .latest
    }

    /// - Parameter aggregates: The results of the plan's aggregates, if the row stands for a group.
    func value(of expression: QueryPlan.Expression, in row: [QueryValue], aggregates: [QueryValue] = []) -> QueryValue {
        switch expression {
        case .field(let index): return row[index]
        case .aggregate(let index): return aggregates[index]
        case .period(let unit, let index):
            guard case .time(let instant) = row[index] else { return .null }
            let date = zone.date(at: instant)
            return switch unit {
            case .day, .week: .text(date.start(of: unit).description)
            case .month: .text("\(Digits.text(date.year, 4))-\(Digits.text(date.month, 2))")
            case .year: .text(Digits.text(date.year, 4))
            }
        }
    }

    /// Returns nil if the outcome is unknown because of a null, as in SQL.
    func outcome(of test: QueryPlan.Test, in row: [QueryValue]) -> Bool? {
        switch test {
        case .compare(let expression, let comparison, let literal):
            let left = value(of: expression, in: row)
            return left.isNull ? nil : comparison.holds(for: left.compare(to: value(of: literal)))
        case .isAmong(let expression, let literals):
            let left = value(of: expression, in: row)
            return left.isNull ? nil : literals.contains { left.compare(to: value(of: $0)) == 0 }
        case .contains(let expression, let part):
            guard case .text(let text) = value(of: expression, in: row) else { return nil }
            return part.isEmpty || Array(text.searchable.utf8).firstRange(of: part) != nil
        case .isNull(let expression): return value(of: expression, in: row).isNull
        case .not(let inner): return outcome(of: inner, in: row).map { !$0 }
        case .all(let parts): return outcome(of: parts, in: row, decidedBy: false)
        case .any(let parts): return outcome(of: parts, in: row, decidedBy: true)
        }
    }

    private func outcome(of parts: [QueryPlan.Test], in row: [QueryValue], decidedBy decisive: Bool) -> Bool? {
        var result: Bool? = !decisive
        for part in parts {
            let outcome = outcome(of: part, in: row)
            if outcome == decisive { return decisive }
            if outcome == nil { result = nil }
        }
        return result
    }

    /// Returns the test with all literals evaluated, so that local times are not converted for each row.
    func bound(_ test: QueryPlan.Test) -> QueryPlan.Test {
        switch test {
        case .compare(let left, let comparison, let literal): .compare(left, comparison, .value(value(of: literal)))
        case .isAmong(let left, let literals): .isAmong(left, literals.map { .value(value(of: $0)) })
        case .contains, .isNull: test
        case .not(let inner): .not(bound(inner))
        case .all(let parts): .all(parts.map(bound))
        case .any(let parts): .any(parts.map(bound))
        }
    }

    private func value(of literal: QueryPlan.Literal) -> QueryValue {
        switch literal {
        case .value(let value): value
        case .localTime(let time, let seconds): .time(zone.instant(of: time).advanced(by: .seconds(seconds)))
        case .from: .time(from)
        case .to: .time(to)
        }
    }
}
