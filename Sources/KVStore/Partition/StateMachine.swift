public import Raft

/// The replicated state machine of one partition: what its log's committed entries come to, in order, on this node.
///
///     committed entries ──▶ apply ──▶ one engine batch: data + remembered commands + intents + applied state
///
/// Replicas that have applied the same entries have the same data, whatever engines they use, in whatever batches
/// the entries came and however often their nodes crashed meanwhile; ``checksum()`` shows it.
///
/// **After a crash** the engine has kept the state after some earlier batch, as a whole. The applied state is part of
/// it and tells which: position and configuration are what `RestoredState` wants, and the log is applied again from
/// there. Entries that were applied before are skipped. The log may be cut up to ``flushedIndex()`` and no further.
///
/// **Errors** leave everything as it was, or, where entries had to be written one after the other, as it was before
/// some entry; see ``StateMachineError``.
///
/// There is one state machine a partition and engine, used by one thread at a time. What it has applied can be read by
/// any thread through ``reader``.
public final class StateMachine {
    /// Where its data lies.
    public let keys: PartitionKeys
    let versions: VersionCache
    let engine: any Engine
    private var application: Application
    /// True where what the engine has could not be read after an error: then it is, before anything is applied.
    private var isOutdated = false
    /// False where what is in memory is not what the engine has.
    var isWhole: Bool { !isOutdated }

    /// How far it has come.
    public var state: AppliedState { application.state }
    /// What transactions hold here.
    var intents: IntentTable { application.intents }
    /// What the partition knows of itself.
    public var facts: PartitionFacts { application.facts }
    /// Collects writes for the change feed; nil while the partition has no followers.
    var recorder: ChangeRecorder? {
        get { application.recorder }
        set { application.recorder = newValue }
    }

    /// Opens the state machine of a partition, with whatever an engine has of it.
    ///
    /// - Parameter initial: the configuration that the replica was made with, which is in force until the log or a
    ///   snapshot says otherwise.
    public convenience init(
        _ partition: PartitionID,
        in engine: any Engine,
        initial: Configuration
    ) throws(StateMachineError) {
        try self.init(partition, in: engine, initial: initial, versions: VersionCache())
    }

    /// - Parameter versions: What all partitions of the engine share.
    init(
        _ partition: PartitionID,
        in engine: any Engine,
        initial: Configuration,
        versions: VersionCache
    ) throws(StateMachineError) {
        keys = PartitionKeys(partition)
        self.engine = engine
        self.versions = versions
        let reader = PartitionReader(keys, of: engine)
        let state = try reader.state() ?? AppliedState(initial: initial)
        application = Application(keys, state, in: engine, versions: versions)
        application.know(try reader.facts(), try IntentTable(keys, from: engine))
    }

    /// Reads what has been applied, from any thread; every call sees all entries whose ``apply(_:)`` has returned.
    public var reader: PartitionReader { PartitionReader(keys, of: engine) }

    /// The last entry that no crash can take back any more. The log must be kept behind it.
    public func flushedIndex() throws(StateMachineError) -> LogIndex {
        let stored = try callEngine { () throws(EngineError) in try engine.persistedValue(of: keys.state) }
        guard let stored else { return .zero }
        do {
            return min(try AppliedState(encoded: stored[...]).position.index, state.position.index)
        } catch {
            throw .damaged(error)
        }
    }

    /// Applies committed entries, if possible in one engine batch, and tells what became of each.
    ///
    /// The entries are contiguous. Those that were applied before are skipped; the others follow what was applied. The
    /// caller keeps a batch well below ``EngineLimits/batchBytes``, which the engine refuses to pass.
    public func apply(_ entries: [Entry]) throws(StateMachineError) -> [AppliedEntry] {
        if isOutdated { try readAgain() }
        let start = try firstBehindApplied(entries)
        var applied: [AppliedEntry] = []
        applied.reserveCapacity(entries.count)
        for entry in entries[..<start] { applied.append(AppliedEntry(index: entry.index, outcome: .skipped)) }
        if start == entries.count { return applied }

        // Nearly every batch has one entry.
        if start == entries.count - 1 {
            let entry = try DecodedEntry(entries[start])
            try write(hasConditions: entry.hasConditions) { () throws(StateMachineError) in
                applied.append(AppliedEntry(index: entry.position.index, outcome: try application.apply(entry)))
            }
            return applied
        }
        var fresh: [DecodedEntry] = []
        fresh.reserveCapacity(entries.count - start)
        for entry in entries[start...] { fresh.append(try DecodedEntry(entry)) }
        try write(hasConditions: fresh.contains { $0.hasConditions }) { () throws(StateMachineError) in
            for entry in fresh {
                applied.append(AppliedEntry(index: entry.position.index, outcome: try application.apply(entry)))
            }
        }
        return applied
    }

