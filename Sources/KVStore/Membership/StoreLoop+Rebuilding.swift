import Raft

/// Lets a node that still works give up its data, to have it rebuilt from the other nodes.
extension StoreLoop {
    /// Records that all replicas of this node leave, if their partitions can do without them. After a reply of true, the
    /// node may discard its data. It must be draining, so that it leads nothing.
    ///
    /// The write is conditional on the topology's revision. Of two nodes that try at once, the second therefore sees
    /// that the first has left, and must wait for its rebuild.
    package func retireReplicas(reply: @escaping (Bool) -> Void) {
        guard let old = topology, !isEnding, !isRecovering else { return reply(false) }
        var new = old
        for (index, group) in old.groups.enumerated() {
            guard let member = group.member(on: node) else { continue }
            guard canRebuildReplica(in: group) else { return reply(false) }
            new.groups[index].setGoal(.absent, of: member.id)
        }
        write(new, replacing: old) { reply($0 == .decided(.applied)) }
    }

    /// Replies whether the replicas are complete according to the cluster's current topology. The one in this node's
    /// files may be from before they were retired.
    package func confirmCompleteReplicas(reply: @escaping (Bool) -> Void) {
        guard hasCompleteReplicas else { return reply(false) }
        confirmTopology { [unowned self] isConfirmed in reply(isConfirmed && hasCompleteReplicas) }
    }

    /// The leader will read all its rows for the new replica, so it must not be a node that drains because of damage.
    private func canRebuildReplica(in group: GroupRecord) -> Bool {
        guard let leader = leader(of: group.partition), leader != node, state(of: leader)?.mayLead == true else {
            return false
        }
        return group.keepsMajority(without: node) { other in
            state(of: other) != nil && !store.silentNodes.contains(other)
                && !damagedPartitions(of: other).contains(group.partition)
        }
    }
}
