/// A recursive-descent parser for the grammar in `docs/api/queries.md`. Its errors have the code `syntax`.
struct QueryParser {
    /// Words that cannot be names. Functions are not among them, so `month(at) as month` is valid.
    private static let keywords: Set<String> = [
        "select", "from", "where", "group", "order", "by", "limit", "as", "desc", "and", "or", "not", "in", "is",
        "null", "contains", "true", "false",
    ]
    /// Advice for those who know SQL, by the word at which parsing fails.
    private static let hints = [
        "*": "Name the columns instead of “*”.",
        "asc": "Ascending is the default order: leave “asc” out.",
        "like": "Use “contains” to search in text.",
        "between": "Use “>=” and “<” for a range.",
        "null": "To test for null, write “is null” or “is not null”.",
        "not": "“not” goes before a whole test: not source in ('card').",
        "having": "Groups cannot be filtered.",
        "join": "A query reads one table.",
    ]
    /// Bounds the recursion of the parser and of everything that walks a test.
    private static let maxDepth = 100

    private let scalars: [Unicode.Scalar]
    private let tokens: [QueryToken]
    private var index = 0
    private var tests = 0

    private var next: QueryToken { tokens[index] }

    init(_ text: String) throws(QueryError) {
        tokens = try QueryLexer(text).tokens()
        scalars = Array(text.unicodeScalars)
    }

    mutating func query() throws(QueryError) -> QuerySyntax {
        try expect(.word("select"), "“select”")
        var items: [QuerySyntax.Item] = []
        repeat {
            guard items.count < QueryPlan.maxItems else { throw error("A query selects at most 100 items.") }
            items.append(try item())
        } while take(.symbol(","))
        try expect(.word("from"), "“,” or “from”")
        var query = QuerySyntax(items: items, table: try name("a table"))
        var following = "“where”, “group by”, “order by”, “limit” or "
        if take(.word("where")) {
            query.filter = try disjunction(depth: 0)
            following = "“and”, “or”, “group by”, “order by”, “limit” or "
        }
        if take(.word("group")) {
            try expect(.word("by"), "“by”")
            repeat { query.groups.append(try value()) } while take(.symbol(","))
            following = "“,”, “order by”, “limit” or "
        }
        if take(.word("order")) {
            try expect(.word("by"), "“by”")
            repeat { query.order.append((try value(), take(.word("desc")))) } while take(.symbol(","))
            following = "“,”, “limit” or "
        }
        if take(.word("limit")) {
            guard case .number(let limit) = next.kind, limit >= 0 else { throw expected("a number of rows") }
            query.limit = Int(limit)
            index += 1
            following = ""
        }
        guard next.kind == .end else { throw expected(following + "the end of the query") }
        return query
    }

    // MARK: Values

    private mutating func item() throws(QueryError) -> QuerySyntax.Item {
        let value = try value()
        let name = take(.word("as")) ? try name("a name").spelling : value.spelling
        return QuerySyntax.Item(value: value, name: name)
    }

    private mutating func value() throws(QueryError) -> QuerySyntax.Value {
        let first = try name("a column")
        guard take(.symbol("(")) else {
            return QuerySyntax.Value(function: nil, column: first, position: first.position, spelling: first.spelling)
        }
        guard let function = QueryFunction(rawValue: first.spelling.lowercased()) else {
            let known = QueryFunction.allCases.map(\.rawValue).joined(separator: ", ")
            let detail = "There is no function “\(first.spelling)”. The functions are \(known)."
            throw QueryError(.syntax, detail, at: first.position)
        }
        let column = next
        if function == .count { try expect(.symbol("*"), "“*”, as in count(*)") } else { _ = try name("a column") }
        let end = next.position.offset
        try expect(.symbol(")"), "“)”")
        let spelling = String(String.UnicodeScalarView(scalars[first.position.offset...end]))
        return QuerySyntax.Value(function: function, column: column, position: first.position, spelling: spelling)
    }

    private mutating func name(_ what: String) throws(QueryError) -> QueryToken {
        guard case .word(let word) = next.kind, !Self.keywords.contains(word) else { throw expected(what) }
        defer { index += 1 }
        return next
    }

    private mutating func literal() throws(QueryError) -> QueryToken {
        switch next.kind {
        case .number, .text, .word("true"), .word("false"), .parameter("from"), .parameter("to"):
            defer { index += 1 }
            return next
        default: throw expected("a number, a text in single quotes, :from or :to")
        }
    }

    // MARK: Tests

    private mutating func disjunction(depth: Int) throws(QueryError) -> QuerySyntax.Test {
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
        guard next.kind == .word("not") || next.kind == .symbol("(") else { return try simpleTest() }
        guard depth < Self.maxDepth else { throw error("Tests are nested at most \(Self.maxDepth) deep.") }
        if take(.word("not")) { return .not(try operand(depth: depth + 1)) }
        index += 1
        let test = try disjunction(depth: depth + 1)
        try expect(.symbol(")"), "“and”, “or” or “)”")
        return test
    }

    private mutating func simpleTest() throws(QueryError) -> QuerySyntax.Test {
        tests += 1
        guard tests <= QueryPlan.maxTests else { throw error("A query has at most \(QueryPlan.maxTests) tests.") }
        let value = try value()
        if case .symbol(let symbol) = next.kind, let comparison = QueryComparison(rawValue: symbol) {
            index += 1
            return .compare(value, comparison, try literal())
        }
        guard value.function == nil else { throw expected("one of = != < <= > >=") }
        if take(.word("in")) {
            try expect(.symbol("("), "“(”")
            var literals: [QueryToken] = []
            repeat { literals.append(try literal()) } while take(.symbol(","))
            try expect(.symbol(")"), "“,” or “)”")
            return .isAmong(value, literals)
        }
        if take(.word("contains")) {
            guard case .text(let text) = next.kind else { throw expected("a text in single quotes") }
            index += 1
            return .contains(value, text)
        }
        try expect(.word("is"), "“in”, “contains”, “is” or one of = != < <= > >=")
        let isNegated = take(.word("not"))
        try expect(.word("null"), isNegated ? "“null”" : "“null” or “not null”")
        return isNegated ? .not(.isNull(value)) : .isNull(value)
    }

    // MARK: Tokens

    private mutating func take(_ kind: QueryToken.Kind) -> Bool {
        guard next.kind == kind else { return false }
        index += 1
        return true
    }

    private mutating func expect(_ kind: QueryToken.Kind, _ what: String) throws(QueryError) {
        guard take(kind) else { throw expected(what) }
    }

    private func expected(_ what: String) -> QueryError {
        switch next.kind {
        case .invalid(let reason): return error(reason)
        case .end: return error("The query ends too early. Expected \(what).")
        case .text: return error("Expected \(what), but found a text in quotes.")
        default:
            let hint = Self.hints[next.spelling.lowercased()].map { " " + $0 } ?? ""
            return error("Expected \(what), but found “\(next.spelling)”.\(hint)")
        }
    }

    private func error(_ detail: String) -> QueryError { QueryError(.syntax, detail, at: next.position) }
}
