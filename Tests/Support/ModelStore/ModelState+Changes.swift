import KVStore
import Raft

extension ModelState {
    /// A call that waits for changes.
    struct Subscriber {
        let ranges: [KeyRange]
        /// In the model's time.
        let deadlineNanoseconds: UInt64
        let continuation: CheckedContinuation<Void, Never>
    }

    /// As many whole commits as fit into `limit` keys, at least one.
    mutating func changes(
        in ranges: [KeyRange],
        after cursor: Timestamp,
        limit: Int
    ) throws(TransactionError) -> Changes {
        if cursor < oldestReadable { throw .snapshotTooOld }
        let now = mint()
        guard cursor < now else { throw .invalid(FieldError("cursor", "must not lie in the future")) }
        var commits: [Timestamp: [[UInt8]]] = [:]
        for key in keys(in: ranges) {
            for timestamp in writes(of: key, after: cursor) { commits[timestamp, default: []].append(key) }
        }
        var seen = Set<[UInt8]>()
        var end: Timestamp?
        for (timestamp, keys) in commits.sorted(by: { $0.key < $1.key }) {
            seen.formUnion(keys)
            if let end, seen.count > limit {
                return changes(of: ranges, after: cursor, through: end, isComplete: false)
            }
            end = timestamp
        }
        return changes(of: ranges, after: cursor, through: now, isComplete: true)
    }

    /// As many whole commits as fit into `limit` writes, at least one. Deleting an absent key is no write.
    mutating func history(in range: KeyRange, after cursor: Timestamp, limit: Int) throws(TransactionError) -> Changes {
        if cursor < oldestReadable { throw .snapshotTooOld }
        let now = mint()
        guard cursor < now else { throw .invalid(FieldError("cursor", "must not lie in the future")) }
        var commits: [Timestamp: [Changes.Change]] = [:]
        for key in keys(in: range) {
            for timestamp in writes(of: key, after: cursor) {
                let after = entry(key, at: timestamp)
                guard after != nil || entry(key, at: Timestamp(timestamp.rawValue - 1)) != nil else { continue }
                commits[timestamp, default: []].append(Changes.Change(key: key, timestamp: timestamp, entry: after))
            }
        }
        var entries: [Changes.Change] = []
        for (_, writes) in commits.sorted(by: { $0.key < $1.key }) {
            if let last = entries.last, entries.count + writes.count > limit {
                return Changes(entries: entries, next: last.timestamp, isComplete: false)
            }
            entries += writes
        }
        return Changes(entries: entries, next: now, isComplete: true)
    }

    func commits(in range: KeyRange, around timestamp: Timestamp, upTo snapshot: Timestamp) -> CommitBounds {
        var bounds = CommitBounds(last: .zero, unchangedThrough: snapshot, safePoint: oldestReadable)
        bounds.keys = []
        for key in keys(in: range) {
            for commit in writes(of: key, after: .zero) {
                let before = Timestamp(commit.rawValue - 1)
                guard entry(key, at: commit) != nil || entry(key, at: before) != nil else { continue }
                if commit == timestamp { bounds.keys?.append(key) }
                if commit <= timestamp {
                    bounds.last = max(bounds.last, commit)
                } else {
                    bounds.unchangedThrough = min(bounds.unchangedThrough, before)
                }
            }
        }
        return bounds
    }

    private func changes(
        of ranges: [KeyRange],
        after cursor: Timestamp,
        through end: Timestamp,
        isComplete: Bool
    ) -> Changes {
        let entries = keys(in: ranges).compactMap { key -> Changes.Change? in
            guard let last = writes(of: key, after: cursor).last(where: { $0 <= end }) else { return nil }
            return Changes.Change(key: key, timestamp: last, entry: entry(key, at: end))
        }
        // Sorting by position keeps the key order within a commit.
        let order = entries.enumerated().sorted { a, b in
            (a.element.timestamp, a.offset) < (b.element.timestamp, b.offset)
        }
        return Changes(entries: order.map(\.element), next: end, isComplete: isComplete)
    }

    private func keys(in ranges: [KeyRange]) -> [[UInt8]] {
        ranges.flatMap { keys(in: $0) }.sorted { $0.lexicographicallyPrecedes($1) }
    }

    // MARK: Waiting

    /// Registers a waiting call. Returns false if it does not have to wait.
    mutating func wait(_ number: UInt64, after cursor: Timestamp, _ subscriber: Subscriber) -> Bool {
        if cancelledSubscribers.remove(number) != nil { return false }
        guard elapsedNanoseconds < subscriber.deadlineNanoseconds,
            !keys(in: subscriber.ranges).contains(where: { hasChanged($0, since: cursor) })
        else { return false }
        subscribers[number] = subscriber
        return true
    }

    mutating func cancelSubscriber(_ number: UInt64) -> CheckedContinuation<Void, Never>? {
        guard let subscriber = subscribers.removeValue(forKey: number) else {
            cancelledSubscribers.insert(number)
            return nil
        }
        return subscriber.continuation
    }

    /// Removes and returns the calls whose range was written to, or whose deadline has passed.
    mutating func takeAwakened() -> [CheckedContinuation<Void, Never>] {
        defer { written.removeAll() }
        if subscribers.isEmpty { return [] }
        let awake = subscribers.filter { _, subscriber in
            subscriber.deadlineNanoseconds <= elapsedNanoseconds
                || written.contains { key in subscriber.ranges.contains { $0.contains(key) } }
        }
        for (number, _) in awake { subscribers[number] = nil }
        return awake.sorted { $0.key < $1.key }.map(\.value.continuation)
    }
}
