/// Resolves the names of a query and checks its types, grouping and currencies.
///
/// Whether an item is valid depends on the clauses after it. The checker therefore continues after an error, and
/// reports the one that comes first in the text.
struct QueryChecker {
    typealias Resolved = (expression: QueryPlan.Expression, type: QueryType)

    /// Where a value is, which decides what it may refer to.
    struct Context {
        /// The clause or function that works on single rows; nil where aggregates are allowed.
        var rowClause: String?
        /// Whether a name that is not a column can refer to a selected item.
        var knowsItems = true
    }

    let syntax: QuerySyntax
    let origin: QueryPlan.Origin
    var plan: QueryPlan
    /// The values that a grouped query evaluates once for each group.
    var outputs: [(value: QuerySyntax.Value, expression: QueryPlan.Expression)] = []
    var aggregatesOfMoney: [QuerySyntax.Value] = []
    private var firstError: QueryError?

    init(_ syntax: QuerySyntax, text: String, origin: QueryPlan.Origin) throws(QueryError) {
        guard let table = QueryTable(rawValue: syntax.table.spelling.lowercased()) else {
            let known = QueryTable.allCases.map(\.rawValue).joined(separator: ", ")
            let detail = "There is no table “\(syntax.table.spelling)”. The tables are \(known)."
            throw QueryError(.unknownTable, detail, at: syntax.table.position)
        }
        self.syntax = syntax
        self.origin = origin
        plan = QueryPlan(text, table: table)
    }

    consuming func check() throws(QueryError) -> QueryPlan {
        let syntax = syntax
        plan.limit = syntax.limit
        plan.offset = syntax.offset
        plan.filter = syntax.filter.flatMap { test($0, Context(rowClause: "where")) }
        for value in syntax.groups { addGroup(value) }
        // After a mistake in these clauses, an error about an item's grouping or currency would point away from it.
        let hasValidClauses = firstError == nil
        for item in syntax.items {
            guard let resolved = operand(item.value, Context(knowsItems: false)) else { continue }
            plan.items.append(resolved.expression)
            plan.columns.append(QueryColumn(name: item.name, type: resolved.type))
        }
        plan.having = syntax.having.flatMap { test($0, Context()) }
        for key in syntax.order { addSortKey(key) }
        if hasValidClauses, plan.isGrouped { checkGrouping() }
        if let firstError { throw firstError }
        plan.dropsDuplicates = syntax.isDistinct && plan.isGrouped
        if syntax.isDistinct, !plan.isGrouped { plan.groups = plan.items.withoutDuplicates() }
        return plan
    }

    mutating func fail(_ code: QueryError.Code, _ detail: String, at position: QueryPosition) {
        if let firstError, (firstError.line, firstError.column) <= (position.line, position.column) { return }
        firstError = QueryError(code, detail, at: position)
    }

    mutating func limit(_ count: Int, _ what: String, at value: QuerySyntax.Value) {
        guard count > QueryPlan.maxItems else { return }
        fail(.syntax, "A query has at most \(QueryPlan.maxItems) \(what).", at: value.position)
    }

    // MARK: Grouping and sorting

    /// Returns the item that a number in `group by` or `order by` stands for.
    private mutating func item(numbered value: QuerySyntax.Value) -> QuerySyntax.Item? {
        guard let literal = value.literal else { return nil }
        if case .number(let number) = literal, (1...syntax.items.count).contains(Int(number)) {
            return syntax.items[Int(number) - 1]
        }
        let detail = "Write a name without quotes, or the number of an item, from 1 to \(syntax.items.count)."
        fail(.syntax, detail, at: value.position)
        return nil
    }

    private mutating func addGroup(_ value: QuerySyntax.Value) {
        let item = item(numbered: value)
        let context = Context(rowClause: "group by", knowsItems: item == nil)
        guard let group = operand(item?.value ?? value, context)?.expression, !plan.groups.contains(group) else {
            return
        }
        plan.groups.append(group)
        limit(plan.groups.count, "values in “group by”", at: value)
    }

    private mutating func addSortKey(_ key: QuerySyntax.SortKey) {
        let item = item(numbered: key.value) ?? item(named: key.value)
        guard let expression = operand(item?.value ?? key.value, Context(knowsItems: item == nil))?.expression,
            !plan.order.contains(where: { $0.expression == expression })
        else { return }
        if syntax.isDistinct, !expression.isDetermined(by: plan.items) {
            let detail = "With “distinct”, “\(key.value.spelling)” must be selected to sort by it."
            fail(.notGrouped, detail, at: key.value.position)
        }
        plan.order.append(
            .init(expression: expression, isDescending: key.isDescending, hasNullsFirst: key.hasNullsFirst)
        )
        limit(plan.order.count, "values in “order by”", at: key.value)
    }

    private mutating func checkGrouping() {
        let known = plan.groups + plan.aggregates.indices.map { .aggregate($0) }
        for (value, expression) in outputs where !expression.isDetermined(by: known) {
            let detail = "“\(value.spelling)” can differ within a group. Add it to “group by”, or leave it out."
            fail(.notGrouped, detail, at: value.position)
        }
        for value in aggregatesOfMoney where !hasOneCurrencyPerGroup {
            let detail =
                "\(value.spelling) could mix currencies. "
                + "Add currency to “group by”, or a test such as currency = 'EUR' to “where”."
            fail(.mixedCurrencies, detail, at: value.position)
        }
    }

    private var hasOneCurrencyPerGroup: Bool {
        guard let index = plan.fields.firstIndex(of: .currency) else { return false }
        return plan.groups.contains(.field(index)) || plan.filter?.onlyValue(of: .field(index), when: true) != nil
    }
}

extension QueryPlan.Test {
    /// Returns the value that an expression has in every row for which this test has the outcome, if that is evident.
    fileprivate func onlyValue(of expression: QueryPlan.Expression, when outcome: Bool) -> QueryPlan.Literal? {
        switch (self, outcome) {
        case (.compare(expression, .equal, .literal(let literal)), true),
            (.compare(expression, .notEqual, .literal(let literal)), false):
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
    var noun: String {
        switch self {
        case .text, .money: rawValue
        case .integer: "a number"
        case .time: "a time"
        case .boolean: "true or false"
        }
    }
}
