import API
import KVStore
import Raft

/// A snapshot of the cluster's nodes and replicas, and what it means to an operator.
struct MembersView: Sendable {
    let topology: Topology
    private let silent: [NodeID]
    private let damaged: [NodeID: [PartitionID]]
    private let refusals: [NodeID: NodeRefusal]
    private let bytes: [PartitionID: Int]

    /// Returns nil if the cluster has no records of its nodes yet.
    init?(_ loop: StoreLoop) {
        guard let topology = loop.topology else { return nil }
        let nodes = [loop.node] + loop.peers
        self.topology = topology
        silent = loop.store.silentNodes
        damaged = nodes.reduce(into: [:]) { $0[$1] = loop.damagedPartitions(of: $1) }
        refusals = nodes.reduce(into: [:]) { $0[$1] = loop.refusal(of: $1) }
        bytes = topology.groups.reduce(into: [:]) { $0[$1.partition] = loop.leadership(of: $1.partition)?.bytes }
    }

    /// The partitions with fewer working voters than they should have.
    var underreplicated: [PartitionID] {
        let staying = topology.nodes.count(where: \.isStaying)
        let possible = min(topology.replicationFactor, staying % 2 == 0 ? staying - 1 : staying)
        return topology.groups.filter { group in
            let working = group.members.count { member in
                member.role == .voter && member.goal != .absent && !silent.contains(member.id.node)
                    && damaged[member.id.node]?.contains(group.partition) != true
            }
            return working < max(possible, group.members.count { $0.goal == .voter })
        }.map(\.partition)
    }

    /// One line for each thing that is under way or wrong.
    var underWay: [String] {
        var lines = topology.nodes.flatMap(lines(about:))
        lines += topology.groups.compactMap(move(of:))
        if let change = topology.change { lines.append(line(about: change)) }
        let moving = topology.groups.filter { group in
            group.source == nil && group.members.contains { ($0.goal == .voter) != ($0.role == .voter) }
        }
        if !moving.isEmpty { lines.append("votes are moving in \(Self.text(moving.map(\.partition)))") }
        let short = underreplicated
        if !short.isEmpty { lines.append("too few working voters in \(Self.text(short))") }
        return lines
    }

    private func line(about change: PartitionChange) -> String {
        let left = change.left.id
        let right = change.right.id
        guard !topology.isAbandoningChange else {
            return "partition \(left) abandoning: its \(change.kind) with partition \(right)"
        }
        switch change.kind {
        case .split:
            let step = topology.group(right) == nil ? "copying the rows of" : "starting"
            return "partition \(left) splitting: \(step) partition \(right)"
        case .merge: return "partition \(left) merging: copying the rows of partition \(right)"
        }
    }

    private func move(of group: GroupRecord) -> String? {
        guard let source = group.source else { return nil }
        let target = group.members.last { $0.id > source && $0.goal != .absent && $0.role != .voter }
        let way =
            target.map { "moving from node \(source.node) to node \($0.id.node)" } ?? "leaving node \(source.node)"
        return "partition \(group.partition) \(way): \((bytes[group.partition] ?? 0) >> 20) MiB"
    }

    private func lines(about node: NodeRecord) -> [String] {
        let groups = topology.groups.filter { $0.member(on: node.id) != nil }
        let members = groups.compactMap { $0.member(on: node.id) }
        let total = members.count { $0.goal != .absent }
        // Moves have lines of their own.
        let missing = zip(groups, members).filter { $0.source == nil && $1.goal != .absent && $1.role == .absent }
        let left = missing.reduce(0) { $0 + (bytes[$1.0.partition] ?? 0) } >> 20
        let progress = "\(total - missing.count) of \(total) replicas, \(left) MiB left"
        var lines: [String] = []
        switch node.state {
        case .joining where node.disk == nil:
            lines.append("node \(node.id) joining: not started yet; to give it up, decommission it")
        case .joining: lines.append("node \(node.id) joining: \(progress)")
        case .up where !missing.isEmpty: lines.append("node \(node.id) rebuilding: \(progress)")
        case .leaving: lines.append("node \(node.id) leaving: \(members.count) replicas left")
        case .gone where !members.isEmpty:
            lines.append(
                "node \(node.id) gone: still a member of \(members.count) of \(topology.groups.count) partitions"
            )
        case .up, .gone: break
        }
        if let partitions = damaged[node.id], !partitions.isEmpty {
            lines.append("node \(node.id) damaged: \(Self.text(partitions))")
        }
        if let refusal = refusals[node.id] { lines.append("node \(node.id) refused: \(refusal.advice(for: node.id))") }
        return lines
    }

    /// Keeps requests away from a node that is not yet or no longer a full member.
    func readiness(of node: NodeID) -> [ReadinessCheck] {
        guard let record = topology.node(node), record.state != .up else { return [] }
        return [ReadinessCheck("membership", holds: false, detail: lines(about: record).first ?? "")]
    }

    private static func text(_ partitions: [PartitionID]) -> String {
        if partitions.count > 8 { return "\(partitions.count) partitions" }
        return (partitions.count == 1 ? "partition " : "partitions ")
            + partitions.map { "\($0)" }.joined(separator: ", ")
    }
}
