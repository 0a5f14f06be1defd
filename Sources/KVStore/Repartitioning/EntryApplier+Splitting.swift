import Raft

/// Applies the steps of a split. Both take a time that does not depend on the partition's size.
extension EntryApplier {
    mutating func apply(_ step: RepartitionStep) throws(StateMachineError) -> AppliedEntry.Outcome {
        let isApplied =
            switch step {
            case .split(let handover, let configurationIndex): split(handover, configurationIndex: configurationIndex)
            case .release(let child): release(to: child)
            case .fence(let own): fence(own)
            case .absorb(let page, let own, let whole): try absorb(page, into: own, making: whole)
            case .reopen(let target): try reopen(as: target)
            case .timeline(let next, let epoch): advanceTimeline(to: next, epoch: epoch)
            }
        let outcome: CommandOutcome = isApplied ? .applied : .conditionFailed(operation: 0)
        return .command(CommandID(0), outcome, firstIndex: state.position.index.next)
    }

    private mutating func split(_ proposed: Handover, configurationIndex: LogIndex) -> Bool {
        let child = proposed.child
        let cut = child.range.lower
        guard let own = facts.descriptor, !facts.isRepartitioning, own.epoch == child.epoch &- 1,
            own.range.upper == child.range.upper, KeyOrder.compare(own.range.lower, cut) < 0,
            configurationIndex == state.configurationIndex
        else { return false }
        guard !intents.straddles(cut, in: own.range) else { return false }
        var handover = proposed
        handover.safePoint = facts.safePoint
        handover.records = facts.records
        handover.timeline = facts.timeline
        facts.handover = handover
        facts.descriptor = PartitionDescriptor(id: own.id, range: KeyRange(own.range.lower, cut), epoch: child.epoch)
        intents.removeTransactions(in: child.range)
        return true
    }

    private mutating func release(to child: PartitionID) -> Bool {
        guard let handover = facts.handover, handover.child.id == child else { return false }
        for rows in keys.rows(in: handover.child.range) { batch.delete(rows) }
        facts.handover = nil
        return true
    }
}

extension IntentTable {
    /// Whether a transaction has locks, or its record, on both sides of a key.
    ///
    /// A split waits until none has. Each partition that a transaction has prepared then remains one participant, which
    /// a single key finds, and a commit's list of participants stays complete.
    func straddles(_ cut: [UInt8], in range: KeyRange) -> Bool {
        transactionIDs.contains { id in
            let parts = parts(of: id)
            let ranges = parts.flatMap(\.ranges).map(\.range)
            let keys = parts.flatMap(\.intents).map(\.key) + parts.map(\.step.holder.primary).filter(range.contains)
            let isBelow = (keys + ranges.map(\.lower)).contains { KeyOrder.compare($0, cut) < 0 }
            let isAbove =
                keys.contains { KeyOrder.compare($0, cut) >= 0 }
                || ranges.contains { KeyOrder.compare($0.upper, cut) > 0 }
            return isBelow && isAbove
        }
    }

    /// Forgets the transactions whose locks are in a range that has been split off.
    mutating func removeTransactions(in range: KeyRange) {
        for id in transactionIDs where anchor(of: id).map(range.contains) == true { _ = remove(id) }
    }
}
