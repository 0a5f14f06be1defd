/// Parses the *tests* of a query, which are the conditions in `where` and `having`.
extension QueryParser {
    mutating func disjunction(depth: Int) throws(QueryError) -> QuerySyntax.Test {
        var parts: [QuerySyntax.Test] = []
        repeat { parts.append(try conjunction(depth: depth)) } while take(.word("or"))
        return parts.count == 1 ? parts[0] : .any(parts)
    }

    private mutating func conjunction(depth: Int) throws(QueryError) -> QuerySyntax.Test {
        var parts: [QuerySyntax.Test] = []
        repeat { parts.append(try operand(depth: depth)) } while take(.word("and"))
        return parts.count == 1 ? parts[0] : .all(parts)
    }

    private mutating func operand(depth: Int) throws(QueryError) -> QuerySyntax.Test {
        guard next.kind == .word("not") || next.kind == .symbol("(") && !opensValue else { return try simpleTest() }
        let depth = try nested(depth)
        if take(.word("not")) { return .not(try operand(depth: depth)) }
        index += 1
        let test = try disjunction(depth: depth)
        try expect(.symbol(")"), "“and”, “or” or “)”")
        return test
    }

    /// Whether the next parenthesis encloses a value rather than a test. The token after its partner decides.
    private var opensValue: Bool {
        var open = 0
        let partner = tokens[index...].firstIndex { token in
            open += token.kind == .symbol("(") ? 1 : token.kind == .symbol(")") ? -1 : 0
            return open == 0
        }
        return switch partner.map({ tokens[$0 + 1].kind }) {
        case .symbol(let symbol): QueryComparison(symbol: symbol) != nil || QueryOperator(rawValue: symbol) != nil
        case .word(let word): ["is", "not", "in", "between", "like", "contains"].contains(word)
        default: false
        }
    }

    private mutating func simpleTest() throws(QueryError) -> QuerySyntax.Test {
        tests += 1
        guard tests <= QueryPlan.maxTests else { throw error("A query has at most \(QueryPlan.maxTests) tests.") }
        let value = try sum(depth: 0)
        if case .symbol(let symbol) = next.kind, let comparison = QueryComparison(symbol: symbol) {
            index += 1
            return .compare(value, comparison, try sum(depth: 0))
        }
        if take(.word("not")) { return .not(try match(value, expecting: "“in”, “between”, “like” or “contains”")) }
        guard take(.word("is")) else {
            return try match(value, expecting: "“in”, “between”, “like”, “contains”, “is” or one of = != < <= > >=")
        }
        let isNegated = take(.word("not"))
        try expect(.word("null"), isNegated ? "“null”" : "“null” or “not null”")
        return isNegated ? .not(.isNull(value)) : .isNull(value)
    }

    /// Parses the tests that can follow `not`.
    private mutating func match(
        _ value: QuerySyntax.Value,
        expecting what: String
    ) throws(QueryError) -> QuerySyntax.Test {
        if take(.word("contains")) { return .contains(value, try text()) }
        if take(.word("like")) { return .isLike(value, try text()) }
        if take(.word("between")) {
            let low = try sum(depth: 0)
            try expect(.word("and"), "“and”")
            return .all([.compare(value, .greaterOrEqual, low), .compare(value, .lessOrEqual, try sum(depth: 0))])
        }
        try expect(.word("in"), what)
        try expect(.symbol("("), "“(”")
        var literals: [QuerySyntax.Value] = []
        repeat { literals.append(try listElement()) } while take(.symbol(","))
        try expect(.symbol(")"), "“,” or “)”")
        return .isAmong(value, literals)
    }

    private mutating func text() throws(QueryError) -> String {
        guard case .text(let text) = next.kind else { throw expected("a text in single quotes") }
        index += 1
        return text
    }
}
