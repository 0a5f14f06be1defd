import Raft

/// Log maintenance, which runs periodically between turns:
///
///     prepareMaintenance()      compacts the logs in memory
///     tidyLog(maxBytes:)        rewrites and frees old segments; like `sync`, may run on another thread
///     completeMaintenance()
///
/// A log is compacted only up to the index that the engine has *flushed*, not the applied index: after a crash, the
/// state machine resumes from its flushed state.
extension Store {
    /// Compacts the replicas' logs.
    public func prepareMaintenance() throws(StoreError) {
        precondition(phase == .idle, "maintenance must run between turns")
        turnStart = now
        try guarded { () throws(StoreError) in
            let isSpaceShort = shedsWrites || log.liveBytes > options.keptLogBytes
            for id in ids.ids {
                guard let replica = replicas[id] else { continue }
                try compactLog(of: replica, isSpaceShort: isSpaceShort || trimmedLogs.contains(id))
            }
            trimmedLogs = []
            toleratedLogBytes = isSpaceShort ? 0 : options.toleratedLogBytes
            phase = .tidying
        }
    }

    /// Reclaims log segments and makes the log's proofs durable. Touches only the log.
    ///
    /// - Parameter maxBytes: The maximum number of bytes to copy.
    /// - Returns: True if more work remains.
    /// - Throws: `noSpace` if the disk is full; no data is lost.
    public func tidyLog(maxBytes: Int) throws(StoreError) -> Bool {
        precondition(phase == .tidying, "tidyLog must follow prepareMaintenance")
        return try callLog { () throws(LogError) in
            let reclaimed = try log.reclaim(maxBytes: maxBytes, toleratedBytes: toleratedLogBytes)
            try log.settle()
            return reclaimed.hasMore
        }
    }

    /// Raises the log's feature level, after which older programs cannot open it. Like ``tidyLog(maxBytes:)``, it
    /// touches only the log.
    ///
    /// - Throws: `noSpace` if the disk is full; the level is unchanged.
    func raiseLog(to level: FeatureLevel) throws(StoreError) {
        precondition(phase == .tidying, "the log's level must be raised during maintenance")
        try callLog { () throws(LogError) in try log.raise(to: level) }
    }

    /// The log's feature level. Must not be read while the log is being written.
    var logLevel: FeatureLevel { log.level }

    /// Ends maintenance, allowing turns again.
    public func completeMaintenance() {
        precondition(phase == .tidying, "completeMaintenance must follow prepareMaintenance")
        phase = .idle
    }

    /// Runs all three maintenance steps. See ``tidyLog(maxBytes:)``.
    @discardableResult
    public func maintain(maxBytes: Int = 1 << 20) throws(StoreError) -> Bool {
        try prepareMaintenance()
        defer { completeMaintenance() }
        return try guarded { () throws(StoreError) in try tidyLog(maxBytes: maxBytes) }
    }

    /// The size of the log in bytes, excluding preallocated space.
    public var logBytes: Int { log.usedBytes }

    /// Closes the store cleanly. The log records its end, so that recovery knows that nothing is missing. The store
    /// refuses all further work.
    public func close() throws(StoreError) {
        precondition(phase == .idle, "a store must be closed between turns")
        try guarded { () throws(StoreError) in try callLog { () throws(LogError) in try log.close() } }
        failure = .log(.disk(.poweredOff))
    }

    /// - Parameter isShort: Whether disk space has priority over retaining entries for lagging followers.
    private func compactLog(of replica: Replica, isSpaceShort: Bool) throws(StoreError) {
        let status = replica.core.status
        let kept = isSpaceShort ? 0 : UInt64(options.keptEntries)
        // Skip compactions that would remove only a few entries.
        guard status.applied.rawValue > status.base.index.rawValue + kept + kept / 2 else { return }
        let flushed = try callMachine(replica.partition) { () throws(StateMachineError) in
            try replica.machine.flushedIndex()
        }
        var cut = min(flushed, LogIndex(status.applied.rawValue - kept))
        // A follower that is receiving a snapshot needs the entries after it.
        for transfer in outgoing.active where transfer.partition == replica.partition {
            cut = min(cut, transfer.writer.metadata.position.index)
        }
        if isSpaceShort, let near = status.slowestThatKeepsUp { cut = min(cut, near) }
        guard cut > status.base.index else { return }
        replica.core.compact(through: cut)
        try callLog { () throws(LogError) in try log.append(.compact(replica.partition, through: cut)) }
    }
}

extension RaftStatus {
    /// The lowest match index among followers that lag only by in-flight entries. Retaining their entries is cheaper
    /// than sending them a snapshot.
    fileprivate var slowestThatKeepsUp: LogIndex? {
        followers.filter { follower in
            follower.isActive && follower.mode == .replicating
                && applied.rawValue <= follower.match.rawValue + Self.maxInFlightEntries
        }.map(\.match).min()
    }

    private static var maxInFlightEntries: UInt64 { 64 }
}
