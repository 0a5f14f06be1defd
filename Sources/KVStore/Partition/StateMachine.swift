public import Raft

/// The replicated state machine of one partition.
///
///     committed entries ──▶ apply ──▶ one engine batch: data + remembered commands + intents + applied state
///
/// Replicas that have applied the same entries have identical data, regardless of engine, batch boundaries and crashes.
/// ``checksum()`` verifies this.
///
/// **After a crash** the engine holds the complete state after some earlier batch, including the applied state. Its
/// position and configuration feed `RestoredState`, and the log is replayed from there, skipping entries that are
/// already applied. The log may be compacted up to ``flushedIndex()`` and no further.
///
/// **Errors** leave the state unchanged or, if the batch needed several engine writes, at an entry boundary; see
/// ``StateMachineError``.
///
/// There is one state machine per partition and engine, used by one thread at a time. Any thread can read the applied
/// data through ``reader``.
public final class StateMachine {
    /// The partition's key layout.
    public let keys: PartitionKeys
    let versions: VersionCache
    let engine: any Engine
    private var applier: EntryApplier
    /// Whether reloading from the engine failed after an error. It is retried before the next apply.
    private var isOutdated = false
    /// The last entry that has missed the cache. Its later attempts may wait for the disk.
    private var missedEntry: LogIndex?
    /// Whether the last batch has ended before an entry that missed the cache.
    private(set) var hasMissed = false
    /// Whether the last batch has ended within the large values of an entry.
    private(set) var hasPaused = false
    /// The last result of ``lastCommits(in:)``. It is valid until another entry is applied.
    var knownCommits: (range: KeyRange, applied: LogPosition, bounds: CommitBounds?)?
    /// Whether the in-memory state matches the engine.
    var matchesEngine: Bool { !isOutdated }

    public var state: AppliedState { applier.state }
    var intents: IntentTable { applier.intents }
    var garbage: GarbageCounts { applier.garbage }
    var hasRecentCommands: Bool { applier.isRecentRead }

    /// See ``ClearedRuns/take(minRows:)``.
    func takeClearedRanges(minRows: Int) -> [KeyRange] { applier.clearedRuns.take(minRows: minRows) }
    /// The partition's metadata.
    public var facts: PartitionMetadata { applier.facts }
    /// Collects writes for the change feed; nil while the partition has no followers.
    var recorder: ChangeRecorder? {
        get { applier.recorder }
        set { applier.recorder = newValue }
    }

    /// Records the changed rows while they are copied for a split.
    var changedRows: ChangedRows? {
        get { applier.changedRows }
        set { applier.changedRows = newValue }
    }

    /// Opens a partition's state machine on the data that the engine has for it.
    ///
    /// - Parameter initial: The replica's initial configuration, which is in force until the log or a snapshot replaces
    ///   it.
    public convenience init(
        _ partition: PartitionID,
        in engine: any Engine,
        initial: Configuration
    ) throws(StateMachineError) {
        try self.init(partition, in: engine, initial: initial, versions: VersionCache())
    }

    /// All partitions of the engine share `versions` and `journal`.
    init(
        _ partition: PartitionID,
        in engine: any Engine,
        initial: Configuration,
        versions: VersionCache,
        journal: ChangeJournal? = nil
    ) throws(StateMachineError) {
        keys = PartitionKeys(partition)
        self.engine = engine
        self.versions = versions
        let reader = PartitionReader(keys, of: engine)
        let state = try reader.state() ?? AppliedState(initial: initial)
        applier = EntryApplier(keys, state, in: engine, versions: versions)
        applier.journal = journal
        applier.load(try reader.facts(), try IntentTable(keys, from: engine))
    }

    /// A thread-safe reader. Each call sees all entries whose ``apply(_:)`` has returned.
    public var reader: PartitionReader { PartitionReader(keys, of: engine) }

