import Raft

/// What a node remembers in order to return the disk space of deleted data.
struct Reclaiming {
    struct Partition {
        let id: PartitionID
        /// The replica's counts at the last check.
        var counts: GarbageCounts
        /// Its obsolete bytes when it was last compacted.
        var reclaimedBytes = 0
    }

    /// The replicas at the last check, in order.
    var partitions: [Partition] = []
    var isUnderWay = false
    /// ``Store/versionBytes`` when the last completed flush began.
    var flushedVersionBytes = 0
}

/// Returns the disk space of deleted data. Each node does this by itself, because it changes no data.
///
///     delete ──▶ retention ──▶ garbage collection ──▶ flush ──▶ compact the engine's files, and the log
///
/// Under load, the engine's own compactions and the log's limits do the same. So a partition is compacted here only
/// when it is nearly idle and a third of it is obsolete, when space is short, or when its replica has been removed.
extension StoreLoop {
    private struct Candidate {
        let id: PartitionID
        /// Nil if the replica has been removed.
        let obsoleteBytes: Int?
        let newBytes: Int
        var isWorthIt = false
    }

    func continueReclaiming() {
        guard !reclaiming.isUnderWay, !isEnding, !store.awaitsSpace else { return }
        compactClearedRuns()
        var candidates = takeCandidates()
        if candidates.isEmpty { return }
        reclaiming.isUnderWay = true
        let isShort = store.diskLevel >= .tight
        environment.executor.perform(on: .engine) { [engine] in
            for (index, candidate) in candidates.enumerated() {
                let size = (try? engine.fileBytes(in: PartitionKeys(candidate.id).range)) ?? 0
                candidates[index].isWorthIt =
                    isShort || candidate.obsoleteBytes == nil || candidate.newBytes >= size / 3
            }
        } completion: { [self] in
            reclaim(candidates.filter(\.isWorthIt))
        }
    }

    /// See ``ClearedRuns``. It needs a flush, so it runs only at every sixth check.
    private func compactClearedRuns() {
        guard ticks % (6 * options.reclaimTicks) == 0, store.diskLevel < .tight else { return }
        let ranges = store.partitions.flatMap {
            store.machine(of: $0)?.takeClearedRanges(minRows: options.clearedRowsToCompact) ?? []
        }
        if ranges.isEmpty { return }
        flushEngine { [self] in
            if isEnding { return }
            for range in ranges { try? engine.reclaim(range) }
        }
    }

    private func takeCandidates() -> [Candidate] {
        let before = reclaiming.partitions
        // An allowance can be smaller than the usual minimum, and only a compaction restores it.
        let minBytes = store.diskLevel == .collecting ? options.reclaimBytes / 32 : options.reclaimBytes
        var candidates = before.filter { store.machine(of: $0.id) == nil }.map {
            Candidate(id: $0.id, obsoleteBytes: nil, newBytes: 0)
        }
        reclaiming.partitions = store.partitions.compactMap { id in
            guard let counts = store.machine(of: id)?.garbage else { return nil }
            // The counts of a new replica begin at zero.
            let known = before.first { $0.id == id && $0.counts.obsoleteBytes <= counts.obsoleteBytes }
            let partition = Reclaiming.Partition(id: id, counts: counts, reclaimedBytes: known?.reclaimedBytes ?? 0)
            let newBytes = counts.obsoleteBytes - partition.reclaimedBytes
            let isIdle = counts.records - (known?.counts.records ?? 0) < Self.idleCommits
            if newBytes >= max(1, minBytes), isIdle || store.diskLevel >= .tight {
                candidates.append(Candidate(id: id, obsoleteBytes: counts.obsoleteBytes, newBytes: newBytes))
            }
            return partition
        }
        return candidates
    }

    /// The number of commits between two checks from which a partition counts as busy.
    private static var idleCommits: Int { 200 }

    private func reclaim(_ candidates: [Candidate]) {
        guard !candidates.isEmpty, !isEnding else {
            reclaiming.isUnderWay = false
            return
        }
        flushEngine { [self] in
            reclaiming.isUnderWay = false
            if isEnding { return }
            for candidate in candidates {
                try? engine.reclaim(PartitionKeys(candidate.id).range)
                guard let obsoleteBytes = candidate.obsoleteBytes,
                    let index = reclaiming.partitions.firstIndex(where: { $0.id == candidate.id })
                else { continue }
                reclaiming.partitions[index].reclaimedBytes = obsoleteBytes
                store.trimmedLogs.append(candidate.id)
            }
        }
    }
}
