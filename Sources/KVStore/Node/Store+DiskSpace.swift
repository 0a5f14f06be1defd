import Raft

/// Admission control by ``DiskLevel``, so that reads keep working as long as any space is left.
///
/// Followers accept whatever their leader has accepted, so admission happens at the leader. Even a full node votes,
/// answers heartbeats, and stores no-ops and configurations, until a write runs out of space.
extension Store {
    /// Whether this node refuses commands that write data.
    public var shedsWrites: Bool { room < .enough || isEngineFull }

    /// The free space that counts for leadership: none if the engine is full, regardless of the log's disk.
    var spaceToLead: DiskSpace { isEngineFull ? .nothing : room }

    /// This node's level. ``room`` overrides the last measurement, because it has hysteresis and follows failed writes.
    var diskLevel: DiskLevel {
        switch spaceToLead {
        case .enough: min(measuredDiskLevel, .tight)
        case .little where measuredDiskLevel >= .spent: .spent
        case .little: versionBytes < reserveEnd ? .reserve : .collecting
        case .nothing: .full
        }
    }

    /// A node that has not reported its level counts as having space.
    func diskLevel(of other: NodeID) -> DiskLevel {
        if other == node { return diskLevel }
        return peerDiskLevels[other] ?? (nodesWithoutRoom.contains(other) ? .reserve : .ample)
    }

    /// Whether any node is known to shed writes. If not, no command needs a closer look.
    var isAnyDiskShort: Bool { shedsWrites || !nodesWithoutRoom.isEmpty }

    /// Whether a leader may accept a command.
    func hasSpace(for need: SpaceNeed, in replica: Replica) -> Bool {
        if awaitsSpace || room == .nothing { return false }
        if need == .upkeep || !isAnyDiskShort { return true }
        return diskLevel.admits(need) && !lacksSpace(for: need, among: replica.core.configuration)
    }

    /// Like ``lacksSpace(for:among:)``, but false if this node has no replica.
    func lacksSpace(for need: SpaceNeed, in partition: PartitionID) -> Bool {
        guard isAnyDiskShort, let configuration = replicas[partition]?.core.configuration else { return false }
        return lacksSpace(for: need, among: configuration)
    }

    /// Whether it is known that disks keep a group from committing a command: a voter lacks the space, and those that
    /// have it and are heard form no quorum.
    func lacksSpace(for need: SpaceNeed, among configuration: Configuration) -> Bool {
        configuration.voters.contains { !diskLevel(of: $0.node).admits(need) }
            && !configuration.isQuorum { diskLevel(of: $0.node).admits(need) && !silentNodes.contains($0.node) }
    }

    /// The size of the values that the replicas have moved to their histories; see ``GarbageCounts``.
    var versionBytes: Int { ids.ids.reduce(0) { $0 + (replicas[$1]?.machine.garbage.versionBytes ?? 0) } }

    /// Drops queued messages. None can be sent until the blocked write succeeds, and by then they are stale.
    func dropMessages() {
        for id in ids.ids { replicas[id]?.core.dropMessages() }
    }
}
