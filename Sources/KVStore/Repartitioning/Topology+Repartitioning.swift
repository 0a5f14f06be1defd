import Raft

/// The changes that a split or merge makes to the cluster's records.
///
///     split   ordered ──the parent has applied it──▶ the child has a group and a range ──it has committed──▶ over
///     merge   ordered ──the left one has absorbed all rows──▶ over; the right one has no records
extension Topology {
    /// The split or merge that is under way.
    package var change: PartitionChange? { partitionChanges.current }

    /// Whether a partition has been in the records, now or earlier. An outdated topology errs only towards false.
    func hasHad(_ partition: PartitionID) -> Bool {
        if group(partition) != nil { return true }
        return partition <= partitionChanges.lastID && partition != change?.right.id
    }

    /// Whether a partition that a split has made is known to have committed an entry.
    func hasStarted(_ child: PartitionID) -> Bool {
        hasHad(child) && !(change?.kind == .split && change?.right.id == child)
    }

    /// Records the order to split a partition.
    mutating func order(
        splitting whole: PartitionDescriptor,
        at cut: [UInt8],
        maxPartitions: Int
    ) throws(OrderFailure) -> PartitionChange {
        try PartitionCut.check(cut, in: whole)
        guard groups.count - 1 < maxPartitions else {
            throw .refused("The cluster has its maximum of \(maxPartitions) partitions.")
        }
        try beginChange(of: [whole.id])
        partitionChanges.lastID = PartitionID(partitionChanges.lastID.rawValue + 1)
        let epoch = whole.epoch + 1
        let change = PartitionChange(
            kind: .split,
            left: PartitionDescriptor(id: whole.id, range: KeyRange(whole.range.lower, cut), epoch: epoch),
            right: PartitionDescriptor(
                id: partitionChanges.lastID,
                range: KeyRange(cut, whole.range.upper),
                epoch: epoch
            )
        )
        partitionChanges.current = change
        return change
    }

    /// Records the order to merge two neighbours.
    mutating func order(
        merging left: PartitionDescriptor,
        _ right: PartitionDescriptor
    ) throws(OrderFailure) -> PartitionChange {
        try beginChange(of: [left.id, right.id])
        let change = PartitionChange(kind: .merge, left: left, right: right)
        partitionChanges.current = change
        return change
    }

    mutating func finishMerge(removing right: PartitionID) {
        groups.removeAll { $0.partition == right }
        partitionChanges.current = nil
    }

    func checkNoChange() throws(OrderFailure) {
        guard let change else { return }
        throw .refused("A \(change.kind) of partition \(change.left.id) is under way. Try again when it is done.")
    }

    private mutating func beginChange(of partitions: [PartitionID]) throws(OrderFailure) {
        try checkNoChange()
        if let moving = partitions.first(where: { group($0)?.isSteady != true }) {
            throw .refused("The replicas of partition \(moving) are changing. Try again when that is done.")
        }
        partitionChanges.lastID = max(partitionChanges.lastID, groups.last?.partition ?? partitionChanges.lastID)
    }

    /// Adds the group of a partition that has been split off.
    mutating func addGroup(of handover: Handover) {
        let members = handover.voters.map { id in
            GroupRecord.Member(id: id, goal: node(id.node)?.state == .gone ? .absent : .voter, role: .voter)
        }
        var group = GroupRecord(partition: handover.child.id, generation: Handover.generation, members: members)
        group.isSplitAutomatically = partitionChanges.isAutomatic
        groups.append(group)
    }

    /// Records that an operator wants the cut at which a partition begins or will begin.
    mutating func keepCut(before partition: PartitionID) {
        if change?.right.id == partition { partitionChanges.isAutomatic = false }
        for index in groups.indices where groups[index].partition == partition {
            groups[index].isSplitAutomatically = false
        }
    }
}
