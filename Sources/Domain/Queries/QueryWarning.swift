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

    package init(code: Code, detail: String) {
        self.code = code
        self.detail = detail
    }

    /// Returns the beginning of a text, on one short line.
    static func excerpt(of text: String) -> String {
        let scalars = text.unicodeScalars
        let line = scalars.prefix(40).map { $0.properties.generalCategory == .control ? " " : Character($0) }
        return String(line) + (scalars.count > 40 ? "…" : "")
    }
}

extension QueryPlan {
    /// Returns the bounds that the query refers to. A bound that it does not mention becomes nil.
    package func usedBounds(from: Instant?, to: Instant?) -> (from: Instant?, to: Instant?) {
        (usesFrom ? from : nil, usesTo ? to : nil)
    }

    /// Returns a warning for each of ``eventNames`` that is not the name of one of the organization's events.
    func warnings(forEventsNamed names: [String]) -> [QueryWarning] {
        let unknown = eventNames.withoutDuplicates().filter { !names.map(QueryValue.text).contains(.text($0)) }
        return unknown.prefix(Self.maxWarnings).map { text in
            let similar = names.first { $0.searchable == text.searchable }
            let advice = similar.map { "“=” is exact: write '\($0)'." } ?? "To match a part, use “contains”."
            let detail = "No event is named '\(QueryWarning.excerpt(of: text))'. \(advice)"
            return QueryWarning(code: .impossibleValue, detail: detail)
        }
    }

    /// Returns the warnings of a run with these values of `:from` and `:to`.
    package func warnings(from: Instant?, to: Instant?) -> [QueryWarning] {
        let used = usedBounds(from: from, to: to)
        guard from != nil || to != nil, used.from == nil, used.to == nil else { return warnings }
        let detail = "The query ignores the chosen period. To apply it, add “at >= :from and at < :to” to “where”."
        return warnings + [QueryWarning(code: .periodIgnored, detail: detail)]
    }
}
