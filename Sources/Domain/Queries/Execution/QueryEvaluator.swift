import DomainCalendar
import DomainCore

/// A row or a group, before the query's items are evaluated.
struct QueryRow: Sendable {
    /// A source row. For a group it is the first, which agrees with all others on what is grouped.
    let source: [QueryValue]
    /// For a group, the results of the plan's aggregates.
    var aggregates: [QueryValue] = []
}

/// Evaluates expressions and tests on rows, for one period and time zone.
struct QueryEvaluator: Sendable {
    private let zone: NamedTimeZone
    private let from: Instant
    private let to: Instant

    init(_ scope: QueryScope, _ zone: NamedTimeZone) {
        self.zone = zone
        from = scope.from ?? Instant(milliseconds: 0)
        to = scope.to ?? .latest
    }

    func value(of expression: QueryPlan.Expression, in row: QueryRow) throws(QueryLimitError) -> QueryValue {
        switch expression {
        case .field(let index): return row.source[index]
        case .aggregate(let index): return row.aggregates[index]
        case .literal(let literal): return value(of: literal)
        case .period(let period, let time):
            guard case .time(let instant) = try value(of: time, in: row) else { return .null }
            return .text(period.text(containing: zone.date(at: instant)))
        case .arithmetic(let left, let operation, .literal(.amount(let amount))):
            guard case .money(let money) = try value(of: left, in: row) else { return .null }
            return try operation.apply(.money(money), .money(amount.money(in: money.currency)))
        case .arithmetic(.literal(.amount(let amount)), let operation, let right):
            guard case .money(let money) = try value(of: right, in: row) else { return .null }
            return try operation.apply(.money(amount.money(in: money.currency)), .money(money))
        case .arithmetic(let left, let operation, let right):
            return try operation.apply(value(of: left, in: row), value(of: right, in: row))
        }
    }

    func values(of expressions: [QueryPlan.Expression], in row: QueryRow) throws(QueryLimitError) -> [QueryValue] {
        try expressions.map { expression throws(QueryLimitError) in try value(of: expression, in: row) }
    }

    /// Returns whether a row passes a clause, which the query may lack.
    func passes(_ test: QueryPlan.Test?, _ row: QueryRow) throws(QueryLimitError) -> Bool {
        guard let test else { return true }
        return try outcome(of: test, in: row) == true
    }

    /// Returns nil if the outcome is unknown because of a null, as in SQL.
    private func outcome(of test: QueryPlan.Test, in row: QueryRow) throws(QueryLimitError) -> Bool? {
        switch test {
        case .compare(let expression, let comparison, .literal(let literal)):
            let left = try value(of: expression, in: row)
            return left.isNull ? nil : comparison.holds(for: order(of: left, relativeTo: literal))
        case .compare(let first, let comparison, let second):
            let left = try value(of: first, in: row)
            let right = try value(of: second, in: row)
            return left.isNull || right.isNull ? nil : comparison.holds(for: left.compare(to: right))
        case .isAmong(let expression, let literals):
            let left = try value(of: expression, in: row)
            return left.isNull ? nil : literals.contains { order(of: left, relativeTo: $0) == 0 }
        case .contains(let expression, let part):
            guard case .text(let text) = try value(of: expression, in: row) else { return nil }
            return part.isEmpty || Array(text.searchable.utf8).firstRange(of: part) != nil
        case .isLike(let expression, let pattern):
            guard case .text(let text) = try value(of: expression, in: row) else { return nil }
            return pattern.matches(text)
        case .isNull(let expression): return try value(of: expression, in: row).isNull
        case .not(let inner): return try outcome(of: inner, in: row).map { !$0 }
        case .all(let parts): return try outcome(of: parts, in: row, decidedBy: false)
        case .any(let parts): return try outcome(of: parts, in: row, decidedBy: true)
        }
    }

    private func outcome(
        of parts: [QueryPlan.Test],
        in row: QueryRow,
        decidedBy decisive: Bool
    ) throws(QueryLimitError) -> Bool? {
        var result: Bool? = !decisive
        for part in parts {
            let outcome = try outcome(of: part, in: row)
            if outcome == decisive { return decisive }
            if outcome == nil { result = nil }
        }
        return result
    }

    /// Returns the test with all literals evaluated, so that local times are not converted for each row.
    func bound(_ test: QueryPlan.Test) -> QueryPlan.Test {
        switch test {
        case .compare(let left, let comparison, .literal(let literal)):
            .compare(left, comparison, .literal(bound(literal)))
        case .isAmong(let left, let literals): .isAmong(left, literals.map { bound($0) })
        case .compare, .contains, .isLike, .isNull: test
        case .not(let inner): .not(bound(inner))
        case .all(let parts): .all(parts.map { bound($0) })
        case .any(let parts): .any(parts.map { bound($0) })
        }
    }

    private func bound(_ literal: QueryPlan.Literal) -> QueryPlan.Literal {
        if case .amount = literal { literal } else { .value(value(of: literal)) }
    }

    private func order(of left: QueryValue, relativeTo literal: QueryPlan.Literal) -> Int {
        if case .money(let money) = left, case .amount(let amount) = literal { return amount.order(of: money) }
        return left.compare(to: value(of: literal))
    }

    private func value(of literal: QueryPlan.Literal) -> QueryValue {
        switch literal {
        case .value(let value): value
        case .amount: preconditionFailure("an amount has a value only in the currency of the money beside it")
        case .localTime(let time, let seconds): .time(zone.instant(of: time).advanced(by: .seconds(seconds)))
        case .from: .time(from)
        case .to: .time(to)
        }
    }
}
