internal import Raft

/// Reads entries that a follower needs and that are no longer cached in memory.
///
/// The entries from before a learner was added take the place of a snapshot, and wait for the same rate limit. Later
/// ones do not, or a learner could never catch up with writes that exceed the limit. Neither do those for a voter, on
/// which commits may depend.
extension Store {
    func readLog(_ request: LogReadRequest, of replica: Replica) throws(StoreError) {
        guard options.snapshotBytesPerTick != nil, !replica.core.configuration.isVoter(request.follower),
            request.first < replica.machine.state.configurationIndex
        else {
            try complete(request, of: replica, maxBytes: request.maxBytes)
            return
        }
        outgoing.logReads.removeAll { $0.partition == replica.partition && $0.request.follower == request.follower }
        outgoing.logReads.append((replica.partition, request))
    }

    /// Completes the read that has waited longest for the rate limit.
    func continueLimitedLogRead() throws(StoreError) {
        guard !outgoing.logReads.isEmpty else { return }
        let (partition, request) = outgoing.logReads.removeFirst()
        guard let replica = replicas[partition] else { return }
        let bytes = try complete(request, of: replica, maxBytes: min(request.maxBytes, options.snapshotChunkBytes))
        outgoing.excessBytes += bytes
    }

    /// - Returns: The size of the entries.
    @discardableResult
    private func complete(_ request: LogReadRequest, of replica: Replica, maxBytes: Int) throws(StoreError) -> Int {
        var entries: [Entry] = []
        let isPaused = replica.pausedFollowers.contains(request.follower)
        if !isPaused, let base = log.base(of: replica.partition), request.first > base.index {
            entries = try callLog { () throws(LogError) in
                try log.read(replica.partition, from: request.first, maxBytes: maxBytes)
            }
        }
        entries.removeAll { $0.index > request.last }
        replica.core.entriesRead(request, entries: entries)
        touched(replica)
        return entries.reduce(0) { $0 + $1.payload.sizeBytes }
    }
}
