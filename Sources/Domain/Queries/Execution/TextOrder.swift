import DomainCore

/// How `order by` sorts text.
enum TextOrder: Hashable, Sendable {
    /// The order of a result whose cursor was stored below level 7.
    case codePoints
    /// Ignores case and accents. Code points break ties, so that equal texts stay together.
    case alphabetical

    /// Returns a value that ``QueryValue/compare(to:)`` sorts in this order.
    func sortKey(for value: QueryValue) -> QueryValue {
        guard self == .alphabetical, case .text(let text) = value else { return value }
        return .text(text.searchable + "\0" + text)
    }
}
