package import DomainCore

/// The type of a column. Ids are text.
package enum QueryType: String, Hashable, Sendable, CaseIterable {
    case text
    case integer
    case money
    case time
    case boolean

    var isNumeric: Bool { self == .integer || self == .money }
}

/// A column of a table or of a result.
package struct QueryColumn: Hashable, Sendable {
    package let name: String
    package let type: QueryType
    /// A description for users. Empty for the columns of a result.
    package let about: String

    package init(name: String, type: QueryType, about: String = "") {
        self.name = name
        self.type = type
        self.about = about
    }
}

/// One cell of a row. Texts are equal only if their bytes are, unlike Swift's strings.
package enum QueryValue: Hashable, Sendable {
    case null
    case text(String)
    case integer(Int64)
    case money(Money)
    case time(Instant)
    case boolean(Bool)

    package static func == (a: QueryValue, b: QueryValue) -> Bool {
        switch (a, b) {
        case (.null, .null): true
        case (.text(let a), .text(let b)): a == b && a.utf8.elementsEqual(b.utf8)
        case (.integer(let a), .integer(let b)): a == b
        case (.money(let a), .money(let b)): a == b
        case (.time(let a), .time(let b)): a == b
        case (.boolean(let a), .boolean(let b)): a == b
        default: false
        }
    }
}

extension QueryValue {
    init(text: String?) { self = text.map(QueryValue.text) ?? .null }

    init(id: (some Identifier)?) { self.init(text: id?.description) }

    var isNull: Bool { if case .null = self { true } else { false } }

    /// Returns a negative number, zero or a positive number if this value sorts before, with or after another of its
    /// type. Text sorts by code points, money by minor units, and null last. `order by` first applies its
    /// ``TextOrder``.
    func compare(to other: QueryValue) -> Int {
        switch (self, other) {
        case (.null, .null): return 0
        case (.null, _): return 1
        case (_, .null): return -1
        case (.text(let a), .text(let b)): return self == other ? 0 : a.utf8.lexicographicallyPrecedes(b.utf8) ? -1 : 1
        default: return number == other.number ? 0 : number < other.number ? -1 : 1
        }
    }

    var number: Int64 {
        switch self {
        case .integer(let number): number
        case .money(let money): money.amount
        case .time(let instant): Int64(instant.milliseconds)
        case .boolean(let flag): flag ? 1 : 0
        case .null, .text: 0
        }
    }
}
