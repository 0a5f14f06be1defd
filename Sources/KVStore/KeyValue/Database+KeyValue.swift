/// What competes with applications for a node.
package struct NodePressure: Hashable, Sendable {
    /// The keys of the partitions whose majority is at least ``DiskLevel/tight``.
    private let tightRanges: [KeyRange]
    /// The number of writes to the domain's keys that this node has applied, wherever their requests arrived.
    package var domainWrites: UInt64

    package init(tightRanges: [KeyRange] = [], domainWrites: UInt64 = 0) {
        self.tightRanges = tightRanges
        self.domainWrites = domainWrites
    }

    /// Whether applications may not add data to some part of a range.
    package func isDiskTight(in range: @autoclosure () -> KeyRange) -> Bool {
        if tightRanges.isEmpty { return false }
        let range = range()
        return tightRanges.contains { $0.overlaps(range) }
    }
}

/// A backend that serves single keys without a task. `reply` is called once, on any thread.
package protocol DirectBackend: Sendable {
    var pressure: NodePressure { get }

    /// Reads a key, linearizably.
    ///
    /// - Parameter revisionFloor: Unless it is nil, the key is a namespace's, and the result has that namespace's
    ///   revision: its last commit to a key or lock, or this earlier timestamp if that is greater.
    func latest(
        of key: [UInt8],
        revisionFloor: Timestamp?,
        trace: String?,
        reply: @escaping @Sendable (Result<LatestEntry, TransactionError>) -> Void
    )

    /// Changes a key, unconditionally.
    func write(
        _ change: TransactionDraft.Change,
        timeout: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<KeyVersion, KeyValueError>) -> Void
    )
}

/// A backend without a store loop that implements ``Database/history(in:after:limit:wait:)``.
package protocol HistoryBackend: Sendable {
    func history(
        in range: KeyRange,
        after cursor: Timestamp,
        limit: Int,
        wait: Duration
    ) async throws(TransactionError) -> Changes

    /// See ``Database/commits(in:around:upTo:listsKeys:)``.
    func commits(
        in range: KeyRange,
        around timestamp: Timestamp,
        upTo snapshot: Timestamp,
        listsKeys: Bool
    ) async throws(TransactionError) -> CommitBounds

    /// See ``Database/sizeChange(in:after:through:boundaries:)``.
    func sizeChange(
        in range: KeyRange,
        after: Timestamp,
        through: Timestamp,
        boundaries: [Timestamp]
    ) async throws(TransactionError) -> TableSizes
}

/// What the key-value service needs beyond transactions.
extension Database {
    /// The node's monotonic clock.
    package var now: MonotonicTime { backend.now }

    /// Nil if the backend does not support callbacks. The lookup is slow, so keep the result.
    package var direct: (any DirectBackend)? { backend as? any DirectBackend }

    /// Like ``changes(in:after:limit:wait:)-(KeyRange,_,_,_)``, but reports every write of a key, and responds as soon as
    /// there is one.
    ///
    /// - Parameter limit: The maximum number of writes, unless the first commit has more.
    package func history(
        in range: KeyRange,
        after cursor: Timestamp,
        limit: Int = 1_000,
        wait: Duration = .zero
    ) async throws(TransactionError) -> Changes {
        defer { ReadScope.renew() }
        let limit = max(1, min(limit, Changes.mostEntries))
        let wait = max(.zero, min(wait, TransactionLimits.longestPatience))
        if let node = backend as? any LoopTransactionBackend {
            return try await node.following { loop, ticket, reply in
                loop.history(in: range, after: cursor, limit: limit, wait: wait, ticket: ticket, reply: reply)
            }
        }
        guard let backend = backend as? any HistoryBackend else {
            throw .invalid(FieldError("backend", "must keep a history"))
        }
        return try await backend.history(in: range, after: cursor, limit: limit, wait: wait)
    }

    /// Reads a key linearizably. A store loop needs no timestamp for that.
    package func latest(of key: [UInt8]) async throws(TransactionError) -> StoredEntry? {
        guard let node = backend as? any LoopTransactionBackend else { return try await snapshot().get(key) }
        return try await node.transacting(orElse: .stopping) { loop, reply in
            loop.latest(of: key, patience: .seconds(5), reply: reply)
        }
    }

    /// Reads a namespace's key and its revision; see ``DirectBackend/latest(of:revisionFloor:trace:reply:)``.
    package func latest(of key: [UInt8], revisionFloor: Timestamp) async throws(TransactionError) -> LatestEntry {
        if let node = backend as? any LoopTransactionBackend {
            return try await node.transacting(orElse: .stopping) { loop, reply in
                loop.latest(of: key, revisionFloor: revisionFloor, timeout: .seconds(5), reply: reply)
            }
        }
        let now = try await backend.timestamp(patience: .seconds(5))
        let last = try await commits(in: KeyRange(namespaceOf: key), around: now, upTo: now).last
        return LatestEntry(try await snapshot(at: now).get(key), revision: max(last, min(revisionFloor, now)))
    }
}

extension Result<LatestEntry, TransactionError> {
    /// The result in the terms of ``KeyValueService``.
    package var asVersionedValue: Result<VersionedValue?, KeyValueError> {
        map { $0.entry.map { VersionedValue($0) } }.mapError { KeyValueError($0) }
    }
}
