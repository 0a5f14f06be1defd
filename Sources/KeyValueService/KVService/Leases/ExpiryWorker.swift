import KVStore
import Synchronization  // impure: locks only

/// Follows the leases and expiring keys of one namespace in one epoch. While this node leads their partition, it deletes
/// those that are due.
///
/// One task polls the rows. Another, which exists only while work is expected, starts the jobs of the ``ExpirySchedule``.
/// So a slow poll delays no expiry, and a slow expiry is not mistaken for an outage.
final class ExpiryWorker: Sendable {
    private struct State {
        var schedule: ExpirySchedule
        var hadOutage = false
        /// The end of the last poll. An outage may also hold up the task between two polls.
        var polledAt: MonotonicTime
        var isDispatching = false
    }

    private static let pollWait = Duration.milliseconds(500)
    private static let idleWait = Duration.seconds(10)
    /// A poll that is so much later than its wait counts as an outage.
    private static let outageDelay = Duration.seconds(1)
    /// The leases that become due within this time share their commits.
    private static let dispatchInterval = Duration.milliseconds(50)

    private let service: NamespaceService
    private let view: NamespaceView
    private let startedAt: MonotonicTime
    private let state: Mutex<State>

    private var database: Database { service.database }
    private var runtime: NamespaceRuntime { view.runtime }
    private var layout: NamespaceKeys { view.layout }
    private var removal: LeaseRemoval { LeaseRemoval(database, layout) }

    private var isLeader: Bool {
        database.leads(layout.expiring.lower) && (try? runtime.checkCurrent(epoch: view.namespace.epoch)) != nil
    }

    init(_ service: NamespaceService, _ view: NamespaceView) {
        self.service = service
        self.view = view
        startedAt = service.database.now
        state = Mutex(State(schedule: ExpirySchedule(view.namespace), polledAt: startedAt))
    }

    /// Runs until the namespace is deleted, the epoch ends or the task is cancelled.
    func run() async throws {
        try await withThrowingDiscardingTaskGroup { group in
            while !runtime.isRetired {
                try Task.checkCancellation()
                do {
                    try await follow(wait: withSchedule { $0.isIdle } ? Self.idleWait : Self.pollWait)
                } catch {
                    service.report(error)
                    try await service.sleep(ExpirySchedule.retryDelay)
                }
                if changeDispatching(to: true) { group.addTask { try await self.dispatch() } }
            }
        }
    }

    private func withSchedule<Value: Sendable>(_ body: @Sendable (inout ExpirySchedule) -> Value) -> Value {
        state.withLock { body(&$0.schedule) }
    }

    // MARK: Following the rows

    /// Applies the next changes to the schedule.
    func follow(wait: Duration) async throws {
        do {
            if let cursor = withSchedule({ $0.cursor }) {
                try apply(await database.changes(in: layout.expiring, after: cursor, limit: 10_000, wait: wait))
            } else {
                try await load()
            }
        } catch {
            state.withLock { state in
                if error as? TransactionError == .snapshotTooOld { state.schedule.cursor = nil }
                state.hadOutage = true
                state.schedule.trustedUntil = .zero
            }
            throw error
        }
        let now = database.now
        let grown = runtime.leases.takeGrown()
        let isLeader = isLeader
        state.withLock { state in
            if state.hadOutage || now - state.polledAt > wait + Self.outageDelay {
                state.schedule.timers.grantGrace(after: now - state.polledAt, at: now)
            }
            state.hadOutage = false
            state.polledAt = now
            state.schedule.trustedUntil = now + Self.pollWait + Self.outageDelay
            state.schedule.leasesToPrune.append(contentsOf: grown)
            if isLeader { state.schedule.noteAges(at: now, uptime: now - startedAt) }
        }
        runtime.setLeaseCount(withSchedule { $0.timers.count })
        if withSchedule({ $0.isWaiting }) { try await endWaitIfOver() }
    }

    private func load() async throws {
        let snapshot = try await database.snapshot()
        let leases = try await snapshot.entries(in: layout.range(.leases)).map { try Lease($0) }
        let ages = try LeaseAges(leases.isEmpty ? nil : await snapshot.get(layout.key(.leaseAges)))
        let expiries = try await snapshot.scan(layout.range(.expiries), limit: 1)
        let now = database.now
        withSchedule { schedule in
            schedule.timers.replace(with: leases, ages: ages, at: now)
            if !expiries.entries.isEmpty || expiries.next != nil { schedule.noteExpiry(at: .zero) }
            schedule.cursor = snapshot.timestamp
        }
    }

