extension QueryChecker {
    /// Resolves a whole value of a clause, or one side of a test. Returns nil after an error.
    mutating func operand(_ value: QuerySyntax.Value, _ context: Context) -> Resolved? {
        guard let resolved = resolve(value, context) else { return nil }
        addOutput(value, resolved, context)
        return resolved
    }

    /// Notes a value whose grouping must be checked, unless its clause works on single rows.
    mutating func addOutput(_ value: QuerySyntax.Value, _ resolved: Resolved, _ context: Context) {
        if context.rowClause == nil { outputs.append((value, resolved.expression)) }
    }

    func item(named value: QuerySyntax.Value) -> QuerySyntax.Item? {
        guard value.isName else { return nil }
        return syntax.items.first { $0.name == value.spelling }
            ?? syntax.items.first { $0.name.lowercased() == value.spelling.lowercased() }
    }

    func field(named value: QuerySyntax.Value) -> QueryField? {
        let name = value.spelling.lowercased()
        return plan.table.fields.first { $0.field.rawValue.lowercased() == name }?.field
    }

    /// Returns nil after an error.
    mutating func resolve(_ value: QuerySyntax.Value, _ context: Context) -> Resolved? {
        switch value.kind {
        case .name: return name(value, context)
        case .literal(.number(let number)): return (.literal(.value(.integer(number))), .integer)
        case .literal(.text(let text)): return (.literal(.value(.text(text))), .text)
        case .literal(.amount), .minorUnits:
            let detail = "“\(value.spelling)” can only be compared with money, added to it or subtracted from it."
            return wrongType(detail + " Other numbers are whole: for a quarter, write * 25 / 100.", value)
        case .literal: return wrongType("“\(value.spelling)” can only be compared with a column.", value)
        case .period(let period, let argument):
            guard let time = resolve(argument, context) else { return nil }
            if time.type == .time { return (.period(period, time.expression), .text) }
            return wrongType("“\(period)” needs a time, but “\(argument.spelling)” is \(time.type.noun).", argument)
        case .aggregate(let function, let argument, let isDistinct):
            if let clause = context.rowClause {
                let advice = clause == "where" ? " Use “having”." : ""
                let detail = "\(value.spelling) combines many rows, so it cannot be used in “\(clause)”."
                return wrongType(detail + advice, value)
            }
            let inner = Context(rowClause: function.rawValue, knowsItems: context.knowsItems)
            let everyRow = QuerySyntax.Value(kind: .literal(.number(1)), position: value.position, spelling: "*")
            return aggregate(value, function, of: argument ?? everyRow, isDistinct: isDistinct, inner)
        case .arithmetic(let first, let operation, let second) where operation.scales:
            guard let left = resolve(first, context), let right = resolve(second, context) else { return nil }
            return arithmetic(value, left, operation, right)
        case .arithmetic(let first, let operation, let second):
            guard let (left, right) = operands(first, second, context) else { return nil }
            return arithmetic(value, left, operation, right)
        }
    }

    private mutating func arithmetic(
        _ value: QuerySyntax.Value,
        _ left: Resolved,
        _ operation: QueryOperator,
        _ right: Resolved
    ) -> Resolved? {
        guard let type = operation.type(left.type, right.type) else {
            return wrongType("“\(operation.rawValue)” cannot combine \(left.type.noun) with \(right.type.noun).", value)
        }
        return (.arithmetic(left.expression, operation, right.expression), type)
    }

    /// As in SQL, a column hides an item of the same name. Only a sort key that is just a name prefers the item.
    private mutating func name(_ value: QuerySyntax.Value, _ context: Context) -> Resolved? {
        if let field = field(named: value) {
            if let index = plan.fields.firstIndex(of: field) { return (.field(index), field.type) }
            plan.fields.append(field)
            return (.field(plan.fields.count - 1), field.type)
        }
        if context.knowsItems, let item = item(named: value) {
            return resolve(item.value, Context(rowClause: context.rowClause, knowsItems: false))
        }
        let known = plan.table.columns.map(\.name).joined(separator: ", ")
        let detail = "The table \(plan.table.rawValue) has no column “\(value.spelling)”. Its columns are \(known)."
        fail(.unknownColumn, detail, at: value.position)
        return nil
    }

    private mutating func aggregate(
        _ value: QuerySyntax.Value,
        _ function: QueryAggregate,
        of argument: QuerySyntax.Value,
        isDistinct: Bool,
        _ context: Context
    ) -> Resolved? {
        guard let input = resolve(argument, context) else { return nil }
        if function == .sum || function == .avg, !input.type.isNumeric {
            return wrongType("“\(function)” needs money, but “\(argument.spelling)” is \(input.type.noun).", argument)
        }
        let type = function == .count ? .integer : input.type
        if type == .money { aggregatesOfMoney.append(value) }
        let aggregate = QueryPlan.Aggregate(function: function, argument: input.expression, isDistinct: isDistinct)
        if let index = plan.aggregates.firstIndex(of: aggregate) { return (.aggregate(index), type) }
        plan.aggregates.append(aggregate)
        limit(plan.aggregates.count, "aggregates", at: value)
        return (.aggregate(plan.aggregates.count - 1), type)
    }

    mutating func wrongType(_ detail: String, _ value: QuerySyntax.Value) -> Resolved? {
        fail(.wrongType, detail, at: value.position)
        return nil
    }
}
