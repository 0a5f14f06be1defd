package import DomainCore

/// A reason why a valid query probably does not select what its author means. It accompanies the result.
package struct QueryWarning: Hashable, Sendable {
    package enum Code: String, Hashable, Sendable, CaseIterable {
        /// The query compares a column with a value that the column never has, such as a misspelled status.
        case impossibleValue = "impossible-value"
        /// The query compares a time with a date, which means 00:00 and not the whole day.
        case dateIsMidnight = "date-is-midnight"
        /// A period was chosen, but the query refers to none of the chosen bounds.
        case periodIgnored = "period-ignored"
    }

    package let code: Code
    /// One or two sentences, which make sense without the query's text.
    package let detail: String

    /// A line for files and emails.
    package var text: String { "Warning: " + detail }
}

extension QueryPlan {
    /// Returns the bounds that the query refers to. A bound that it does not mention becomes nil.
    package func usedBounds(from: Instant?, to: Instant?) -> (from: Instant?, to: Instant?) {
        (usesFrom ? from : nil, usesTo ? to : nil)
    }

    /// Returns the warnings of a run with these values of `:from` and `:to`.
    package func warnings(from: Instant?, to: Instant?) -> [QueryWarning] {
        let used = usedBounds(from: from, to: to)
        guard from != nil || to != nil, used.from == nil, used.to == nil else { return warnings }
        let detail = "The query ignores the chosen period. To apply it, add “at >= :from and at < :to” to “where”."
        return warnings + [QueryWarning(code: .periodIgnored, detail: detail)]
    }
}
