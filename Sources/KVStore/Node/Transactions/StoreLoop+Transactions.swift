/// The callback form of ``TransactionBackend``. Call these on the loop. Each `reply` is called once, unless the loop
/// fails first.
extension StoreLoop {
    /// Transaction counters since the node started.
    public var transactionCounts: TransactionCounts { transactions.totalCounts }

    /// The local estimate of cluster time; zero until it is known.
    public var clusterTime: Timestamp { transactions.currentTime.cluster }

    /// Creates an attempt; see ``TransactionBackend/attempt(age:)``.
    public func transactionAttempt(age: TransactionAge?) -> TransactionAttempt { transactions.attempt(age: age) }

    /// Fetches a timestamp; see ``TransactionBackend/timestamp(patience:)``.
    public func timestamp(
        patience: Duration,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        timestamp(until: lastTick(patience), reply: reply)
    }

    func timestamp(until lastTick: Int, reply: @escaping (Result<Timestamp, TransactionError>) -> Void) {
        guard !isEnding else { return reply(.failure(.stopping)) }
        guard transactions.batcher.count < transactions.options.maxTimestampCallers else {
            return reply(.failure(.overloaded))
        }
        // The oracle cannot extend its window.
        if store.lacksSpace(for: .upkeep, in: Self.metaPartition) { return refuseForFullDisks(reply) }
        transactions.wantTimestamp(until: lastTick, reply: reply)
    }

    /// Reads keys at a timestamp; see ``TransactionBackend/read(_:at:patience:)``.
    public func entries(
        of keys: [[UInt8]],
        at timestamp: Timestamp,
        patience: Duration,
        reply: @escaping (Result<[StoredEntry?], TransactionError>) -> Void
    ) {
        entries(of: keys, at: timestamp, valueBytes: nil, timeout: patience, reply: reply)
    }

    /// - Parameter valueBytes: See ``ScanLimit/valueBytes``.
    func entries(
        of keys: [[UInt8]],
        at timestamp: Timestamp,
        valueBytes: Int?,
        timeout: Duration,
        reply: @escaping (Result<[StoredEntry?], TransactionError>) -> Void
    ) {
        transactions.counts.readTrips += 1
        let lastTick = lastTick(timeout)
        verifyIssued(for: timestamp, timeout: timeout) { [unowned self] refusal in
            if let refusal { return reply(.failure(refusal)) }
            transactions.read(keys, at: timestamp, valueBytes: valueBytes, until: lastTick, reply: reply)
        }
    }

    /// Reads a key's latest value, linearizably. A counter is read at a fresh timestamp.
    public func latest(
        of key: [UInt8],
        patience: Duration,
        reply: @escaping (Result<StoredEntry?, TransactionError>) -> Void
    ) {
        latest(of: key, revisionFloor: nil, timeout: patience) { reply($0.map(\.entry)) }
    }

    /// Reads a key linearizably, in one request with the others of this round; see
    /// ``DirectBackend/latest(of:revisionFloor:trace:reply:)``.
    package func latest(
        of key: [UInt8],
        revisionFloor: Timestamp?,
        timeout: Duration,
        reply: @escaping (Result<LatestEntry, TransactionError>) -> Void
    ) {
        guard !isEnding else { return reply(.failure(.stopping)) }
        guard 1...TransactionLimits.keyBytes ~= key.count else {
            return reply(.failure(.invalid(FieldError("key", "must be from 1 to \(TransactionLimits.keyBytes) bytes"))))
        }
        guard revisionFloor == nil || Timeline.indexes(key[...]) else {
            return reply(.failure(.invalid(FieldError("key", "must be a key or a lock of a namespace"))))
        }
        let lastTick = lastTick(timeout)
        transactions.start(
            KeyRead(key: key, revisionFloor: revisionFloor, lastTick: lastTick, trace: trace, reply: reply)
        )
    }

    /// Scans a range; see ``TransactionBackend/scan(_:at:limit:patience:)``.
    public func scan(
        _ range: KeyRange,
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration,
        reply: @escaping (Result<EntryPage, TransactionError>) -> Void
    ) {
        transactions.counts.readTrips += 1
        let lastTick = lastTick(patience)
        verifyIssued(for: timestamp, timeout: patience) { [unowned self] refusal in
            if let refusal { return reply(.failure(refusal)) }
            transactions.scan(range, at: timestamp, limit: limit, until: lastTick, reply: reply)
        }
    }

    /// Scans several ranges concurrently; see ``TransactionBackend``.
    public func scan(
        _ ranges: [KeyRange],
        at timestamp: Timestamp,
        limit: ScanLimit,
        patience: Duration,
        reply: @escaping (Result<[EntryPage], TransactionError>) -> Void
    ) {
        guard !ranges.isEmpty else { return reply(.success([])) }
        transactions.counts.readTrips += 1
        let lastTick = lastTick(patience)
        verifyIssued(for: timestamp, timeout: patience) { [unowned self] refusal in
            if let refusal { return reply(.failure(refusal)) }
            var pages = [EntryPage?](repeating: nil, count: ranges.count)
            var missing = ranges.count
            for (index, range) in ranges.enumerated() {
                transactions.scan(range, at: timestamp, limit: limit, until: lastTick) { result in
                    guard missing > 0 else { return }
                    switch result {
                    case .success(let page):
                        pages[index] = page
                        missing -= 1
                        if missing == 0 { reply(.success(pages.compactMap { $0 })) }
                    case .failure(let error):
                        missing = 0
                        reply(.failure(error))
                    }
                }
            }
        }
    }

    /// Verifies that a timestamp is not in the oracle's future. A transaction prepared after a read must commit above
    /// the read's timestamp, and partitions assume that it does. A timestamp above any that this node has seen, such as
    /// one from another node, is compared with a fresh one.
    private func verifyIssued(for timestamp: Timestamp, timeout: Duration, then: @escaping (TransactionError?) -> Void)
    {
        guard timestamp > transactions.clock.greatest else { return then(nil) }
        self.timestamp(patience: timeout) { fresh in
            switch fresh {
            case .success(let fresh) where timestamp < fresh: then(nil)
            case .success: then(.invalid(FieldError("timestamp", "must not lie in the future")))
            case .failure(let error): then(error)
            }
        }
    }

    /// Tries to commit a draft; see ``TransactionBackend/commit(_:_:patience:)``.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        transactions.commit(draft, attempt, timeoutTicks: ticks(of: patience), reply: reply)
    }

    /// Reads and locks a key; see ``TransactionBackend/readLocking(_:_:patience:)``.
    public func readLocking(
        _ key: [UInt8],
        _ attempt: TransactionAttempt,
        patience: Duration,
        reply: @escaping (Result<(StoredEntry?, TransactionAttempt), TransactionError>) -> Void
    ) {
        transactions.readLocking(key, attempt, timeoutTicks: ticks(of: patience), reply: reply)
    }

    /// Releases an attempt's locks.
    public func abandon(_ attempt: TransactionAttempt) { transactions.abandon(attempt) }

    /// Responds after a tick, so that a caller that retries without a pause cannot occupy the loop.
    func refuseForFullDisks(_ reply: @escaping (Result<Timestamp, TransactionError>) -> Void) {
        later(after: options.tick) { _ in reply(.failure(.diskFull)) }
    }

    func ticks(of timeout: Duration) -> Int {
        let nanoseconds = min(timeout, TransactionLimits.longestPatience).nanoseconds
        return max(1, Int(nanoseconds / Int64(transactions.tickNanoseconds)))
    }

    private func lastTick(_ timeout: Duration) -> Int { ticks + ticks(of: timeout) }
}
