/// The commits to a namespace's keys and locks on either side of a timestamp. Where the index by time does not reach, it
/// errs towards the timestamp.
package struct CommitBounds: Hashable, Sendable {
    /// The last commit at or before the timestamp. Valid only if the timestamp is not below ``safePoint``.
    package var last: Timestamp
    /// The time just before the next commit, or else the snapshot. Valid only if it is not below ``safePoint``.
    package var unchangedThrough: Timestamp
    /// The earliest time at which all of the namespace can be read.
    package var safePoint: Timestamp
    /// The keys written at exactly the timestamp, in order. Nil unless they were requested and are indexed. Valid if
    /// ``unchangedThrough`` is.
    package var keys: [[UInt8]]?

    package init(last: Timestamp, unchangedThrough: Timestamp, safePoint: Timestamp) {
        self.last = last
        self.unchangedThrough = unchangedThrough
        self.safePoint = safePoint
    }

    /// Adds another partition's bounds.
    mutating func narrow(to other: CommitBounds) {
        last = max(last, other.last)
        unchangedThrough = min(unchangedThrough, other.unchangedThrough)
        safePoint = max(safePoint, other.safePoint)
        let added = other.keys
        keys = keys.flatMap { own in added.map { own + $0 } }?.sorted { KeyOrder.compare($0, $1) < 0 }
    }

    func encode(into bytes: inout [UInt8]) {
        for timestamp in [last, unchangedThrough, safePoint] { bytes.appendTimestamp(timestamp) }
        bytes.append(keys == nil ? 0 : 1)
        guard let keys else { return }
        bytes.appendNumber(keys.count)
        for key in keys { bytes.appendString(key[...]) }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        last = try reader.timestamp("last")
        unchangedThrough = try reader.timestamp("unchanged through")
        safePoint = try reader.timestamp("safe point")
        guard try reader.flag("keys") else { return }
        keys = []
        for _ in 0..<(try reader.count("keys", upTo: TransactionLimits.operations)) {
            keys?.append(try reader.key("key"))
        }
    }
}

extension Database {
    /// Finds the commits around a timestamp, with one request to each partition. The first call starts the partitions'
    /// index by time.
    ///
    /// - Parameters:
    ///   - range: All keys and locks of one namespace.
    ///   - snapshot: A timestamp that the store has issued, and not before `timestamp`.
    package func commits(
        in range: KeyRange,
        around timestamp: Timestamp,
        upTo snapshot: Timestamp,
        listsKeys: Bool = false
    ) async throws(TransactionError) -> CommitBounds {
        if let node = backend as? any LoopTransactionBackend {
            return try await node.transacting(orElse: .stopping) { loop, reply in
                var request = ChangesRequest(range: range, after: timestamp, through: snapshot, limit: ScanLimit())
                request.findsBounds = true
                request.includesEveryWrite = listsKeys
                loop.transactions.findBounds(request, until: loop.ticks + loop.ticks(of: .seconds(5)), reply: reply)
            }
        }
        guard let backend = backend as? any HistoryBackend else {
            throw .invalid(FieldError("backend", "must keep a history"))
        }
        return try await backend.commits(in: range, around: timestamp, upTo: snapshot, listsKeys: listsKeys)
    }
}

extension StateMachine {
    /// Returns the bounds after all applied commits to a namespace's keys and locks. Nil unless the timeline is complete.
    func lastCommits(in range: KeyRange) throws(StateMachineError) -> CommitBounds? {
        if let known = knownCommits, known.applied == state.position, known.range == range { return known.bounds }
        guard let namespace = Timeline.namespace(of: range) else { return nil }
        let request = ChangesRequest(range: range, after: .max, through: .max, limit: ScanLimit())
        let bounds = try reader.commits(of: namespace, for: request, facts)
        knownCommits = (range, state.position, bounds)
        return bounds
    }
}

extension PartitionReader {
    /// Returns nil unless the timeline is complete. All commits up to the snapshot must be applied.
    func commits(
        of namespace: [UInt8],
        for request: ChangesRequest,
        _ facts: PartitionMetadata
    ) throws(StateMachineError) -> CommitBounds? {
        let timestamp = request.after
        let snapshot = request.through
        guard let start = facts.timeline.completeAfter else { return nil }
        guard timestamp >= start else {
            return CommitBounds(last: timestamp, unchangedThrough: timestamp, safePoint: facts.safePoint)
        }
        var bounds = CommitBounds(last: start, unchangedThrough: snapshot, safePoint: facts.safePoint)
        do {
            let rows = try reader.iterator(over: keys.timeline(of: namespace))
            let position = keys.timelineKey(of: namespace, after: timestamp)
            var hasRow = try rows.seek(atOrBefore: position)
            if hasRow { bounds.last = max(start, try keys.write(ofTimelineRow: rows.key).timestamp) }
            if request.includesEveryWrite {
                var written: [[UInt8]] = []
                while hasRow, case let write = try keys.write(ofTimelineRow: rows.key), write.timestamp == timestamp {
                    if request.range.contains(write.key) { written.append(write.key) }
                    hasRow = try rows.previous()
                }
                bounds.keys = written.reversed()
            }
            if timestamp < snapshot, try rows.seek(atOrAfter: position) {
                let next = try keys.write(ofTimelineRow: rows.key).timestamp
                bounds.unchangedThrough = min(snapshot, Timestamp(next.rawValue - 1))
            }
        } catch {
            throw StateMachineError(error)
        }
        return bounds
    }
}
