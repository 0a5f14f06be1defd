internal import DomainCalendar
internal import DomainCore

/// Resolves the names of a query and checks its types, grouping and currencies.
///
/// Whether an item is valid depends on the clauses after it. The checker therefore continues after an error, and
/// reports the one that comes first in the text.
struct QueryChecker {
    private typealias Resolved = (expression: QueryPlan.Expression, type: QueryType)

    private let syntax: QuerySyntax
    private var plan: QueryPlan
    private var firstError: QueryError?

    init(_ syntax: QuerySyntax, text: String) throws(QueryError) {
        guard let table = QueryTable(rawValue: syntax.table.spelling.lowercased()) else {
            let known = QueryTable.allCases.map(\.rawValue).joined(separator: ", ")
            let detail = "There is no table “\(syntax.table.spelling)”. The tables are \(known)."
            throw QueryError(.unknownTable, detail, at: syntax.table.position)
        }
        self.syntax = syntax
        plan = QueryPlan(text, table: table)
    }

    consuming func check() throws(QueryError) -> QueryPlan {
        let syntax = syntax
        plan.filter = syntax.filter.flatMap { test($0) }
        for value in syntax.groups {
            guard let group = scalar(value, in: "group by")?.expression, !plan.groups.contains(group) else { continue }
            plan.groups.append(group)
        }
        // After a mistake in these clauses, an error about an item's grouping or currency would point away from it.
        let hasValidClauses = firstError == nil
        var outputs: [(value: QuerySyntax.Value, resolved: Resolved)] = []
        for item in syntax.items {
            guard let resolved = resolve(item.value) else { continue }
            plan.items.append(resolved.expression)
            plan.columns.append(QueryColumn(name: item.name, type: resolved.type))
            outputs.append((item.value, resolved))
        }
        for (value, isDescending) in syntax.order {
            let item = item(named: value)
            guard let resolved = resolve(item?.value ?? value) else { continue }
            if item == nil { outputs.append((value, resolved)) }
            guard !plan.order.contains(where: { $0.expression == resolved.expression }) else { continue }
            plan.order.append(QueryPlan.SortKey(expression: resolved.expression, isDescending: isDescending))
        }
        if hasValidClauses, plan.isGrouped {
            for (value, resolved) in outputs { checkGrouping(of: value, resolved) }
        }
        if let firstError { throw firstError }
        plan.limit = syntax.limit
        return plan
    }

    private mutating func fail(_ code: QueryError.Code, _ detail: String, at position: QueryPosition) {
        if let firstError, (firstError.line, firstError.column) <= (position.line, position.column) { return }
        firstError = QueryError(code, detail, at: position)
    }

    // MARK: Values

    private func item(named value: QuerySyntax.Value) -> QuerySyntax.Item? {
        syntax.items.first { $0.name == value.spelling }
            ?? syntax.items.first { $0.name.lowercased() == value.spelling.lowercased() }
    }

    /// Resolves a value that must have a meaning for a single row.
    private mutating func scalar(_ value: QuerySyntax.Value, in clause: String) -> Resolved? {
        guard value.function?.isAggregate == true else { return resolve(value) }
        fail(
            .wrongType,
            "\(value.spelling) combines many rows, so it cannot be used in “\(clause)”.",
            at: value.position
        )
        return nil
    }

    private mutating func resolve(_ value: QuerySyntax.Value) -> Resolved? {
        if value.function == .count { return (aggregate(.count), .integer) }
        guard let field = field(named: value.column) else { return nil }
        if !plan.fields.contains(field) { plan.fields.append(field) }
        guard let index = plan.fields.firstIndex(of: field) else { return nil }
        switch (value.function, field.type) {
        case (nil, _): return (.field(index), field.type)
        case (.min, _): return (aggregate(.minimum(field: index)), field.type)
        case (.max, _): return (aggregate(.maximum(field: index)), field.type)
        case (.sum, .money), (.sum, .integer): return (aggregate(.sum(field: index)), field.type)
        case (.avg, .money), (.avg, .integer): return (aggregate(.average(field: index)), field.type)
        case (.day, .time): return (.period(.day, field: index), .text)
        case (.week, .time): return (.period(.week, field: index), .text)
        case (.month, .time): return (.period(.month, field: index), .text)
        case (.year, .time): return (.period(.year, field: index), .text)
        case (let function?, let type):
            let needed: QueryType = function.isAggregate ? .money : .time
            let detail = "“\(function.rawValue)” needs \(needed.noun), but “\(field.rawValue)” is \(type.noun)."
            fail(.wrongType, detail, at: value.column.position)
            return nil
        }
    }

    private mutating func aggregate(_ aggregate: QueryPlan.Aggregate) -> QueryPlan.Expression {
        if let index = plan.aggregates.firstIndex(of: aggregate) { return .aggregate(index) }
        plan.aggregates.append(aggregate)
        return .aggregate(plan.aggregates.count - 1)
    }

