import DequeModule
import Raft

/// Linearizable reads of single keys. Those of one round of the executor become one request for each partition and
/// tenant, so they share its messages and its leadership confirmation.
///
///     arrived ──▶ batch ─┬─ values only ─────────────────────────────▶ read of the latest versions
///                        ├─ with the revision, from one partition ──▶ ``RevisionRead`` ─┐ if the leader declines
///                        └─ with the revision, otherwise ───────────▶ read at a timestamp ◀─┘
///
/// A batch is sent after all its reads have begun, so its response is valid for each of them.
///
/// A read waits for the slowest key of its batch, such as one that is being written or is not cached. A slow batch
/// without a revision is therefore divided into single keys. Both ways of finding the revision give the same result, so
/// a namespace may change between them at any time, as when it splits.
///
/// Waiting for the previous request would make larger batches, but would add a round trip to every read under load.
/// Only reads that need a timestamp wait in that way, because their revision costs a request to each partition.
extension Transactions {
    func start(_ read: KeyRead) {
        if keyReads.arrived.isEmpty {
            loop.environment.executor.enqueue { [weak handle = loop.handle] in
                handle?.loop?.transactions.sendKeyReads()
            }
        }
        keyReads.arrived.append(read)
    }

    private func sendKeyReads() {
        let arrived = exchange(&keyReads.arrived, with: [])
        guard !loop.isEnding else { return fail(arrived, with: .stopping) }
        var batches: [KeyReadBatch] = []
        for read in arrived {
            guard let partition = loop.routing.partition(of: read.key) else {
                waitForRouting(read)
                continue
            }
            let group = KeyReadBatch.Group(
                partition: partition,
                tenant: ReadTenant(key: read.key),
                revisionFloor: read.revisionFloor,
                lastTick: read.lastTick
            )
            if let batch = batches.last(where: { $0.group == group }), batch.reads.count < KeyReadBatch.maxReads {
                batch.reads.append(read)
            } else {
                batches.append(KeyReadBatch(group, [read]))
            }
        }
        for batch in batches { send(batch) }
    }

    private func waitForRouting(_ read: KeyRead) {
        guard loop.ticks < read.lastTick else { return read.reply(.failure(.noLeader)) }
        nextTick { [unowned self] in start(read) }
    }

    /// The request carries the trace id of the batch's first read.
    private func send(_ batch: KeyReadBatch) {
        guard let request = request(for: batch) else { return readAtTimestamp(batch.takeReads()) }
        counts.readTrips += 1
        if batch.reads.count > 1 {
            counts.sharedReads += batch.reads.count
            if batch.group.revisionFloor == nil { keyReads.sent.append((batch, loop.ticks + options.resendTicks / 2)) }
        }
        loop.withTrace(batch.reads[0].trace) {
            send(request, to: batch.group.partition, until: batch.group.lastTick) {
                [unowned self] response, isCertain in
                if !isCertain { counts.repeatedReads += batch.reads.count }
                finish(batch, with: response)
            }
        }
    }

    /// Returns nil if the batch needs a timestamp.
    private func request(for batch: KeyReadBatch) -> PartitionRequest? {
        let keys = batch.reads.map(\.key)
        guard let floor = batch.group.revisionFloor else { return .read(keys: keys, at: nil, attempt: nil) }
        guard loop.level >= RevisionRead.level, floor <= clock.greatest else { return nil }
        let read = RevisionRead(keys: keys, floor: floor)
        return loop.routing.descriptors(of: read.range)?.count == 1 ? .revisionRead(read) : nil
    }

    private func finish(_ batch: KeyReadBatch, with response: PartitionResponse) {
        let reads = batch.takeReads()
        guard let first = reads.first else { return }
        let needsRevision = batch.group.revisionFloor != nil
        switch response {
        case .entries(let entries) where !needsRevision && 1...reads.count ~= entries.count:
            for (read, entry) in zip(reads, entries) { finish(read, withLatest: entry) }
            for read in reads[entries.count...] { start(read) }
        case .revised(let found) where needsRevision && 1...reads.count ~= found.entries.count:
            counts.readsWithoutTimestamp += found.entries.count
            for (read, entry) in zip(reads, found.entries) {
                read.reply(.success(LatestEntry(entry, revision: found.revision)))
            }
            for read in reads[found.entries.count...] { start(read) }
        case .needsTimestamp where needsRevision, .tooOld where needsRevision:
            counts.declinedReads += reads.count
            readAtTimestamp(reads)
        case .outcome(.wrongPartition) where loop.ticks < batch.group.lastTick:
            counts.reroutedReads += reads.count
            for read in reads { start(read) }
        case .unreadable where reads.count > 1:
            sendSeparately(reads, in: batch.group)
        default:
            fail(reads, with: TransactionError(response, first.key))
        }
    }

    private func finish(_ read: KeyRead, withLatest entry: StoredEntry?) {
        guard case .counter? = entry?.content else { return read.reply(.success(LatestEntry(entry))) }
        // Additions commit out of order, so a counter's value is only well defined at a timestamp.
        loop.withTrace(read.trace) {
            loop.timestamp(until: read.lastTick) { [unowned self] result in
                switch result {
                case .success(let timestamp):
                    self.read([read.key], at: timestamp, until: read.lastTick) { entries in
                        read.reply(entries.map { LatestEntry($0[0]) })
                    }
                case .failure(let error): read.reply(.failure(error))
                }
            }
        }
    }

    /// Divides the batches that are overdue. A key that waits for a stalled transaction must not hold up the others.
    ///
    /// A batch is overdue after half of `resendTicks`, which is 200 ms by default.
    func divideOverdueReads() {
        while let (batch, overdueTick) = keyReads.sent.first, overdueTick <= loop.ticks || batch.reads.isEmpty {
            keyReads.sent.removeFirst()
            sendSeparately(batch.takeReads(), in: batch.group)
        }
    }

    private func sendSeparately(_ reads: [KeyRead], in group: KeyReadBatch.Group) {
        for read in reads { send(KeyReadBatch(group, [read])) }
    }

    func fail(_ reads: [KeyRead], with error: TransactionError) {
        for read in reads { read.reply(.failure(error)) }
    }
}

extension PartitionRequest {
    /// The keys of a ``KeyReadBatch``, each of which stands for a caller's request. Nil for any other request.
    var batchedKeys: [[UInt8]]? {
        switch self {
        case .read(let keys, nil, nil, _): keys
        case .revisionRead(let read): read.keys
        default: nil
        }
    }
}
