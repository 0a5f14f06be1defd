import Raft

/// What the meta partition's leader knows of a node.
struct NodeHealth: Hashable {
    /// Whether the node responds, has disk space and no damage, and is not draining or shutting down.
    var isAvailable = false
    /// Whether the node has been silent for so long that its votes should go to other nodes.
    var isDead = false
    /// Whether the node responds but refuses writes for lack of disk space.
    var isFull = false
    var disk: UInt64?
    var location = NodeLocation()
    var damaged: [ReplicaName] = []
}

/// One replica of one partition.
struct ReplicaName: Hashable, Sendable {
    let partition: PartitionID
    let id: NodeID
}

/// Decides the goals of all replicas. Every node that stays holds the meta partition: an odd number of replicas vote,
/// and the others are learners. ``ReplicaPlanner`` chooses the nodes of the other partitions.
///
/// A vote goes only to a learner that has caught up, and a replica leaves a running node only after its vote has gone.
/// A group therefore shrinks only by replicas that are useless already.
extension Topology {
    /// Returns the next topology, which equals this one if nothing needs to change.
    func planned(_ health: [NodeID: NodeHealth], _ usage: ClusterUsage = ClusterUsage()) -> Topology {
        var next = self
        for index in nodes.indices { next.observe(index, health[nodes[index].id] ?? NodeHealth()) }
        var planner = ReplicaPlanner(next, health, usage)
        for index in groups.indices {
            if groups[index].partition != StoreLoop.metaPartition { planner.repair(&next.groups[index]) }
            next.placeReplicas(index, health)
            next.placeVotes(index, health)
        }
        for index in nodes.indices { next.advance(index) }
        guard planner.mayRebalance else { return next }
        if next.isSteady, let meta = groups.firstIndex(where: { $0.partition == StoreLoop.metaPartition }) {
            next.balanceVotes(meta, health)
        }
        planner = ReplicaPlanner(next, health, usage)
        planner.rebalance(&next.groups)
        return next
    }

    private mutating func observe(_ index: Int, _ health: NodeHealth) {
        guard nodes[index].state != .gone else { return }
        if cluster.lost.contains(nodes[index].id) { return giveUp(index) }
        if nodes[index].disk == nil { nodes[index].disk = health.disk }
        nodes[index].location.update(from: health.location)
    }

    private mutating func advance(_ index: Int) {
        let members = groups.map { $0.member(on: nodes[index].id) }
        switch nodes[index].state {
        case .joining
        where hasMetaReplica(nodes[index].id) && members.allSatisfy({ $0?.goal != .absent && $0?.role != .absent }):
            nodes[index].state = .up
        case .leaving where members.allSatisfy({ $0 == nil }):
            nodes[index].state = .gone
        default: break
        }
    }

    // MARK: Replicas

    /// Whether the other nodes can rebuild all replicas of a node, according to the topology in its log directory.
    package static func canRebuildNode(at directory: any DiskDirectory) -> Bool {
        guard let file = try? MemberFile.read(from: directory), let topology = file.topology else { return false }
        return topology.groups.allSatisfy { $0.keepsMajority(without: file.node) }
    }

    private mutating func placeReplicas(_ index: Int, _ health: [NodeID: NodeHealth]) {
        for record in nodes where record.state != .gone {
            guard let member = groups[index].member(on: record.id) else {
                // The number belongs to one disk before it has a replica, so no second disk can create the same one.
                let isWanted =
                    groups[index].partition == StoreLoop.metaPartition
                    && (record.isStaying || needsMetaReplica(record.id, in: index))
                if isWanted, record.disk != nil { groups[index].addLearner(on: record.id) }
                continue
            }
            let hasLeft =
                record.state == .leaving && member.goal == .learner && member.role != .voter
                && !needsMetaReplica(record.id, in: index)
            let isRenewed = isDamaged(member.id, in: index, health) && groups[index].keepsMajority(without: record.id)
            if hasLeft || isRenewed { groups[index].setGoal(.absent, of: member.id) }
        }
    }

    /// A node can lead a partition only with a meta replica, through which it gets timestamps and changes records. That
    /// replica therefore leaves last.
    private func needsMetaReplica(_ node: NodeID, in index: Int) -> Bool {
        groups[index].partition == StoreLoop.metaPartition
            && groups.contains { $0.partition != StoreLoop.metaPartition && $0.member(on: node) != nil }
    }

