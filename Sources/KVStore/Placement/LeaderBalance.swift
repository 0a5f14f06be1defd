import Raft

/// Decides which leaderships a node transfers, so that all nodes serve about equally many requests and partitions.
///
///     leads    9  8  0  ──▶  5  8  4  ──▶  5  6  6       the first gives 4 to the third, then the second gives it 2
///
/// Each node decides independently from its own view. The node with the most leaderships (on a tie, the lowest id)
/// transfers to the node with the fewest. It moves at most half the difference, so the sum of squares falls with every
/// step, and it stops when no two nodes differ by more than one. This converges as long as the nodes' views agree, so a
/// node acts only after its view has been stable for a while. Failed transfers are retried with exponential backoff.
///
/// Busy partitions are spread first, one at a time and by their ``PartitionLoad``, which the counts must then respect.
///
/// Domain partitions will carry most of the load, so they are counted first. Then only the other partitions move, until the
/// totals are even. That is always possible: a node that leads two more in total leads at least one more of the others.
///
/// One leader for all partitions would save a few messages. But all jobs would then run on that node, which delays
/// receipts, and its failure would interrupt every partition.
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
            var load = PartitionLoad()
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
        if let transfer = transferByLoad(view, among: eligible) { return [transfer] }
        let domainPartitions = view.partitions.filter(\.hasDomainKeys)
        let first = transfers(view, among: eligible, counting: domainPartitions, moving: domainPartitions)
        if !first.isEmpty { return first }
        let others = view.partitions.filter { !$0.hasDomainKeys }
        return transfers(view, among: eligible, counting: view.partitions, moving: others)
    }

    /// Returns the best transfer in the cluster if it is this node's, so that two nodes do not pick the same target.
    private func transferByLoad(_ view: View, among eligible: [NodeID]) -> Transfer? {
        let loads = view.loads(of: eligible)
        var best: (gain: Double, leader: NodeID, transfer: Transfer)?
        for partition in view.partitions where partition.load.isBusy {
            guard let leader = partition.leader, let giver = eligible.firstIndex(of: leader) else { continue }
            let targets = leader == view.node ? partition.successors : partition.voters ?? eligible
            for (taker, target) in eligible.enumerated() where targets.contains(target) {
                let gain = partition.load.gain(from: loads[giver], to: loads[taker])
                if gain > best?.gain ?? 0 { best = (gain, leader, Transfer(partition: partition.id, target: target)) }
            }
        }
        return best?.leader == view.node ? best?.transfer : nil
    }

    private func transfers(
        _ view: View,
        among eligible: [NodeID],
        counting counted: [View.Partition],
        moving movable: [View.Partition]
    ) -> [Transfer] {
        let counts = eligible.map { node in counted.count { $0.leader == node } }
        let loads = view.loads(of: eligible)
        // A node that shares no partition with a much less busy one must not hold up the others.
        let giver = counts.indices.sorted { (counts[$1], $0) < (counts[$0], $1) }.first { giver in
            counts.indices.contains { taker in
                guard counts[giver] - counts[taker] >= 2 else { return false }
                return movable.contains {
                    $0.leader == eligible[giver] && $0.voters?.contains(eligible[taker]) != false
                        && $0.load.allowsMove(from: loads[giver], to: loads[taker])
                }
            }
        }
        guard let giver, eligible[giver] == view.node else { return [] }
        let most = counts[giver]
        let own = movable.filter { $0.leader == view.node }
        for taker in counts.indices.sorted(by: { (counts[$0], $0) < (counts[$1], $1) }) {
            guard most - counts[taker] >= 2 else { return [] }
            let batchLimit = max(Self.batchLimit.least, view.partitions.count / Self.batchLimit.part)
            let limit = min((most - counts[taker]) / 2, batchLimit)
            var transfers: [Transfer] = []
            var moved = 0
            for partition in candidates(among: own, for: eligible[taker]) where transfers.count < limit {
                guard partition.load.allowsMove(from: loads[giver] - moved, to: loads[taker] + moved) else { continue }
                moved += partition.load.rate
                transfers.append(Transfer(partition: partition.id, target: eligible[taker]))
            }
            if !transfers.isEmpty { return transfers }
        }
        return []
    }

    /// Puts the meta partition last, because every node depends on it. The order rotates after each failure.
    private func candidates(among own: [View.Partition], for target: NodeID) -> [View.Partition] {
        let candidates = own.reversed().filter { $0.successors.contains(target) }
        return candidates.indices.map { candidates[($0 + failures) % candidates.count] }
    }
}

extension LeaderBalance.View {
    fileprivate func loads(of nodes: [NodeID]) -> [Int] {
        let loaded = partitions.filter { $0.load.rate > 0 }
        return nodes.map { node in loaded.reduce(0) { $0 + ($1.leader == node ? $1.load.rate : 0) } }
    }
}
