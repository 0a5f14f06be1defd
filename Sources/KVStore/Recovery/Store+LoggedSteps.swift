internal import Raft

/// The steps of splits and merges that a survivor has. A takeover commits the whole log, so unapplied ones count too.
extension Store {
    /// Whether no replica has applied a step of a split or merge, or has one in its log. False if a log is unreadable.
    func hasNoStep(of change: PartitionChange) -> Bool {
        [change.left.id, change.right.id].allSatisfy { partition in
            machine(of: partition)?.facts.isRepartitioning != true && unappliedSteps(of: partition)?.isEmpty == true
        }
    }

    /// Whether the left partition has a step that relies on the right one: the release of a child's rows, or a page of a
    /// merge. True if its log is unreadable.
    func hasDependentStep(of change: PartitionChange) -> Bool {
        guard let facts = machine(of: change.left.id)?.facts else { return false }
        guard let steps = unappliedSteps(of: change.left.id) else { return true }
        if change.kind == .split {
            return facts.descriptor == change.left && facts.handover == nil || steps.contains(.release(change.right.id))
        }
        var hasPages = facts.intake != nil
        for step in steps {
            if step == .reopen(change.left.reopened) { return facts.descriptor == change.whole }
            guard case .absorb(let page, let own, _) = step, own == change.left, own == facts.descriptor else {
                continue
            }
            if page.next == nil { return true }
            hasPages = true
        }
        return hasPages || facts.descriptor == change.whole
    }

    /// The ranges that the meta partition records once it has applied its log.
    var loggedRanges: [PartitionDescriptor] {
        (unappliedCommands(of: StoreLoop.metaPartition) ?? []).flatMap { bytes -> [PartitionDescriptor] in
            guard case .operations(let operations)? = try? Command(encoded: bytes).content else { return [] }
            return operations.compactMap { operation in
                guard case .put(let key, let value) = operation else { return nil }
                return try? PlacementRecord(key: Array(key), encoded: Array(value)).descriptor
            }
        }
    }

    /// Returns the epoch that a replica has once it has applied its log, unless locks make a step void.
    func loggedEpoch(of partition: PartitionID) -> UInt64 {
        var own = machine(of: partition)?.facts.epoch ?? 0
        var isMerged = false
        for step in unappliedSteps(of: partition) ?? [] {
            switch step {
            case .split(let handover, _) where handover.child.epoch == own + 1: own += 1
            case .fence(let expected) where expected.epoch == own: own += 1
            case .absorb(let page, let expected, let whole) where expected.epoch == own && page.next == nil:
                (own, isMerged) = (whole.epoch, true)
            case .reopen(let target) where !isMerged: own = max(own, target.epoch)
            default: break
            }
        }
        return own
    }

    /// Returns nil if the log is unreadable.
    private func unappliedSteps(of partition: PartitionID) -> [RepartitionStep]? {
        try? unappliedCommands(of: partition)?.filter { $0.first == RepartitionStep.version }
            .map { try RepartitionStep(encoded: $0) }
    }

    private func unappliedCommands(of partition: PartitionID) -> [[UInt8]]? {
        guard let replica = replicas[partition] else { return [] }
        var commands: [[UInt8]] = []
        var last = replica.machine.state.position.index
        while last < replica.core.termHistory.lastIndex {
            guard let entries = try? log.read(partition, from: last.next, maxBytes: options.raft.maxApplyBytes),
                let end = entries.last
            else { return nil }
            for entry in entries { if case .command(let bytes) = entry.payload { commands.append(bytes) } }
            last = end.index
        }
        return commands
    }
}
