/// A query as written. Its names and types have not been checked.
struct QuerySyntax {
    var items: [Item]
    var table: QueryToken
    var isDistinct = false
    var filter: Test?
    var groups: [Value] = []
    var having: Test?
    var order: [SortKey] = []
    var limit: Int?
    var offset = 0

    struct Item {
        let value: Value
        /// The word after `as`, or else the value's text.
        let name: String
    }

    struct SortKey {
        let value: Value
        let isDescending: Bool
        let hasNullsFirst: Bool
    }

    struct Value {
        indirect enum Kind {
            /// A column, or the name of an item.
            case name
            case literal(QueryToken.Kind)
            /// `minor(…)`.
            case minorUnits(Value)
            case period(QueryPeriod, Value)
            /// `count(*)` has no argument.
            case aggregate(QueryAggregate, Value?, isDistinct: Bool)
            case arithmetic(Value, QueryOperator, Value)
        }

        let kind: Kind
        let position: QueryPosition
        let spelling: String

        var isName: Bool { if case .name = kind { true } else { false } }
        var literal: QueryToken.Kind? { if case .literal(let token) = kind { token } else { nil } }
    }

    indirect enum Test {
        case compare(Value, QueryComparison, Value)
        /// The list has only literals and `minor(…)`.
        case isAmong(Value, [Value])
        case contains(Value, String)
        case isLike(Value, String)
        case isNull(Value)
        case not(Test)
        case all([Test])
        case any([Test])
    }
}

enum QueryAggregate: String, Hashable, Sendable, CaseIterable {
    case count, sum, min, max, avg
}

enum QueryComparison: String, Hashable, Sendable {
    case equal = "="
    case notEqual = "!="
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="

    init?(symbol: String) { self.init(rawValue: symbol == "<>" ? "!=" : symbol == "==" ? "=" : symbol) }

    var isEquality: Bool { self == .equal || self == .notEqual }

    /// Whether comparing with a period's start gives the same outcome as comparing with the whole period.
    var isHalfOpenBound: Bool { self == .greaterOrEqual || self == .less }

    /// The comparison that has the same outcome with its operands swapped.
    var mirrored: QueryComparison {
        switch self {
        case .equal, .notEqual: self
        case .less: .greater
        case .lessOrEqual: .greaterOrEqual
        case .greater: .less
        case .greaterOrEqual: .lessOrEqual
        }
    }

    /// The comparison that has the opposite outcome.
    var negated: QueryComparison {
        switch self {
        case .equal: .notEqual
        case .notEqual: .equal
        case .less: .greaterOrEqual
        case .lessOrEqual: .greater
        case .greater: .lessOrEqual
        case .greaterOrEqual: .less
        }
    }

    /// - Parameter order: A result of ``QueryValue/compare(to:)``.
    func holds(for order: Int) -> Bool {
        switch self {
        case .equal: order == 0
        case .notEqual: order != 0
        case .less: order < 0
        case .lessOrEqual: order <= 0
        case .greater: order > 0
        case .greaterOrEqual: order >= 0
        }
    }
}
