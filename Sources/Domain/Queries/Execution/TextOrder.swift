import DomainCore
import KVStore

/// How `order by` sorts text.
enum TextOrder: Hashable, Sendable {
    case codePoints
    /// Ignores case and accents. Code points break ties, so that equal texts stay together.
    case alphabetical

    /// Returns a value that ``QueryValue/compare(to:)`` sorts in this order.
    func sortKey(for value: QueryValue) -> QueryValue {
        guard self == .alphabetical, case .text(let text) = value else { return value }
        return .text(text.searchable + "\0" + text)
    }
}

extension FeatureLevel {
    /// The level from which `order by` sorts text as ``TextOrder/alphabetical``.
    static let alphabeticalOrder: FeatureLevel = 7
}
