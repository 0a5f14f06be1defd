import DomainCore

/// One node's positions: by user, by place, and by the peers that still lack them. A pure state machine.
struct PositionTable {
    private struct Entry {
        var update: PositionUpdate
        /// When this node last accepted a report from the user, for the rate limit.
        var reportedAt: Instant?
    }

    /// The users whose latest update is still to be sent to a peer, in order and each once.
    private struct Backlog {
        let peer: UInt64
        private(set) var users: [UserID] = []
        private var members: Set<UserID> = []

        init(peer: UInt64) { self.peer = peer }

        mutating func add(_ user: UserID) { if members.insert(user).inserted { users.append(user) } }

        mutating func take(_ limit: Int) -> [UserID] {
            let taken = Array(users.prefix(limit))
            users.removeFirst(taken.count)
            for user in taken { members.remove(user) }
            return taken
        }

        mutating func remove(where isGone: (UserID) -> Bool) {
            users.removeAll { isGone($0) && members.remove($0) != nil }
        }
    }

    private let capacity: Int
    private var entries: [UserID: Entry] = [:]
    /// Invariant: holds exactly the positions in `entries`.
    private(set) var index = SpatialIndex()
    private var backlogs: [Backlog] = []
    private var sweptAt = Instant(milliseconds: 0)

    init(capacity: Int) { self.capacity = capacity }

    var count: Int { entries.count }

    /// The number of updates that wait to be sent, over all peers.
    var backlogCount: Int { backlogs.reduce(0) { $0 + $1.users.count } }

    func update(of user: UserID, at now: Instant) -> PositionUpdate? {
        entries[user].map(\.update).flatMap { PositionLimits.isCurrent($0.measuredAt, at: now) ? $0 : nil }
    }

    // MARK: Changes

    /// Applies a report that this node received. Of two reports with the same `at`, the later one wins.
    mutating func report(_ update: PositionUpdate, isRateLimited: Bool, at now: Instant) -> Positions.Outcome {
        if isRateLimited, let last = entries[update.user]?.reportedAt, last <= now,
            now.milliseconds - last.milliseconds < 1_000
        {
            return .tooFrequent
        }
        var update = update
        if let known = self.update(of: update.user, at: now), known.at == update.at {
            update.sequence = known.sequence &+ 1
        }
        let outcome = merge(update, at: now)
        if isRateLimited { entries[update.user]?.reportedAt = now }
        if outcome == .applied { for peer in backlogs.indices { backlogs[peer].add(update.user) } }
        return outcome
    }

    /// Applies an update unless it has expired or a newer one is known.
    mutating func merge(_ update: PositionUpdate, at now: Instant) -> Positions.Outcome {
        guard PositionLimits.isCurrent(update.measuredAt, at: now) else { return .ignored }
        if let slot = entries.index(forKey: update.user) {
            let known = entries.values[slot].update
            guard update.supersedes(known) || !PositionLimits.isCurrent(known.measuredAt, at: now) else {
                return .ignored
            }
            if let position = known.position { index.remove(position) }
            entries.values[slot].update = update
        } else {
            if entries.count >= capacity { removeExpired(at: now) }
            // An erasure must reach the peers, which may know the user.
            guard entries.count < capacity || update.point == nil else { return .full }
            entries[update.user] = Entry(update: update)
        }
        if let position = update.position { index.insert(position) }
        return .applied
    }

    /// Frees expired entries. It scans the table, so it runs at most once a second.
    mutating func removeExpired(at now: Instant) {
        guard !entries.isEmpty, now.milliseconds / 1_000 != sweptAt.milliseconds / 1_000 else { return }
        sweptAt = now
        var expired: [PositionUpdate] = []
        for (_, entry) in entries where !PositionLimits.isCurrent(entry.update.measuredAt, at: now) {
            expired.append(entry.update)
        }
        guard !expired.isEmpty else { return }
        for update in expired.sorted(by: { $0.user < $1.user }) {
            entries[update.user] = nil
            if let position = update.position { index.remove(position) }
        }
        let remaining = entries
        for peer in backlogs.indices { backlogs[peer].remove { remaining[$0] == nil } }
    }

    // MARK: Replication

    /// Queues every entry for a peer, including those from other nodes, which may be down.
    mutating func queueAll(for peer: UInt64) {
        if !backlogs.contains(where: { $0.peer == peer }) { backlogs.append(Backlog(peer: peer)) }
        queue(entries.keys.sorted(), for: peer)
    }

    mutating func queue(_ users: [UserID], for peer: UInt64) {
        guard let backlog = backlogs.firstIndex(where: { $0.peer == peer }) else { return }
        for user in users where entries[user] != nil { backlogs[backlog].add(user) }
    }

    /// Dequeues the latest updates of up to `limit` users.
    mutating func takeUpdates(for peer: UInt64, limit: Int) -> [PositionUpdate] {
        guard let backlog = backlogs.firstIndex(where: { $0.peer == peer }) else { return [] }
        let users = backlogs[backlog].take(limit)
        return users.compactMap { entries[$0]?.update }
    }
}
