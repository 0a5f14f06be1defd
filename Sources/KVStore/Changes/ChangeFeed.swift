/// The leader-side state machine of a partition's change feed. It takes events and returns actions.
///
///     request ─▶ the range's recent writes are in memory ──▶ respond
///       └──────▶ they are not ──▶ scan the range on another thread ──▶ record its writes from now on ──▶ respond
///     watch ───▶ parked until the next write in the range ──▶ wake
///
/// The feed stores writes only for followed ranges, and drops a range after a minute without requests.
struct ChangeFeed {
    enum Action {
        /// Find all writes in a range after a timestamp in the current state, then call
        /// ``ChangeFeed/scanned(_:_:safePoint:)``.
        case scan(KeyRange, after: Timestamp)
        /// Respond to a request with these writes.
        case respond(UInt64, ChangeList)
        /// Reject a request whose cursor is older than the retained history.
        case refuse(UInt64)
        /// Notify a watcher that its range was written to.
        case wake(UInt64)
        /// Notify a watcher that it timed out.
        case release(UInt64)
    }

    /// A range with subscribers.
    private struct Followed {
        let range: KeyRange
        var usedTick: Int
        var recent: RecentChanges?
        /// The results of scans that found too many writes: the earliest of them, for subscribers that catch up.
        /// Subscribers at different cursors need one each. The least recently used is first.
        var pasts: [Past] = []
        /// The scan in progress.
        var scan: Scan?
        var requests: [PendingRequest] = []
        var watchers: [Watcher] = []

        mutating func list(after: Timestamp, through: Timestamp) -> ChangeList? {
            if let list = recent?.list(after: after, through: through) { return list }
            guard let index = pasts.lastIndex(where: { $0.floor <= after && after < $0.list.through }) else {
                return nil
            }
            var past = pasts.remove(at: index)
            past.usedTick = usedTick
            pasts.append(past)
            return past.list.part(after: after, through: through)
        }

        var bytes: Int { pasts.reduce(256 + (recent?.bytes ?? 0)) { $0 + $1.list.writes.count * 128 } }
    }

    private struct Past {
        let floor: Timestamp
        let list: ChangeList
        var usedTick: Int
    }

    private struct Scan {
        let after: Timestamp
        /// All commits up to this timestamp were applied when the scan started.
        let settled: Timestamp
        /// Writes applied since the start.
        var newWrites: [ChangeList.Write] = []
    }

    private struct PendingRequest {
        let number: UInt64
        let after: Timestamp
        let through: Timestamp
    }

    private struct Watcher {
        let number: UInt64
        let lastTick: Int
    }

    /// Sorted by range.
    private var followed: [Followed] = []

    /// A range without requests is dropped after this many ticks.
    private static var idleTicks: Int { 6_000 }
    /// Every write is compared with the followed ranges, and applications may poll any number of them. Beyond this
    /// many, theirs are dropped after ``crowdedIdleTicks``.
    private static var crowdedRanges: Int { 256 }
    private static var crowdedIdleTicks: Int { 20 }
    private static var maxPasts: Int { 8 }

    /// True if no range has subscribers.
    var isIdle: Bool { followed.isEmpty }

    /// The followed ranges, sorted by lower bound. ``take(_:)`` needs only the writes in these.
    var ranges: [KeyRange] { followed.map(\.range) }

    var rangeCount: Int { followed.count }

    /// Approximate memory in use.
    var bytes: Int { followed.reduce(0) { $0 + $1.bytes } }

    // MARK: Requests

    /// Handles a request for the writes in `(after, through]`. All commits up to `through` must be applied.
    ///
    /// - Parameter safePoint: The timestamp after which the engine retains history.
    mutating func handleRequest(
        _ number: UInt64,
        in range: KeyRange,
        after: Timestamp,
        through: Timestamp,
        safePoint: Timestamp,
        at tick: Int
    ) -> [Action] {
        let index = index(of: range, at: tick)
        if let list = followed[index].list(after: after, through: through) { return [.respond(number, list)] }
        followed[index].requests.append(PendingRequest(number: number, after: after, through: through))
        return followed[index].scan == nil ? beginScan(index, safePoint) : []
    }

    /// Handles the result of a scan.
    mutating func scanned(_ range: KeyRange, _ list: ChangeList, safePoint: Timestamp) -> [Action] {
        guard let index = existingIndex(of: range), let scan = followed[index].scan else { return [] }
        followed[index].scan = nil
        if list.through == .max {
            var recent = RecentChanges(Array(list.writes), floor: scan.after)
            recent.add(scan.newWrites.sorted())
            followed[index].recent = recent
            followed[index].pasts.removeAll { $0.floor >= scan.after }
        } else {
            // Commits after `settled` may not have been applied when the scan started.
            let settled = list.part(after: scan.after, through: scan.settled)
            let past = Past(floor: scan.after, list: settled, usedTick: followed[index].usedTick)
            followed[index].pasts = followed[index].pasts.suffix(Self.maxPasts - 1) + [past]
        }
        var actions: [Action] = []
        var left: [PendingRequest] = []
        for request in followed[index].requests {
            if let list = followed[index].list(after: request.after, through: request.through) {
                actions.append(.respond(request.number, list))
            } else {
                left.append(request)
            }
        }
        followed[index].requests = left
        return actions + beginScan(index, safePoint)
    }

