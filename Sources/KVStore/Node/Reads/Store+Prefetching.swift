import DequeModule
import Raft

/// The progress of one replica's prefetches.
struct PrefetchState {
    /// The number of unfinished prefetches of each entry. Never iterated.
    fileprivate var unfinished: [LogIndex: Int] = [:]
    /// The entry for which the replica has left the apply queue.
    var awaited: LogIndex?
    /// Until this tick, entries are prefetched when they are appended.
    fileprivate var coldUntil = 0
    /// The entries from this index on were.
    fileprivate var appendedFrom: LogIndex?
    /// The committed entries up to this index were prefetched after a miss.
    fileprivate var lookaheadEnd = LogIndex.zero
    /// The latest batch of a garbage collection pass that has missed the cache.
    fileprivate var collection: CollectionBatch?
    /// The first of the committed entries whose part of the log was warmed last.
    fileprivate var warmedLog: LogIndex?
}

/// Keeps disk reads out of applying. A replica whose rows are cached does no extra work.
///
///     apply, cache-only ── miss ──▶ the pool reads the rows of this entry and the next ──▶ apply, whatever it takes
///
/// Only the replica with the miss waits. For a while afterwards, its entries are prefetched during their replication.
/// Prefetching only warms caches, so no result depends on it.
///
/// All reads of an entry precede its writes, so it can be abandoned at a miss. Prefetching every entry would decode it
/// and look up its keys twice, also on nodes whose data is cached. A linearizable read waits for its partition's
/// earlier entries, and so for their prefetching.
extension Store {
    private static var coldTicks: Int { 100 }
    /// The loop checks so many of an entry's rows itself, which spares most small entries the pool.
    private static var maxProbedRows: Int { 32 }
    private static var maxProbedBytes: Int { 64 << 10 }

    func prefetch(appended entries: [Entry], of replica: Replica) {
        guard now < replica.prefetch.coldUntil else {
            replica.prefetch.appendedFrom = nil
            return
        }
        for entry in entries {
            let isPrefetched = prefetchAhead(entry, of: replica)
            replica.prefetch.appendedFrom = isPrefetched ? replica.prefetch.appendedFrom ?? entry.index : nil
        }
    }

    /// Has a replica wait for the rows of the first entry, which has missed the cache.
    func prefetch(unapplied entries: [Entry], of replica: Replica) {
        guard let missed = entries.first, let reads = reads(of: missed, in: replica) else { return }
        if reads.collection == nil { replica.prefetch.coldUntil = now + Self.coldTicks }
        if replica.prefetch.unfinished[missed.index] == nil { warm(reads, for: missed.index, of: replica) }
        if let batch = reads.collection {
            if !batch.isOfRecords { replica.prefetch.collection = batch }
            warm(batch, of: replica, completion: beginPrefetch(for: missed.index, of: replica))
        }
        if !replica.machine.hasRecentCommands { warmRecentCommands(for: missed.index, of: replica) }
        if replica.prefetch.unfinished[missed.index] != nil { replica.prefetch.awaited = missed.index }
        for entry in entries.dropFirst() where entry.index > replica.prefetch.lookaheadEnd {
            guard entry.index < replica.prefetch.appendedFrom ?? .max, prefetchAhead(entry, of: replica) else { break }
            replica.prefetch.lookaheadEnd = entry.index
        }
    }

    /// Warms the next batch of a cold pass before it is proposed, because reads would wait behind its entry.
    func prefetchNextCollection(of replica: Replica) {
        guard var batch = replica.prefetch.collection, !replica.machine.hasMissed else { return }
        guard let next = replica.machine.facts.sweep else {
            replica.prefetch.collection = nil
            return
        }
        guard next != batch.from, readPool?.hasCapacity(in: Self.collectionLane) == true else { return }
        batch.from = next
        replica.prefetch.collection = batch
        warm(batch, of: replica) {}
    }