    /// Writes what the entries come to that `apply` applies. After an error everything is as the engine has it.
    private func write(
        hasConditions: Bool,
        _ apply: () throws(StateMachineError) -> Void
    ) throws(StateMachineError) {
        try application.begin(hasConditions: hasConditions)
        do throws(StateMachineError) {
            try apply()
            try application.write()
        } catch {
            application.restart()
            versions.removeAll()
            isOutdated = true
            try? readAgain()
            throw error
        }
    }

    /// As ``PartitionReader/entries(in:at:limit:)``, on the state machine's own thread, where nothing is written meanwhile.
    func entries(in range: KeyRange, at timestamp: Timestamp, limit: ScanLimit) throws(StateMachineError) -> EntryPage {
        try PartitionReader.check(range, limit)
        guard timestamp >= facts.safePoint else { throw .belowSafePoint(facts.safePoint) }
        if application.emptyRanges.covers(range) { return EntryPage(entries: [], next: nil) }
        do {
            let walk = try VersionWalk(keys, engine, at: timestamp, within: range)
            let page = try walk.page(in: range, limit: limit)
            if walk.steps == 0, page.next == nil { application.emptyRanges.insert(range) }
            return page
        } catch {
            throw StateMachineError(error)
        }
    }

    /// A scan of the current state for writes after a timestamp. It can be run on another thread.
    func scanChanges(
        in range: KeyRange,
        after: Timestamp,
        most: Int
    ) throws(StateMachineError) -> ChangeScan {
        try callEngine { () throws(EngineError) in
            try ChangeScan(keys, try engine.snapshot(), in: range, after: after, most: most)
        }
    }

    /// A checksum of what replicas have in common; equal on all that have applied up to the same entry.
    ///
    /// It reads all data of the partition, past the cache.
    public func checksum() throws(StateMachineError) -> PartitionChecksum { try reader.checksum() }

    /// Begins to send the data as it is now. It must not be empty: something was applied.
    ///
    /// - Parameter chunkBytes: about how long a chunk is, before compression; at most ``SnapshotLimits/chunkBytes``.
    public func makeSnapshot(
        chunkBytes: Int = SnapshotLimits.usualChunkBytes
    ) throws(StateMachineError) -> SnapshotWriter {
        try SnapshotWriter(
            keys,
            of: try callEngine { () throws(EngineError) in try engine.snapshot() },
            chunkBytes: chunkBytes
        )
    }

    /// Begins to receive another replica's data for this partition, beside the data that is here.
    public func receiveSnapshot() -> SnapshotReceiver { SnapshotReceiver(keys, for: engine) }

    /// Replaces everything by a snapshot that was received completely. It is durable at return.
    ///
    /// The receiver is used up, also when the engine refuses.
    public func install(_ receiver: SnapshotReceiver) throws(StateMachineError) {
        guard let received = receiver.takeReceived(for: keys) else { throw .snapshotIncomplete }
        guard received.state.position.index >= state.position.index else {
            throw .snapshotBehind(applied: state.position, snapshot: received.state.position)
        }
        try callEngine { () throws(EngineError) in try engine.ingest(received.file) }
        application.restart(from: received.state)
        versions.removeAll()
        isOutdated = true
        try readAgain()
    }

    /// Gives back memory that an idle partition does not need. What transactions hold stays.
    public func releaseMemory() { application.releaseMemory() }

    /// Removes everything that an engine has of a partition, applied state included. It is durable at return: a replica
    /// that is made later never finds the applied state of an earlier one. Repeating it does no harm.
    ///
    /// The partition has no state machine in use. That it is to be destroyed was recorded before, so that a crash meanwhile
    /// leads to here again.
    public static func destroy(_ partition: PartitionID, in engine: any Engine) throws(StateMachineError) {
        try callEngine { () throws(EngineError) in
            let file = try engine.makeSortedFile()
            try file.delete(PartitionKeys(partition).range)
            try file.finish()
            try engine.ingest(file)
        }
    }

    /// Reads what an engine has of the partition besides its applied state.
    private func readAgain() throws(StateMachineError) {
        application.know(try reader.facts(), try IntentTable(keys, from: engine))
        isOutdated = false
    }

    /// The place of the first entry that was not applied yet. Makes sure that it and those behind it continue what was.
    private func firstBehindApplied(_ entries: [Entry]) throws(StateMachineError) -> Int {
        var last = application.state.position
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
