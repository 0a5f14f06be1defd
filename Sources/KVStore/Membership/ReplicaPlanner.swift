import Raft

/// The measured sizes and loads that placement depends on. Its dictionaries are never iterated.
struct ClusterUsage {
    var partitionBytes: [PartitionID: Int] = [:]
    var freeBytes: [NodeID: Int] = [:]
    var loads: [PartitionID: PartitionLoad] = [:]
}

/// Chooses the nodes that hold each partition, other than the meta partition.
///
///     add a learner ──▶ it catches up ──▶ it takes the vote of the source ──▶ the source is surplus, and leaves
///
/// It only adds learners, names sources and removes learners. The votes move by the rules of ``Topology/planned(_:_:)``,
/// so no decision made here can cost a group its majority.
struct ReplicaPlanner {
    /// A node, with the replicas that it will have once the moves under way have ended.
    private struct Host {
        let record: NodeRecord
        let health: NodeHealth
        /// Equal for the nodes of one zone. A node without a zone has its own.
        let zone: Int
        var bytes = 0
        /// The sum of the request rates. Every replica stores and applies the writes.
        var load = 0
        var freeBytes: Int?
        var arriving = 0
        var departing = 0

        mutating func reserve(_ bytes: Int) { freeBytes? -= bytes }

        /// Whether a share of the space that the node has for replicas would still be free after `bytes` more.
        func keeps(percentFree: Int, after bytes: Int = 0) -> Bool {
            freeBytes.map { ($0 - bytes) * 100 >= ($0 + self.bytes) * percentFree } ?? true
        }
    }

    private var hosts: [Host] = []
    /// Never iterated.
    private var positions: [NodeID: Int] = [:]
    private let usage: ClusterUsage
    private let replicas: Int
    /// Whether every node must hold every partition.
    private let isSmall: Bool
    /// False while a node with replicas is down, draining or damaged, or a size is unknown.
    private(set) var mayRebalance = true

    /// Added to each partition's size, so that empty ones are spread too.
    private static let baseBytes = 256 << 10
    /// The limit on replicas that move to a node, and away from it, to even out the cluster.
    private static let concurrentMoves = 2
    /// A node with less free space gets no replica, and gives some away.
    private static let minPercentFree = 10
    /// A move that only evens out the cluster leaves this much, so that it is not undone for lack of space.
    private static let safePercentFree = 20
    /// A difference of this share of the mean size is left alone, because sizes are estimates.
    private static let toleratedPercent = 2

    init(_ topology: Topology, _ health: [NodeID: NodeHealth], _ usage: ClusterUsage) {
        self.usage = usage
        replicas = topology.replicationFactor
        let present = topology.nodes.filter { $0.state != .gone }
        isSmall = present.count { $0.isStaying && $0.disk != nil } <= replicas
        for (position, record) in present.enumerated() {
            let zone = present.firstIndex { !$0.location.zone.isEmpty && $0.location.zone == record.location.zone }
            positions[record.id] = position
            hosts.append(
                Host(
                    record: record,
                    health: health[record.id] ?? NodeHealth(),
                    zone: zone ?? position,
                    freeBytes: usage.freeBytes[record.id]
                )
            )
        }
        for group in topology.groups where group.partition != StoreLoop.metaPartition {
            if usage.partitionBytes[group.partition] == nil { mayRebalance = false }
            for member in group.members {
                guard let host = positions[member.id.node] else { continue }
                if !hosts[host].health.isAvailable, !hosts[host].health.isFull { mayRebalance = false }
                if member.id == group.source {
                    depart(group, from: host)
                } else if member.goal != .absent {
                    hosts[host].bytes += weight(of: group)
                    hosts[host].load += load(of: group).rate
                    if member.role != .voter { hosts[host].arriving += 1 }
                    if member.role == .absent { hosts[host].reserve(usage.partitionBytes[group.partition] ?? 0) }
                }
            }
        }
    }

    private func bytes(of group: GroupRecord) -> Int { usage.partitionBytes[group.partition] ?? 0 }

    private func weight(of group: GroupRecord) -> Int { bytes(of: group) + Self.baseBytes }

    private func load(of group: GroupRecord) -> PartitionLoad { usage.loads[group.partition] ?? PartitionLoad() }

    // MARK: Repair

    /// Adds the learners that a group needs to get all its replicas, and removes those that it no longer needs.
    mutating func repair(_ group: inout GroupRecord) {
        if let source = group.source {
            // A move ends with its source, and is given up if its learner will not catch up.
            let hasEnded = !group.members.contains { $0.id == source && $0.goal != .absent }
            let others = group.members.filter { $0.id != source && lasts($0) }
            let lacksLearner = group.isHandingOverVote && !others.contains { $0.goal == .learner }
            if hasEnded || lacksLearner || others.count < replicas { group.source = nil }
        }
        let lasting = group.members.filter { $0.id != group.source && lasts($0) }
        var holders = lasting.compactMap { positions[$0.id.node] }
        while holders.count < replicas, let target = target(for: group, beside: holders) {
            arrive(&group, at: target)
            holders.append(target)
        }
        // A group with a surplus voter has enough votes without the source, but its move still needs the learner.
        guard !group.isHandingOverVote else { return }
        guard lasting.count(where: { $0.goal == .voter && $0.role == .voter }) >= replicas else { return }
        for member in group.members where member.goal == .learner && member.role != .voter {
            group.setGoal(.absent, of: member.id)
        }
    }

