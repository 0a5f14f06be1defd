/// Reads single keys with their namespace's revision at a timestamp, if no leader can determine it alone.
///
///     timestamp ──┬──▶ the revision, from all partitions of the namespace ──▶ the next batch
///                 └──▶ the keys
///
/// Each revision costs a request to every partition, so the reads that arrive in the meantime share the next one.
extension Transactions {
    /// - Parameter reads: At least one. All are of one namespace, and need its revision.
    func readAtTimestamp(_ reads: [KeyRead]) {
        let namespace = ReadTenant(key: reads[0].key)
        let isReading = keyReads.awaitingTimestamp[namespace] != nil
        keyReads.awaitingTimestamp[namespace, default: []] += reads
        if !isReading { startNextBatch(of: namespace) }
    }

    private func startNextBatch(of namespace: ReadTenant) {
        guard let waiting = keyReads.awaitingTimestamp.removeValue(forKey: namespace), !waiting.isEmpty else { return }
        let batch = TimestampedBatch(Array(waiting.prefix(TransactionLimits.operations)))
        keyReads.awaitingTimestamp[namespace] = Array(waiting[batch.reads.count...])
        counts.readTrips += 1
        counts.readsWithTimestamp += batch.reads.count
        loop.withTrace(batch.reads[0].trace) {
            loop.timestamp(until: batch.lastTick) { [unowned self] result in
                switch result {
                case .success(let timestamp):
                    readEntries(batch.reads.indices, of: batch, at: timestamp)
                    readRevision(of: batch, at: timestamp) { [unowned self] in startNextBatch(of: namespace) }
                case .failure(let error):
                    fail(batch.reads, with: error)
                    startNextBatch(of: namespace)
                }
            }
        }
    }

    private func readEntries(_ indexes: Range<Int>, of batch: TimestampedBatch, at timestamp: Timestamp) {
        read(batch.reads[indexes].map(\.key), at: timestamp, until: batch.lastTick) { [unowned self] result in
            // A key that cannot be read must fail only its own caller.
            if case .failure(.unreadable) = result, indexes.count > 1 {
                for index in indexes { readEntries(index..<index + 1, of: batch, at: timestamp) }
            } else {
                batch.add(result, at: indexes)
            }
        }
    }

    private func readRevision(of batch: TimestampedBatch, at timestamp: Timestamp, completion: @escaping () -> Void) {
        let range = KeyRange(namespaceOf: batch.reads[0].key)
        var request = ChangesRequest(range: range, after: timestamp, through: timestamp, limit: ScanLimit())
        request.findsBounds = true
        findBounds(request, until: batch.lastTick) { result in
            let last = result.flatMap { timestamp < $0.safePoint ? .failure(.snapshotTooOld) : .success($0.last) }
            batch.setLastCommit(last, at: timestamp)
            completion()
        }
    }
}

/// Joins the entries of a batch with its revision, and replies to each read once both are known.
private final class TimestampedBatch {
    let reads: [KeyRead]
    let lastTick: Int
    private var lastCommit: (result: Result<Timestamp, TransactionError>, timestamp: Timestamp)?
    /// The entries that have arrived before the last commit.
    private var early: [(entries: Result<[StoredEntry?], TransactionError>, indexes: Range<Int>)] = []

    init(_ reads: [KeyRead]) {
        self.reads = reads
        lastTick = reads.reduce(0) { max($0, $1.lastTick) }
    }

    func add(_ entries: Result<[StoredEntry?], TransactionError>, at indexes: Range<Int>) {
        guard let lastCommit else { return early.append((entries, indexes)) }
        for (offset, read) in reads[indexes].enumerated() {
            let floor = min(read.revisionFloor ?? .zero, lastCommit.timestamp)
            let result = lastCommit.result.flatMap { last in
                entries.map { LatestEntry($0[offset], revision: max(last, floor)) }
            }
            read.reply(result)
        }
    }

    func setLastCommit(_ result: Result<Timestamp, TransactionError>, at timestamp: Timestamp) {
        lastCommit = (result, timestamp)
        for (entries, indexes) in exchange(&early, with: []) { add(entries, at: indexes) }
    }
}
