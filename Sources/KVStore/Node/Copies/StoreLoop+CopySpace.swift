import Raft

/// This node's view of the ``CopySpace`` of all nodes.
extension StoreLoop {
    /// Returns nil for a node that is silent or has not measured or reported its disk, which counts as having space.
    func copySpace(of other: NodeID) -> CopySpace? {
        guard other == node else {
            // A peer that is too busy to respond to a poll still applies entries.
            guard state(of: other) != nil || !store.silentNodes.contains(other) else { return nil }
            return placement.lastUsages[other]?.copySpace
        }
        if sizes.freeBytes == nil { return nil }
        return CopySpace(
            allowedBytes: store.reserveEnd - store.versionBytes,
            reservedBytes: transactions.copies.reservedBytes,
            canRecover: sizes.canRecover
        )
    }

    var copyBytesReservedByPeers: Int { peers.reduce(0) { $0 + (copySpace(of: $1)?.reservedBytes ?? 0) } }

    /// Whether the node has just started and does not know its free space yet. The check may also fail for good.
    var awaitsFirstDiskCheck: Bool {
        sizes.freeBytes == nil && options.reservedDiskBytes > 0 && ticks < 2 * options.maintenanceTicks
    }

    /// The upper bounds that each node may admit without measuring or polling.
    var unmeasuredCopyShare: Int {
        if awaitsFirstDiskCheck { return options.copyBatchBytes }
        let nodes = [node] + peers
        let least = nodes.compactMap { copySpace(of: $0)?.allowedBytes }.min() ?? NodeUsage.maxBytes
        return options.unmeasuredCopyBytes(of: least) / nodes.count
    }

    /// Fetches new reports from the nodes that are heard.
    func pollCopySpace(then completion: @escaping () -> Void) {
        let heard = peers.filter { !store.silentNodes.contains($0) }
        guard let timeout = options.placement?.stateTicks, !heard.isEmpty else { return completion() }
        var remaining = heard.count
        for other in heard {
            requestState(of: other, timeoutTicks: timeout) {
                remaining -= 1
                if remaining == 0 { completion() }
            }
        }
    }

    /// A split copies rows too, and frees the originals only in a compaction. It can wait, so it must not make a
    /// disk refuse any write.
    func hasSpaceToSplit(_ partition: PartitionID) -> Bool {
        guard let bytes = estimatedBytes(of: partition), bytes > 0 else { return true }
        let voters = store.replicas[partition]?.core.configuration.voters ?? []
        let neededBytes = bytes + options.tightDiskBytes - options.compactionFloorBytes - options.diskMarginBytes
        return voters.allSatisfy { copySpace(of: $0.node)?.allowedBytes ?? .max >= neededBytes }
    }

    /// Whether the disks of a step's partition can hold its copies in addition to `reservedBytes`.
    func hasSpace(for step: CopyingStep, after reservedBytes: Int) -> Bool {
        guard let configuration = store.replicas[step.leadership.partition]?.core.configuration else { return true }
        // One value may exceed the allowance, so that every key can be deleted as long as any allowance is left.
        // The budget's margin covers both excesses.
        let essentialBytes = max(0, options.essentialCopyBytes - transactions.copies.overdrawnBytes)
        let excess = step.largestBytes + (step.draft.isExpiry ? essentialBytes : 0)
        let short = configuration.members.map(\.node).filter { member in
            guard let allowed = copySpace(of: member)?.allowedBytes else { return false }
            return reservedBytes + step.copiedBytes - excess >= allowed - options.unmeasuredCopyBytes(of: allowed)
        }
        if short.isEmpty { return true }
        let hasQuorum = configuration.isQuorum { !short.contains($0.node) && !store.silentNodes.contains($0.node) }
        guard hasQuorum, !short.contains(node) else { return false }
        // One disk must not stop the site.
        if step.draft.changes.first?.key.first == KeySpace.domain { return true }
        // A follower that is only late with its compaction must keep the space for it.
        if short.contains(where: { copySpace(of: $0)?.canRecover == true }) { return false }
        // Any other needs an operator already. Batches leave time to pause it before its disk is full.
        return step.copiedBytes <= options.copyBatchBytes || short.allSatisfy { store.diskLevel(of: $0) >= .spent }
    }

    /// Whether a partition refuses deletes, so that a step can be admitted only as an essential write.
    func refusesDeletes(in partition: PartitionID) -> Bool {
        store.diskLevel >= .collecting || store.lacksSpace(for: .deletion, in: partition)
            || awaitsRecovery(in: partition)
    }

    /// Whether a member has used up its allowance, and garbage collection may restore it.
    func awaitsRecovery(in partition: PartitionID) -> Bool {
        guard store.isAnyDiskShort, let members = store.replicas[partition]?.core.configuration.members else {
            return false
        }
        return members.compactMap { copySpace(of: $0.node) }.contains { $0.canRecover && $0.allowedBytes <= 0 }
    }
}
