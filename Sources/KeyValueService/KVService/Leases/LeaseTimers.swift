import KVStore

/// Decides when the leases of a namespace are due, on one node.
///
/// Cluster time can jump, and stands still in an outage, so the TTL passes on this node's monotonic clock, from when it
/// first saw the renewal. That is after the holder sent it. Every node keeps timers, whether or not it leads the
/// namespace, so an election restarts none of them. A node that starts continues from the stored ``LeaseAges``.
struct LeaseTimers {
    private struct Timer {
        let lease: Lease
        var due: MonotonicTime
        var mayGetGrace = false
        /// When this node first saw the renewal, plus the outages since then.
        var seenAt = MonotonicTime.zero
        /// How old the renewal was by then. Nil if the node saw it arrive.
        var inheritedAge: Duration?

        func age(at now: MonotonicTime) -> Duration { now - seenAt + (inheritedAge ?? .zero) }
    }

    /// The longest time that holders get to renew after an outage.
    static let maxGrace = Duration.seconds(5)
    /// A shorter lease would be over before its age had been stored twice.
    private static let minStoredTTL = Duration.seconds(3)
    /// A closed lease is left for so long to the node that has closed it.
    private static let takeoverDelay = Duration.seconds(1)

    private let epoch: Timestamp
    /// Iterated only in sorted order, or where the order has no effect.
    private var timers: [LeaseID: Timer] = [:]
    /// The leases that this node is ending. Never iterated.
    private var taken: Set<LeaseID> = []
    /// No other lease is due before it.
    private(set) var earliest: MonotonicTime?

    init(epoch: Timestamp) { self.epoch = epoch }

    var count: Int { timers.count }
    var longestSeconds: Int64 { timers.values.reduce(0) { max($0, $1.lease.ttlSeconds) } }

    /// Adds the margin by which this node's clock may be faster than the holder's.
    static func withMargin(seconds: Int64) -> Duration { .seconds(seconds) * 17 / 16 }

    // MARK: Following the rows

    /// - Parameter age: How long ago the lease was renewed at least, if the node did not see that happen.
    mutating func observe(_ lease: Lease, at now: MonotonicTime, age: Duration? = nil) {
        guard timers[lease.id]?.lease.version != lease.version else { return }
        var timer = Timer(lease: lease, due: now, seenAt: now, inheritedAge: age)
        if lease.id.isValid(in: epoch), lease.isClosed {
            timer.due = now + Self.takeoverDelay
        } else if lease.id.isValid(in: epoch) {
            let rest = Self.withMargin(seconds: lease.ttlSeconds) - (age ?? .zero)
            // A start may follow an outage. The part of the grace that has passed before it counts.
            timer.due = now + max(.zero, rest, Self.grace(of: lease) + min(rest, .zero))
            timer.mayGetGrace = rest > .zero
        }
        timers[lease.id] = timer
        schedule(timer)
    }

    /// Applies the deletion of a row. The commit that closes a lease deletes one row and writes another.
    mutating func remove(_ id: LeaseID, deletedAt timestamp: Timestamp) {
        if let timer = timers[id], timer.lease.version < timestamp { timers[id] = nil }
    }

    /// Replaces all leases, and keeps the timers of those that were not renewed.
    mutating func replace(with leases: [Lease], ages: LeaseAges, at now: MonotonicTime) {
        let ids = Set(leases.map(\.id))
        timers = timers.filter { ids.contains($0.key) }
        for lease in leases { observe(lease, at: now, age: ages.age(of: lease)) }
    }

    /// Gives holders time to renew after an outage, once for each renewal, so that repeated outages keep no lease alive.
    ///
    /// The outage adds nothing to the stored ages, or a node that continues from those would grant no grace.
    mutating func grantGrace(after outage: Duration, at now: MonotonicTime) {
        timers = timers.mapValues { timer in
            var timer = timer
            timer.seenAt = min(now, timer.seenAt + outage)
            let end = now + Self.grace(of: timer.lease)
            if timer.mayGetGrace, timer.due < end {
                timer.due = end
                timer.mayGetGrace = false
            }
            return timer
        }
    }

    private static func grace(of lease: Lease) -> Duration { min(.seconds(lease.ttlSeconds), maxGrace) }

    // MARK: Ages

    /// The shortest TTL among the leases whose age is worth storing: those past half their TTL, and those without a
    /// renewal since this node's start. Holders that renew in time therefore cause no write.
    func shortestSilentTTL(at now: MonotonicTime) -> Duration? {
        let silent = timers.values.lazy.filter { timer in
            !timer.lease.isClosed
                && (timer.inheritedAge != nil || timer.age(at: now) * 2 > .seconds(timer.lease.ttlSeconds))
        }
        return silent.map { Duration.seconds($0.lease.ttlSeconds) }.filter { $0 >= Self.minStoredTTL }.min()
    }

    func ages(at now: MonotonicTime) -> LeaseAges {
        LeaseAges(
            timers.values.sorted { $0.lease.id < $1.lease.id }.map {
                .init(version: $0.lease.version, age: $0.age(at: now))
            }
        )
    }

    // MARK: Ending leases

    /// Returns the leases that have become due, oldest first. Each is returned again only after it is put back.
    mutating func takeDue(at now: MonotonicTime) -> [Lease] {
        guard let first = earliest, first <= now else { return [] }
        var due: [Lease] = []
        earliest = nil
        for timer in timers.values where !taken.contains(timer.lease.id) {
            if timer.due <= now { due.append(timer.lease) } else { schedule(timer) }
        }
        taken.formUnion(due.map(\.id))
        return due.sorted { $0.id < $1.id }
    }

    /// Whether a taken lease has had neither a renewal nor a grace period since.
    func isStillDue(_ lease: Lease, at now: MonotonicTime) -> Bool {
        timers[lease.id].map { $0.lease.version == lease.version && $0.due <= now } ?? false
    }

    mutating func putBack(_ id: LeaseID) {
        taken.remove(id)
        if let timer = timers[id] { schedule(timer) }
    }

    /// Forgets a taken lease whose row no longer has this version. A later version keeps its timer, or will get one.
    mutating func finish(_ lease: Lease) {
        if let timer = timers[lease.id], timer.lease.version <= lease.version { timers[lease.id] = nil }
        putBack(lease.id)
    }

    private mutating func schedule(_ timer: Timer) { earliest = min(earliest ?? timer.due, timer.due) }
}
