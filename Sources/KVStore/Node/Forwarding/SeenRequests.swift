import Raft

/// Deduplicates requests from other nodes, so that each is executed at most once. A late duplicate must not retry a
/// transaction that was already refused.
///
///     request numbers of one incarnation        … too old │ ■■□■■■■■□■■ │ not seen yet …
///                                                          └ window ───┘ newest
struct SeenRequests {
    /// The maximum distance behind the newest request number that is still accepted.
    static let window: UInt64 = 1 << 16
    /// The number of incarnations tracked per node.
    private static let maxIncarnations = 4

    private struct Incarnation {
        let node: NodeID
        let incarnation: UInt64
        var newest: UInt64 = 0
        var bits = [UInt64](repeating: 0, count: Int(SeenRequests.window / 64))
    }

    /// Oldest first.
    private var known: [Incarnation] = []

    /// Records a request. Returns false if it is a duplicate or older than the window.
    mutating func note(_ number: UInt64, from node: NodeID, incarnation: UInt64) -> Bool {
        let index = known.firstIndex { $0.node == node && $0.incarnation == incarnation } ?? add(node, incarnation)
        let newest = known[index].newest
        // Compare by subtraction to avoid overflow: the peer may send any number up to `UInt64.max`.
        guard number > 0, number > newest || newest - number < Self.window else { return false }
        if number > newest {
            for passed in (max(newest + 1, number &- min(number, Self.window - 1)))...number {
                set(index, passed, false)
            }
            known[index].newest = number
        } else if isSet(index, number) {
            return false
        }
        set(index, number, true)
        return true
    }

    private mutating func add(_ node: NodeID, _ incarnation: UInt64) -> Int {
        let own = known.indices.filter { known[$0].node == node }
        if own.count == Self.maxIncarnations { known.remove(at: own[0]) }
        known.append(Incarnation(node: node, incarnation: incarnation))
        return known.count - 1
    }

    private func isSet(_ index: Int, _ number: UInt64) -> Bool {
        let bit = number % Self.window
        return known[index].bits[Int(bit / 64)] & (1 << (bit % 64)) != 0
    }

    private mutating func set(_ index: Int, _ number: UInt64, _ value: Bool) {
        let bit = number % Self.window
        if value {
            known[index].bits[Int(bit / 64)] |= 1 << (bit % 64)
        } else {
            known[index].bits[Int(bit / 64)] &= ~(1 << (bit % 64))
        }
    }
}
