import KVStore

/// Runs the jobs of a partition's homes while this node leads it.
///
///                                                 ┌─▶ shared lane: one commit for the jobs of many homes
///     one change feed ──▶ due queues of each home ┼─▶ a lane for each home: its other commit jobs
///                                                 └─▶ a lane for each kind of call: claim, call, conclude
///
/// The main loop only keeps the queues current, and long-polls until the next job is due. A lane is a task that runs
/// while it has due jobs, so a slow job delays neither other homes nor calls.
///
/// **Invariant.** A home's commit jobs run one batch at a time, in whichever lane.
actor PartitionWorker {
    enum Lane: Hashable {
        case shared
        case home(Home)
        case calls(JobKind)
    }

    /// The long-poll timeout. It bounds how long a worker takes to notice that it must stop.
    private static let pollTimeout = Duration.seconds(3)
    /// The long-poll timeout for homes in which nothing happens. Each poll ends the quiescence of their partition.
    private static let idlePollTimeout = Duration.seconds(20)
    /// The long-poll timeout while a lane runs. The lane may end with jobs to retry, which no change announces.
    private static let lanePollTimeout = Duration.seconds(1)
    /// The pause between polls while the shared lane is busy. Its jobs wait for a batch anyway.
    private static let busyPollPause = Duration.milliseconds(300)
    /// The interval at which due jobs that cannot start yet are offered again.
    static let retryInterval = Duration.milliseconds(200)
    /// The delay after an error that no job caused.
    private static let errorDelay = Duration.seconds(1)

    let homes: [Home]
    let workers: JobWorkers
    private var dueQueues: [Home: DueQueues] = [:]
    /// Empty until the jobs are loaded, and if the worker did not take over from another leader.
    private(set) var takeovers: [Home: Takeover] = [:]
    private let isTakingOver: Bool
    /// The timestamp up to which the jobs are known. Nil before the first load.
    private var cursor: Timestamp?
    /// The latest time that the store has issued to this worker.
    private var confirmedTime = Instant(milliseconds: 0)
    var lanes: Set<Lane> = []
    var batchDelays: [Lane: BatchDelay] = [:]
    var batchLimit = BatchLimit()
    /// Counts the recent jobs of the shared lane.
    var streak = JobStreak()
    /// The homes in the shared lane's current batch.
    var sharingHomes: Set<Home> = []
    /// The homes whose own lane is committing, or waits for the shared lane to finish its batch.
    var reservedHomes: Set<Home> = []
    private var isStopped = false
    /// Whether the last long poll timed out.
    private var isIdle = false
    /// Whether the last poll left changes out.
    private var isBehind = false
    /// Whether a lane has evicted jobs since the last poll. No change announces that those behind them can be loaded.
    private var hasPutOffJobs = false
    private var dead: [Home: DeadJobs] = [:]
    private var reportedState = HomeState()

    nonisolated var services: Services { workers.services }
    nonisolated var handlers: JobHandlers { workers.handlers }
    var isActive: Bool { !isStopped && !Task.isCancelled }

    /// - Parameter isTakingOver: Whether a previous leader of the homes may have crashed on one of their jobs.
    init(_ homes: [Home], _ workers: JobWorkers, isTakingOver: Bool) {
        precondition(!homes.isEmpty, "a worker has a home")
        self.homes = homes
        self.workers = workers
        self.isTakingOver = isTakingOver
        let empty = DueQueues(workers.handlers)
        dueQueues = Dictionary(uniqueKeysWithValues: homes.map { ($0, empty) })
    }

    /// Runs until the partition splits, merges or gets another leader.
    func run() async {
        let partition = workers.partition(of: homes[0])
        await withDiscardingTaskGroup { group in
            while !Task.isCancelled, homes.allSatisfy({ workers.leads($0) && workers.partition(of: $0) == partition }) {
                do {
                    let wait = try await startLanes(&group)
                    let pause = isGathering ? min(wait, Self.busyPollPause) : .zero
                    if pause > .zero { try await workers.dependencies.sleep(pause) }
                    try await follow(wait: wait - pause)
                } catch {
                    do { try await workers.dependencies.sleep(Self.errorDelay) } catch { break }
                }
            }
            // The next worker need not wait for calls in flight.
            isStopped = true
            await workers.leave(homes)
        }
    }

    /// Runs all due jobs and the jobs they schedule, until none is runnable. Commits run one after the other.
    func drain() async throws {
        var isDone = false
        while !isDone {
            let start = try await refresh()
            let batch = nextBatch(in: homes, at: start) { _ in true }
            if !batch.isEmpty { await commit(batch, start) }
            for home in homes { _ = await commitSuspects(of: home, start) }
            await withDiscardingTaskGroup { group in
                for kind in dueCallKinds(at: start) { _ = await beginCalls(kind, &group) }
            }
            try await follow(wait: .zero)
            let now = try await confirmedNow()
            await reportState(now)
            let areCallsOpen = await workers.effects.isOpen(now)
            isDone =
                !hasUnreadJobs(at: now) && dueCommits(in: homes, at: now, limit: 1) { !isPaused($0, now) }.isEmpty
                && (!areCallsOpen || dueCallKinds(at: now).isEmpty)
        }
    }

    /// Starts a lane wherever jobs are due and none is running.
    ///
    /// - Returns: How long the worker can idle unless something changes.
    private func startLanes(_ group: inout DiscardingTaskGroup) async throws -> Duration {
        let now = try await refresh()
        await reportState(now)
        let calls = dueCallKinds(at: now)
        let areCallsOpen = calls.isEmpty ? true : await workers.effects.isOpen(now)
        var wanted = areCallsOpen ? calls.map(Lane.calls) : []
        if !dueCommits(in: homes, at: now, limit: 1, where: { isShared($0, now) }).isEmpty { wanted.append(.shared) }
        wanted += homes.filter { hasOwnJobs($0, at: now) }.map(Lane.home)
        for lane in wanted where lanes.insert(lane).inserted {
            group.addTask { await self.run(lane) }
        }
        defer { hasPutOffJobs = false }
        if hasPutOffJobs || hasUnreadJobs(at: now) { return .zero }
        let next = nextDue(after: now)?.duration(since: now) ?? Self.idlePollTimeout * 2
        // A long wait is too imprecise for a timer, and a former leader must soon stop reporting the homes' health.
        // No change in a home announces that held calls are released.
        if isIdle, lanes.isEmpty, calls.isEmpty, reportedState == HomeState(), next >= Self.idlePollTimeout * 2 {
            return Self.idlePollTimeout
        }
        return min(next, lanes.isEmpty ? Self.pollTimeout : Self.lanePollTimeout)
    }

    /// Sleeps in a lane. A sleep fails only if the node is stopping, and a lane that went on would spin.
    func pause(for duration: Duration) async {
        do { try await workers.dependencies.sleep(duration) } catch { isStopped = true }
    }

    /// A lane removes itself from ``lanes`` in the same step in which it finds nothing to do.
    private func run(_ lane: Lane) async {
        switch lane {
        case .shared: await runSharedLane()
        case .home(let home): await runLane(of: home)
        case .calls(let kind): await runLane(of: kind)
        }
    }

    /// Whether to pause between polls, so that jobs gather for the shared lane. It is false while a home's own lane
    /// runs, because that lane often runs a chain of jobs, each of which would wait for the next poll.
    private var isGathering: Bool {
        isBusy && !isBehind && !lanes.contains { if case .home = $0 { true } else { false } }
    }

    /// Whether jobs keep arriving in the shared lane, so that it pays to wait for more.
    var isBusy: Bool { services.pacer != nil && streak.isLong(at: services.now) }

    /// Returns the time by which jobs are due. The node's estimate can be ahead after a failover, so it makes no job
    /// due unless the store has confirmed that time. For a job that was due when it was written, the change feed has
    /// already confirmed the time.
    func confirmedNow() async throws -> Instant {
        let estimate = services.now
        confirmedTime = max(confirmedTime, cursor?.instant ?? confirmedTime)
        guard let next = nextDue(after: confirmedTime), next <= estimate else { return estimate }
        let issued = try await services.database.snapshot().timestamp.instant
        confirmedTime = max(confirmedTime, issued)
        return min(estimate, confirmedTime)
    }

    /// Reports the homes' health if it has changed.
    private func reportState(_ now: Instant) async {
        let state = HomeState(
            dead: homes.reduce(0) { $0 + (dead[$1]?.count ?? 0) },
            firstDue: homes.compactMap { dueQueues[$0]?.commits.firstDue(at: now) }.min()
        )
        if state == reportedState { return }
        reportedState = state
        await workers.note(state, of: homes[0])
    }

    // MARK: The queues

    /// Returns the due commit jobs of some homes, in order of due time.
    func dueCommits(
        in homes: [Home],
        at now: Instant,
        limit: Int,
        where isIncluded: (StoredJob) -> Bool
    ) -> [StoredJob] {
        Self.merge(homes.compactMap { dueQueues[$0]?.commits.due(at: now, limit: limit, where: isIncluded) }, limit)
    }

    func dueCalls(_ kind: JobKind, at now: Instant, limit: Int) -> [StoredJob] {
        Self.merge(homes.compactMap { dueQueues[$0]?.calls(kind).due(at: now, limit: limit) }, limit)
    }

    private static func merge(_ lists: [[StoredJob]], _ limit: Int) -> [StoredJob] {
        Array(lists.joined().sorted { $0.position < $1.position }.prefix(limit))
    }

    private func dueCallKinds(at now: Instant) -> [JobKind] {
        let due = Set(homes.flatMap { dueQueues[$0]?.dueCallKinds(at: now) ?? [] })
        return due.isEmpty ? [] : handlers.kinds.filter { due.contains($0.rawValue) }
    }

    /// Returns whether due commit jobs are left in the store, because the queue has no room for them.
    func hasBacklog(in homes: [Home], at now: Instant) -> Bool {
        homes.contains { dueQueues[$0]?.commits.horizon.map { $0.due <= now } == true }
    }

    private func hasUnreadJobs(at now: Instant) -> Bool { homes.contains { dueQueues[$0]?.unread(at: now) != nil } }

    private func nextDue(after now: Instant) -> Instant? { homes.compactMap { dueQueues[$0]?.next(after: now) }.min() }

    /// Forgets a job that has been run or rewritten. The change feed may already have brought a successor with its key.
    func forget(_ job: StoredJob) { dueQueues[job.home]?.remove(job) }

    /// Delays the next local attempt of a job that could not run.
    func retryLater(_ job: StoredJob) {
        dueQueues[job.home]?.end(job, retryAt: services.now.advanced(by: .seconds(1)))
    }

    func putOff(_ job: StoredJob, until time: Instant) {
        dueQueues[job.home]?.postpone(job, until: time)
        hasPutOffJobs = true
    }

    // MARK: Loading jobs

    /// Loads the due jobs that are not in memory, and returns the time by which jobs are due.
    ///
    /// Only the task that follows the change feed may load. Otherwise a job could arrive during the load, beyond the old
    /// horizon and after the snapshot, and be lost.
    private func refresh() async throws -> Instant {
        var shared: Snapshot?
        for home in homes {
            dueQueues[home]?.resume(at: services.now)
            guard let start = dueQueues[home]?.unread(at: services.now) else { continue }
            if shared == nil { shared = try await services.database.snapshot() }
            if let shared { try await load(home, behind: start, shared) }
        }
        return try await confirmedNow()
    }

    /// Loads the next page of a home's jobs after a position.
    private func load(_ home: Home, behind start: JobPosition, _ snapshot: Snapshot) async throws {
        let range = JobKeys.jobs(at: home)
        var after: [UInt8]? = range.place(of: start.place.key(due: start.due, at: home).bytes)
        var found: [StoredJob] = []
        repeat {
            let page = try await snapshot.entries(under: range, PageRequest(limit: DueQueue.page, after: after))
            for item in page.items { found.append(try StoredJob(item.key, item.entry)) }
            after = page.next
        } while after != nil && found.isEmpty
        if dead[home] == nil {
            dead[home] = DeadJobs(try await snapshot.entries(under: JobKeys.dead(at: home), DeadJobs.page))
            if isTakingOver { takeovers[home] = await workers.takeover(of: home, at: snapshot.timestamp.instant) }
        }
        dueQueues[home]?.load(found, behind: start, through: after == nil ? nil : found.last?.position)
        // Keep an existing cursor. The change feed then repeats some jobs, and adding a known job is a no-op.
        cursor = cursor ?? snapshot.timestamp
    }

    /// Applies changes from the change feed, waiting up to `wait` if there are none.
    private func follow(wait: Duration) async throws {
        isIdle = false
        guard let cursor else { return }
        do {
            let changes = try await services.database.changes(
                in: homes.map(JobKeys.jobsAndDead(at:)),
                after: cursor,
                limit: 1_000 * homes.count,
                wait: max(.zero, wait)
            )
            for change in changes.entries { try apply(change) }
            isIdle = changes.entries.isEmpty && wait >= Self.pollTimeout
            isBehind = !changes.isComplete
            self.cursor = changes.next
        } catch TransactionError.snapshotTooOld {
            // The cursor has expired, so reload everything.
            self.cursor = nil
            dead = [:]
            for home in homes { dueQueues[home] = DueQueues(handlers) }
        }
    }

    private func apply(_ change: Changes.Change) throws {
        let home = JobKeys.home(of: change.key)
        if JobKeys.isDead(change.key) {
            dead[home]?.note(change.key, exists: change.entry != nil)
        } else if let entry = change.entry {
            let job = try StoredJob(change.key, entry)
            dueQueues[home]?.add(job)
        } else {
            let position = try JobPosition(change.key)
            dueQueues[home]?.remove(position)
        }
    }
}

/// The health of one worker's jobs.
package struct HomeState: Hashable, Sendable {
    /// The number of dead jobs, capped at ``DeadJobs/limit`` for each home.
    package var dead = 0
    /// The due time of the oldest due commit job, or nil if none is due.
    var firstDue: Instant?
}

/// Counts the dead jobs of a home, up to a limit.
struct DeadJobs {
    static let limit = 1_000
    static let page = PageRequest(limit: limit)
    private var keys: Set<[UInt8]> = []

    var count: Int { keys.count }

    init() {}

    init(_ found: Page<EntryPage.Entry>) { keys = Set(found.items.map(\.key)) }

    mutating func note(_ key: [UInt8], exists: Bool) {
        if !exists { keys.remove(key) } else if keys.count < Self.limit { keys.insert(key) }
    }
}
