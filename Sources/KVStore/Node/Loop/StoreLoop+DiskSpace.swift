package import Raft

/// Follows the ``DiskLevel`` of this node and of its peers.
extension StoreLoop {
    /// Returns nil for a node that has not reported recently.
    package func diskLevel(of other: NodeID) -> DiskLevel? {
        other == node ? store.diskLevel : state(of: other).map { DiskLevel($0, options) }
    }

    /// Returns the space that an operator must add for a node to accept all writes; nil if it has not reported any.
    package func missingBytes(of other: NodeID) -> Int? {
        guard other == node else { return state(of: other)?.usage?.missingBytes }
        guard store.diskLevel >= .tight, let bytes = sizes.budget?.missingBytes, bytes > 0 else { return nil }
        return bytes
    }

    // MARK: This node

    /// A tight disk is measured more often, so that writers do not get far beyond a threshold.
    var maintenanceTicks: Int {
        store.diskLevel == .tight ? max(1, options.maintenanceTicks / 4) : options.maintenanceTicks
    }

    /// Sheds writes before the disk fills up, since a full disk cannot even persist Raft state, and resumes them once
    /// space is available.
    func noteSpace(_ budget: DiskBudget) {
        store.measuredDiskLevel = budget.level
        if budget.level == .full {
            shedWrites(.nothing)
        } else if budget.level >= .reserve {
            shedWrites(.little)
        } else if budget.mayResume {
            store.room = .enough
            mustFlush = false
        } else if store.room < .little {
            store.room = .little
        }
        allowCopies(budget.copyBytes)
        noteRecovery(budget)
    }

    /// Decides ``CopySpace/canRecover``.
    private func noteRecovery(_ budget: DiskBudget) {
        if store.reserveEnd > store.versionBytes { sizes.lastAllowanceTick = ticks }
        // A node may have nothing to free, and must not hold up the others' deletes for good.
        sizes.canRecover = budget.fitsCompaction && ticks - sizes.lastAllowanceTick < options.diskRecoveryTicks
    }

    /// Sets how much may be copied until the next measurement, which does not include the copies in the memtable.
    private func allowCopies(_ bytes: Int) {
        let written = store.versionBytes
        let unflushed = max(0, written - reclaiming.flushedVersionBytes)
        store.reserveEnd = written + max(0, bytes - unflushed)
        // Copies that the engine has compressed or flushed by itself take less than this until the next flush.
        if bytes > 0, unflushed > bytes / 4 { mustFlush = true }
    }

    /// Stops accepting writes and transfers leaderships away. The next maintenance checks the free space again.
    ///
    /// Also requests a memtable flush, after which the corresponding part of the log can be freed.
    func shedWrites(_ room: DiskSpace) {
        if store.room == .enough { mustFlush = true }
        store.room = room
        handOver(where: quorumHasMoreSpace)
    }

    // MARK: The cluster

    /// Passes the peers' last reports to the store.
    func notePeerDisks(_ placement: PlacementOptions) {
        let wasAnyShort = !store.nodesWithoutRoom.isEmpty
        store.peerDiskLevels = [:]
        for peer in peers {
            if let level = diskLevel(of: peer), level >= .tight { store.peerDiskLevels[peer] = level }
        }
        store.nodesWithoutRoom = peers.filter { store.peerDiskLevels[$0]?.admits(.data) == false }
        guard wasAnyShort || !store.nodesWithoutRoom.isEmpty else { return }
        // The meta partition is small, and a node needs it to route requests.
        for partition in store.partitions where partition != Self.metaPartition {
            store.pauseSpentFollowers(of: partition, ticks: placement.lookTicks)
        }
    }

    /// The keys to which applications may not add.
    var tightRanges: [KeyRange] {
        isAnyDiskTight ? routing.descriptors.filter { isTight($0.id) }.map(\.range) : []
    }

    /// Whether a partition refuses applications' new data. A node that is down counts as having space, so that a restart
    /// beside one tight disk refuses nothing.
    func isTight(_ partition: PartitionID) -> Bool {
        guard isAnyDiskTight, let configuration = configuration(of: partition) else { return false }
        return !configuration.isQuorum { store.diskLevel(of: $0.node).admits(.applicationData) }
    }

    private var isAnyDiskTight: Bool { store.diskLevel >= .tight || !store.peerDiskLevels.isEmpty }

    /// Whether a leader that refuses writes for lack of space can be expected to hand over to one that does not.
    func hasQuorumWithSpace(_ partition: PartitionID) -> Bool {
        guard let configuration = configuration(of: partition) else { return false }
        return configuration.isQuorum { voter in
            diskLevel(of: voter.node)?.admits(.data) == true && !store.silentNodes.contains(voter.node)
        }
    }

    private func configuration(of partition: PartitionID) -> Configuration? {
        guard isRemote(partition) else { return store.replicas[partition]?.core.configuration }
        let voters = topology?.group(partition)?.members.filter { $0.role == .voter }.map(\.id) ?? []
        return voters.isEmpty ? nil : Configuration(voters: voters)
    }
}
