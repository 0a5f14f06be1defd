internal import KVStore

/// Does the jobs of one home, for as long as this node leads its partition.
///
///     changes of the home's jobs ──▶ timetables ──▶ due now ──▶ one commit for many jobs
///                                                       └─────▶ claim, call, conclude
///
/// It waits for changes until the next job is due, so a home without work costs a parked read.
actor HomeWorker {
    /// The most jobs that share a commit.
    static let batch = 50
    /// The same where all of them cost less together. A transaction has room for so many with a notification, a mail and a
    /// webhook's news each.
    private static let gatheredBatch = 160
    /// The longest wait for changes. A worker that has to end notices it after that time.
    private static let longestWait = Duration.seconds(3)
    /// The wait where jobs are due and cannot be begun yet.
    static let placeWait = Duration.milliseconds(200)
    /// The wait after something went wrong that has nothing to do with a job.
    private static let troubleWait = Duration.seconds(1)

    let home: Home
    let workers: JobWorkers
    var timetable: Timetables
    /// Nil until the home's jobs were read; also where nobody has led the home before.
    private(set) var takeover: Takeover?
    private let isTakingOver: Bool
    /// Up to which commit the home's jobs are known; nil before they were read.
    private var cursor: Timestamp?
    private var gathering: Gathering
    private var isGathering = false
    private var dead = DeadJobs()
    private var told = HomeState()

    var services: Services { workers.services }
    var handlers: JobHandlers { workers.handlers }

    /// - Parameter isTakingOver: Whether another node may have led the home before, and died of one of its jobs.
    init(_ home: Home, _ workers: JobWorkers, isTakingOver: Bool) {
        self.home = home
        self.workers = workers
        self.isTakingOver = isTakingOver
        timetable = Timetables(workers.handlers)
        gathering = Gathering(at: home)
    }

    func run() async {
        await withDiscardingTaskGroup { group in
            while !Task.isCancelled, workers.leads(home) {
                do {
                    let wait = try await work(&group, mayGather: true)
                    if isGathering { try await workers.surroundings.sleep(gathering.wait) }
                    try await follow(wait: isGathering ? .zero : wait)
                } catch {
                    do { try await workers.surroundings.sleep(Self.troubleWait) } catch { return }
                }
            }
        }
    }

    /// Does what is due now and what follows from it, and returns when nothing is left that can be done.
    func drain() async throws {
        var isDone = false
        while !isDone {
            let result: Result<Duration, any Error> = await withDiscardingTaskGroup { group in
                do { return .success(try await work(&group, mayGather: false)) } catch { return .failure(error) }
            }
            _ = try result.get()
            try await follow(wait: .zero)
            let now = services.now
            let kinds = await workers.effects.isOpen(now) ? handlers.kinds : []
            isDone =
                timetable.unread(at: now) == nil
                && timetable.commits.due(at: now, limit: 1) { !isPaused($0, now) }.isEmpty
                && kinds.allSatisfy { timetable.calls($0).due(at: now, limit: 1).isEmpty }
        }
    }

    /// Whether so many jobs that cost less together wait for more.
    private func gathers(_ count: Int) -> Bool {
        // Others that are due are still to be read, and nothing comes to these before.
        if let horizon = timetable.commits.horizon, horizon.due <= services.now { return false }
        return gathering.beginWait(for: count)
    }

    /// Does what is due.
    ///
    /// - Returns: how long there is nothing to do, unless something changes.
    private func work(_ group: inout DiscardingTaskGroup, mayGather: Bool) async throws -> Duration {
        timetable.resume(at: services.now)
        if let place = timetable.unread(at: services.now) { try await load(behind: place) }
        let now = services.now
        await tell(now)
        let due = timetable.commits.due(at: now, limit: Self.gatheredBatch) { !isSuspect($0, now) }
        let areGathered = due.allSatisfy { handlers.areGathered($0.place.kind) }
        let most = areGathered ? Self.gatheredBatch : Self.batch
        isGathering = mayGather && areGathered && gathers(due.count)
        if !isGathering, !due.isEmpty {
            await commit(due.count > most ? Array(due.prefix(most)) : due, now)
            gathering.committed(min(due.count, most), at: now)
        }
        let suspects = await commitSuspects(now)
        let isWaiting = await beginCalls(now, &group)
        await tell(now)
        if due.count >= most || timetable.unread(at: now) != nil { return .zero }
        let next = timetable.next(after: now)?.duration(since: now) ?? Self.longestWait
        return min(next, suspects ?? Self.longestWait, isWaiting ? Self.placeWait : Self.longestWait)
    }

    /// Tells what operators want to know of the home, where it has changed.
    private func tell(_ now: Instant) async {
        let state = HomeState(dead: dead.count, firstDue: timetable.commits.firstDue(at: now))
        if state == told { return }
        told = state
        await workers.note(state, of: home)
    }

    // MARK: What there is to do

    /// Reads the next jobs behind a place.
    private func load(behind start: DuePlace) async throws {
        let snapshot = try await services.database.snapshot()
        let range = JobKeys.jobs(at: home)
        var after: [UInt8]? = range.place(of: start.place.key(due: start.due, at: home).bytes)
        var found: [FoundJob] = []
        repeat {
            let page = try await snapshot.entries(under: range, PageRequest(limit: Timetable.page, after: after))
            for item in page.items { found.append(try FoundJob(item.key, item.entry)) }
            after = page.next
        } while after != nil && found.isEmpty
        if cursor == nil {
            dead = DeadJobs(try await snapshot.entries(under: JobKeys.dead(at: home), DeadJobs.page))
            if isTakingOver, takeover == nil { takeover = Takeover(at: snapshot.timestamp.instant) }
        }
        timetable.load(found, behind: start, through: after == nil ? nil : found.last?.duePlace)
        // What was written since the last cursor is told again: a job that is known already changes nothing.
        cursor = cursor ?? snapshot.timestamp
    }

    /// Takes in what has changed; waits for it where there is nothing.
    func follow(wait: Duration) async throws {
        guard let cursor else { return }
        do {
            let changes = try await services.database.changes(
                in: JobKeys.jobsAndDead(at: home),
                after: cursor,
                limit: 1_000,
                wait: max(.zero, wait)
            )
            for change in changes.entries {
                if JobKeys.isDead(change.key) {
                    dead.note(change.key, isThere: change.entry != nil)
                } else if let entry = change.entry {
                    timetable.add(try FoundJob(change.key, entry))
                } else {
                    timetable.remove(try DuePlace(change.key))
                }
            }
            if changes.entries.isEmpty, wait > .zero { gathering.rest() }
            self.cursor = changes.next
        } catch TransactionError.snapshotTooOld {
            // It was away for too long: it reads everything anew.
            self.cursor = nil
            timetable = Timetables(handlers)
        }
    }
}

/// What operators want to know of a home.
struct HomeState: Hashable, Sendable {
    /// How many jobs were given up and wait for somebody, up to ``DeadJobs/limit``.
    var dead = 0
    /// Since when the first job that changes records is due; nil where none is.
    var firstDue: Instant?
}

/// The dead jobs of a home, as far as they are counted.
struct DeadJobs {
    static let limit = 1_000
    static let page = PageRequest(limit: limit)
    private var keys: Set<[UInt8]> = []

    var count: Int { keys.count }

    init() {}

    init(_ found: Page<EntryPage.Entry>) { keys = Set(found.items.map(\.key)) }

    mutating func note(_ key: [UInt8], isThere: Bool) {
        if !isThere { keys.remove(key) } else if keys.count < Self.limit { keys.insert(key) }
    }
}
