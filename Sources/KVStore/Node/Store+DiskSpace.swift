internal import Raft

/// Admission control as the disk fills up, so that reads keep working as long as any space is left:
///
///                                              enough   little   nothing   a write ran out of space
///     commands that write data                 yes      no       no        no
///     commands that readers wait for           yes      yes      no        no
///     other nodes' entries                     yes      yes      no        no
///     no-ops and configurations                yes      yes      yes       no
///     snapshots                                yes      yes      no        no
///     votes, heartbeats, reads                 yes      yes      yes       no
///
/// Followers accept whatever their leader has accepted, so admission happens at the leader. It also refuses writes if
/// no quorum is known to have space for them.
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

    /// Drops queued messages. None can be sent until the blocked write succeeds, and by then they are stale.
    func dropMessages() {
        for id in ids.ids { replicas[id]?.core.dropMessages() }
    }
}

extension Command {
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
