import Raft

/// The leaders' steps in a merge. The rows travel through the left partition's log, so the two need not be on the same
/// nodes, and the members of both may change meanwhile.
extension StoreLoop {
    /// The size above which a partition is not merged. Its keys are unavailable until all its rows have moved.
    static var maxMergedBytes: Int { 64 << 20 }

    func continueMerge(_ change: PartitionChange, _ topology: Topology) {
        if let leadership = transactions.served[change.right.id], let machine = store.machine(of: change.right.id),
            machine.facts.descriptor == change.right, !machine.facts.isRepartitioning
        {
            if machine.intents.isEmpty { propose(.fence(change.right), leadership) } else { drain(leadership) }
        }
        guard let leadership = transactions.served[change.left.id], let facts = store.machine(of: change.left.id)?.facts
        else { return }
        if facts.descriptor == change.whole {
            return record(topology, describing: [change.whole]) { $0.finishMerge(removing: change.right.id) }
        }
        guard facts.descriptor == change.left, facts.handover == nil, !leadership.repartition.isProposing,
            ticks >= leadership.repartition.nextFetch
        else { return }
        leadership.repartition.nextFetch = .max
        fetchPage(of: change.right, from: facts.intake ?? []) { [unowned self] page in
            leadership.repartition.nextFetch = page == nil ? ticks + 2 : ticks
            guard let page, !leadership.isOver else { return }
            propose(.absorb(page, into: change.left, making: change.whole), leadership)
        }
    }

    /// A replica that lags may still be fenced for an abandoned merge, so its epoch must be that of this merge's fence.
    private func fetchPage(of right: PartitionDescriptor, from: [UInt8], reply: @escaping (MergePage?) -> Void) {
        let partition = right.id
        let epoch = right.epoch + 1
        if store.machine(of: partition)?.facts.epoch == epoch, let page = mergePage(of: partition, from: from) {
            return reply(page)
        }
        guard let holder = holder(of: partition), holder != node else { return reply(nil) }
        let request = NodeRequest.mergePage(partition, from: from).encoded
        ask(holder, about: Self.nodeItself, request, patienceTicks: 50) { response in
            var reader = FieldReader(response ?? [])
            guard var page = try? MergePage(from: &reader) else { return reply(nil) }
            guard (try? reader.number("epoch")) == epoch,
                let timeline = try? Timeline(laterField: reader.laterField(RepartitionStep.timelineField))
            else { return reply(nil) }
            page.timeline = timeline
            reply(page)
        }
    }

    /// Returns nil unless the local replica is fenced.
    func mergePage(of partition: PartitionID, from: [UInt8]) -> MergePage? {
        do throws(StateMachineError) {
            let maxBytes = min(512 << 10, options.log.batchBytes / 4)
            return try store.machine(of: partition)?.mergePage(from: from, maxBytes: maxBytes)
        } catch {
            readFailed(error, of: partition)
            return nil
        }
    }

    /// Whether the routing table shows that a partition has been merged into another.
    func hasMerged(_ partition: PartitionID) -> Bool {
        partition != Self.metaPartition && routing.epoch(of: partition) == nil && routing.isComplete
    }

    /// Destroys a replica of a partition that has been merged into another.
    func destroyMergedReplica(_ topology: Topology, _ options: PlacementOptions) {
        guard store.room > .nothing, betweenTurns.isEmpty, topology.partitionChanges.lastID.rawValue > 0 else { return }
        let groups = Set(topology.groups.map(\.partition))
        let held = store.partitions + store.recovery.failures.map(\.partition)
        guard let merged = held.first(where: { !groups.contains($0) && topology.hasHad($0) }),
            let id = store.replicaID(of: merged), prepareIngestion(options)
        else { return }
        betweenTurns.append(.remove(ReplicaName(partition: merged, id: id)))
    }
}
