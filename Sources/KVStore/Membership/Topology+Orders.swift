package import Raft

/// An operator's change to the cluster's nodes. It only changes their records; the leaders then move the replicas.
///
/// Repeating an order has no further effect. A ticket is a random number that tells a repetition from another order.
package enum MembershipOrder: Hashable, Sendable {
    /// Gives a number to a new node.
    case join(NodeLocation, ticket: UInt64)
    /// Declares a node gone for good, and gives a number to a new node in its place.
    case replace(NodeID, ticket: UInt64)
    /// Moves a node's replicas away, after which it is gone.
    case decommission(NodeID)
    case cancelDecommission(NodeID)
    /// Moves a partition's replica from one node to another.
    case move(PartitionID, from: NodeID, to: NodeID)
}

/// The reason an order was not carried out.
package struct OrderFailure: Error, Hashable, Sendable {
    package let outcome: AdminOutcome

    package init(outcome: AdminOutcome) { self.outcome = outcome }

    static func refused(_ reason: String) -> OrderFailure { OrderFailure(outcome: .refused(reason)) }
}

extension Topology {
    /// Applies an order, and returns the node that it added or changed.
    ///
    /// - Parameter heard: The nodes that are known to be running.
    mutating func apply(_ order: MembershipOrder, heard: [NodeID]) throws(OrderFailure) -> NodeID {
        switch order {
        case .join(let location, let ticket):
            if let added = try added(with: ticket) { return added }
            return try add(at: location, ticket: ticket)
        case .replace(let id, let ticket):
            if let added = try added(with: ticket) { return added }
            return try replace(try index(of: id), ticket: ticket, heard: heard)
        case .decommission(let id):
            try decommission(try index(of: id))
            return id
        case .cancelDecommission(let id):
            let index = try index(of: id)
            guard nodes[index].state != .gone else { throw .refused("Node \(id) is gone. Join a new node instead.") }
            if nodes[index].state == .leaving { nodes[index].state = .joining }
            return id
        case .move(let partition, let source, let target):
            try move(partition, from: nodes[try index(of: source)], to: nodes[try index(of: target)], heard: heard)
            return target
        }
    }

    private mutating func move(
        _ partition: PartitionID,
        from source: NodeRecord,
        to target: NodeRecord,
        heard: [NodeID]
    ) throws(OrderFailure) {
        guard let index = groups.firstIndex(where: { $0.partition == partition }) else {
            throw OrderFailure(outcome: .notFound("there is no partition \(partition)"))
        }
        guard partition != StoreLoop.metaPartition else {
            throw .refused("Every node has a replica of partition \(partition), so it cannot be moved.")
        }
        let group = groups[index]
        let leaving = group.member(on: source.id)
        if let placed = group.member(on: target.id) {
            let isRepeated = placed.goal != .absent && (leaving?.goal != .voter || leaving?.id == group.source)
            if isRepeated, source.id != target.id { return }
            guard placed.goal != .absent else {
                throw .refused("Node \(target.id) is removing a replica of partition \(partition). Try again shortly.")
            }
            throw .refused("Node \(target.id) has a replica of partition \(partition) already.")
        }
        guard let leaving else { throw .refused("Node \(source.id) has no replica of partition \(partition).") }
        guard group.isSteady, group.members.allSatisfy({ $0.goal == .voter }) else {
            throw .refused("The replicas of partition \(partition) are changing. Repeat this when they have settled.")
        }
        guard target.state == .up, heard.contains(target.id) else { throw .refused("Node \(target.id) is not up.") }
        let others = group.wantedVoters.filter { $0 != leaving.id }
        guard sharingZone(with: target.id, others) <= sharingZone(with: source.id, others) else {
            throw .refused("Partition \(partition) has a replica in zone \(target.location.zone) already.")
        }
        groups[index].source = leaving.id
        groups[index].addLearner(on: target.id)
        groups[index].pinned = groups[index].member(on: target.id)?.id
    }

    private func index(of id: NodeID) throws(OrderFailure) -> Int {
        guard let index = nodes.firstIndex(where: { $0.id == id }) else {
            throw OrderFailure(outcome: .notFound("there is no node \(id)"))
        }
        return index
    }

    private func added(with ticket: UInt64) throws(OrderFailure) -> NodeID? {
        guard let record = nodes.first(where: { !$0.isFounder && $0.ticket == ticket }) else { return nil }
        guard record.state != .gone else {
            throw .refused("This request added node \(record.id), which is gone. Use a new directory for a new node.")
        }
        return record.id
    }

    private mutating func add(at location: NodeLocation, ticket: UInt64) throws(OrderFailure) -> NodeID {
        let present = nodes.filter { $0.state != .gone }
        for user in present {
            guard let address = location.sharedAddress(with: user.location) else { continue }
            throw .refused("The address \(address) is in use by node \(user.id).")
        }
        guard present.count < Self.maxNodes else {
            throw .refused("A cluster has at most \(Self.maxNodes) nodes. Decommission one first.")
        }
        guard let last = nodes.last?.id.rawValue, last < UInt64(Int32.max) else {
            throw .refused("No node number is left.")
        }
        nodes.append(NodeRecord(id: NodeID(last + 1), state: .joining, location: location, ticket: ticket))
        return NodeID(last + 1)
    }

    private mutating func replace(_ index: Int, ticket: UInt64, heard: [NodeID]) throws(OrderFailure) -> NodeID {
        let old = nodes[index]
        guard old.state != .gone else { throw .refused("Node \(old.id) is gone. Join a new node instead.") }
        guard !heard.contains(old.id) else {
            throw .refused("Node \(old.id) is running. Stop it for good first, or decommission it.")
        }
        if let group = groups.first(where: { !$0.keepsMajority(without: old.id) }) {
            throw .refused("Partition \(group.partition) would lose its majority without node \(old.id).")
        }
        giveUp(index)
        return try add(at: old.location, ticket: ticket)
    }

    private mutating func decommission(_ index: Int) throws(OrderFailure) {
        let record = nodes[index]
        guard record.isStaying else { return }
        guard record.isFounder || record.disk != nil else { return giveUp(index) }
        let started = nodes.count { $0.isStaying && ($0.isFounder || $0.disk != nil) }
        let voters = groups.map(\.wantedVoters.count).max() ?? 0
        let needed = min(replicationFactor, max(voters, Self.greatestOdd(upTo: started)))
        guard started > needed else {
            throw .refused(
                "Each partition needs \(needed) replica\(needed == 1 ? "" : "s"), and \(started - 1) would be left "
                    + "without node \(record.id). Join and start another node first."
            )
        }
        nodes[index].state = .leaving
    }

    /// Declares a node gone without waiting for it.
    mutating func giveUp(_ index: Int) {
        nodes[index].state = .gone
        for group in groups.indices {
            if let member = groups[group].member(on: nodes[index].id) { groups[group].setGoal(.absent, of: member.id) }
        }
    }

    static func greatestOdd(upTo count: Int) -> Int { count % 2 == 0 ? max(0, count - 1) : count }
}
