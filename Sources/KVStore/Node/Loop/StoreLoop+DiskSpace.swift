package import Raft

/// Follows the ``DiskLevel`` of this node and of its peers.
extension StoreLoop {
    /// Returns nil for a node that has not reported recently.
    package func diskLevel(of other: NodeID) -> DiskLevel? {
        other == node ? store.diskLevel : state(of: other).map { DiskLevel($0, options) }
    }

    // MARK: This node

    /// Sheds writes before the disk fills up, since a full disk cannot even persist Raft state, and resumes them once
    /// space is available.
    ///
    /// - Parameter engineBytes: The size of the engine's files. Only a compaction frees them, and it writes first.
    func noteSpace(_ freeBytes: Int, engineBytes: Int) {
        let forCompactions = options.reservedDiskBytes > 0 ? min(engineBytes, options.compactionDiskBytes) : 0
        let level = DiskLevel(freeBytes: freeBytes, compactionBytes: forCompactions, options)
        noteReserve(min(freeBytes, NodeUsage.maxBytes), compactionBytes: forCompactions)
        store.measuredDiskLevel = level
        if level == .full {
            shedWrites(.nothing)
        } else if level >= .reserve {
            shedWrites(.little)
        } else if freeBytes - forCompactions >= options.resumeDiskBytes {
            store.room = .enough
            mustFlush = false
        } else if store.room < .little {
            store.room = .little
        }
    }

    /// Sets how much may be copied until the next check. The copies of replaced values must neither make the disk
    /// `spent`, nor, until they are collected, take the space that is kept for compactions.
    private func noteReserve(_ freeBytes: Int, compactionBytes: Int) {
        let (written, retained) = (store.versionBytes, store.retainedBytes)
        let isAboveReserve = store.room == .enough && freeBytes - compactionBytes >= options.reservedDiskBytes
        if isAboveReserve || retained < reclaiming.retainedBytes { reclaiming.retainedBytes = retained }
        let unflushed = max(0, written - reclaiming.flushedVersionBytes)
        let byFreeSpace = freeBytes - options.spentDiskBytes - unflushed - (isAboveReserve ? compactionBytes : 0)
        let byCollection = options.copyReserveBytes - (retained - reclaiming.retainedBytes)
        store.reserveEnd = written + (isAboveReserve ? byFreeSpace : min(byFreeSpace, byCollection))
        // Copies that the engine has flushed by itself count twice until the next flush.
        if store.room > .nothing, unflushed > max(0, byFreeSpace / 4) { mustFlush = true }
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

    /// The keys to which applications may not add. A node that is down counts as having space, so that a restart beside
    /// one tight disk refuses nothing.
    var tightRanges: [KeyRange] {
        guard store.diskLevel >= .tight || !store.peerDiskLevels.isEmpty else { return [] }
        let tight = routing.descriptors.filter { descriptor in
            guard let configuration = configuration(of: descriptor.id) else { return false }
            return !configuration.isQuorum { store.diskLevel(of: $0.node).admits(.applicationData) }
        }
        return tight.map(\.range)
    }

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
