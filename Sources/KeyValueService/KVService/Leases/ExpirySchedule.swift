import DequeModule
import KVStore

/// Decides what an ``ExpiryWorker`` does next.
///
/// Each kind of work has a lane with its own limit, and each namespace has its own lanes. So a lease never waits for one
/// that fails or is large, for keys with a TTL, or for another namespace's backlog.
struct ExpirySchedule {
    enum Lane: CaseIterable {
        case due, failed, large, keys, pruning, ages

        fileprivate var maxJobs: Int {
            switch self {
            case .due, .failed: 8
            case .large: 4
            case .keys, .pruning, .ages: 1
            }
        }
    }

    enum Job {
        case expire([Lease])
        case drain(Lease)
        case expireKeys(from: Timestamp)
        case prune(LeaseID)
        case store(LeaseAges)
    }

    static let retryDelay = Duration.milliseconds(200)
    /// An attempt that the disks refuse has read many values. Without this pause, such attempts would occupy the store's
    /// readers, and delay the renewals of all namespaces.
    private static let fullDiskDelay = Duration.seconds(2)
    private static let minAgesInterval = Duration.seconds(1)

    var timers: LeaseTimers
    /// The timestamp up to which the rows have been followed. Nil until they are loaded.
    var cursor: Timestamp?
    /// No lease is closed after it, because an outage may have begun, which entitles holders to a grace period.
    var trustedUntil = MonotonicTime.zero
    /// See ``Namespace/isWaiting``.
    var isWaiting: Bool
    var leasesToPrune: Deque<LeaseID> = []
    /// No key's TTL ends before it, apart from those of a running job. Nil if no key has one.
    private var earliestExpiry: Timestamp?
    private var due: Deque<Lease> = []
    private var failed: Deque<(batch: [Lease], notBefore: MonotonicTime)> = []
    private var large: Deque<Lease> = []
    private var lackingSpace: Deque<(lease: Lease, notBefore: MonotonicTime)> = []
    private var keysNotBefore = MonotonicTime.zero
    private var agesToStore: LeaseAges?
    private var agesDue: MonotonicTime?
    /// The lane of each running job.
    private var running: [Lane] = []

    init(_ namespace: Namespace) {
        timers = LeaseTimers(epoch: namespace.epoch)
        isWaiting = namespace.isWaiting
    }

    /// Whether only a write can cause work.
    var isIdle: Bool { timers.count == 0 && earliestExpiry == nil && !isWaiting && !hasJobs }

    private var hasJobs: Bool {
        !(running.isEmpty && due.isEmpty && failed.isEmpty && large.isEmpty && leasesToPrune.isEmpty)
            || !lackingSpace.isEmpty || agesToStore != nil
    }

    private var hasExpiredKeys: Bool { earliestExpiry ?? .max <= cursor ?? .zero }

    /// Whether there may be a job before the next poll has returned.
    func expectsWork(at now: MonotonicTime, isLeader: Bool) -> Bool {
        let hasDueLease = mayClose(at: now) && timers.earliest.map { $0 <= trustedUntil } == true
        return hasJobs || (isLeader && (hasDueLease || hasExpiredKeys))
    }

    mutating func noteExpiry(at timestamp: Timestamp) { earliestExpiry = min(earliestExpiry ?? .max, timestamp) }

    /// Queues the leases' ages sixteen times in the TTL of a silent lease. A node that has just started does so more
    /// often, so that leases end although it keeps restarting.
    mutating func noteAges(at now: MonotonicTime, uptime: Duration) {
        guard now >= agesDue ?? .zero, uptime >= Self.minAgesInterval, !isWaiting else { return }
        let ttl = timers.shortestSilentTTL(at: now)
        if ttl != nil { agesToStore = timers.ages(at: now) }
        agesDue = now + max(Self.minAgesInterval, min((ttl ?? .zero) / 16, uptime / 2))
    }

    // MARK: Starting jobs

    /// Returns a lane's next job, if it has the capacity. Call ``endJob(in:)`` afterwards.
    mutating func startJob(in lane: Lane, at now: MonotonicTime, isLeader: Bool) -> Job? {
        guard running.count(where: { $0 == lane }) < lane.maxJobs, let job = nextJob(in: lane, now, isLeader) else {
            return nil
        }
        running.append(lane)
        return job
    }

    mutating func endJob(in lane: Lane) {
        guard let index = running.firstIndex(of: lane) else { preconditionFailure("a job must end only once") }
        running.remove(at: index)
    }

    private mutating func nextJob(in lane: Lane, _ now: MonotonicTime, _ isLeader: Bool) -> Job? {
        switch lane {
        case .due:
            if isLeader, mayClose(at: now) { due.append(contentsOf: timers.takeDue(at: now)) }
            let batch = Array(due.prefix(LeaseRemoval.batchSize))
            due.removeFirst(batch.count)
            return confirm(batch, now, isLeader).map(Job.expire)
        case .failed:
            guard let first = failed.first, first.notBefore <= now else { return nil }
            return confirm(failed.removeFirst().batch, now, isLeader).map(Job.expire)
        case .large:
            while let first = lackingSpace.first, first.notBefore <= now {
                large.append(lackingSpace.removeFirst().lease)
            }
            guard let lease = large.popFirst(), confirm([lease], now, isLeader) != nil else { return nil }
            return .drain(lease)
        case .keys:
            guard isLeader, hasExpiredKeys, now >= keysNotBefore else { return nil }
            return earliestExpiry.take().map(Job.expireKeys)
        case .pruning:
            return leasesToPrune.popFirst().map(Job.prune)
        case .ages:
            return agesToStore.take().map(Job.store)
        }
    }

    private func mayClose(at now: MonotonicTime) -> Bool { !isWaiting && now < trustedUntil }

    /// Returns the queued leases that this node should still end, if any, and leaves the others to their timers.
    private mutating func confirm(_ batch: [Lease], _ now: MonotonicTime, _ isLeader: Bool) -> [Lease]? {
        var confirmed: [Lease] = []
        for lease in batch {
            let isDue = lease.isClosed || (mayClose(at: now) && timers.isStillDue(lease, at: now))
            if isLeader, isDue { confirmed.append(lease) } else { timers.putBack(lease.id) }
        }
        return confirmed.isEmpty ? nil : confirmed
    }

    // MARK: Results

    /// Finishes the leases of a batch that have no successor in `remaining`.
    mutating func finish(_ batch: [Lease], except remaining: [Lease] = []) {
        let ids = Set(remaining.map(\.id))
        for lease in batch where !ids.contains(lease.id) { timers.finish(lease) }
    }

    mutating func finish(_ batch: [Lease], with outcome: LeaseRemoval.Outcome) {
        finish(batch, except: outcome.remaining + outcome.large)
        due.append(contentsOf: outcome.remaining)
        large.append(contentsOf: outcome.large)
    }

    /// Postpones a job that the disks have refused.
    mutating func awaitSpace(for lease: Lease, at now: MonotonicTime) {
        lackingSpace.append((lease, now + Self.fullDiskDelay))
    }

    mutating func awaitSpaceForKeys(at now: MonotonicTime) { keysNotBefore = now + Self.fullDiskDelay }

    /// The parts of a batch go first, because most of their leases are not at fault.
    mutating func retry(_ batch: [Lease], at now: MonotonicTime) {
        guard batch.count > 1 else { return failed.append((batch, now + Self.retryDelay)) }
        failed.prepend(contentsOf: batch.smallerBatches.map { (batch: $0, notBefore: now) })
    }
}
