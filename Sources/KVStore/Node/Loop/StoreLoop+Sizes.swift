package import Raft

/// The latest measurements of a node's replicas and disk.
struct ReplicaSizes {
    /// Never iterated.
    var bytes: [PartitionID: Int] = [:]
    var budget: DiskBudget?
    /// See ``CopySpace/canRecover``.
    var canRecover = true
    /// The last tick at which the node was allowed to copy anything.
    var lastAllowanceTick = 0
    var isMeasuring = false
    /// The tick at which the last flush for an ingestion ended.
    var flushedTick: Int?

    var freeBytes: Int? { budget?.freeBytes }
}

/// Measures the size and the load of partitions, for placement and for operators.
extension StoreLoop {
    /// Returns the size of the local replica's flushed data; nil until it has been measured.
    func estimatedBytes(of partition: PartitionID) -> Int? { sizes.bytes[partition] }

    /// Returns the free disk space that a node has last reported.
    package func freeBytes(of other: NodeID) -> Int? {
        other == node ? sizes.freeBytes : state(of: other)?.usage?.freeBytes
    }

    /// Returns a partition's load, which counts as busy once it has been high for `duration` ticks.
    func load(of partition: PartitionID, sustainedFor duration: Int) -> PartitionLoad {
        loads.load(of: partition, busySince: ticks - duration)
    }

    func continueMeasuring(_ options: PlacementOptions) {
        guard ticks % options.freshTicks < options.lookTicks else { return }
        let now = environment.clock.now
        for own in transactions.led { own.sampleRequests(at: now) }
        let reports = (topology?.groups ?? []).compactMap { leadership(of: $0.partition) }
        loads.observe(reports.filter { $0.partition != Self.metaPartition }, options, at: ticks)
        guard !sizes.isMeasuring else { return }
        sizes.isMeasuring = true
        // A replica that waits for its snapshot is empty.
        let ranges = store.partitions.filter { store.appliedPosition(of: $0)?.index != .zero }
            .map { (partition: $0, range: PartitionKeys($0).range) }
        var measured: [PartitionID: Int] = [:]
        // Not on the engine's worker, where it would delay flushes.
        environment.executor.perform(on: .reader) { [engine] in
            for (partition, range) in ranges { measured[partition] = try? engine.fileBytes(in: range) }
        } completion: { [self] in
            sizes.isMeasuring = false
            sizes.bytes = measured
        }
    }

    /// Returns whether the memtable was flushed a moment ago, and starts a flush if not.
    ///
    /// Installing and destroying a replica ingest a file, which first flushes the memtable while the loop waits. A flush
    /// in the background beforehand leaves little for that one to write.
    @discardableResult
    func prepareIngestion(_ options: PlacementOptions) -> Bool {
        unsettlePlacement()
        if let tick = sizes.flushedTick, ticks - tick <= options.freshTicks { return true }
        guard !isFlushing else { return false }
        isFlushing = true
        flushEngine { [self] in
            isFlushing = false
            sizes.flushedTick = ticks
        }
        return false
    }
}

extension ServedPartition {
    fileprivate func sampleRequests(at now: MonotonicTime) {
        if let sampledAt, now > sampledAt {
            requestsPerSecond = Int(Double(requests) / ((now - sampledAt) / .seconds(1)))
        }
        requests = 0
        sampledAt = now
    }
}
