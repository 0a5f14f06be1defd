internal import Raft

/// A leader that cannot apply serves nothing, so it makes way for a node that can. If all disks are equally busy, it
/// stays.
extension StoreLoop {
    static var stallCheckTicks: Int { 10 }

    func handOverStalledPartitions() {
        var longestWait = 0
        // A full disk has its own rules; see `StoreLoop+DiskSpace`.
        for partition in store.awake.ids where !store.isEngineFull {
            guard let replica = store.replicas[partition] else { continue }
            let wait = store.observeApplyWait(of: replica)
            longestWait = max(longestWait, wait)
            if wait >= options.store.stallTicks, replica.core.role == .leader { handOver(stalled: replica) }
        }
        // Reported early, so that a leader has heard of it when its own time is up.
        isStalled = store.awaitsWriteBuffers || 3 * longestWait >= options.store.stallTicks
    }

    private func handOver(stalled replica: Replica) {
        // Without reports, the successor may be just as stalled, and would hand over again.
        guard level >= .stallReports else { return }
        let status = replica.core.status
        guard status.transferTarget == nil, let successor = successor(status, leaderships) else { return }
        replica.core.resign(to: status.configuration.voter(on: successor))
        store.touched(replica)
    }
}

extension FeatureLevel {
    /// The level from which nodes report ``NodeState/isStalled``.
    static let stallReports: FeatureLevel = 7
}
