import Raft

/// A node's write-ahead log, shared by all its Raft groups. It is the only thing that a commit syncs.
///
///     append ┐                                 ┌ 1 write the batch to the segment
///     append ┼─▶ pending batch ── sync() ──────┼ 2 fdatasync
///     append ┘   of many groups                └ 3 write its effects to the manifest; no fdatasync
///
///     catalog              the range of segments
///     0…1.segment          | header | roster | batch   | batch   | …
///     0…1.ledger           | header | roster | effects | effects | …       the segment's manifest
///     0…2.segment          | header | roster | batch   | zeros, preallocated
///     0…2.ledger           | header | roster | effects |
///
/// **Guarantees.** Everything appended before a successful `sync()` survives any crash. A prefix of the later records
/// may survive too: a group's record is never recovered without its predecessors. Damage to acknowledged data is
/// *reported*, with each group's last known position (term, index) and its hard state at that point. It is never
/// mistaken for a torn write.
///
/// **Distinguishing a damaged last batch from a torn tail.** There are three sources of evidence, each independent of
/// the batch itself:
///
/// 1. A batch's effects (per group: hard state, base, last position and first overwritten index) are written again as
///    *attestations* in the next batch. Likewise, each segment starts with a *roster*, the state of all groups. A batch
///    is written only after the previous sync has returned, so it also proves that its predecessor was durable.
/// 2. The last batch has no successor, so its effects are written to the *manifest*, a separate file, after its sync
///    has returned. That write is not synced. It survives a process crash immediately and becomes redundant with the
///    next batch. If none follows, `settle()` makes it durable when the log is idle.
/// 3. Each sector has its own checksum. A sector that a power failure left unwritten is zero, and one that is neither
///    zero nor valid is damaged. This needs no second copy, so it covers the remaining window: a power failure between
///    an acknowledgement and the next commit or `settle()`. In that window, only the loss of *entire* sectors of the
///    very last batch is indistinguishable from a torn tail. Closing this gap would take a second fdatasync per commit.
///
/// **Space.** Segments are deleted oldest first. `reclaim` copies the oldest one's live records to the head, so that a
/// lagging group does not pin space. A segment's roster supersedes all earlier hard states.
///
/// **Failure.** After any error other than `noSpace`, `tooLarge` and `unreadable`, the log rejects all calls and the
/// process must exit. A failed sync is never retried. The log is not thread-safe.
public final class WriteAheadLog {
    let directory: any DiskDirectory
    let options: LogOptions
    var catalog: Catalog
    /// The groups with durable or pending state.
    var groups: [PartitionID: LogGroup]
    var live: Liveness
    /// Oldest first. The head, if there is one, is the last.
    var segments: [Segment]
    var head: Head?
    var nextSequence: UInt64
    /// The encoded attestations of the last batch, to be written with the next one.
    var lastAttested = Attestation.nothing
    var pending = PendingBatches()
    var roster: RosterBudget
    private var failure: LogError?
    private var lock: (any DiskLock)?

    private init(
        directory: any DiskDirectory,
        lock: any DiskLock,
        options: LogOptions,
        catalog: Catalog,
        recovered: LogRecoverer?
    ) {
        self.directory = directory
        self.lock = lock
        self.options = options
        self.catalog = catalog
        let replay = recovered?.replay ?? Replay()
        let changes = replay.lastChanges
        groups = replay.groups.mapValues { found in
            LogGroup(found, replacedFrom: changes[found.summary.group] ?? .zero, in: replay.lastSequence)
        }
        roster = RosterBudget(replay.groups.values.lazy.map(\.summary))  // impure: a sum
        live = replay.live
        segments = recovered?.segments ?? []
        nextSequence = replay.lastSequence + 1
    }

    /// Creates a log in a directory that has none.
    ///
    /// - Parameter identity: A unique number that prevents another log's files from being mistaken for this one's.
    /// - Throws: `alreadyExists` if there is a log or the remains of one, or `locked` if one is being created.
    public static func create(
        in directory: any DiskDirectory,
        identity: UInt64,
        options: LogOptions = LogOptions()
    ) throws(LogError) -> WriteAheadLog {
        options.validate()
        guard try isUninitialized(directory, options) else { throw .alreadyExists }
        let lock = try acquireLock(directory)
        // The previous lock holder may have created a log in the meantime.
        guard try isUninitialized(directory, options) else { throw .alreadyExists }
        let file = try onDisk { () throws(DiskError) in
            for name in try directory.list() where name == LogFileName.catalog || LogFileName.number(of: name) != nil {
                try directory.remove(name)
            }
            try directory.synchronize()
            return try directory.create(LogFileName.catalog)
        }
        let state = Catalog.State(oldest: 1, newest: 1, generation: 0)
        let catalog = Catalog(file: file, identity: identity, level: options.newestLevel, state: state)
        let log = WriteAheadLog(
            directory: directory,
            lock: lock,
            options: options,
            catalog: catalog,
            recovered: nil
        )
        try log.beginSegment(reserving: 0)
        try onDisk { () throws(DiskError) in try log.catalog.update(oldest: 1, newest: 1) }
        return log
    }

