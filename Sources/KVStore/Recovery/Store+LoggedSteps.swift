import Raft

/// A replica's progress in splits and merges at the end of its log.
struct LoggedState: Hashable {
    /// Assumes that no step is void.
    var epoch: UInt64 = 0
    /// Whether `epoch` counts an unapplied split or fence that a lock or a change of members may make void.
    var mayBeVoid = false
    /// Whether it has rows of a merge that is neither finished nor abandoned.
    var hasPages = false
}

/// The steps of splits and merges that a survivor has. A takeover commits the whole log, so unapplied ones count too.
///
/// A recovery marks an unfinished change as abandoned, and judges each partition by the epoch at the end of its log. If
/// a lock or a change of members may make an unapplied step void, both outcomes must fit the records. The recovery is
/// refused if the survivors have a step without the one that it depends on, such as a merge's rows without the fence.
extension Store {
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

    /// Predicts a replica's split and merge state after it has applied its whole log.
    func loggedState(of partition: PartitionID) -> LoggedState {
        guard let machine = machine(of: partition) else { return LoggedState() }
        var state = LoggedState(epoch: machine.facts.epoch, hasPages: machine.facts.intake != nil)
        var isMerged = false
        var hasOtherEntries = false
        for entry in unappliedEntries(of: partition) ?? [] {
            guard case .command(let bytes) = entry.payload, bytes.first == RepartitionStep.version,
                let step = try? RepartitionStep(encoded: bytes)
            else {
                // It may take a lock or change the members.
                hasOtherEntries = true
                continue
            }
            switch step {
            case .split(let handover, let configurationIndex) where handover.child.epoch == state.epoch + 1:
                let cut = handover.child.range.lower
                let straddles = machine.facts.descriptor.map { machine.intents.straddles(cut, in: $0.range) } ?? true
                state.epoch += 1
                state.mayBeVoid = hasOtherEntries || straddles || configurationIndex != machine.state.configurationIndex
            case .fence(let expected) where expected.epoch == state.epoch:
                state.epoch += 1
                state.mayBeVoid = hasOtherEntries || !machine.intents.isEmpty
            case .absorb(let page, let expected, let whole) where expected.epoch == state.epoch:
                state.hasPages = page.next != nil
                if page.next == nil {
                    state.epoch = whole.epoch
                    isMerged = true
                }
            case .reopen(let target) where !isMerged && target.epoch > state.epoch:
                state = LoggedState(epoch: target.epoch)
            default: break
            }
        }
        return state
    }

    /// Returns nil if the log is unreadable.
    private func unappliedSteps(of partition: PartitionID) -> [RepartitionStep]? {
        try? unappliedCommands(of: partition)?.filter { $0.first == RepartitionStep.version }
            .map { try RepartitionStep(encoded: $0) }
            .filter { if case .timeline = $0 { false } else { true } }
    }

    private func unappliedCommands(of partition: PartitionID) -> [[UInt8]]? {
        unappliedEntries(of: partition)?.compactMap { if case .command(let bytes) = $0.payload { bytes } else { nil } }
    }

    private func unappliedEntries(of partition: PartitionID) -> [Entry]? {
        guard let replica = replicas[partition] else { return [] }
        var unapplied: [Entry] = []
        var last = replica.machine.state.position.index
        while last < replica.core.termHistory.lastIndex {
            guard let entries = try? log.read(partition, from: last.next, maxBytes: options.raft.maxApplyBytes),
                let end = entries.last
            else { return nil }
            unapplied += entries
            last = end.index
        }
        return unapplied
    }
}
