internal import Raft

/// Admission control as the disk fills up, so that reads keep working as long as any space is left:
///
///                                              enough   little   nothing   a write ran out of space
///     commands that write data                 yes      no       no        no
///     deletes, and what operators need         yes      reserve  no        no
///     commands that readers wait for           yes      yes      no        no
///     other nodes' entries                     yes      yes      no        no
///     no-ops and configurations                yes      yes      yes       no
///     snapshots                                yes      yes      no        no
///     votes, heartbeats, reads                 yes      yes      yes       no
///
/// Followers accept whatever their leader has accepted, so admission happens at the leader. It also refuses writes if
/// no quorum is known to have space for them.
///
/// The *reserve* is the upper half of `little`. The lower half is left for the garbage collection that turns deletes
/// into free space.
extension Store {
    /// Whether this node refuses commands that write data.
    public var shedsWrites: Bool { room < .enough || isEngineFull }

    /// The free space that counts for leadership: none if the engine is full, regardless of the log's disk.
    var spaceToLead: DiskSpace { isEngineFull ? .nothing : room }

    /// Whether a leader may accept a command.
    func hasSpace(for replica: Replica, needsSpace: Bool) -> Bool {
        if awaitsSpace || room == .nothing { return false }
        if !needsSpace { return true }
        if shedsWrites { return false }
        if nodesWithoutRoom.isEmpty { return true }
        return replica.core.configuration.isQuorum { voter in
            !nodesWithoutRoom.contains(voter.node) && !silentNodes.contains(voter.node)
        }
    }

    /// The size of the values that the replicas have moved to their histories; see ``GarbageCounts``.
    var versionBytes: Int { ids.ids.reduce(0) { $0 + (replicas[$1]?.machine.garbage.versionBytes ?? 0) } }

    /// The same, less what has been collected. Only differences between two readings have a meaning.
    var retainedBytes: Int {
        versionBytes - ids.ids.reduce(0) { $0 + (replicas[$1]?.machine.garbage.collectedBytes ?? 0) }
    }

    /// Whether this node, if it sheds writes, still accepts those that may use the reserve.
    var hasReserve: Bool { spaceToLead == .little && versionBytes < reserveEnd }

    /// Whether any node is known to shed writes. If not, no command needs a closer look.
    var isAnyDiskShort: Bool { shedsWrites || !nodesWithoutRoom.isEmpty }

    /// Whether it is known that disks keep a partition from committing a command: a voter lacks the space, and those
    /// that have it and are heard form no quorum. False if this node has no replica.
    func lacksSpace(for need: SpaceNeed, in partition: PartitionID) -> Bool {
        guard isAnyDiskShort, let configuration = replicas[partition]?.core.configuration else { return false }
        let short = nodes(without: need)
        return configuration.voters.contains { short.contains($0.node) }
            && !configuration.isQuorum { !short.contains($0.node) && !silentNodes.contains($0.node) }
    }

    /// Whether a leader may accept a command at the expense of the reserve.
    func admitsToReserve(in partition: PartitionID) -> Bool {
        (!shedsWrites || hasReserve) && !lacksSpace(for: .reserve, in: partition)
    }

    private func nodes(without need: SpaceNeed) -> [NodeID] {
        switch need {
        case .data: nodesWithoutRoom + (shedsWrites ? [node] : [])
        case .reserve: nodesWithoutReserve + (shedsWrites && !hasReserve ? [node] : [])
        case .upkeep: fullNodes + (spaceToLead == .nothing ? [node] : [])
        }
    }

    /// Drops queued messages. None can be sent until the blocked write succeeds, and by then they are stale.
    func dropMessages() {
        for id in ids.ids { replicas[id]?.core.dropMessages() }
    }
}

/// The kinds of commands, by the disk space that they may use.
enum SpaceNeed {
    case data
    /// Deletes, and what operators need.
    case reserve
    /// Timestamps, the ends of transactions and garbage collection.
    case upkeep
}

extension DraftParts {
    /// Whether the draft may use the reserve: it says so, or it adds no data.
    var fitsReserve: Bool {
        mayUseReserve || changes.allSatisfy { if case .delete? = $0.change { true } else { false } }
    }
}

extension Command {
    /// Whether the command is part of a transaction that may use the reserve.
    var fitsReserve: Bool {
        switch content {
        case .transaction(.commitOnce(let commit)): commit.draft.parts.fitsReserve
        case .transaction(.prepare(let prepare)): DraftParts(prepare.draft).fitsReserve
        default: false
        }
    }

    /// Whether the command writes user data. Commands that finish transactions, reserve timestamps, collect garbage or
    /// set a descriptor take almost no space, and readers wait for them.
    var needsSpace: Bool {
        switch content {
        case .operations: true
        case .transaction(let step):
            switch step {
            case .commitOnce, .prepare: true
            case .commit, .resolve, .decide, .settle, .collect, .reserveTimestamps, .describe: false
            }
        }
    }
}
