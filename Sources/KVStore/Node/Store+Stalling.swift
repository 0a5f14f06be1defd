import Raft

/// A busy disk costs no leadership, but one that keeps work waiting for ``StoreOptions/stallTicks`` does.
///
///     the log is busy          heartbeats go on ──▶ stall: the replicas fall silent, and the followers elect a leader
///     entries are not applied  they wait in the log ──▶ stall: see `StoreLoop+Stalling`
///     a read does not return   its request waits ──▶ stall: likewise
extension Store {
    // MARK: The log

    /// Whether the current turn or maintenance has lasted so long that the replicas must stay silent until it ends.
    var isLogStalled: Bool { awaitsSpace || now - turnStart >= options.stallTicks }

    /// For how long the current turn or maintenance has been waiting for the disk, unless that is full.
    var logWaitTicks: Int { phase == .idle || awaitsSpace ? 0 : now - turnStart }

    /// Returns the heartbeats that cannot wait for the end of the current turn or maintenance. Call it after every tick.
    func takeHeartbeatsIfBusy() -> [StoreMessage] {
        guard phase != .idle else { return [] }
        let busyTicks = now - turnStart
        if busyTicks == options.stallTicks || awaitsSpace && busyTicks == 2 * options.raft.heartbeatTicks {
            return wakeLedGroups()
        }
        // A short turn ends in time to send them with its other messages.
        guard busyTicks > 1, !isLogStalled else { return [] }
        var heartbeats = Outbox()
        for partition in ready.ids {
            guard let replica = replicas[partition] else { continue }
            for envelope in replica.core.takeHeartbeats() where !replica.withholds(envelope) {
                heartbeats.add(envelope)
            }
        }
        return heartbeats.takeAll()
    }

    /// The followers of a quiesced group expect no heartbeats, and the node's keepalives go on, so they would never
    /// notice the silence.
    private func wakeLedGroups() -> [StoreMessage] {
        guard options.raft.quiesceTicks != nil else { return [] }
        var heartbeats = Outbox()
        for partition in ids.ids {
            guard let replica = replicas[partition], replica.core.role == .leader else { continue }
            for envelope in replica.core.wakeStalled() { heartbeats.add(envelope) }
            touched(replica)
        }
        return heartbeats.takeAll()
    }

    // MARK: The engine

    var writeBacklog: WriteBacklog { bufferingEngine?.writeBacklog ?? WriteBacklog() }

    /// Whether a partition must not apply now. Its backlog takes no memory beyond ``RaftOptions/entryCacheBytes``.
    func lacksWriteBuffers(for partition: PartitionID) -> Bool {
        let backlog = writeBacklog
        // No rate limits an entry's copies. They would fill the last buffer at once, and so stop all partitions.
        if backlog.isLastBuffer, replicas[partition]?.machine.hasPaused == true { return true }
        return backlog.buffers >= (partition == StoreLoop.metaPartition ? .full : .reserved)
    }

    /// An installation does not wait for compactions, so no transfer begins while they are about to stall flushes.
    func defersSnapshots(of partition: PartitionID) -> Bool {
        partition != StoreLoop.metaPartition && writeBacklog.maxBytesPerSecond == CompactionBacklog.minBytesPerSecond
    }

    var awaitsWriteBuffers: Bool { postponed.ids.contains(where: lacksWriteBuffers) }

    /// One partition's backlog slows the reads of all others, so they too leave elections to other nodes if they can.
    func setDiskBusy(_ isBusy: Bool) {
        guard isBusy != isDiskBusy else { return }
        isDiskBusy = isBusy
        for partition in ids.ids { replicas[partition]?.core.isRuntimeBusy = isBusy }
    }

    /// Returns for how many ticks a replica's oldest committed entry has been waiting; see ``ApplyLag``.
    func observeApplyLag(of replica: Replica) -> Int {
        replica.applyLag.observe(
            applied: replica.core.appliedIndex,
            applicable: replica.applicableIndex,
            at: now,
            maxTicks: options.stallTicks
        )
    }
}
