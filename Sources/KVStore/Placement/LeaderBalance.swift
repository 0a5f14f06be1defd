internal import Raft

/// Decides which leaderships a node transfers, so that all nodes lead about equally many partitions.
///
///     leads    9  8  0  ──▶  5  8  4  ──▶  5  6  6       the first gives 4 to the third, then the second gives it 2
///
/// Each node decides independently from its own view. The node with the most leaderships (on a tie, the lowest id)
/// transfers to the node with the fewest. It moves at most half the difference, so the sum of squares falls with every
/// step, and it stops when no two nodes differ by more than one. This converges as long as the nodes' views agree, so a
/// node acts only after its view has been stable for a while. Failed transfers are retried with exponential backoff.
///
/// Domain partitions carry most of the load, so they are balanced first. Then only the other partitions move, until the
/// totals are even. That is always possible: a node that leads two more in total leads at least one more of the others.
struct LeaderBalance {
    /// One node's view of the cluster.
    struct View: Hashable {
        /// The local node.
        let node: NodeID
        /// All nodes, in ascending order.
        let members: [Member]
        /// All partitions, in ascending order.
        let partitions: [Partition]

        struct Member: Hashable {
            let id: NodeID
            /// Whether the node is reachable and is not draining, shutting down or short of disk space.
            let mayLead: Bool
        }

        struct Partition: Hashable {
            let id: PartitionID
            /// Nil if no leader is known or a transfer is in progress.
            let leader: NodeID?
            /// The followers that could take over immediately. Known only to the leader.
            let successors: [NodeID]
            /// Whether the partition contains domain keys.
            var hasDomainKeys = false
            /// The nodes that vote in the partition; nil if all do.
            var voters: [NodeID]?
        }
    }

    struct Transfer: Hashable {
        let partition: PartitionID
        let target: NodeID
    }

    private let calmTicks: Int
    private var members: [View.Member] = []
    private var leaders: [NodeID?] = []
    private var calmSince = 0
    private var requested: [Transfer] = []
    /// The number of consecutive rounds in which no requested transfer succeeded.
    private var failures = 0

    /// The maximum number of times the backoff doubles.
    private static let maxDoublings = 5
    /// The limit on transfers per round: `least`, or one `part`th of all partitions if that is more.
    private static let batchLimit = (least: 4, part: 16)

    init(calmTicks: Int) { self.calmTicks = calmTicks }

    /// Returns the transfers to start now.
    mutating func decide(_ view: View, at tick: Int) -> [Transfer] {
        let leaders = view.partitions.map(\.leader)
        if leaders != self.leaders || view.members != members {
            self.leaders = leaders
            members = view.members
            calmSince = tick
        }
        guard tick - calmSince >= calmTicks else { return [] }
        noteFailures(view)
        guard tick - calmSince >= calmTicks << min(failures, Self.maxDoublings) else { return [] }
        let transfers = transfers(view)
        if transfers.isEmpty { return [] }
        requested = transfers
        calmSince = tick
        return transfers
    }

    private mutating func noteFailures(_ view: View) {
        if requested.isEmpty { return }
        let hasFailed = requested.allSatisfy { requested in
            view.partitions.contains { $0.id == requested.partition && $0.leader == view.node }
        }
        failures = hasFailed ? failures + 1 : 0
        requested = []
    }

    private func transfers(_ view: View) -> [Transfer] {
        let eligible = view.members.filter(\.mayLead).map(\.id)
        // An ineligible leader is either dead or about to transfer its leadership. Wait for that first.
        guard view.partitions.allSatisfy({ $0.leader.map(eligible.contains) ?? false }) else { return [] }
        let domainPartitions = view.partitions.filter(\.hasDomainKeys)
        let first = transfers(view, among: eligible, counting: domainPartitions, moving: domainPartitions)
        if !first.isEmpty { return first }
        let others = view.partitions.filter { !$0.hasDomainKeys }
        return transfers(view, among: eligible, counting: view.partitions, moving: others)
    }

    private func transfers(
        _ view: View,
        among eligible: [NodeID],
        counting counted: [View.Partition],
        moving movable: [View.Partition]
    ) -> [Transfer] {
        let counts = eligible.map { node in counted.count { $0.leader == node } }
        // A node that shares no partition with a much less busy one must not hold up the others.
        let giver = counts.indices.sorted { (counts[$1], $0) < (counts[$0], $1) }.first { giver in
            let takers = counts.indices.filter { counts[giver] - counts[$0] >= 2 }.map { eligible[$0] }
            return !takers.isEmpty
                && movable.contains {
                    $0.leader == eligible[giver] && $0.voters?.contains(where: takers.contains) != false
                }
        }
        guard let giver, eligible[giver] == view.node else { return [] }
        let most = counts[giver]
        let own = movable.filter { $0.leader == view.node }
        for taker in counts.indices.sorted(by: { (counts[$0], $0) < (counts[$1], $1) }) {
            guard most - counts[taker] >= 2 else { return [] }
            let batchLimit = max(Self.batchLimit.least, view.partitions.count / Self.batchLimit.part)
            let transfers = transfers(of: own, to: eligible[taker], min((most - counts[taker]) / 2, batchLimit))
            if !transfers.isEmpty { return transfers }
        }
        return []
    }

    /// Picks the meta partition last, because every node depends on it. The choice rotates after each failure.
    private func transfers(of own: [View.Partition], to target: NodeID, _ limit: Int) -> [Transfer] {
        let candidates = own.reversed().filter { $0.successors.contains(target) }
        guard !candidates.isEmpty else { return [] }
        return (0..<min(limit, candidates.count)).map { index in
            Transfer(partition: candidates[(index + failures) % candidates.count].id, target: target)
        }
    }
}
