import DomainCore

/// Checks the *tests* of a query, which are the conditions in `where` and `having`.
extension QueryChecker {
    /// Returns nil after an error.
    mutating func test(_ test: QuerySyntax.Test, _ context: Context) -> QueryPlan.Test? {
        switch test {
        case .compare(let left, let comparison, let right):
            if left.literal != nil, right.literal == nil { return compare(right, comparison.mirrored, left, context) }
            return compare(left, comparison, right, context)
        case .isAmong(let value, let literals):
            guard let left = operand(value, context) else { return nil }
            return .isAmong(left.expression, literals.compactMap { literal($0, .equal, with: value, left) })
        case .contains(let value, let part):
            return text(value, for: "contains", context).map { .contains($0, Array(part.searchable.utf8)) }
        case .isLike(let value, let pattern):
            return text(value, for: "like", context).map { .isLike($0, LikePattern(pattern)) }
        case .isNull(let value): return operand(value, context).map { .isNull($0.expression) }
        case .not(let inner): return self.test(inner, context).map { .not($0) }
        case .all(let parts): return .all(parts.compactMap { self.test($0, context) })
        case .any(let parts): return .any(parts.compactMap { self.test($0, context) })
        }
    }

    private mutating func compare(
        _ first: QuerySyntax.Value,
        _ comparison: QueryComparison,
        _ second: QuerySyntax.Value,
        _ context: Context
    ) -> QueryPlan.Test? {
        if second.literal != nil {
            guard let left = operand(first, context) else { return nil }
            return literal(second, comparison, with: first, left).map {
                .compare(left.expression, comparison, .literal($0))
            }
        }
        if second.isName, field(named: second) == nil, item(named: second) == nil,
            resolve(first, context)?.type == .text
        {
            fail(.syntax, "Text goes in single quotes: '\(second.spelling)'.", at: second.position)
        }
        guard let (left, right) = operands(first, second, context) else { return nil }
        addOutput(first, left, context)
        addOutput(second, right, context)
        if left.type != right.type {
            let detail = "“\(first.spelling)” is \(left.type.noun), but “\(second.spelling)” is \(right.type.noun)."
            fail(.wrongType, detail, at: second.position)
        }
        return .compare(left.expression, comparison, right.expression)
    }

    private mutating func text(
        _ value: QuerySyntax.Value,
        for word: String,
        _ context: Context
    ) -> QueryPlan.Expression? {
        guard let resolved = operand(value, context) else { return nil }
        if resolved.type != .text {
            fail(
                .wrongType,
                "“\(word)” needs text, but “\(value.spelling)” is \(resolved.type.noun).",
                at: value.position
            )
        }
        return resolved.expression
    }
}
