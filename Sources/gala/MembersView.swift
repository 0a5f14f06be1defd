import API
import KVStore
import Raft

/// A snapshot of the cluster's nodes and replicas, and what it means to an operator.
struct MembersView: Sendable {
    let topology: Topology
    private let silent: [NodeID]
    private let damaged: [NodeID: [PartitionID]]
    private let refusals: [NodeID: NodeRefusal]

    /// Returns nil if the cluster has no records of its nodes yet.
    init?(_ loop: StoreLoop) {
        guard let topology = loop.topology else { return nil }
        let nodes = [loop.node] + loop.peers
        self.topology = topology
        silent = loop.store.silentNodes
        damaged = nodes.reduce(into: [:]) { $0[$1] = loop.damagedPartitions(of: $1) }
        refusals = nodes.reduce(into: [:]) { $0[$1] = loop.refusal(of: $1) }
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
        let moving = topology.groups.filter { $0.members.contains { ($0.goal == .voter) != ($0.role == .voter) } }
        if !moving.isEmpty { lines.append("votes are moving in \(Self.text(moving.map(\.partition)))") }
        let short = underreplicated
        if !short.isEmpty { lines.append("too few working voters in \(Self.text(short))") }
        return lines
    }

    private func lines(about node: NodeRecord) -> [String] {
        let total = topology.groups.count
        let members = topology.groups.compactMap { $0.member(on: node.id) }
        let complete = members.count { $0.goal != .absent && $0.role != .absent }
        var lines: [String] = []
        switch node.state {
        case .joining where node.disk == nil:
            lines.append("node \(node.id) joining: not started yet; to give it up, decommission it")
        case .joining: lines.append("node \(node.id) joining: \(complete) of \(total) replicas")
        case .up where complete < total: lines.append("node \(node.id) rebuilding: \(complete) of \(total) replicas")
        case .leaving: lines.append("node \(node.id) leaving: \(members.count) of \(total) replicas left")
        case .gone where !members.isEmpty:
            lines.append("node \(node.id) gone: still a member of \(members.count) of \(total) partitions")
        case .up, .gone: break
        }
        if let partitions = damaged[node.id], !partitions.isEmpty {
            lines.append("node \(node.id) damaged: \(Self.text(partitions))")
        }
        if let refusal = refusals[node.id] { lines.append("node \(node.id) refused: \(refusal.advice(for: node.id))") }
        return lines
    }

    /// Keeps requests away from a node that does not hold every partition, or soon will not.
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
