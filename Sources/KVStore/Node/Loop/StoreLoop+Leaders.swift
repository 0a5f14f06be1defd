package import Raft

/// Finds the leaders of partitions that have no replica on this node.
///
/// Every state poll lists the polled node's leaderships. A leader also announces itself to the nodes outside its group
/// when it is elected, so that they fail over as fast as its followers, and whenever its log has advanced far, so that
/// the commands that they mint do not expire. Both are hints: a node that does not lead refuses the request.
extension StoreLoop {
    /// The advance of a log after which its leader is announced again.
    private static var announcedEntries: UInt64 { UInt64(CommandLimits.rememberedCommands / 8) }

    /// Returns the node that leads a partition as far as this node knows, whether or not it has a replica.
    package func leader(of partition: PartitionID) -> NodeID? {
        let local = store.leader(of: partition)
        guard local != node, isRemote(partition), let known = knownLeaders.entries[partition] else { return local }
        guard let term = store.term(of: partition), term >= known.leadership.term else { return known.leader }
        return local ?? known.leader
    }

    /// Returns an index that a partition has applied, at which commands may be minted; nil if none is known.
    func appliedIndex(of partition: PartitionID) -> LogIndex? {
        let local = store.appliedPosition(of: partition)?.index
        guard isRemote(partition), let known = knownLeaders.entries[partition] else { return local }
        return max(local ?? .zero, known.leadership.applied)
    }

    /// Returns the latest report of a partition's leader, which may be this node.
    package func leadership(of partition: PartitionID) -> Leadership? {
        ownLeadership(of: partition) ?? knownLeaders.entries[partition]?.leadership
    }

    /// Whether this node has no replica of the partition that follows its leader.
    package func isRemote(_ partition: PartitionID) -> Bool {
        store.replicas[partition] == nil || knownLeaders.remote.contains(partition)
    }

    func updateRemotePartitions() {
        let remote = (topology?.groups ?? []).filter { group in
            group.member(on: node).map { $0.goal == .absent || $0.role == .absent } ?? true
        }
        knownLeaders.remote = Set(remote.map(\.partition))
    }

    // MARK: Reporting

    var ownUsage: NodeUsage {
        NodeUsage(
            freeBytes: sizes.freeBytes,
            leaderships: store.partitions.compactMap(ownLeadership),
            copySpace: copySpace(of: node),
            missingBytes: missingBytes(of: node)
        )
    }

    private func ownLeadership(of partition: PartitionID) -> Leadership? {
        guard store.leader(of: partition) == node, let term = store.term(of: partition),
            let applied = store.appliedPosition(of: partition)
        else { return nil }
        return Leadership(
            partition: partition,
            term: term,
            applied: applied.index,
            bytes: estimatedBytes(of: partition),
            requestsPerSecond: transactions.served[partition]?.requestsPerSecond ?? 0
        )
    }

    func announceLeaderships() {
        // In a smaller cluster, only a node that joins or leaves lacks replicas, and it gets no requests.
        let hasOutsiders = topology.map { peers.count >= $0.replicationFactor } ?? false
        guard hasOutsiders || store.isAnyDiskShort else { return }
        var due: [(leadership: Leadership, members: [NodeID])] = []
        for partition in store.awake.ids {
            guard let leadership = ownLeadership(of: partition) else { continue }
            if let last = knownLeaders.announced[partition], last.term == leadership.term,
                leadership.applied.rawValue < last.index.rawValue + Self.announcedEntries
            {
                continue
            }
            knownLeaders.announced[partition] = LogPosition(term: leadership.term, index: leadership.applied)
            due.append((leadership, store.status(of: partition)?.configuration.voters.map(\.node) ?? []))
        }
        if due.isEmpty { return }
        for other in peers where !store.silentNodes.contains(other) {
            let mayLag = store.diskLevel(of: other) >= .spent
            let usage = NodeUsage(leaderships: due.filter { mayLag || !$0.members.contains(other) }.map(\.leadership))
            if usage.leaderships.isEmpty { continue }
            ask(other, about: Self.nodeItself, NodeRequest.leading(node, usage).encoded, patienceTicks: 1) { _ in }
        }
    }

    // MARK: Learning

    /// - Parameter isComplete: Whether the node leads no other partitions.
    func learn(_ usage: NodeUsage, of other: NodeID, isComplete: Bool) {
        if isComplete { knownLeaders.forget(other, except: Set(usage.leaderships.map(\.partition))) }
        for leadership in usage.leaderships {
            let partition = leadership.partition
            guard knownLeaders.note(leadership, by: other), isRemote(partition) else { continue }
            redirectExecutions(of: partition)
            transactions.retrySends(of: partition)
            transactions.watchAgain(partition)
        }
    }
}