    private func hasMetaReplica(_ node: NodeID) -> Bool {
        group(StoreLoop.metaPartition)?.member(on: node).map { $0.goal != .absent && $0.role != .absent } ?? false
    }

    private func isDamaged(_ id: NodeID, in index: Int, _ health: [NodeID: NodeHealth]) -> Bool {
        health[id.node]?.damaged.contains(ReplicaName(partition: groups[index].partition, id: id)) ?? false
    }

    // MARK: Votes

    private mutating func placeVotes(_ index: Int, _ health: [NodeID: NodeHealth]) {
        if groups[index].wantedVoters.isEmpty {
            // The replicas that were to take over have been lost.
            for member in groups[index].members where member.role == .voter {
                groups[index].setGoal(.voter, of: member.id)
            }
        }
        let source = groups[index].source
        var candidates = groups[index].members.filter { member in
            member.goal == .learner && member.id != source && member.role != .absent && isStaying(member.id)
                && hasMetaReplica(member.id.node)
                && health[member.id.node]?.isAvailable == true
        }.map(\.id)
        // An even number of voters needs a larger quorum without tolerating more failures.
        let possible = groups[index].wantedVoters.count(where: isStaying) + candidates.count
        let target = Self.greatestOdd(upTo: min(replicationFactor, possible))
        while groups[index].wantedVoters.count < target { promote(oneOf: &candidates, in: index) }
        for member in groups[index].members
        where member.goal == .voter && (member.id == source || shouldYield(member, health)) {
            if !isStaying(member.id), groups[index].wantedVoters.count > replicationFactor {
                groups[index].setGoal(.learner, of: member.id)
            } else if !candidates.isEmpty {
                groups[index].setGoal(.learner, of: member.id)
                promote(oneOf: &candidates, in: index)
            }
        }
    }

    private func shouldYield(_ member: GroupRecord.Member, _ health: [NodeID: NodeHealth]) -> Bool {
        guard isStaying(member.id) else { return true }
        let health = health[member.id.node] ?? NodeHealth()
        // A promotion that waits for an unavailable node holds up all other changes of the group.
        return health.isDead || (member.role != .voter && !health.isAvailable)
    }

    private mutating func promote(oneOf candidates: inout [NodeID], in index: Int) {
        let voters = groups[index].wantedVoters
        let costs = candidates.map { (sharingZone(with: $0, voters), votes(of: $0.node), $0) }
        guard let best = costs.min(by: <)?.2 else { preconditionFailure("there must be a candidate") }
        candidates.removeAll { $0 == best }
        groups[index].setGoal(.voter, of: best)
    }

    /// Takes away one vote if the group has too many, or moves one if that spreads the group over more zones.
    private mutating func balanceVotes(_ index: Int, _ health: [NodeID: NodeHealth]) {
        let voters = groups[index].wantedVoters
        // Spreading sole votes would make the cluster depend on every node that has one.
        guard voters.count > 1 else { return }
        if voters.count > replicationFactor,
            let surplus = voters.map({ (sharingZone(with: $0, voters), $0) }).max(by: <)
        {
            return groups[index].setGoal(.learner, of: surplus.1)
        }
        var best: (gain: Int, from: NodeID, to: NodeID)?
        for learner in groups[index].members
        where learner.goal == .learner && health[learner.id.node]?.isAvailable == true {
            for voter in voters {
                let others = voters.filter { $0 != voter }
                let gain = sharingZone(with: voter, others) - sharingZone(with: learner.id, others)
                if gain > best?.gain ?? 0 { best = (gain, voter, learner.id) }
            }
        }
        guard let best else { return }
        groups[index].setGoal(.learner, of: best.from)
        groups[index].setGoal(.voter, of: best.to)
    }

    private func isStaying(_ replica: NodeID) -> Bool { node(replica.node)?.isStaying ?? false }

    private func votes(of node: NodeID) -> Int { groups.count { $0.member(on: node)?.goal == .voter } }

    func sharingZone(with replica: NodeID, _ others: [NodeID]) -> Int {
        guard let zone = node(replica.node)?.location.zone, !zone.isEmpty else { return 0 }
        return others.count { node($0.node)?.location.zone == zone }
    }
}
