/// A bipartite matching of rows and gifts, by augmenting paths (Kuhn). A matched row stays matched, though perhaps to
/// another gift.
///
/// Each gift is offered to one row only, so that confirming all matches never drops a second, equal gift.
struct BipartiteMatching {
    /// The ids of the gifts that each row may match, the preferred one first.
    private let options: [[UInt64]]
    /// The gifts that keep their rows: those of fixed rows, and those from which a search has found no free gift. No
    /// later search could find one either, because no gift becomes free again.
    private var settled: Set<UInt64> = []
    /// The row of each gift.
    private(set) var rows: [UInt64: Int] = [:]

    init(_ options: [[UInt64]]) { self.options = options }

    /// Gives a row a gift if that is possible, and moves as few other rows as possible.
    ///
    /// - Parameter isFixed: Whether the row keeps the gift that it gets.
    mutating func add(_ row: Int, isFixed: Bool) {
        // For each row that the search has reached: its gift, and the row that would take that gift.
        var steps: [Int: (gift: UInt64, taker: Int)] = [:]
        var queue = [row][...]
        while var current = queue.popFirst() {
            if var gift = options[current].first(where: { rows[$0] == nil }) {
                rows[gift] = current
                while let step = steps[current] {
                    gift = step.gift
                    current = step.taker
                    rows[gift] = current
                }
                if isFixed { settled.insert(gift) }
                return
            }
            for gift in options[current] where !settled.contains(gift) {
                guard let holder = rows[gift], steps[holder] == nil else { continue }
                steps[holder] = (gift, current)
                queue.append(holder)
            }
        }
        settled.formUnion(steps.values.map(\.gift))
    }
}
