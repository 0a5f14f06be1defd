/// The reason why a text is not a valid query, and the position of the first wrong word.
package struct QueryError: Error, Hashable, Sendable {
    package enum Code: String, Hashable, Sendable, CaseIterable {
        case syntax
        case unknownTable = "unknown-table"
        case unknownColumn = "unknown-column"
        case wrongType = "wrong-type"
        case notGrouped = "not-grouped"
        case mixedCurrencies = "mixed-currencies"
    }

    package let code: Code
    /// One or two sentences for the query's author.
    package let detail: String
    /// Counted from 1.
    package let line: Int
    /// Counted from 1, in Unicode code points.
    package let column: Int

    init(_ code: Code, _ detail: String, at position: QueryPosition) {
        self.code = code
        self.detail = detail
        line = position.line
        column = position.column
    }
}

/// A valid query has exceeded a limit while running. Results are never truncated instead.
package enum QueryLimitError: String, Error, Hashable, Sendable, CaseIterable {
    case tooManyRows = "too-many-rows"
    case tooManyGroups = "too-many-groups"
    case tooSlow = "too-slow"
    case sumTooLarge = "sum-too-large"

    /// What happened and how to avoid it.
    package var detail: String {
        switch self {
        case .tooManyRows: "The result has too many rows. Choose a shorter period, or add “where” or “limit”."
        case .tooManyGroups: "There are too many rows to sort, or too many groups. Narrow the query with “where”."
        case .tooSlow: "The query took too long."
        case .sumTooLarge: "A sum or product does not fit into 64 bits. Group by more columns, or use smaller factors."
        }
    }
}

/// Bounds on the size of a result and on the memory that computing it takes.
package struct QueryLimits: Hashable, Sendable {
    /// The maximum number of rows of the result.
    package var rows: Int
    /// The maximum number of groups, of values in aggregates with `distinct`, and of rows before `order by` or
    /// `offset`.
    package var groups: Int
    /// Replaces ``groups`` for a query whose groups have at most ``narrowGroupValues`` values each. Such groups take no
    /// more memory than ``groups`` wide ones.
    package var narrowGroups: Int
    /// The maximum number of entries that one scan returns.
    package var scanEntries = 2_000
    /// The maximum number of an event's refunds that are kept in memory to skip the gifts without one.
    package var cachedRefunds = 10_000

    private static let narrowGroupValues = 20

    package init(rows: Int, groups: Int, narrowGroups: Int? = nil) {
        self.rows = rows
        self.groups = groups
        self.narrowGroups = narrowGroups ?? groups
    }

    /// Returns the limit on a query's groups, distinct values and rows to sort.
    func capacity(for plan: QueryPlan) -> Int {
        let values = plan.fields.count + plan.groups.count + plan.aggregates.count + plan.order.count
        return plan.isGrouped && values <= Self.narrowGroupValues ? narrowGroups : groups
    }

    /// For a query whose caller waits for the result.
    package static let interactive = QueryLimits(rows: 1_000, groups: 10_000, narrowGroups: 50_000)
    /// For a report in CSV or JSON. A spreadsheet holds about this many rows.
    package static let report = QueryLimits(rows: 1_000_000, groups: 100_000)
    package static let pdf = QueryLimits(rows: 10_000, groups: 100_000)
}
