import DomainCalendar
import DomainCore

/// A literal of the right type that its column can never equal is normalized if its meaning is certain, and otherwise
/// gets a warning. It is not refused, because saved queries must keep running.
extension QueryChecker {
    /// Returns a literal as the right side of a comparison with `value`, or nil after an error.
    mutating func literal(
        _ literal: QuerySyntax.Value,
        _ comparison: QueryComparison,
        with value: QuerySyntax.Value,
        _ left: Resolved
    ) -> QueryPlan.Literal? {
        let domain = domain(of: left.expression)
        switch (left.type, literal.literal) {
        case (.text, .text(let text)):
            if comparison.isEquality, case .field(let index) = left.expression, plan.fields[index] == .event {
                plan.eventNames.append(text)
            }
            if let normalized = domain.normalized(text, for: comparison) { return .value(.text(normalized)) }
            warn(.impossibleValue, "“\(value.excerpt)” is never \(literal.excerpt). It is \(domain.summary).")
            return .value(.text(text))
        case (.text, .number(let year)) where domain == .period(.year) && (1_000...9_999).contains(year):
            return .value(.text(String(year)))
        case (.money, .number), (.money, .amount), (.money, nil), (.integer, .number):
            guard case .literal(let number)? = partner(literal, of: left, Context(rowClause: "in"))?.expression else {
                break
            }
            let isImpossible = number.sign < 0 || number.sign == 0 && comparison == .less
            if domain == .unsigned, isImpossible, comparison.holds(for: 1) == false {
                warn(.impossibleValue, "“\(value.excerpt)” is \(domain.summary) in \(plan.table.rawValue).")
            }
            return number
        case (.time, .parameter(let name)):
            if name == "from" { plan.usesFrom = true } else { plan.usesTo = true }
            return name == "from" ? .from : .to
        case (.time, .text(let text)):
            if CalendarDate(text) != nil, !comparison.isHalfOpenBound {
                let advice = "To test whole days, compare day(\(value.excerpt)) instead."
                warn(.dateIsMidnight, "'\(text)' means 00:00 of that day, not the whole day. \(advice)")
            }
            if let time = Self.localTime(text) { return time }
        default: break
        }
        let expected =
            switch left.type {
            case .time: "a local time such as '2027-03-28' or '2027-03-28 10:00', or with :from or :to"
            case .money: "an amount such as 12.50"
            case .integer: "a whole number"
            default: "a text in single quotes"
            }
        fail(.wrongType, "“\(value.spelling)” is \(left.type.noun). Compare it with \(expected).", at: literal.position)
        return nil
    }

    private mutating func warn(_ code: QueryWarning.Code, _ detail: String) {
        let warning = QueryWarning(code: code, detail: detail)
        if plan.warnings.count < QueryPlan.maxWarnings, !plan.warnings.contains(warning) {
            plan.warnings.append(warning)
        }
    }

    private func domain(of expression: QueryPlan.Expression) -> ValueDomain {
        switch expression {
        case .field(let index): ValueDomain(plan.fields[index], of: plan.table)
        case .period(let period, _): .period(period)
        case .aggregate(let index) where plan.aggregates[index].function != .count:
            domain(of: plan.aggregates[index].argument)
        default: .unrestricted
        }
    }

    /// Also accepts seconds, so that a time can be copied from a result.
    private static func localTime(_ text: String) -> QueryPlan.Literal? {
        if let date = CalendarDate(text) { return .localTime(LocalDateTime(date), seconds: 0) }
        if let time = LocalDateTime(text) { return .localTime(time, seconds: 0) }
        let bytes = Array(text.utf8)
        guard bytes.count == 19, bytes[16] == UInt8(ascii: ":"), let seconds = Digits.value(bytes[17...]), seconds < 60
        else { return nil }
        return LocalDateTime(String(decoding: bytes[..<16], as: UTF8.self)).map { .localTime($0, seconds: seconds) }
    }
}

extension QueryPlan.Literal {
    /// The sign of a number or an amount: -1, 0 or 1.
    fileprivate var sign: Int64 {
        switch self {
        case .amount(let amount): amount.sign
        case .value(let value): value.number.signum()
        case .localTime, .from, .to: 0
        }
    }
}

extension QuerySyntax.Value {
    fileprivate var excerpt: String { QueryWarning.excerpt(of: spelling) }
}
