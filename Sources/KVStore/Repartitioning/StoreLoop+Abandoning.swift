import Raft

extension PartitionDescriptor {
    /// The partition after a split or merge of it was abandoned. Its epoch is above the one that a split or a fence gives
    /// it, so all late steps are void.
    var reopened: PartitionDescriptor { PartitionDescriptor(id: id, range: range, epoch: epoch + 2) }
}

/// The leaders' steps in abandoning a split or merge.
///
///     split   marked ──the parent reopens──▶ over
///     merge   marked ──the left one reopens──▶ recorded ──the right one reopens──▶ over
///                └─────the left one has absorbed all rows──▶ the merge is finished
///
/// A split is marked only while its child has no group, so no replica of the child ever starts. In a merge, the left
/// partition's log decides, and the right one stays fenced until then.
///
/// Only one change may run at a time, so a change that cannot finish must be abandoned before any other can begin.
/// Removing the order would not suffice, because a leader may already have proposed a step. A *reopen* step therefore
/// restores the partition's range at an epoch above those of the change's steps, which makes a late step void. A
/// merge's page names the epoch of its fence, because a replica that lags may still be fenced for an abandoned merge.
/// Both partitions pause until their new epochs are recorded.
extension StoreLoop {
    func continueAbandoning(_ change: PartitionChange, _ stage: PartitionChange.Abandonment, _ topology: Topology) {
        let isLast = change.kind == .split || stage == .leftIsReopened
        let target = (change.kind == .split ? change.whole : isLast ? change.right : change.left).reopened
        guard let leadership = transactions.served[target.id], let own = store.machine(of: target.id)?.facts.descriptor
        else { return }
        if change.kind == .merge, own == change.whole {
            return record(topology, describing: [own]) { $0.finishMerge(removing: change.right.id) }
        }
        guard own == target else { return propose(.reopen(target), leadership) }
        record(topology, describing: [target]) { records in
            if isLast {
                records.partitionChanges.current = nil
            } else {
                records.partitionChanges.abandonment = .leftIsReopened
            }
        }
    }
}

extension Topology {
    /// Whether the split or merge that is under way is being abandoned.
    package var isAbandoningChange: Bool { partitionChanges.abandonment != nil }

    /// Records the order to abandon a partition's split or merge.
    mutating func order(abandoning partition: PartitionID) throws(OrderFailure) -> PartitionChange {
        guard let change, [change.left.id, change.right.id].contains(partition) else {
            throw .refused("No split or merge of partition \(partition) is under way.")
        }
        abandonChangeIfPossible()
        guard isAbandoningChange else {
            throw .refused("Partition \(change.right.id) already has its keys. Merge the two once the split is done.")
        }
        return change
    }

    mutating func abandonChangeIfPossible() {
        guard let change, !isAbandoningChange, change.kind == .merge || group(change.right.id) == nil
        else { return }
        partitionChanges.abandonment = .ordered
    }
}
