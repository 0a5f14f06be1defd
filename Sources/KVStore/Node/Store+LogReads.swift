import Raft

struct LogRead {
    let partition: PartitionID
    let request: LogReadRequest
    /// Whether it counts towards the rate limit of snapshots.
    let isLimited: Bool
}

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
            return try begin(LogRead(partition: replica.partition, request: request, isLimited: false))
        }
        outgoing.logReads.removeAll { $0.partition == replica.partition && $0.request.follower == request.follower }
        outgoing.logReads.append((replica.partition, request))
    }

    /// Begins the read that has waited longest for the rate limit.
    func continueLimitedLogRead() throws(StoreError) {
        guard !outgoing.logReads.isEmpty else { return }
        let (partition, request) = outgoing.logReads.removeFirst()
        try begin(LogRead(partition: partition, request: request, isLimited: true))
    }

    func completeWarmedLogReads() throws(StoreError) {
        while !outgoing.warmedLogReads.isEmpty { try complete(outgoing.warmedLogReads.removeFirst()) }
    }

    private func maxBytes(of read: LogRead) -> Int {
        min(read.request.maxBytes, read.isLimited ? options.snapshotChunkBytes : .max)
    }

    /// The log is not thread-safe, so the pool only brings the entries into the page cache.
    private func begin(_ read: LogRead) throws(StoreError) {
        guard let readPool, replicas[read.partition]?.pausedFollowers.contains(read.request.follower) == false else {
            return try complete(read)
        }
        let extents = log.oldExtents(of: read.partition, from: read.request.first, maxBytes: maxBytes(of: read))
        if extents.isEmpty { return try complete(read) }
        readPool.warm(extents) { [weak self] in self?.outgoing.warmedLogReads.append(read) }
    }

    private func complete(_ read: LogRead) throws(StoreError) {
        guard let replica = replicas[read.partition] else { return }
        let request = read.request
        var entries: [Entry] = []
        let isPaused = replica.pausedFollowers.contains(request.follower)
        if !isPaused, let base = log.base(of: replica.partition), request.first > base.index {
            entries = try callLog { () throws(LogError) in
                try log.read(replica.partition, from: request.first, maxBytes: maxBytes(of: read))
            }
        }
        entries.removeAll { $0.index > request.last }
        replica.core.entriesRead(request, entries: entries)
        touched(replica)
        if read.isLimited { outgoing.excessBytes += entries.reduce(0) { $0 + $1.payload.sizeBytes } }
    }
}