    /// Returns true if the replica must first wait for the pool to read its committed entries from the log.
    func prefetchLog(of replica: Replica) -> Bool {
        guard let readPool, replica.needsLog, let first = replica.applying?.first, replica.prefetch.warmedLog != first
        else { return false }
        replica.prefetch.warmedLog = first
        let extents = log.oldExtents(of: replica.partition, from: first, maxBytes: options.raft.maxApplyBytes)
        if extents.isEmpty { return false }
        readPool.warm(extents, completion: beginPrefetch(for: first, of: replica))
        replica.prefetch.awaited = first
        return true
    }

    // MARK: Entries

    /// Nil for an entry that cannot be decoded, which applying it reports.
    private func reads(of entry: Entry, in replica: Replica) -> EntryReads? {
        (try? DecodedEntry(entry)).map { EntryReads(of: $0, in: replica.machine) }
    }

    /// Returns false if the entry cannot be decoded, or its lane is full.
    private func prefetchAhead(_ entry: Entry, of replica: Replica) -> Bool {
        guard let reads = reads(of: entry, in: replica),
            readPool?.hasCapacity(in: ReadLane(reads.tenant, .prefetch)) == true
        else { return false }
        warm(reads, for: entry.index, of: replica)
        return true
    }

    private func warm(_ reads: EntryReads, for index: LogIndex, of replica: Replica) {
        let lane = ReadLane(reads.tenant, .prefetch)
        let rows = removingCached(reads.rows, of: replica)
        if !rows.isEmpty { warm(rows, in: lane, completion: beginPrefetch(for: index, of: replica)) }
        if reads.walks.isEmpty { return }
        let read = { [engine] (planned: RangeWalk) in
            var walk = planned
            _ = try walk.firstWrittenKey(of: engine)
        }
        readPool?.warm(reads.walks, in: lane, read: read, completion: beginPrefetch(for: index, of: replica))
    }

    private func removingCached(_ rows: [[UInt8]], of replica: Replica) -> [[UInt8]] {
        var count = 0
        var bytes = 0
        return rows.filter { row in
            guard count < Self.maxProbedRows, bytes < Self.maxProbedBytes else { return true }
            count += 1
            do {
                bytes += try cacheOnly { try engine.withValue(of: row) { $0.count } } ?? 0
                return false
            } catch {
                replica.prefetch.coldUntil = now + Self.coldTicks
                return true
            }
        }
    }

    // MARK: Jobs

    private static var collectionLane: ReadLane { ReadLane(.maintenance, .prefetch) }

    private func warm(_ rows: [[UInt8]], in lane: ReadLane, completion: @escaping () -> Void) {
        readPool?.warm(
            rows,
            in: lane,
            extent: .rows,
            read: { [engine] in _ = try engine.value(of: $0, upTo: 0) },
            completion: completion
        )
    }

    private func warm(_ batch: CollectionBatch, of replica: Replica, completion: @escaping () -> Void) {
        var rows: [[UInt8]] = []
        let keys = replica.machine.keys
        let facts = replica.machine.facts
        readPool?.warm([batch], in: Self.collectionLane) { [engine] in
            rows = try $0.readRanges(keys, facts, in: engine)
        } completion: { [weak self] in
            self?.warm(rows, in: Self.collectionLane, completion: completion)
        }
    }

    private func warmRecentCommands(for index: LogIndex, of replica: Replica) {
        readPool?.warm(
            [replica.machine.state],
            in: ReadLane(.site, .prefetch),
            read: { [engine, keys = replica.machine.keys] in _ = try RecentCommands($0, keys: keys, from: engine) },
            completion: beginPrefetch(for: index, of: replica)
        )
    }

    /// Returns the completion of one more prefetch for an entry. The last one returns a waiting replica to the queue.
    private func beginPrefetch(for index: LogIndex, of replica: Replica) -> () -> Void {
        replica.prefetch.unfinished[index, default: 0] += 1
        return { [weak self, weak replica] in
            guard let self, let replica, replicas[replica.partition] === replica else { return }
            let left = replica.prefetch.unfinished[index, default: 1] - 1
            replica.prefetch.unfinished[index] = left > 0 ? left : nil
            guard left == 0, replica.prefetch.awaited == index else { return }
            replica.prefetch.awaited = nil
            let isMeta = replica.partition == StoreLoop.metaPartition
            applyQueue.insert(replica.partition, at: isMeta ? 0 : applyQueue.count)
            isFed = true
        }
    }
}
