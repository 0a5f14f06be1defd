import Raft

/// A leader's progress with a split or merge of its partition.
struct RepartitionLeadership {
    var isProposing = false
    /// Until this tick, transactions that hold no locks here may take none, so that the others end.
    var drainsUntil = 0
    /// The earliest tick for the next such period.
    var nextDrain = 0
    /// The earliest tick at which the next page of a merge is requested.
    var nextFetch = 0
    var nextSplitCheck = 0
    var load = LoadSample()
    var bulkWrites = BulkWrites()

    /// Most transactions hold their locks for a few milliseconds. One whose coordinator has died holds them for
    /// seconds, during which the partition should mostly be available.
    static let drainTicks = 30
    static let drainIntervalTicks = 120
}

/// The leaders' steps in a split. Each depends only on the records and the applied state, and is polled, so any leader
/// continues where another one stopped.
extension StoreLoop {
    /// Runs on every tick, because keys are unavailable between some of the steps.
    func continueRepartitioning() {
        guard let options = options.placement, let topology else { return }
        guard !isEnding else { return abandonCopy() }
        if ticks % options.lookTicks == 0, isScanDue(options) {
            removeLeftovers(topology)
            beginCopy(topology)
            reclaimReleasedRows()
            releaseRows(topology)
            destroyMergedReplica(topology, options)
            considerSplits(topology, options)
            considerMerge(topology, options)
        }
        continueCopying(options)
        guard let change = topology.change, state != .over, !isRecovering else { return }
        if let stage = topology.partitionChanges.abandonment { return continueAbandoning(change, stage, topology) }
        switch change.kind {
        case .split: continueSplit(change, topology, options)
        case .merge: continueMerge(change, topology)
        }
    }

    private func continueSplit(_ change: PartitionChange, _ topology: Topology, _ options: PlacementOptions) {
        if topology.group(change.right.id) != nil {
            guard transactions.served[change.right.id] != nil,
                store.appliedPosition(of: change.right.id)?.index ?? .zero > Handover.start.index
            else { return }
            return record(topology) { $0.partitionChanges.current = nil }
        }
        guard let leadership = transactions.served[change.left.id], let machine = store.machine(of: change.left.id)
        else { return }
        if let handover = machine.facts.handover, handover.child == change.right {
            return record(topology, describing: [change.left, change.right]) { $0.addGroup(of: handover) }
        }
        let configuration = machine.state.configuration
        guard machine.facts.descriptor == change.whole, !configuration.isJoint, let copying = repartitioning.copying,
            copying.child == change.right, copying.isReady(options)
        else { return }
        if machine.intents.straddles(change.right.range.lower, in: change.whole.range) { return drain(leadership) }
        let handover = Handover(child: change.right, nodes: configuration.voters.map(\.node).sorted())
        propose(.split(handover, configurationIndex: machine.state.configurationIndex), leadership)
    }

    private func releaseRows(_ topology: Topology) {
        for leadership in transactions.led {
            guard let child = store.machine(of: leadership.partition)?.facts.handover?.child.id,
                topology.hasStarted(child)
            else { continue }
            propose(.release(child), leadership)
        }
    }

    func drain(_ leadership: ServedPartition) {
        guard ticks >= leadership.repartition.nextDrain else { return }
        leadership.repartition.drainsUntil = ticks + RepartitionLeadership.drainTicks
        leadership.repartition.nextDrain = ticks + RepartitionLeadership.drainIntervalTicks
    }

    func propose(_ step: RepartitionStep, _ leadership: ServedPartition) {
        guard !leadership.repartition.isProposing, let bytes = try? step.encoded() else { return }
        let requester = Requester<CommandResult>.caller { [unowned self] result in
            leadership.repartition.isProposing = false
            switch result {
            case .decided(.applied, _, _): leadership.repartition.drainsUntil = 0
            // A transaction has prepared ahead of the step.
            case .decided(.conditionFailed, _, _) where step.awaitsTransactions: drain(leadership)
            case .decided, .unknown: break
            }
        }
        let submitted: Void? = try? submit(
            encoded: bytes,
            need: step.needsSpace ? .data : .upkeep,
            to: leadership.partition,
            for: requester
        )
        leadership.repartition.isProposing = submitted != nil
    }

    /// Changes the topology and, in the same command, the partitions' ranges. A failure is left to the next poll.
    func record(_ old: Topology, describing descriptors: [PartitionDescriptor] = [], _ edit: (inout Topology) -> Void) {
        guard !repartitioning.isWriting, membership?.decodingError == nil else { return }
        var new = old
        edit(&new)
        let records = descriptors.map { descriptor in
            placement.records.first { $0.descriptor.id == descriptor.id }?.describing(descriptor)
                ?? PlacementRecord(descriptor, replicas: [])
        }
        repartitioning.isWriting = true
        write(new, replacing: old, and: records.map { .put(key: $0.key[...], value: $0.encoded()[...]) }) {
            [unowned self] result in
            guard result != .decided(.applied) else {
                repartitioning.isWriting = false
                return
            }
            later(after: options.tick * 5) { $0.repartitioning.isWriting = false }
        }
    }
}

extension RepartitionStep {
    /// Whether transactions that hold locks can make the step void.
    fileprivate var awaitsTransactions: Bool {
        switch self {
        case .split, .fence: true
        case .release, .absorb, .reopen, .timeline: false
        }
    }
}
