import Raft

/// The initial state of a replica's core, and the records that must be logged before it runs.
///
/// The state machine may be ahead of the log, because a snapshot is ingested before it is recorded and a crash can
/// separate the two. The log is then *re-based*: an install record moves its base to the applied position P.
///
///     log             base ───── last            base ─── x ─── last
///     state machine                    P                  P          another term at P
///     re-based                         base=last          base=last
///
/// This loses nothing of value. Entries up to P are in the state machine, and entries after one that conflicts with the
/// committed P can never be committed.
///
/// **A damaged log** has a floor: its last position before the damage occurred. It is re-based in the same way if P has
/// reached the floor, in both index and term:
///
///     log             base ───┤ lost ├── floor       the damage and the entries after it all precede P
///     state machine                       P
///     re-based                            base=last
///
/// A replica must never forget its term, its vote or the entries it has acknowledged. Term and vote are intact whenever
/// the floor is a position, because that requires an intact record elsewhere of every lost batch's effects, including
/// hard states. If a batch is lost without such a record, the floor is unknown and the vote may be lost too.
/// Acknowledged entries are at or below the floor, and so at or below P: each is either applied in the engine or
/// conflicts with an applied entry and can never commit. The replica votes for no log that is behind P, which is at
/// least as strict as before. In every other case the replica does not start.
struct ReplicaStart {
    let state: RestoredState
    /// Records that must be durable in the log before the core runs.
    let records: [LogRecord]

    /// The start of a new replica.
    init(creating partition: PartitionID, initial configuration: Configuration) {
        state = RestoredState(initial: configuration)
        // The initial configuration is stored as an empty snapshot, until the state machine has its own.
        let nothing = SnapshotMetadata(position: .origin, configuration: configuration)
        records = [.create(partition), .install(partition, nothing)]
    }

    /// Returns a recovered replica's initial configuration, which matters until the state machine has its own.
    static func initialConfiguration(of group: RecoveredGroup) -> Configuration {
        group.installed?.configuration ?? Configuration(voters: [])
    }

    /// The start of a recovered replica.
    init(recovering group: RecoveredGroup, applied: AppliedState) throws(StartFailure) {
        if let floor = group.floor, !Self.reaches(applied.position, floor) { throw .logDamaged(floor) }
        let repairs: [LogRecord] = group.floor == nil ? [] : [.repaired(group.group)]
        let runs = group.terms.map { TermHistory.Run(first: $0.first, term: $0.term) }
        let history = TermHistory(base: group.base, runs: runs, lastIndex: group.last.index)
        let position = applied.position
        guard position.index >= group.base.index else { throw .inconsistent(.appliedBelowBase) }
        if history.term(at: position.index) == position.term {
            records = repairs
            state = Self.state(group, applied, log: history, hardState: group.hardState)
        } else {
            guard position.index > group.base.index else {
                throw .otherHistory(applied: position, base: group.base)
            }
            let hardState = Self.hardState(group.hardState, atLeast: position)
            records = [.hardState(group.group, hardState), .install(group.group, applied.metadata)] + repairs
            state = Self.state(group, applied, log: TermHistory(base: position), hardState: hardState)
        }
        do {
            try state.validate()
        } catch {
            throw .inconsistent(error)
        }
    }

    /// Whether every entry that a log with this floor may have lost is applied. The state of a newly opened engine is
    /// durable.
    private static func reaches(_ applied: LogPosition, _ floor: LogFloor) -> Bool {
        guard case .position(let end) = floor else { return false }
        return applied.index >= end.index && applied.term >= end.term
    }

    private static func state(
        _ group: RecoveredGroup,
        _ applied: AppliedState,
        log: TermHistory,
        hardState: HardState
    ) -> RestoredState {
        var hardState = hardState
        // A crash during a large write may persist the hard state without all of its entries.
        hardState.commit = min(hardState.commit, log.lastIndex)
        let configurations = group.configurations.filter {
            $0.index > applied.position.index && $0.index <= log.lastIndex
        }
        return RestoredState(
            hardState: hardState,
            applied: applied.position.index,
            configuration: applied.configuration,
            log: log,
            configurations: configurations.map {
                RestoredState.ConfigurationEntry(index: $0.index, configuration: $0.configuration)
            },
            uncommittedBytes: group.entryBytes
        )
    }

    /// Raises the term to that of `position` if necessary. Entering a later term without a vote is always safe.
    private static func hardState(_ known: HardState, atLeast position: LogPosition) -> HardState {
        HardState(
            term: max(known.term, position.term),
            vote: known.term >= position.term ? known.vote : nil,
            commit: position.index
        )
    }
}
