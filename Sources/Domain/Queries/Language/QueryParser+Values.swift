/// Parses expressions.
extension QueryParser {
    mutating func sum(depth: Int) throws(QueryError) -> QuerySyntax.Value {
        let first = next
        var left = try product(depth: depth)
        while let operation = try takeOperator([.add, .subtract]) {
            let right = try product(depth: depth)
            left = value(.arithmetic(left, operation, right), since: first)
        }
        return left
    }

    /// Parses an element of the list after `in`.
    mutating func listElement() throws(QueryError) -> QuerySyntax.Value {
        if let literal = takeLiteral() { return literal }
        guard next.kind == .word("minor") else { throw expected("a number, a text in single quotes, :from or :to") }
        return try factor(depth: 0)
    }

    private mutating func takeLiteral() -> QuerySyntax.Value? {
        let first = next
        switch first.kind {
        case .number, .amount, .text, .word("true"), .word("false"), .parameter("from"), .parameter("to"):
            index += 1
            return value(.literal(first.kind), since: first)
        default: return nil
        }
    }

    private mutating func product(depth: Int) throws(QueryError) -> QuerySyntax.Value {
        let first = next
        var left = try factor(depth: depth)
        while let operation = try takeOperator([.multiply, .divide, .remainder]) {
            let right = try factor(depth: depth)
            left = value(.arithmetic(left, operation, right), since: first)
        }
        return left
    }

    private mutating func factor(depth: Int) throws(QueryError) -> QuerySyntax.Value {
        let first = next
        if let literal = takeLiteral() { return literal }
        if try takeOperator([.subtract]) != nil {
            let zero = value(.literal(.number(0)), since: first)
            let operand = try factor(depth: depth)
            // The lexer signs a number only after a symbol, and both spellings must give the same expression.
            if case .number(let number) = operand.literal, number != .min {
                return value(.literal(.number(-number)), since: first)
            }
            if case .amount(let amount) = operand.literal {
                return value(.literal(.amount(amount.negated)), since: first)
            }
            return value(.arithmetic(zero, .subtract, operand), since: first)
        }
        if take(.symbol("(")) {
            let inner = try sum(depth: nested(depth))
            try expect(.symbol(")"), "“)”")
            return inner.isName ? inner : value(inner.kind, since: first)
        }
        _ = try name("a column, a number, a text in single quotes, :from or :to")
        guard take(.symbol("(")) else { return value(.name, since: first) }
        let kind = try call(of: first, depth: nested(depth))
        try expect(.symbol(")"), "“)”")
        return value(kind, since: first)
    }

    private mutating func call(of function: QueryToken, depth: Int) throws(QueryError) -> QuerySyntax.Value.Kind {
        let name = function.spelling.lowercased()
        if name == "minor" { return .minorUnits(try sum(depth: depth)) }
        if let period = QueryPeriod(rawValue: name) { return .period(period, try sum(depth: depth)) }
        guard let aggregate = QueryAggregate(rawValue: name) else {
            let known = QueryAggregate.allCases.map(\.rawValue) + QueryPeriod.allCases.map(\.rawValue) + ["minor"]
            let detail = "There is no function “\(function.spelling)”. The functions are "
            throw QueryError(.syntax, detail + known.joined(separator: ", ") + ".", at: function.position)
        }
        if aggregate == .count, take(.symbol("*")) { return .aggregate(.count, nil, isDistinct: false) }
        let isDistinct = take(.word("distinct"))
        return .aggregate(aggregate, try sum(depth: depth), isDistinct: isDistinct)
    }

    private mutating func takeOperator(_ wanted: [QueryOperator]) throws(QueryError) -> QueryOperator? {
        guard let found = wanted.first(where: { next.kind == .symbol($0.rawValue) }) else { return nil }
        guard operators < QueryPlan.maxOperators else {
            throw error("A query has at most \(QueryPlan.maxOperators) arithmetic operators.")
        }
        index = index + 1
        operators = operators + 1
        return found
    }
}
