package import Raft

/// Changes to the topology: by operators' orders, by the meta leader's plan, and by each leader's progress.
extension StoreLoop {
    /// Carries out an order, and replies with the node that it added or changed once the records say so.
    package func order(
        _ order: MembershipOrder,
        timeoutTicks: Int,
        reply: @escaping (Result<NodeID, OrderFailure>) -> Void
    ) {
        guard membership != nil else {
            return reply(.failure(.refused("This store keeps no records of its members and partitions.")))
        }
        attempt(order, until: ticks + timeoutTicks, reply: reply)
    }

    private func attempt(
        _ order: MembershipOrder,
        until lastTick: Int,
        reply: @escaping (Result<NodeID, OrderFailure>) -> Void
    ) {
        func retry() {
            guard ticks < lastTick, !isEnding else { return reply(.failure(OrderFailure(outcome: .noLeader))) }
            later(after: options.tick * 2) { $0.attempt(order, until: lastTick, reply: reply) }
        }
        confirmTopology { [unowned self] isConfirmed in
            guard isConfirmed, let old = topology else { return retry() }
            var new = old
            let subject: NodeID
            do throws(OrderFailure) {
                subject = try new.apply(order, heard: heardNodes)
            } catch {
                return reply(.failure(error))
            }
            guard new != old else { return reply(.success(subject)) }
            write(new, replacing: old) { result in
                switch result {
                case .decided(.applied): reply(.success(subject))
                case .decided(.conditionFailed), .refused: retry()
                case .decided, .unknown: reply(.failure(OrderFailure(outcome: .unfinished)))
                }
            }
        }
    }

    private var heardNodes: [NodeID] { [node] + peers.filter { !store.silentNodes.contains($0) } }

    /// Brings the topology up to date with every change that was made before this call.
    func confirmTopology(then completion: @escaping (Bool) -> Void) {
        do throws(RequestRefusal) {
            try read(Self.metaPartition, .nothing) { [unowned self] result in
                guard result != .unconfirmed else { return completion(false) }
                readTopology()
                completion(state != .over && membership?.decodingError == nil)
            }
        } catch {
            completion(false)
        }
    }

    func write(
        _ new: Topology,
        replacing old: Topology,
        and others: [Command.Operation] = [],
        reply: @escaping (ExecutionResult) -> Void
    ) {
        execute(on: Self.metaPartition, patience: .seconds(3)) { [unowned self] result in
            if result == .decided(.applied) {
                var written = new
                written.cluster = old.cluster.revised
                learn(written)
            }
            reply(result)
        } operations: { _ in
            new.operations(replacing: old) + others
        }
    }

    // MARK: Leaders

    /// Takes the next steps for the partitions that this node leads. Every step is polled, so none can be lost.
    func leadMembership(_ membership: Membership) {
        guard membership.decodingError == nil, !isRecovering else { return }
        let leadsMeta = store.leader(of: Self.metaPartition) == node
        let health = observeHealth(membership)
        guard let old = topology else { return leadsMeta ? writeFirstTopology(health, membership) : () }
        var new = old
        var unconfirmed: [(partition: PartitionID, term: Term)] = []
        for (index, group) in old.groups.enumerated() where store.leader(of: group.partition) == node {
            guard let status = store.status(of: group.partition) else { continue }
            if membership.settled[group.partition] == status.configuration {
                new.groups[index] = group.observing(status)
            }
            if old.change?.holdsMembers(of: group.partition) == true { continue }
            guard let change = group.nextChange(status, silent: store.silentNodes) else { continue }
            // An earlier leader may have followed a newer record, whose changes this one must not undo.
            if membership.confirmedTerms[group.partition] == status.term {
                let stalled = status.followers.map(\.id).filter { seemsStalled($0.node, in: group.partition) }
                store.replicas[group.partition]?.core.stalledMembers = stalled
                try? changeMembership(of: group.partition, change)
            } else {
                unconfirmed.append((group.partition, status.term))
            }
        }
        confirm(unconfirmed, membership)
        guard !membership.isWriting else { return }
        if leadsMeta, new != old || membership.idlePlan.map({ $0 != (old.revision, health) }) ?? true {
            new = new.planned(health, clusterUsage(of: old))
            if new == old { membership.idlePlan = (old.revision, health) }
        }
        guard new != old else { return }
        membership.isWriting = true
        write(new, replacing: old) { _ in membership.isWriting = false }
    }

    private func confirm(_ leaderships: [(partition: PartitionID, term: Term)], _ membership: Membership) {
        guard !leaderships.isEmpty, !membership.isConfirming else { return }
        membership.isConfirming = true
        confirmTopology { isConfirmed in
            membership.isConfirming = false
            guard isConfirmed else { return }
            for (partition, term) in leaderships { membership.confirmedTerms[partition] = term }
        }
    }

    /// Records the nodes and replicas of a cluster that has just begun, or whose earlier release kept no such records.
    private func writeFirstTopology(_ health: [NodeID: NodeHealth], _ membership: Membership) {
        let cluster = upgrade.record
        guard cluster.level >= Topology.level, cluster.revision == membership.readRevision, !membership.isWriting,
            let founders = placement.records.first?.replicas
        else { return }
        let first = Topology(
            founders: founders.map { ($0, membership.options.addresses[$0] ?? "") },
            partitions: [Self.metaPartition] + placement.records.map(\.descriptor.id),
            cluster: cluster
        )
        membership.isWriting = true
        write(first.planned(health), replacing: Topology(cluster: cluster, nodes: [], groups: [])) { _ in
            membership.isWriting = false
        }
    }

    private func clusterUsage(of topology: Topology) -> ClusterUsage {
        var usage = ClusterUsage()
        let busyTicks = options.placement?.busyReplicaTicks ?? 0
        for group in topology.groups {
            usage.partitionBytes[group.partition] = leadership(of: group.partition)?.bytes
            usage.loads[group.partition] = load(of: group.partition, sustainedFor: busyTicks)
        }
        for record in topology.nodes { usage.freeBytes[record.id] = freeBytes(of: record.id) }
        return usage
    }

    private func observeHealth(_ membership: Membership) -> [NodeID: NodeHealth] {
        for other in peers {
            let isSilent = store.silentNodes.contains(other)
            membership.silentSince[other] = isSilent ? membership.silentSince[other] ?? ticks : nil
        }
        guard store.leader(of: Self.metaPartition) == node else { return [:] }
        // Several silent nodes suggest a fault of the network, which moving votes could make worse.
        let silent = peers.filter { other in
            membership.silentSince[other] != nil
                && topology?.groups.contains { $0.member(on: other)?.role == .voter } == true
        }
        var health: [NodeID: NodeHealth] = [:]
        for id in [node] + peers {
            let state = state(of: id)
            let silence = ticks - (membership.silentSince[id] ?? ticks)
            health[id] = NodeHealth(
                isAvailable: membership.silentSince[id] == nil && state?.mayLead == true,
                isDead: silent.allSatisfy { $0 == id } && silence >= membership.options.deadTicks,
                isFull: membership.silentSince[id] == nil && state?.shedsWrites == true,
                disk: id == node ? membership.file.history.disk : membership.file[id]?.disk,
                location: state?.member?.location ?? NodeLocation(),
                damaged: state?.member?.damaged ?? []
            )
        }
        return health
    }

    /// Notes when a leader's group no longer needs the replicas that it has removed.
    func noteSettlement(_ notice: StoreNotice) {
        guard case .configurationSettled(let configuration) = notice.notice else { return }
        membership?.settled[notice.partition] = configuration
    }
}
