public import Raft

/// Leadership balancing: collects the input for ``LeaderBalance`` and executes its decisions.
extension StoreLoop {
    var ownState: NodeState {
        NodeState(
            isDraining: isDraining,
            shedsWrites: store.shedsWrites,
            isEnding: isEnding,
            isFull: store.spaceToLead == .nothing,
            levels: levels,
            member: memberReport,
            isReserveSpent: store.diskLevel >= .collecting,
            clockSkew: clockSkew,
            isDiskTight: store.diskLevel >= .tight,
            isStalled: isStalled,
            isTimeVerified: hasRecentTime && transactions.clock.dateCheck.isVerified
        )
    }

    /// Returns a node's recently reported state, or nil if there is none.
    public func state(of other: NodeID) -> NodeState? {
        other == node ? ownState : placement.state(of: other, at: ticks)
    }

    func continueBalance(_ options: PlacementOptions) {
        if placement.isStatePollDue(options, at: ticks) {
            spreadTopology(options)
            requestStates(options)
        }
        notePeerDisks(options)
        guard isFullScanDue(options) else { return }
        for transfer in placement.decideBalance(balanceView(options), at: ticks) {
            // A refusal means that this node is no longer the leader.
            try? store.transferLeadership(of: transfer.partition, to: transfer.target)
        }
    }

    private func requestStates(_ options: PlacementOptions) {
        for other in peers where !store.silentNodes.contains(other) {
            requestState(of: other, timeoutTicks: options.stateTicks) {}
        }
    }

    /// Requests a node's state and records it, or clears it if the node does not respond.
    func requestState(of other: NodeID, timeoutTicks: Int, then completion: @escaping () -> Void) {
        ask(other, about: Self.nodeItself, NodeRequest.state.encoded, patienceTicks: timeoutTicks) {
            [unowned self] response in
            defer { completion() }
            guard case .state(let state)? = response.flatMap({ try? NodeResponse(encoded: $0) }) else {
                return placement.note(nil, of: other, at: ticks)
            }
            if state.mayLead != self.state(of: other)?.mayLead { unsettlePlacement() }
            placement.note(state, of: other, at: ticks)
            learn(state.levels, of: other)
            if let usage = state.usage { learn(usage, of: other, isComplete: true) }
            if let report = state.member { learn(report, of: other) }
        }
    }

    private func balanceView(_ options: PlacementOptions) -> LeaderBalance.View {
        let domainPartitions = Set(routing.descriptors(of: KeySpace.domainKeys)?.map(\.descriptor.id) ?? [])
        var voters: [PartitionID: [NodeID]] = [:]
        for group in topology?.groups ?? [] {
            voters[group.partition] = group.members.filter { $0.role == .voter }.map(\.id.node)
        }
        return LeaderBalance.View(
            node: node,
            members: ([node] + peers).sorted().map { id in
                LeaderBalance.View.Member(id: id, mayLead: mayLead(id))
            },
            partitions: knownPartitions.map { id in
                let leader = self.leader(of: id)
                let status = leader == node ? store.status(of: id) : nil
                return LeaderBalance.View.Partition(
                    id: id,
                    leader: status?.transferTarget == nil ? leader : nil,
                    successors: status?.upToDateFollowers.filter { !seemsStalled($0, in: id) } ?? [],
                    hasDomainKeys: domainPartitions.contains(id),
                    voters: voters[id],
                    load: load(of: id, sustainedFor: options.busyLeaderTicks)
                )
            }
        )
    }

    /// The partitions with a local replica or a record, in ascending order.
    private var knownPartitions: [PartitionID] {
        let elsewhere = (topology?.groups ?? []).map(\.partition).filter { store.replicas[$0] == nil }
        return elsewhere.isEmpty ? store.partitions : (store.partitions + elsewhere).sorted()
    }

    private func mayLead(_ id: NodeID) -> Bool {
        !store.silentNodes.contains(id) && (state(of: id)?.mayLead ?? false)
    }

    /// Whether a quorum of the group has more free space than this node. Only then does a leadership transfer help: a
    /// new leader must commit an entry before it can serve reads, which the current leader has already done.
    func quorumHasMoreSpace(_ status: RaftStatus) -> Bool {
        status.configuration.isQuorum { id in
            id.node != node && !store.silentNodes.contains(id.node) && room(of: id.node) > store.spaceToLead
        }
    }

    /// Returns a node's last reported free space, or `.nothing` if it is unknown.
    private func room(of id: NodeID) -> DiskSpace { state(of: id)?.room ?? .nothing }

    /// Whether a node may take over leadership. If this node is short of disk space, the other must have more.
    private func mayTakeOver(_ id: NodeID) -> Bool {
        guard !store.silentNodes.contains(id), let state = state(of: id) else { return false }
        return !state.isDraining && !state.isEnding && state.room > min(store.spaceToLead, .little)
    }

    /// The number of partitions that each node is known to lead.
    var leaderships: [NodeID: Int] {
        knownPartitions.reduce(into: [:]) { counts, id in
            if let leader = leader(of: id) { counts[leader, default: 0] += 1 }
        }
    }

    /// Chooses the target of a leadership transfer.
    ///
    /// - Parameter leaderships: The number of partitions that each node leads, including pending transfers.
    func successor(in partition: PartitionID, _ status: RaftStatus, _ leaderships: [NodeID: Int]) -> NodeID? {
        let able = status.followers.filter {
            $0.isActive && $0.mode == .replicating && status.configuration.voters.contains($0.id)
        }
        guard options.placement != nil else { return able.max { $0.match < $1.match }?.id.node }
        // Avoid nodes that would transfer the leadership again, unless this node is shutting down and has no other
        // choice.
        var candidates = able.filter { mayTakeOver($0.id.node) && !seemsStalled($0.id.node, in: partition) }
        if candidates.isEmpty, isEnding {
            // Try them in turns, because only a transfer shows which one can take over.
            let tried = store.replicas[partition]?.transferTicks ?? [:]
            let oldest = able.map { tried[$0.id.node] ?? .min }.min()
            candidates = able.filter { tried[$0.id.node] ?? .min == oldest }
        }
        return candidates.min { a, b in
            (room(of: b.id.node), leaderships[a.id.node] ?? 0, b.match, a.id)
                < (room(of: a.id.node), leaderships[b.id.node] ?? 0, a.match, b.id)
        }?.id.node
    }
}

extension RaftStatus {
    /// The voters that are nearly caught up and could take over quickly.
    fileprivate var upToDateFollowers: [NodeID] {
        followers.filter { follower in
            follower.mode == .replicating && configuration.voters.contains(follower.id)
                && last.index.rawValue - min(last.index, follower.match).rawValue <= Self.fewEntries
        }.map(\.id.node)
    }

    private static var fewEntries: UInt64 { 64 }
}