    /// Whether a replica has its data or can be expected to get it, on a node that stays.
    private func lasts(_ member: GroupRecord.Member) -> Bool {
        guard member.goal != .absent, let host = positions[member.id.node].map({ hosts[$0] }) else { return false }
        return host.record.isStaying && !host.health.isDead && !(host.health.isFull && member.role != .voter)
    }

    private func target(for group: GroupRecord, beside holders: [Int]) -> Int? {
        hosts.indices.filter { index in
            // A number belongs to one disk before it has a replica, so no second disk can create the same one.
            let host = hosts[index]
            guard host.record.isStaying, host.record.disk != nil, group.member(on: host.record.id) == nil else {
                return false
            }
            return isSmall
                || (host.health.isAvailable && host.keeps(percentFree: Self.minPercentFree, after: bytes(of: group)))
        }.map { (sharingZone(with: $0, holders), hosts[$0].bytes, $0) }.min(by: <)?.2
    }

    private func sharingZone(with host: Int, _ others: [Int]) -> Int {
        others.count { $0 != host && hosts[$0].zone == hosts[host].zone }
    }

    private mutating func arrive(_ group: inout GroupRecord, at host: Int) {
        group.addLearner(on: hosts[host].record.id)
        hosts[host].bytes += weight(of: group)
        hosts[host].load += load(of: group).rate
        hosts[host].reserve(bytes(of: group))
        hosts[host].arriving += 1
    }

    private mutating func depart(_ group: GroupRecord, from host: Int) {
        hosts[host].reserve(-bytes(of: group))
        hosts[host].departing += 1
    }

    // MARK: Rebalancing

    private struct Move {
        let group: Int
        let source: Int
        let target: Int
        /// Compared in this order: more zones, relief for a disk that is nearly full, more even loads and sizes.
        let gain: (zones: Int, relief: Int, load: Double, size: Double)
    }

    /// Starts the moves that improve the cluster most, as far as the nodes have capacity for them.
    mutating func rebalance(_ groups: inout [GroupRecord]) {
        var settled: [(group: Int, holders: [Int])] = []
        for (index, group) in groups.enumerated() where group.partition != StoreLoop.metaPartition {
            let holders = group.members.compactMap { positions[$0.id.node] }
            guard group.isSteady, group.members.allSatisfy({ $0.goal == .voter && lasts($0) }) else { continue }
            if holders.count == replicas {
                settled.append((index, holders))
            } else if holders.count > replicas {
                trim(&groups[index], holders)
            }
        }
        while let move = bestMove(settled, groups) {
            groups[move.group].source = groups[move.group].member(on: hosts[move.source].record.id)?.id
            hosts[move.source].bytes -= weight(of: groups[move.group])
            hosts[move.source].load -= load(of: groups[move.group]).rate
            depart(groups[move.group], from: move.source)
            arrive(&groups[move.group], at: move.target)
            settled.removeAll { $0.group == move.group }
        }
    }

    /// Takes one vote from a group that has too many, as those of a cluster that began with four nodes do.
    private mutating func trim(_ group: inout GroupRecord, _ holders: [Int]) {
        let unpinned = holders.filter { group.member(on: hosts[$0].record.id)?.id != group.pinned }
        guard let host = unpinned.map({ (sharingZone(with: $0, holders), hosts[$0].bytes, $0) }).max(by: <)?.2,
            let member = group.member(on: hosts[host].record.id)
        else { return }
        group.setGoal(.learner, of: member.id)
        group.source = member.id
        hosts[host].bytes -= weight(of: group)
        hosts[host].load -= load(of: group).rate
    }

    private func bestMove(_ settled: [(group: Int, holders: [Int])], _ groups: [GroupRecord]) -> Move? {
        let targets = hosts.indices.filter {
            hosts[$0].record.state == .up && hosts[$0].health.isAvailable && hosts[$0].arriving < Self.concurrentMoves
        }
        let tolerance = hosts.reduce(0) { $0 + $1.bytes } / max(1, hosts.count) * Self.toleratedPercent / 100
        var best: Move?
        for (index, holders) in settled {
            let group = groups[index]
            let bytes = bytes(of: group)
            let weight = weight(of: group)
            let load = load(of: group)
            for source in holders where hosts[source].departing < Self.concurrentMoves {
                let crowding = sharingZone(with: source, holders)
                let needsRelief = bytes > 0 && !hosts[source].keeps(percentFree: Self.minPercentFree)
                let isPinned = group.pinned != nil && group.member(on: hosts[source].record.id)?.id == group.pinned
                for target in targets where !holders.contains(target) {
                    let excess = hosts[source].bytes - hosts[target].bytes - weight
                    let from = hosts[source].load
                    let to = hosts[target].load
                    let loadGain = load.gain(from: from, to: to)
                    let evensSizes = excess > tolerance + weight / 8 && load.allowsMove(from: from, to: to)
                    let isUneven = !isPinned && (loadGain > 0 || evensSizes)
                    guard crowding > 0 || needsRelief || isUneven else { continue }
                    let zones = crowding - holders.count { $0 != source && hosts[$0].zone == hosts[target].zone }
                    guard zones > 0 || (zones == 0 && (needsRelief || isUneven)),
                        hosts[target].keeps(percentFree: Self.safePercentFree, after: bytes)
                    else { continue }
                    let gain = (zones, needsRelief ? 1 : 0, loadGain, Double(excess) * Double(weight))
                    if best.map({ gain > $0.gain }) ?? true {
                        best = Move(group: index, source: source, target: target, gain: gain)
                    }
                }
            }
        }
        return best
    }
}
