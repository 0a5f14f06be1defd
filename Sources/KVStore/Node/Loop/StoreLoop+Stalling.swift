import Raft

/// Keeps leaderships on nodes that can serve. A replica cannot serve while it has a backlog of committed entries, or
/// while its node's reads hang.
///
/// - A replica with a backlog does not take over; see ``RaftOptions/appliesBeforeCampaigning``. This holds for every
///   transfer and election, regardless of which node started it.
/// - A transfer stops writes even if it fails. So a node reports a stall early, and no leader then chooses it,
///   for any partition, because all of them share its disk.
/// - A leader that stalls makes way for a node that does not. If all disks are equally busy, it stays.
///
/// The rules use these times:
///
/// - The target of a transfer campaigns only once it has applied every entry that it knows to be committed. Otherwise
///   the transfer ends after 400 ms, and the leader does not choose that node again for a second. If the leader's own
///   replica is moved and its successor cannot campaign, an election follows.
/// - In an election, a replica waits until it has applied its committed entries, and until its node's disk keeps no
///   entry or read waiting for 100 ms. After 400 ms it campaigns anyway, because the other replicas may be just as far
///   behind, or may lack its last entries.
/// - A node reports a stall when a committed entry or a read has waited for 400 ms, or entries wait for a memtable. An
///   operator's transfer to it is then refused. A node that is shutting down, or a leader whose own replica is moved,
///   tries a stalled node only if there is no other. A scan reads many blocks, so it may take 20 times as long as a
///   read of single keys.
/// - No leader chooses a node for a second after that node has restarted or become reachable, because a report of a
///   stall can take that long.
/// - A leader hands over when a committed entry of its partition has waited for three seconds. All leaders of a node do
///   when a read has run for that long.
extension StoreLoop {
    static var stallCheckTicks: Int { 10 }

    func handOverStalledPartitions() {
        let readWait = readPool.longestReadTicks
        if max(readWait, store.logWaitTicks) >= Self.stallCheckTicks { store.slowDiskTicks += Self.stallCheckTicks }
        var longestWait = readWait
        // Reads do not keep a group awake.
        for partition in readWait >= options.store.stallTicks ? store.partitions : store.awake.ids {
            guard let replica = store.replicas[partition] else { continue }
            // A full disk has its own rules; see `StoreLoop+DiskSpace`.
            let wait = max(readWait, store.isEngineFull ? 0 : store.observeApplyLag(of: replica))
            longestWait = max(longestWait, wait)
            if wait >= options.store.stallTicks, replica.core.role == .leader { handOver(stalled: replica) }
        }
        store.setDiskBusy(longestWait >= Self.stallCheckTicks)
        // A transfer waits only for an election timeout. A stalled leader also has the report before its time is up.
        isStalled = store.awaitsWriteBuffers || longestWait >= options.store.raft.electionTicks
    }

    private func handOver(stalled replica: Replica) {
        let status = replica.core.status
        guard status.transferTarget == nil, let successor = successor(in: replica.partition, status, leaderships)
        else { return }
        replica.core.resign(to: status.configuration.voter(on: successor))
        if replica.core.status.transferTarget != nil { replica.transferTicks[successor] = store.now }
        store.touched(replica)
    }

    /// Whether a node has reported a stall, or may be about to: it has just returned, or failed to take over.
    func seemsStalled(_ other: NodeID, in partition: PartitionID) -> Bool {
        func isRecent(_ tick: Int?) -> Bool { tick.map { store.now - $0 < reportDelayTicks } ?? false }
        return state(of: other)?.isStalled == true || isRecent(store.returnTicks[other])
            || isRecent(store.replicas[partition]?.transferTicks[other])
    }

    /// The time until a node has noticed a stall, and this one has polled its state.
    private var reportDelayTicks: Int {
        options.store.raft.electionTicks + Self.stallCheckTicks + (options.placement?.stateTicks ?? 0)
    }
}