    /// Handles a failed scan.
    ///
    /// - Returns: The requests that were waiting for it.
    mutating func scanFailed(_ range: KeyRange) -> [UInt64] {
        guard let index = existingIndex(of: range) else { return [] }
        followed[index].scan = nil
        defer { followed[index].requests = [] }
        return followed[index].requests.map(\.number)
    }

    private mutating func beginScan(_ index: Int, _ safePoint: Timestamp) -> [Action] {
        let refused = followed[index].requests.filter { $0.after < safePoint }.map { Action.refuse($0.number) }
        if !refused.isEmpty { followed[index].requests.removeAll { $0.after < safePoint } }
        let requests = followed[index].requests
        // One scan from the earliest cursor serves all. If scans end early, that would starve the later cursors.
        let after = followed[index].pasts.isEmpty ? requests.map(\.after).min() : requests.first?.after
        guard let after, let settled = requests.map(\.through).max() else {
            return refused
        }
        followed[index].scan = Scan(after: after, settled: settled)
        return refused + [.scan(followed[index].range, after: after)]
    }

    // MARK: Writes

    /// Records newly applied writes and wakes their watchers.
    mutating func take(_ writes: [ChangeList.Write]) -> [Action] {
        if writes.isEmpty { return [] }
        let byKey = writes.sorted { KeyOrder.compare($0.key, $1.key) < 0 }[...]
        var actions: [Action] = []
        var first = byKey.startIndex
        for index in followed.indices {
            let range = followed[index].range
            // Ranges are sorted by lower bound, so the search can resume from `first`.
            first = ChangeList.firstIndex(in: byKey[first...]) { KeyOrder.compare($0.key, range.lower) >= 0 }
            if first == byKey.endIndex { break }
            let end = ChangeList.firstIndex(in: byKey[first...]) { KeyOrder.compare($0.key, range.upper) >= 0 }
            if first == end { continue }
            let newWrites = byKey[first..<end].sorted()
            followed[index].recent?.add(newWrites)
            followed[index].scan?.newWrites += newWrites
            actions += followed[index].watchers.map { .wake($0.number) }
            followed[index].watchers = []
        }
        return actions
    }

    /// Registers a watcher for the next write after a timestamp. Wakes it immediately if the stored writes cannot rule
    /// one out.
    mutating func watch(
        _ number: UInt64,
        _ range: KeyRange,
        after: Timestamp,
        until lastTick: Int
    ) -> [Action] {
        guard let index = existingIndex(of: range), let recent = followed[index].recent, after >= recent.floor,
            !recent.hasWrites(after: after)
        else { return [.wake(number)] }
        followed[index].watchers.append(Watcher(number: number, lastTick: lastTick))
        return []
    }

    // MARK: Timeouts and eviction

    /// Releases timed-out watchers and drops ranges without subscribers.
    mutating func tidy(at tick: Int) -> [Action] {
        var actions: [Action] = []
        for index in followed.indices where !followed[index].watchers.isEmpty {
            followed[index].usedTick = tick
            followed[index].watchers.removeAll { watcher in
                guard watcher.lastTick <= tick else { return false }
                actions.append(.release(watcher.number))
                return true
            }
        }
        for index in followed.indices where !followed[index].pasts.isEmpty {
            followed[index].pasts.removeAll { $0.usedTick + Self.idleTicks <= tick }
        }
        let applicationIdleTicks = followed.count > Self.crowdedRanges ? Self.crowdedIdleTicks : Self.idleTicks
        followed.removeAll { entry in
            let idleTicks = entry.range.lower.first == KeySpace.namespaces ? applicationIdleTicks : Self.idleTicks
            return entry.watchers.isEmpty && entry.scan == nil && entry.usedTick + idleTicks <= tick
        }
        return actions
    }

    /// Evicts writes from the largest range. A subscriber that still needs them triggers a scan.
    mutating func evictSome() {
        guard let index = followed.indices.max(by: { followed[$0].bytes < followed[$1].bytes }) else { return }
        if followed[index].pasts.isEmpty {
            followed[index].recent?.evictOlderHalf()
        } else {
            followed[index].pasts.removeFirst()
        }
    }

    // MARK: Ranges

    private mutating func index(of range: KeyRange, at tick: Int) -> Int {
        let index = firstIndex(notBefore: range)
        if index == followed.count || followed[index].range != range {
            followed.insert(Followed(range: range, usedTick: tick), at: index)
        }
        followed[index].usedTick = tick
        return index
    }

    private func existingIndex(of range: KeyRange) -> Int? {
        let index = firstIndex(notBefore: range)
        return index < followed.count && followed[index].range == range ? index : nil
    }

    private func firstIndex(notBefore range: KeyRange) -> Int {
        var lower = 0
        var upper = followed.count
        while lower < upper {
            let middle = (lower + upper) / 2
            let other = followed[middle].range
            let order = KeyOrder.compare(other.lower, range.lower)
            if order < 0 || (order == 0 && KeyOrder.compare(other.upper, range.upper) < 0) {
                lower = middle + 1
            } else {
                upper = middle
            }
        }
        return lower
    }
}
