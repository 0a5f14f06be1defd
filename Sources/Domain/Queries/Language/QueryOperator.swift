import DomainCore

/// Arithmetic on whole numbers and on minor units of money.
enum QueryOperator: String, Hashable, Sendable {
    case add = "+"
    case subtract = "-"
    case multiply = "*"
    case divide = "/"
    case remainder = "%"

    /// Whether a number beside money is a factor or a divisor, rather than an amount.
    var scales: Bool { self == .multiply || self == .divide }

    /// Returns the type of the result, or nil if the operation has no meaning.
    func type(_ left: QueryType, _ right: QueryType) -> QueryType? {
        switch (left, self, right) {
        case (.integer, _, .integer), (.money, .divide, .money): .integer
        case (.money, .multiply, .money), (.integer, .divide, .money): nil
        case (.money, _, .money), (.money, _, .integer), (.integer, _, .money): .money
        default: nil
        }
    }

    /// As in SQLite, division rounds toward zero, and division by zero gives null.
    ///
    /// Two amounts have the same currency, because they come from one row or from one group with one currency.
    func apply(_ left: QueryValue, _ right: QueryValue) throws(QueryLimitError) -> QueryValue {
        if left.isNull || right.isNull { return .null }
        let a = Int128(left.number)
        let b = Int128(right.number)
        if b == 0, self == .divide || self == .remainder { return .null }
        let exact =
            switch self {
            case .add: a + b
            case .subtract: a - b
            case .multiply: a * b
            case .divide: a / b
            case .remainder: a % b
            }
        guard let result = Int64(exactly: exact) else { throw .sumTooLarge }
        switch (left, right) {
        case (.money, .money) where self == .divide: return .integer(result)
        case (.money(let money), _), (_, .money(let money)): return .money(Money(result, money.currency))
        default: return .integer(result)
        }
    }
}