    private mutating func field(named token: QueryToken) -> QueryField? {
        let fields = plan.table.fields.map(\.field)
        if let field = fields.first(where: { token.kind == .word($0.rawValue.lowercased()) }) { return field }
        let item = syntax.items.first { $0.name == token.spelling && $0.value.spelling != token.spelling }
        let advice =
            item.map { "Only “order by” knows the names after “as”: write \($0.value.spelling) here." }
            ?? "Its columns are \(fields.map(\.rawValue).joined(separator: ", "))."
        let detail = "The table \(plan.table.rawValue) has no column “\(token.spelling)”. \(advice)"
        fail(.unknownColumn, detail, at: token.position)
        return nil
    }

    // MARK: Grouping

    private mutating func checkGrouping(of value: QuerySyntax.Value, _ resolved: Resolved) {
        switch resolved.expression {
        case .aggregate:
            guard resolved.type == .money, !hasOneCurrencyPerGroup else { return }
            let detail =
                "\(value.spelling) could mix currencies. "
                + "Add currency to “group by”, or a test such as currency = 'EUR' to “where”."
            fail(.mixedCurrencies, detail, at: value.position)
        case .field(let field), .period(_, let field):
            if plan.groups.contains(resolved.expression) || plan.groups.contains(.field(field)) { return }
            let detail = "“\(value.spelling)” can differ within a group. Add it to “group by”, or leave it out."
            fail(.notGrouped, detail, at: value.position)
        }
    }

    private var hasOneCurrencyPerGroup: Bool {
        guard let index = plan.fields.firstIndex(of: .currency) else { return false }
        return plan.groups.contains(.field(index)) || plan.filter?.onlyValue(of: .field(index), when: true) != nil
    }

    // MARK: Tests

    private mutating func test(_ test: QuerySyntax.Test) -> QueryPlan.Test? {
        switch test {
        case .compare(let value, let comparison, let token):
            guard let left = scalar(value, in: "where"), let right = literal(token, for: value, left.type) else {
                return nil
            }
            return .compare(left.expression, comparison, right)
        case .isAmong(let value, let tokens):
            guard let left = resolve(value) else { return nil }
            return .isAmong(left.expression, tokens.compactMap { literal($0, for: value, left.type) })
        case .contains(let value, let text):
            guard let left = resolve(value) else { return nil }
            if left.type != .text {
                let detail = "“contains” needs text, but “\(value.spelling)” is \(left.type.noun)."
                fail(.wrongType, detail, at: value.position)
            }
            return .contains(left.expression, Array(text.searchable.utf8))
        case .isNull(let value): return resolve(value).map { .isNull($0.expression) }
        case .not(let inner): return self.test(inner).map { .not($0) }
        case .all(let parts): return .all(parts.compactMap { self.test($0) })
        case .any(let parts): return .any(parts.compactMap { self.test($0) })
        }
    }

    private mutating func literal(
        _ token: QueryToken,
        for value: QuerySyntax.Value,
        _ type: QueryType
    ) -> QueryPlan.Literal? {
        switch (type, token.kind) {
        case (.text, .text(let text)): return .value(.text(text))
        case (.text, .number(let year)) where value.function == .year && (1_000...9_999).contains(year):
            return .value(.text(String(year)))
        case (.money, .number(let number)), (.integer, .number(let number)): return .value(.integer(number))
        case (.time, .parameter(let name)): return name == "from" ? .from : .to
        case (.time, .text(let text)): if let time = Self.localTime(text) { return time }
        default: break
        }
        let expected =
            switch type {
            case .time: "a local time such as '2027-03-28' or '2027-03-28 10:00', or with :from or :to"
            case .money: "a whole number of minor units, such as 1250 for 12.50"
            case .integer: "a whole number"
            default: "a text in single quotes"
            }
        fail(.wrongType, "“\(value.spelling)” is \(type.noun). Compare it with \(expected).", at: token.position)
        return nil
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

extension QueryPlan.Test {
    /// Returns the value that an expression has in every row for which this test has the outcome, if that is evident.
    fileprivate func onlyValue(of expression: QueryPlan.Expression, when outcome: Bool) -> QueryPlan.Literal? {
        switch (self, outcome) {
        case (.compare(expression, .equal, let literal), true), (.compare(expression, .notEqual, let literal), false):
            return literal
        case (.isAmong(expression, let literals), true):
            return literals.allSatisfy { $0 == literals[0] } ? literals.first : nil
        case (.not(let inner), _): return inner.onlyValue(of: expression, when: !outcome)
        case (.all(let parts), true), (.any(let parts), false):
            return parts.compactMap { $0.onlyValue(of: expression, when: outcome) }.first
        case (.any(let parts), true), (.all(let parts), false):
            let values = parts.map { $0.onlyValue(of: expression, when: outcome) }
            return values.allSatisfy { $0 == values[0] } ? values.first ?? nil : nil
        default: return nil
        }
    }
}

extension QueryType {
    fileprivate var noun: String {
        switch self {
        case .text, .money: rawValue
        case .integer: "a number"
        case .time: "a time"
        case .boolean: "true or false"
        }
    }
}