    /// Returns the index of the last durably applied entry. The log must retain all later entries.
    public func flushedIndex() throws(StateMachineError) -> LogIndex {
        let stored = try callEngine { () throws(EngineError) in try engine.persistedValue(of: keys.state) }
        guard let stored else { return .zero }
        do {
            return min(try AppliedState(encoded: stored[...]).position.index, state.position.index)
        } catch {
            throw .damaged(error)
        }
    }

    /// Applies committed entries, in one engine batch if possible, and returns their outcomes.
    ///
    /// The entries must be contiguous. Those already applied are skipped; the rest must directly follow the applied
    /// position.
    public func apply(_ entries: [Entry]) throws(StateMachineError) -> [AppliedEntry] {
        try apply(entries, maxReplacedBytes: .max)
    }

    /// Stops after the entry with which the values that were moved to the history reach `maxReplacedBytes`, or before
    /// one that misses the cache. An entry that replaces much more takes several calls.
    func apply(
        _ entries: [Entry],
        maxReplacedBytes: Int,
        within scope: CacheOnlyScope = .unrestricted
    ) throws(StateMachineError) -> [AppliedEntry] {
        hasMissed = false
        hasPaused = false
        if isOutdated { try reload() }
        let start = try firstUnapplied(entries)
        var applied: [AppliedEntry] = []
        applied.reserveCapacity(entries.count)
        for entry in entries[..<start] { applied.append(AppliedEntry(index: entry.index, outcome: .skipped)) }
        if start == entries.count { return applied }

        let replacedBefore = applier.garbage.versionBytes
        func applyNext(_ entry: DecodedEntry) throws(StateMachineError) -> Bool {
            let index = entry.position.index
            let allowed = missedEntry == index ? .unrestricted : scope
            switch try applier.apply(entry, within: allowed, budgetBytes: maxReplacedBytes) {
            case .applied(let outcome):
                applied.append(AppliedEntry(index: index, outcome: outcome))
                return applier.garbage.versionBytes - replacedBefore < maxReplacedBytes
            case .missed:
                hasMissed = true
                missedEntry = index
            case .paused: hasPaused = true
            }
            return false
        }
        // Nearly every batch has one entry.
        if start == entries.count - 1 {
            let entry = try DecodedEntry(entries[start])
            try write(hasConditions: entry.hasConditions) { () throws(StateMachineError) in _ = try applyNext(entry) }
            return applied
        }
        var fresh: [DecodedEntry] = []
        fresh.reserveCapacity(entries.count - start)
        for entry in entries[start...] { fresh.append(try DecodedEntry(entry)) }
        try write(hasConditions: fresh.contains { $0.hasConditions }) { () throws(StateMachineError) in
            for entry in fresh {
                guard try applyNext(entry) else { break }
            }
        }
        return applied
    }

    /// Runs `apply` and writes the resulting batch. On an error, the in-memory state is reset to the engine's.
    private func write(
        hasConditions: Bool,
        _ apply: () throws(StateMachineError) -> Void
    ) throws(StateMachineError) {
        applier.begin(hasConditions: hasConditions)
        do throws(StateMachineError) {
            try apply()
            try applier.write()
        } catch {
            applier.restart()
            versions.removeAll()
            isOutdated = true
            try? reload()
            throw error
        }
        if applier.emptyRanges.deleted.needsPruning { pruneGaps() }
    }

    var recentCounts: RecentCounts {
        get { applier.recentCounts }
        set { applier.recentCounts = newValue }
    }

    var emptyRanges: EmptyRanges { applier.emptyRanges }

    func updateEmptyRanges<Value>(_ update: (inout EmptyRanges) -> Value) -> Value { update(&applier.emptyRanges) }

    func validationWalks(over ranges: [KeyRange], since start: Timestamp) -> [RangeWalk] {
        applier.validationWalks(over: ranges, since: start)
    }

    /// Returns nil unless the journal has all writes after the timestamp.
    func recentWrites(in range: KeyRange? = nil, after timestamp: Timestamp) -> ChangeJournal.Excerpt? {
        isOutdated ? nil : applier.journal?.excerpt(of: keys.partition, in: range, after: timestamp)
    }

