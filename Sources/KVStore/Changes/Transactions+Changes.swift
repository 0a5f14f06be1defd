import Raft

/// Changes to ranges that may span several partitions.
///
/// The versions themselves are the feed's log. A separate log would make every write more expensive, and the Raft log
/// is not in commit order and is compacted early.
///
/// 1. The node fetches a new timestamp T, and asks the range's leaders for the writes up to T.
/// 2. As for a snapshot read at T, a leader waits until every commit up to T is applied. No write can therefore appear
///    below a cursor later, even after a change of leader.
/// 3. The leader finds the writes in its ``ChangeFeed``, or with a ``ChangeScan``.
/// 4. If there are no changes, the call can wait for up to a minute. A waiting caller of `changes` gets at most ten
///    responses a second.
extension Transactions {
    /// Reads the writes after a subscriber's cursor, up to a fresh timestamp or its limit.
    ///
    /// Each partition returns changes up to some timestamp. If these differ, the partitions that went further are
    /// queried again with the smallest one, so that the result is complete up to a single timestamp.
    func changes(
        for subscriber: ChangesSubscriber,
        timeout: Duration,
        reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        let lastTick = loop.ticks + loop.ticks(of: timeout)
        let cursor = subscriber.known.next
        loop.timestamp(patience: timeout) { [unowned self] now in
            switch now {
            case .failure(let error): reply(.failure(error))
            case .success(let now):
                guard cursor < now else {
                    return reply(.failure(.invalid(FieldError("cursor", "must not lie in the future"))))
                }
                changes(for: subscriber, after: cursor, through: now, lastTick, reply)
            }
        }
    }

    private func changes(
        for subscriber: ChangesSubscriber,
        after cursor: Timestamp,
        through now: Timestamp,
        _ lastTick: Int,
        _ reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        guard let parts = loop.routing.descriptors(of: subscriber.ranges) else {
            guard loop.ticks < lastTick else { return reply(.failure(.noLeader)) }
            return nextTick { [unowned self] in changes(for: subscriber, after: cursor, through: now, lastTick, reply) }
        }
        let count = max(1, parts.count)
        let share = ScanLimit(entries: max(1, subscriber.limit / count), bytes: max(1, ScanLimit.mostBytes / count))
        let merger = ChangesMerger(
            parts.map { part in
                var request = ChangesRequest(range: part.part, after: cursor, through: now, limit: share)
                request.includesEveryWrite = subscriber.includesEveryWrite
                return ChangesMerger.Part(partition: part.descriptor.id, request: request)
            },
            through: now
        )
        fetchChanges(merger, lastTick) { [unowned self] result in
            guard case .failure = result, merger.isMisrouted, loop.ticks < lastTick else { return reply(result) }
            changes(for: subscriber, after: cursor, through: now, lastTick, reply)
        }
    }

    /// Queries the partitions whose changes do not yet end at the common cursor.
    private func fetchChanges(
        _ merger: ChangesMerger,
        _ lastTick: Int,
        _ reply: @escaping (Result<Changes, TransactionError>) -> Void
    ) {
        let wanted = merger.missing
        guard !wanted.isEmpty else { return reply(.success(merger.result)) }
        var left = wanted.count
        var hasFailed = false
        for index in wanted {
            fetchChanges(merger, index, lastTick) { [unowned self] error in
                if hasFailed { return }
                if let error {
                    hasFailed = true
                    return reply(.failure(error))
                }
                left -= 1
                if left == 0 { fetchChanges(merger, lastTick, reply) }
            }
        }
    }

    /// Queries one partition until its response is complete.
    private func fetchChanges(
        _ merger: ChangesMerger,
        _ index: Int,
        _ lastTick: Int,
        _ completion: @escaping (TransactionError?) -> Void
    ) {
        let part = merger.parts[index]
        send(.changes(part.request), to: part.partition, until: lastTick) { [unowned self] response, _ in
            guard case .changes(let page) = response else {
                if response.isWrongPartition { merger.isMisrouted = true }
                return completion(TransactionError(response, part.request.range.lower))
            }
            guard merger.take(page, at: index) else { return completion(nil) }
            fetchChanges(merger, index, lastTick, completion)
        }
    }
}

/// Merges the responses of several partitions.
private final class ChangesMerger {
    struct Part {
        let partition: PartitionID
        /// The next request.
        var request: ChangesRequest
        var entries: [Changes.Change] = []
        /// The timestamp up to which the entries are complete, or nil while they are incomplete.
        var through: Timestamp?
    }

    private(set) var parts: [Part]
    /// Whether a partition no longer owns its part.
    var isMisrouted = false
    /// The cursor of the merged result so far.
    private var through: Timestamp
    private let now: Timestamp

    init(_ parts: [Part], through now: Timestamp) {
        self.parts = parts
        self.now = now
        through = now
    }

    /// Adds a partition's response. Returns true if the rest must be requested.
    func take(_ page: ChangesPage, at index: Int) -> Bool {
        parts[index].entries += page.entries
        if !page.isWhole, let last = page.entries.last {
            // The rest belongs to the same commits.
            parts[index].request.through = page.through
            parts[index].request.from = ChangesRequest.Position(timestamp: last.timestamp, key: last.key)
            return true
        }
        parts[index].through = page.through
        through = min(through, page.through)
        return false
    }

    /// The indices of the partitions that must be queried. Reading it resets those with entries past the common cursor.
    var missing: [Int] {
        for index in parts.indices {
            guard let reported = parts[index].through, reported > through else { continue }
            if parts[index].request.includesEveryWrite {
                parts[index].entries.removeAll { [through] in $0.timestamp > through }
            }
            if parts[index].entries.last.map({ $0.timestamp <= through }) ?? true {
                parts[index].through = through
                continue
            }
            parts[index].entries = []
            parts[index].through = nil
            parts[index].request.through = through
            parts[index].request.from = nil
        }
        return parts.indices.filter { parts[$0].through == nil }
    }

    var result: Changes {
        let entries = parts.flatMap(\.entries)
        let isSorted = parts.count { !$0.entries.isEmpty } <= 1
        return Changes(
            entries: isSorted ? entries : entries.sorted { $0.position < $1.position },
            next: through,
            isComplete: through == now
        )
    }
}

extension Changes.Change {
    fileprivate var position: ChangesRequest.Position { ChangesRequest.Position(timestamp: timestamp, key: key) }
}
