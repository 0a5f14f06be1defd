import DomainCalendar

/// A query that has been parsed and checked. It depends on no organization, period or time zone.
///
///     text ─▶ QueryLexer ─▶ QueryParser ─▶ QueryChecker ─▶ QueryPlan ─▶ QueryRun ─▶ QueryEncoder
package struct QueryPlan: Sendable {
    /// The maximum length of a query, in Unicode code points.
    package static let maxCharacters = 4_000
    /// The most conditions in `where` and `having` together.
    package static let maxTests = 50
    /// Bounds the depth of an expression, and the work for a row.
    static let maxOperators = 100
    static let maxWarnings = 10
    /// Bounds the size of a row. It also limits the aggregates, the grouped values and the sort keys.
    package static let maxItems = 100

    package let text: String
    package let table: QueryTable
    /// The columns of the result.
    package internal(set) var columns: [QueryColumn] = []
    /// The warnings that hold for any period.
    package internal(set) var warnings: [QueryWarning] = []

    /// The columns that are read from the table. A *source row* has their values in this order.
    var fields: [QueryField] = []
    var filter: Test?
    /// One for each of ``columns``.
    var items: [Expression] = []
    var groups: [Expression] = []
    var having: Test?
    /// The aggregates of all clauses, each once.
    var aggregates: [Aggregate] = []
    var order: [SortKey] = []
    /// Whether equal rows are dropped after grouping. `distinct` without aggregates is planned as grouping.
    var dropsDuplicates = false
    var limit: Int?
    var offset = 0
    /// Whether the query refers to `:from`. ``usesTo`` is the same for `:to`.
    var usesFrom = false
    var usesTo = false
    /// Whether the query has a number that shows its unit: `12.50` or `minor(1250)`.
    var hasUnits = false
    /// The offsets of the numbers beside money that show no unit. Only a stored query has any.
    var bareNumbers: Set<Range<Int>> = []
    /// The texts that the query expects the column `event` to equal, or to differ from.
    var eventNames: [String] = []

    var isGrouped: Bool { !groups.isEmpty || !aggregates.isEmpty || having != nil }

    enum Expression: Hashable, Sendable {
        /// An index into a source row.
        case field(Int)
        /// An index into ``QueryPlan/aggregates``.
        case aggregate(Int)
        case literal(Literal)
        indirect case period(QueryPeriod, Expression)
        indirect case arithmetic(Expression, QueryOperator, Expression)

        /// Returns whether rows that agree on `known` also agree on this expression.
        func isDetermined(by known: [Expression]) -> Bool {
            if known.contains(self) { return true }
            return switch self {
            case .field, .aggregate: false
            case .literal: true
            case .period(_, let time): time.isDetermined(by: known)
            case .arithmetic(let left, _, let right): left.isDetermined(by: known) && right.isDetermined(by: known)
            }
        }
    }

    struct Aggregate: Hashable, Sendable {
        let function: QueryAggregate
        let argument: Expression
        let isDistinct: Bool
    }

    struct SortKey: Sendable {
        let expression: Expression
        let isDescending: Bool
        let hasNullsFirst: Bool
    }

    indirect enum Test: Sendable {
        /// If only one side is a literal, it is the second.
        case compare(Expression, QueryComparison, Expression)
        case isLike(Expression, LikePattern)
        case isAmong(Expression, [Literal])
        /// The bytes are those of the folded text.
        case contains(Expression, [UInt8])
        case isNull(Expression)
        case not(Test)
        case all([Test])
        case any([Test])
    }

    enum Literal: Hashable, Sendable {
        case value(QueryValue)
        case amount(MajorAmount)
        case localTime(LocalDateTime, seconds: Int)
        case from
        case to
    }

    /// Where a query's text comes from.
    enum Origin {
        case user
        /// A record, which an earlier release may have written.
        case stored
    }

    /// - Throws: The first syntax error if there is one, or else the first error of another kind.
    package init(_ text: String) throws(QueryError) { try self.init(text, origin: .user) }

    init(_ text: String, origin: Origin) throws(QueryError) {
        var parser = try QueryParser(text)
        let syntax = try parser.query()
        self = try QueryChecker(syntax, text: text, origin: origin).check()
    }

    init(_ text: String, table: QueryTable) {
        self.text = text
        self.table = table
    }
}
