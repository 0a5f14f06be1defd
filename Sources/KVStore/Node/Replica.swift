import Raft

/// One replica: a Raft core, its state machine, and its pending commands and reads.
///
/// A replica is passive. ``Store`` feeds it input, executes its core's effects and manages its part of the log.
final class Replica {
    let partition: PartitionID
    let machine: StateMachine
    var core: RaftCore
    /// The hard state most recently appended to the log.
    var writtenHardState: HardState
    /// Committed entries that the core has handed out and that are not applied yet.
    var applying: CommittedEntries?
    /// The first of them, if they were read from the log already.
    private var loadedEntries: [Entry] = []
    var prefetch = PrefetchState()
    /// The tick until which a follower may defer applying; see ``StoreOptions/followerApplyTicks``.
    var nextApplication = 0
    var commands = PendingCommands()
    var applyLag = ApplyLag()
    /// The tick at which this leader last began a transfer to each node. Never iterated.
    var transferTicks: [NodeID: Int] = [:]
    /// The snapshot being received.
    var incoming: IncomingSnapshot?
    /// A complete snapshot that the core's next write installs.
    var accepted: SnapshotReceiver?
    /// Keyed by read number. Iteration order must never be observable.
    var reads: [UInt64: PendingRead] = [:]

    /// The checksum that is being computed for a ``ReplicaComparison``.
    var scan: ChecksumScan?

    /// The ids that the core was told are silent.
    var silentIDs: [NodeID] = []
    /// The followers that get no entries for lack of disk space.
    var pausedFollowers: [NodeID] = []

    struct PendingRead {
        let token: RequestToken
        let query: ReadQuery
    }

    init(_ start: ReplicaStart, machine: StateMachine, id: NodeID, options: RaftOptions, seed: UInt64) {
        partition = machine.keys.partition
        self.machine = machine
        writtenHardState = start.state.hardState
        core = RaftCore(id: id, partition: partition, options: options, restoring: start.state, seed: seed)
    }

    /// The next committed entries, or nil if they must be read from the log.
    var nextEntries: [Entry]? {
        guard let batch = applying else { return [] }
        return batch.entries ?? (loadedEntries.first?.index == batch.first ? loadedEntries : nil)
    }

    var needsLog: Bool { nextEntries == nil }

    /// The last entry that is both committed and on this node's disk.
    var applicableIndex: LogIndex { min(core.committedIndex, core.durableIndex) }

    /// Applies the next batch of committed entries and returns them with their outcomes. It ends before an entry
    /// that misses the cache.
    ///
    /// - Parameter maxBytes: The limit for reading entries that are no longer cached in memory.
    func applyNext(
        from log: WriteAheadLog,
        maxBytes: Int,
        within scope: CacheOnlyScope
    ) throws(StoreError) -> (entries: [Entry], outcomes: [AppliedEntry]) {
        guard let batch = applying else { return ([], []) }
        var entries: [Entry]
        if let cached = nextEntries {
            entries = cached
        } else {
            entries = try read(batch, log, maxBytes: maxBytes)
            loadedEntries = entries
        }
        precondition(!entries.isEmpty, "committed entries must be in the log")
        // A comparison needs the data exactly as its entry leaves it.
        let marker = entries.firstIndex(where: ReplicaComparison.isMarker)
        if let marker { entries.removeSubrange((marker + 1)...) }
        let outcomes = try callMachine(partition) { () throws(StateMachineError) in
            try machine.apply(entries, maxReplacedBytes: EntryApplier.maxBatchBytes, within: scope)
        }
        if outcomes.count < entries.count { entries.removeSubrange(outcomes.count...) }
        guard let last = entries.last else { return ([], []) }
        if !loadedEntries.isEmpty { loadedEntries = loadedEntries.filter { $0.index > last.index } }
        applying = nil
        if last.index < batch.last {
            let rest = batch.entries.map { Array($0[entries.count...]) }
            applying = CommittedEntries(first: last.index.next, last: batch.last, entries: rest)
        }
        if marker == entries.count - 1, machine.state.position == last.position {
            scan = try callMachine(partition) { () throws(StateMachineError) in try ChecksumScan(machine.reader) }
        }
        core.applied(through: last.index)
        return (entries, outcomes)
    }

    private func read(
        _ batch: CommittedEntries,
        _ log: WriteAheadLog,
        maxBytes: Int
    ) throws(StoreError) -> [Entry] {
        let entries = try callLog { () throws(LogError) in
            try log.read(partition, from: batch.first, maxBytes: maxBytes)
        }
        return Array(entries.prefix { $0.index <= batch.last })
    }
}