    /// A scan of the current state for writes after a timestamp. It can be run on another thread.
    func scanChanges(
        in range: KeyRange,
        after: Timestamp,
        maxWrites: Int
    ) throws(StateMachineError) -> ChangeScan {
        let isIndexed = !isOutdated && after >= facts.timeline.completeAfter ?? .max
        let namespace = isIndexed ? Timeline.namespace(of: range) : nil
        if namespace == nil, !isOutdated, let excerpt = applier.journal?.excerpt(of: keys.partition, after: after) {
            return ChangeScan(keys, excerpt, in: range, maxWrites: maxWrites)
        }
        return try callEngine { () throws(EngineError) in
            try ChangeScan(
                keys,
                engine.snapshot(),
                in: range,
                after: after,
                maxWrites: maxWrites,
                timelineOf: namespace
            )
        }
    }

    /// Returns a checksum of the replicated state, which is equal on all replicas at the same applied index.
    ///
    /// Reads all of the partition's data, bypassing the cache.
    public func checksum() throws(StateMachineError) -> PartitionChecksum { try reader.checksum() }

    /// Creates a snapshot of the current data. At least one entry must have been applied.
    ///
    /// - Parameter chunkBytes: The approximate chunk size before compression; at most ``SnapshotLimits/chunkBytes``.
    public func makeSnapshot(
        chunkBytes: Int = SnapshotLimits.usualChunkBytes
    ) throws(StateMachineError) -> SnapshotWriter {
        try SnapshotWriter(
            keys,
            of: try callEngine { () throws(EngineError) in try engine.snapshot() },
            chunkBytes: chunkBytes
        )
    }

    /// Creates a receiver that stages a snapshot of this partition without touching the current data.
    public func receiveSnapshot() -> SnapshotReceiver { SnapshotReceiver(keys, for: engine) }

    /// Replaces all data with a completely received snapshot. The change is durable on return.
    ///
    /// The receiver is consumed even if the engine fails.
    public func install(_ receiver: SnapshotReceiver) throws(StateMachineError) {
        guard let received = receiver.takeReceived(for: keys) else { throw .snapshotIncomplete }
        guard received.state.position.index >= state.position.index else {
            throw .snapshotBehind(applied: state.position, snapshot: received.state.position)
        }
        try callEngine { () throws(EngineError) in try engine.ingest(received.file) }
        applier.restart(from: received.state)
        versions.removeAll()
        isOutdated = true
        try reload()
    }

    /// Frees memory that an idle partition does not need. Intents are kept.
    public func releaseMemory() { applier.releaseMemory() }

    /// Removes all of a partition's data, including its applied state. The removal is idempotent and durable on return,
    /// so a later replica never finds an earlier one's state.
    ///
    /// No state machine of the partition may be in use. The caller must record the destruction first, so that recovery
    /// repeats it after a crash.
    public static func destroy(_ partition: PartitionID, in engine: any Engine) throws(StateMachineError) {
        try callEngine { () throws(EngineError) in
            let file = try engine.makeSortedFile()
            try file.delete(PartitionKeys(partition).range)
            try file.finish()
            try engine.ingest(file)
        }
    }

    /// Reloads the metadata and intents from the engine.
    private func reload() throws(StateMachineError) {
        applier.load(try reader.facts(), try IntentTable(keys, from: engine))
        isOutdated = false
    }

    /// Returns the array index of the first unapplied entry, and checks that the entries continue the applied history.
    private func firstUnapplied(_ entries: [Entry]) throws(StateMachineError) -> Int {
        var last = applier.state.position
        let start = entries.firstIndex { $0.index > last.index } ?? entries.count
        for entry in entries[..<start] {
            guard entry.index == last.index ? entry.term == last.term : entry.term <= last.term else {
                throw .otherHistory(applied: last, found: entry.position)
            }
        }
        for entry in entries[start...] {
            guard entry.index == last.index.next else { throw .gap(expected: last.index.next, found: entry.index) }
            guard entry.term >= last.term else { throw .otherHistory(applied: last, found: entry.position) }
            last = entry.position
        }
        return start
    }
}
