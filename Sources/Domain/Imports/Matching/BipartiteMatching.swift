/// A bipartite matching of rows and gifts, by augmenting paths (Kuhn). A matched row stays matched, though perhaps to
/// another gift.
struct BipartiteMatching {
    /// Bounds the search among a donor's equal gifts.
    private static let maxSteps = 64

    /// The ids of the gifts that each row may match, the preferred one first.
    private let options: [[UInt64]]
    private var fixed: Set<Int> = []
    /// The row of each gift.
    private(set) var rows: [UInt64: Int] = [:]

    init(_ options: [[UInt64]]) { self.options = options }

    /// - Parameter isFixed: Whether the row keeps the gift that it gets.
    mutating func add(_ row: Int, isFixed: Bool) {
        var visited: Set<UInt64> = []
        if place(row, &visited), isFixed { fixed.insert(row) }
    }

    private mutating func place(_ row: Int, _ visited: inout Set<UInt64>) -> Bool {
        if let free = options[row].first(where: { rows[$0] == nil }) {
            rows[free] = row
            return true
        }
        for gift in options[row] where visited.count < Self.maxSteps && visited.insert(gift).inserted {
            guard let holder = rows[gift], !fixed.contains(holder), place(holder, &visited) else { continue }
            rows[gift] = row
            return true
        }
        return false
    }
}
