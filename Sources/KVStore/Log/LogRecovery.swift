public import Raft

/// The result of opening a log.
public struct LogRecovery: Sendable {
    /// Every group in the log, ascending.
    public let groups: [RecoveredGroup]
    /// The damage found. It is reported on every open until its segment is deleted. A group's floor shows whether it is
    /// affected.
    public let damage: [LogDamage]
    /// Whether damage may hide groups that are missing from ``groups`` entirely.
    public let mayMissGroups: Bool
}

/// A group's state as recovered from the log.
public struct RecoveredGroup: Sendable, Hashable {
    public let group: PartitionID
    public let lifecycle: ReplicaLifecycle
    /// The last hard state, which for a destroyed replica is the one it had when destroyed. If there is a floor, the
    /// commit index is clamped to the remaining entries.
    public let hardState: HardState
    /// The commit index as written. It may exceed `last` if there is a floor.
    public let writtenCommit: LogIndex
    /// The position before the first entry.
    public let base: LogPosition
    /// The last entry of the unbroken chain from the base.
    public let last: LogPosition
    /// The terms of the entries after the base.
    public let terms: [TermRun]
    /// The configuration entries after the base, ascending.
    public let configurations: [PlacedConfiguration]
    /// The last installed snapshot, if it still ends at the base. The state machine may not have it yet.
    public let installed: SnapshotMetadata?
    /// An upper bound on the entries' payload size as counted toward limits. Partly live records count in full.
    public let entryBytes: Int
    /// The end that the log had before it was damaged, if entries are missing.
    public let floor: LogFloor?
    /// The generation of the replica.
    let generation: UInt32

    init(_ state: GroupState) {
        let summary = state.summary
        group = summary.group
        lifecycle = summary.lifecycle
        var hardState = summary.hardState
        writtenCommit = hardState.commit
        if summary.floor != nil { hardState.commit = min(hardState.commit, summary.last.index) }
        self.hardState = hardState
        base = summary.base
        last = summary.last
        terms = state.termRuns
        configurations = state.configurations
        installed = summary.installed.map { SnapshotMetadata(position: summary.base, configuration: $0) }
        entryBytes = state.payloadBytes
        floor = summary.floor
        generation = summary.generation
    }
}
