internal import Raft

/// Decides when a node that still works may give up its data, to have it rebuilt from the other nodes.
extension StoreLoop {
    private static let rebuildSlotMilliseconds: UInt64 = 10_000
    /// The part of a slot in which a rebuild may begin. In the rest, the other nodes learn of it.
    private static let rebuildWindowMilliseconds: UInt64 = 2_000

    /// Whether every partition keeps a healthy majority without this node, and no other node decides the same now.
    package var mayDiscardData: Bool {
        guard let topology, !isEnding, isInRebuildWindow else { return false }
        return topology.groups.allSatisfy { group in
            group.keepsMajority(without: node) { isHealthy($0, in: group.partition) }
        }
    }

    private func isHealthy(_ other: NodeID, in partition: PartitionID) -> Bool {
        state(of: other) != nil && !store.silentNodes.contains(other)
            && !damagedPartitions(of: other).contains(partition)
    }

    /// Nodes that wait for the same event, such as a third node's return, would all see it at once. So each has its own
    /// time slots.
    private var isInRebuildWindow: Bool {
        let now = environment.calendar.milliseconds
        let (slot, elapsed) = now.quotientAndRemainder(dividingBy: Self.rebuildSlotMilliseconds)
        let rank = peers.count { $0 < node }
        return Int(slot) % (peers.count + 1) == rank && elapsed < Self.rebuildWindowMilliseconds
    }
}