    /// Opens the log in a directory and returns its recovered state.
    ///
    /// Reads every segment. The returned state is durable. A damaged log is opened too: affected groups get a floor,
    /// which persists until `LogRecord.repaired`. The log stays locked until `close()` or until it is released.
    ///
    /// - Throws: `missing` if there is no log, which means total data loss if the caller knows that one existed, or
    ///   `locked` if the log is already open.
    public static func open(
        in directory: any DiskDirectory,
        options: LogOptions = LogOptions()
    ) throws(LogError) -> (log: WriteAheadLog, recovery: LogRecovery) {
        options.validate()
        let lock = try acquireLock(directory)
        var recoverer = try LogRecoverer(directory: directory, newest: options.newestLevel)
        let catalog = try recoverer.run()
        let log = WriteAheadLog(
            directory: directory,
            lock: lock,
            options: options,
            catalog: catalog,
            recovered: recoverer
        )
        let groups = log.groups.keys.sorted().compactMap { log.groups[$0]?.state }.map(RecoveredGroup.init)
        let replay = recoverer.replay
        return (log, LogRecovery(groups: groups, damage: replay.damage, mayMissGroups: replay.hasUnknownLoss))
    }

    /// Appends a record, to be made durable by the next `sync()`.
    ///
    /// - Throws: `tooLarge` for an entry larger than a batch, `unreadable` for a record that the decoder would reject,
    ///   or the error that stopped the log.
    public func append(_ record: LogRecord) throws(LogError) {
        try checkRunning()
        try add(record)
    }

    /// Atomically appends records of one group by placing them in a single batch.
    ///
    /// Records that exceed a batch are split between entries. Each part then starts with the hard state, and all but
    /// the last clamp its commit index to their own entries, so a crash between parts leaves a valid state.
    ///
    /// - Throws: The same errors as for a single record, in which case none is appended.
    public func append(_ records: [LogRecord]) throws(LogError) {
        try checkRunning()
        try add(records)
    }

    /// Appends a ``LogRecord/create(_:)`` for a generation above zero, atomically with the replica's first records.
    func append(creating group: PartitionID, generation: UInt32, _ records: [LogRecord]) throws(LogError) {
        try checkRunning()
        try add(creating: group, generation: generation, records)
    }

    /// The random number that the log was created with. It identifies the node's disk.
    var identity: UInt64 { catalog.identity }

    /// The sequence number of the last durable batch. It never decreases unless the disk loses synced data.
    var syncedBatch: UInt64 { nextSequence - 1 }

    /// Makes all appended records durable, with one write and one fdatasync per batch.
    ///
    /// - Throws: `noSpace`, after which the unwritten records stay pending, or `disk`, which stops the log.
    public func sync() throws(LogError) {
        try guarded { () throws(LogError) in
            while let batch = pending.first {
                try commit(batch)
                pending.removeFirst()
            }
        }
    }

    /// Whether `sync()` has anything to write.
    public var isPending: Bool { pending.first != nil }

    /// Syncs the manifest. Call this when the log is idle. See ``WriteAheadLog``.
    public func settle() throws(LogError) {
        try guarded { () throws(LogError) in
            guard let head, !head.isManifestSynced else { return }
            try onDisk { () throws(DiskError) in try head.manifest.synchronize() }
            self.head?.isManifestSynced = true
        }
    }

    /// Syncs everything and records a clean shutdown. Nothing may be appended afterwards.
    public func close() throws(LogError) {
        try sync()
        try guarded { () throws(LogError) in try recordCleanShutdown() }
        try settle()
        failure = .disk(.poweredOff)
        lock = nil
    }

    private static func isUninitialized(_ directory: any DiskDirectory, _ options: LogOptions) throws(LogError) -> Bool
    {
        try LogRecoverer(directory: directory, newest: options.newestLevel).isUninitialized()
    }

    private static func acquireLock(_ directory: any DiskDirectory) throws(LogError) -> any DiskLock {
        do throws(DiskError) {
            return try directory.lock()
        } catch {
            throw error == .locked ? .locked : .disk(error)
        }
    }

    /// Runs an operation unless the log has stopped, and stops the log on an unrecoverable error.
    func guarded<Value>(_ operation: () throws(LogError) -> Value) throws(LogError) -> Value {
        try checkRunning()
        do throws(LogError) {
            return try operation()
        } catch {
            switch error {
            case .noSpace, .tooLarge, .unreadable: break
            default: failure = error
            }
            throw error
        }
    }

    private func checkRunning() throws(LogError) {
        if let failure { throw failure }
    }
}
