/// A recursive-descent parser for the grammar in `docs/api/queries.md`. Its errors have the code `syntax`.
struct QueryParser {
    /// Words that cannot be names. Saved queries may use any other word after `as`, so this list cannot grow.
    private static let keywords: Set<String> = [
        "select", "from", "where", "group", "order", "by", "limit", "as", "desc", "and", "or", "not", "in", "is",
        "null", "contains", "true", "false",
    ]
    /// Advice for users who know SQL, by the word at which parsing fails.
    private static let hints = [
        "*": "Name the columns instead of “*”.",
        "null": "To test for null, write “is null” or “is not null”.",
        "join": "A query reads one table.",
    ]
    /// Bounds the recursion of the parser and of everything that walks a test.
    private static let maxDepth = 100

    let tokens: [QueryToken]
    var index = 0
    var tests = 0
    var operators = 0
    private let scalars: [Unicode.Scalar]

    var next: QueryToken { tokens[index] }

    init(_ text: String) throws(QueryError) {
        tokens = try QueryLexer(text).tokens()
        scalars = Array(text.unicodeScalars)
    }

    mutating func query() throws(QueryError) -> QuerySyntax {
        try expect(.word("select"), "“select”")
        let isDistinct = take(.word("distinct"))
        var items: [QuerySyntax.Item] = []
        repeat {
            guard items.count < QueryPlan.maxItems else { throw error("A query selects at most 100 items.") }
            items.append(try item())
        } while take(.symbol(","))
        try expect(.word("from"), "“,” or “from”")
        var query = QuerySyntax(items: items, table: try name("a table"), isDistinct: isDistinct)
        var following = "“where”, “group by”, “order by”, “limit” or "
        if take(.word("where")) {
            query.filter = try disjunction(depth: 0)
            following = "“and”, “or”, “group by”, “order by”, “limit” or "
        }
        if take(.word("group")) {
            try expect(.word("by"), "“by”")
            repeat { query.groups.append(try sum(depth: 0)) } while take(.symbol(","))
            following = "“,”, “having”, “order by”, “limit” or "
        }
        if take(.word("having")) {
            query.having = try disjunction(depth: 0)
            following = "“and”, “or”, “order by”, “limit” or "
        }
        if take(.word("order")) {
            try expect(.word("by"), "“by”")
            repeat { query.order.append(try sortKey()) } while take(.symbol(","))
            following = "“,”, “limit” or "
        }
        if take(.word("limit")) {
            query.limit = try rowCount()
            if take(.word("offset")) { query.offset = try rowCount() }
            following = ""
        }
        if take(.symbol(";")) { following = "" }
        guard next.kind == .end else { throw expected(following + "the end of the query") }
        return query
    }

    private mutating func item() throws(QueryError) -> QuerySyntax.Item {
        let value = try sum(depth: 0)
        let name = take(.word("as")) ? try name("a name").spelling : value.spelling
        return QuerySyntax.Item(value: value, name: name)
    }

    private mutating func sortKey() throws(QueryError) -> QuerySyntax.SortKey {
        let value = try sum(depth: 0)
        let isDescending = !take(.word("asc")) && take(.word("desc"))
        var hasNullsFirst = isDescending
        if take(.word("nulls")) {
            hasNullsFirst = take(.word("first"))
            if !hasNullsFirst { try expect(.word("last"), "“first” or “last”") }
        }
        return QuerySyntax.SortKey(value: value, isDescending: isDescending, hasNullsFirst: hasNullsFirst)
    }

    private mutating func rowCount() throws(QueryError) -> Int {
        guard case .number(let count) = next.kind, count >= 0 else { throw expected("a number of rows") }
        index += 1
        return Int(count)
    }

    // MARK: Tokens

    mutating func name(_ what: String) throws(QueryError) -> QueryToken {
        guard case .word(let word) = next.kind, !Self.keywords.contains(word) else { throw expected(what) }
        defer { index += 1 }
        return next
    }

    /// Returns a value that reaches from a token to the last one consumed.
    func value(_ kind: QuerySyntax.Value.Kind, since first: QueryToken) -> QuerySyntax.Value {
        let spelling = String(String.UnicodeScalarView(scalars[first.position.offset..<tokens[index - 1].end]))
        return QuerySyntax.Value(kind: kind, position: first.position, spelling: spelling)
    }

    func nested(_ depth: Int) throws(QueryError) -> Int {
        guard depth < Self.maxDepth else { throw error("A query is nested at most \(Self.maxDepth) deep.") }
        return depth + 1
    }

    mutating func take(_ kind: QueryToken.Kind) -> Bool {
        guard next.kind == kind else { return false }
        index += 1
        return true
    }

    mutating func expect(_ kind: QueryToken.Kind, _ what: String) throws(QueryError) {
        guard take(kind) else { throw expected(what) }
    }

    func expected(_ what: String) -> QueryError {
        switch next.kind {
        case .invalid(let reason): return error(reason)
        case .end: return error("The query ends too early. Expected \(what).")
        case .text: return error("Expected \(what), but found a text in quotes.")
        default:
            let hint = Self.hints[next.spelling.lowercased()].map { " " + $0 } ?? ""
            return error("Expected \(what), but found “\(next.spelling)”.\(hint)")
        }
    }

    func error(_ detail: String) -> QueryError { QueryError(.syntax, detail, at: next.position) }
}