    private func apply(_ changes: Changes) throws {
        let now = database.now
        for change in changes.entries {
            let number = NamespaceKeys.number(in: change.key)
            switch (layout.table(of: change.key), change.entry) {
            case (.leases, let entry?):
                let lease = try Lease(EntryPage.Entry(key: change.key, entry: entry))
                withSchedule { $0.timers.observe(lease, at: now) }
            case (.leases, nil):
                runtime.leases.remove(LeaseID(rawValue: number))
                withSchedule { $0.timers.remove(LeaseID(rawValue: number), deletedAt: change.timestamp) }
            case (.expiries, .some): withSchedule { $0.noteExpiry(at: Timestamp(number)) }
            default: break
            }
        }
        withSchedule { $0.cursor = changes.next }
    }

    /// Ends the wait after a restore or recovery, or notices that it has ended.
    private func endWaitIfOver() async throws {
        let current = try await service.open(view.namespace.name)
        guard current.runtime === runtime else { return }
        guard let waitsUntil = current.namespace.waitsUntil else { return withSchedule { $0.isWaiting = false } }
        // Leases keep their TTL when the maximum is lowered.
        let seconds = max(current.namespace.maxLeaseSeconds, withSchedule { $0.timers.longestSeconds })
        guard isLeader, database.now - startedAt >= LeaseTimers.withMargin(seconds: seconds),
            waitsUntil <= withSchedule({ $0.cursor ?? .zero })
        else { return }
        _ = try await service.resume(current.namespace)
    }

    // MARK: Jobs

    /// Returns true if the caller must start, or stop, the dispatching task.
    private func changeDispatching(to wanted: Bool) -> Bool {
        let now = database.now
        let isLeader = isLeader
        return state.withLock { state in
            guard state.isDispatching != wanted, state.schedule.expectsWork(at: now, isLeader: isLeader) == wanted
            else {
                return false
            }
            state.isDispatching = wanted
            return true
        }
    }

    private func dispatch() async throws {
        try await withThrowingDiscardingTaskGroup { group in
            repeat {
                for lane in ExpirySchedule.Lane.allCases {
                    while let job = startJob(in: lane) { group.addTask { await self.work(in: lane, from: job) } }
                }
                try await service.sleep(Self.dispatchInterval)
            } while !Task.isCancelled && !changeDispatching(to: false)
        }
    }

    func startJob(in lane: ExpirySchedule.Lane) -> ExpirySchedule.Job? {
        let now = database.now
        let isLeader = isLeader
        return withSchedule { $0.startJob(in: lane, at: now, isLeader: isLeader) }
    }

    /// Runs a job and the lane's further ones, until one fails.
    func work(in lane: ExpirySchedule.Lane, from first: ExpirySchedule.Job) async {
        var next: ExpirySchedule.Job? = first
        while let job = next {
            var hasFailed = false
            do { try await perform(job) } catch {
                service.report(error)
                hasFailed = true
            }
            withSchedule { $0.endJob(in: lane) }
            next = hasFailed || Task.isCancelled ? nil : startJob(in: lane)
        }
    }

    private func perform(_ job: ExpirySchedule.Job) async throws {
        switch job {
        case .expire(let due):
            let closed = try await retrying(due) { try await removal.close(due) }
            withSchedule { $0.finish(due, except: closed) }
            if closed.isEmpty { return }
            for lease in closed { runtime.leases.remove(lease.id) }
            let outcome = try await retrying(closed) { try await removal.expire(closed) }
            withSchedule { $0.finish(closed, with: outcome) }
            runtime.count { $0.expiredLeases += outcome.ended }
        case .drain(let lease):
            let end: Timestamp?
            do { end = try await removal.closeAndDrain(lease, if: .hasVersion(lease.renewedAt)) } catch {
                let now = database.now
                let lacksSpace = error as? TransactionError == .diskFull
                withSchedule { lacksSpace ? $0.awaitSpace(for: lease, at: now) : $0.retry([lease], at: now) }
                throw error
            }
            withSchedule { $0.finish([lease]) }
            if end != nil { runtime.count { $0.expiredLeases += 1 } }
        case .expireKeys(let earliest):
            var next: Timestamp? = earliest
            defer { if let next { withSchedule { $0.noteExpiry(at: next) } } }
            do {
                let result = try await removal.expireKeys(from: earliest)
                next = result.earliest
                runtime.count { $0.expiredKeys += result.deleted }
            } catch TransactionError.diskFull {
                let now = database.now
                withSchedule { $0.awaitSpaceForKeys(at: now) }
            }
        case .prune(let id): try await view.pruneAttachments(of: id)
        case .store(let ages):
            _ = try await database.transact(patience: LeaseRemoval.timeout) { transaction in
                transaction.put(ages.encoded, at: layout.key(.leaseAges))
                transaction.allowDiskReserve()
            }
        }
    }

    /// Queues the leases again if the step fails.
    private func retrying<Value>(_ batch: [Lease], _ step: () async throws -> Value) async throws -> Value {
        do { return try await step() } catch {
            let now = database.now
            withSchedule { $0.retry(batch, at: now) }
            throw error
        }
    }
}
