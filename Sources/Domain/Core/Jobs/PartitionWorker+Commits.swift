import KVStore

/// Jobs that consist of one commit. They are batched if possible.
extension PartitionWorker {
    /// The number of failed attempts after which a job is dead.
    private static let maxAttempts: UInt64 = 12

    /// The maximum number of jobs per commit.
    static let batch = 50
    /// The maximum number of jobs per commit if all of them are batchable or shared.
    private static let maxBatchableJobs = 140
    /// The timeout of a shared commit. It is long because a batch that times out is planned again, which adds to an
    /// overload.
    private static let sharedCommitTimeout = Duration.seconds(15)
    /// The interval at which a home's lane checks whether the shared lane has released the home.
    private static let handoverInterval = Duration.milliseconds(10)
    /// The interval at which a job is tried while it waits for a confirmation of the date.
    private static let lateTimeDelay = Duration.seconds(10)

    // MARK: Lanes

    func runSharedLane() async {
        while isActive, let now = try? await confirmedNow() {
            let free = homes.filter { !reservedHomes.contains($0) }
            let due = dueCommits(in: free, at: now, limit: Self.maxBatchableJobs) { isShared($0, now) }
            if due.isEmpty { break }
            let batch = fitting(due)
            if isBusy, batch.count == due.count, !hasBacklog(in: free, at: now), await waitForMore(batch, in: .shared) {
                continue
            }
            streak.add(batch.count, at: services.now)
            sharingHomes = Set(batch.map(\.home))
            await commit(batch, now, in: .shared)
            sharingHomes = []
        }
        lanes.remove(.shared)
    }

    func runLane(of home: Home) async {
        var hasCommitted = false
        while isActive, let now = try? await confirmedNow(), hasOwnJobs(home, at: now) {
            let own = nextBatch(in: [home], at: now) { !isShared($0, now) }
            let mayWait = own.allSatisfy { handlers.areBatched($0.place.kind) } && !hasBacklog(in: [home], at: now)
            if mayWait, await waitForMore(own, in: .home(home)) { continue }
            reservedHomes.insert(home)
            while isActive, sharingHomes.contains(home) { await pause(for: Self.handoverInterval) }
            // The shared lane would never get its turn between batches that follow each other.
            let batch = nextBatch(in: [home], at: now) { hasCommitted || !isShared($0, now) }
            if isActive, !batch.isEmpty { await commit(batch, now, in: .home(home)) }
            let areSuspectsWaiting = isActive ? await commitSuspects(of: home, now) : false
            reservedHomes.remove(home)
            hasCommitted = true
            if areSuspectsWaiting, batch.isEmpty { await pause(for: Self.retryInterval) }
        }
        lanes.remove(.home(home))
    }

    /// Returns whether a job belongs to the shared lane.
    func isShared(_ job: StoredJob, _ now: Instant) -> Bool {
        handlers.sharesCommits(job.place.kind) && !isSuspect(job, now)
    }

    /// Returns whether a home has due commit jobs that do not belong to the shared lane.
    func hasOwnJobs(_ home: Home, at now: Instant) -> Bool {
        !dueCommits(in: [home], at: now, limit: 1) { !isShared($0, now) }.isEmpty
    }

    /// Returns the due jobs for one commit, without the jobs that may have crashed a node.
    func nextBatch(in homes: [Home], at now: Instant, where isIncluded: (StoredJob) -> Bool) -> [StoredJob] {
        fitting(dueCommits(in: homes, at: now, limit: Self.maxBatchableJobs) { !isSuspect($0, now) && isIncluded($0) })
    }

    /// Returns the first job and those that can join its commit. Jobs that share commits do so only with each other.
    func fitting(_ due: [StoredJob]) -> [StoredJob] {
        guard let first = due.first else { return [] }
        let isShared = handlers.sharesCommits(first.place.kind)
        let alike = due.filter { handlers.sharesCommits($0.place.kind) == isShared }
        let areBatched = isShared || alike.allSatisfy { handlers.areBatched($0.place.kind) }
        return Array(alike.prefix(min(batchLimit.count(of: alike), areBatched ? Self.maxBatchableJobs : Self.batch)))
    }

    /// Waits and returns true if a batch is likely to grow. A timer does not wait.
    private func waitForMore(_ batch: [StoredJob], in lane: Lane) async -> Bool {
        guard batch.allSatisfy({ $0.due <= $0.version.instant.advanced(by: Self.retryInterval) }) else { return false }
        batchDelays[lane]?.rest(ifIdleAt: services.now)
        guard batchDelays[lane]?.beginWait(for: batch.count) == true, let wait = batchDelays[lane]?.wait else {
            return false
        }
        await pause(for: wait)
        return true
    }

    private func commit(_ batch: [StoredJob], _ now: Instant, in lane: Lane) async {
        await commit(batch, now)
        batchDelays[lane, default: BatchDelay(at: batch[0].home)].committed(batch.count, at: now)
    }

    // MARK: Batches

    /// Runs jobs in one commit. On failure, bisects the batch, because one job may be the cause or the batch may exceed
    /// the transaction limits.
    func commit(_ jobs: [StoredJob], _ now: Instant) async {
        do {
            try await runBatch(jobs, now)
        } catch let error as TransactionError where error.isStoreUnavailable && (error != .diskFull || jobs.count == 1)
        {
            // A smaller batch would fail too, unless the disks lack the space to copy what this one deletes.
            for job in jobs { retryLater(job) }
        } catch {
            guard jobs.count > 1 else {
                if let job = jobs.first { await failed(job, error, now) }
                return
            }
            let left = await remaining(of: jobs, after: error)
            let half = (left.count + 1) / 2
            for part in [left[..<half], left[half...]] where !part.isEmpty { await commit(Array(part), now) }
        }
    }

    /// Returns the jobs of a failed batch that still have to run.
    func remaining(of jobs: [StoredJob], after error: any Error) async -> [StoredJob] {
        switch error {
        case TransactionError.unknown, TransactionError.refused(.checkFailed, _):
            // The commit may have succeeded, or another node ran some of the jobs.
            guard let stored = try? await services.database.snapshot().entries(at: jobs.map(\.key)) else { return jobs }
            for (job, entry) in zip(jobs, stored) where entry?.version != job.version { forget(job) }
            return zip(jobs, stored).filter { $1?.version == $0.version }.map(\.0)
        default: return jobs
        }
    }

    /// Plans and commits a batch. Shared jobs do both at one snapshot, so that they read no key twice.
    ///
    /// It runs outside the actor, so that the lanes of a partition can use several cores.
    @concurrent
    nonisolated func runBatch(_ jobs: [StoredJob], _ now: Instant) async throws {
        if handlers.sharesCommits(jobs[0].place.kind) {
            try await ReadScope.run(on: services.database) {
                try await write(plan(jobs, now), now, timeout: Self.sharedCommitTimeout)
            }
        } else {
            try await write(plan(jobs, now), now, timeout: .seconds(5))
        }
        await finished(jobs)
    }

    private func finished(_ jobs: [StoredJob]) async {
        for job in jobs { forget(job) }
        let count = jobs.count
        await workers.count { counts in
            counts.done += count
            counts.commits += 1
        }
    }

    private typealias Part = (jobs: [StoredJob], changes: JobChanges)

    private nonisolated func write(_ parts: [Part], _ now: Instant, timeout: Duration) async throws {
        _ = try await services.database.transact(patience: timeout) { txn in
            var operations: [Int] = []
            for (jobs, changes) in parts {
                let before = txn.operationCount
                for job in jobs {
                    let key = job.key.bytes
                    txn.check(key, .hasVersion(job.version))
                    txn.delete(key)
                }
                try await changes(txn)
                for job in jobs {
                    if let line = job.record.line { try await txn.advance(line: line, at: job.home, due: now) }
                }
                operations.append(txn.operationCount - before)
            }
            await measured(parts.map(\.jobs), operations)
        }
    }

    private func measured(_ parts: [[StoredJob]], _ operations: [Int]) { batchLimit.measured(parts, operations) }

    /// Collects the handlers' writes, in job order.
    private nonisolated func plan(_ jobs: [StoredJob], _ now: Instant) async throws -> [Part] {
        let snapshot = try await services.database.snapshot()
        // Cache reads, because jobs that are planned separately may read the same keys.
        let cached = snapshot.remembering()
        cached.expect(handlers.usualReads(of: jobs))
        var planned: [Part] = []
        var plannedKinds: Set<UInt8> = []
        for job in jobs {
            let kind = job.place.kind
            let record = job.record
            guard case .commit(let work) = handlers[kind]?.work else { continue }
            switch work {
            case .together(let plan):
                // The first job of a kind plans all jobs of that kind.
                guard plannedKinds.insert(kind).inserted else { continue }
                let all = jobs.filter { $0.place.kind == kind }
                var group = JobGroup(at: job.home, services, now: now, snapshot)
                group.spansHomes = handlers.sharesCommits(kind)
                group.kinds = handlers.kinds
                group.isRetry = all.contains { $0.record.lastError != nil }
                planned.append((all, try await plan(all.map(\.record.content), group)))
            case .each(let plan):
                let tries = record.tries + (record.isClaimed ? 0 : 1)
                let group = JobGroup(at: job.home, services, now: now, cached)
                let run = JobRun(job, tries: tries, mayHaveHappened: false, group)
                planned.append(([job], try await plan(record.content, run)))
            }
        }
        return planned
    }

    /// Handles the failure of a job that was alone in its commit.
    private func failed(_ job: StoredJob, _ error: any Error, _ now: Instant) async {
        switch error {
        case TransactionError.refused(.checkFailed, job.key.bytes):
            // Another node won the race.
            forget(job)
        case TransactionError.timeIsLate:
            // The wait may be long, so the job leaves its room in the queue to those that can run.
            putOff(job, until: now.advanced(by: Self.lateTimeDelay))
        case let error as TransactionError where !error.isCausedByJob: retryLater(job)
        case is CancellationError: retryLater(job)
        default: await postpone(job, "\(error)", now)
        }
    }

    /// Records a failed attempt: reschedules the job with backoff, or marks it dead.
    ///
    /// - Returns: False if the failure could not be recorded.
    @discardableResult
    func postpone(_ job: StoredJob, _ reason: String, _ now: Instant) async -> Bool {
        var record = job.record
        // A claim has already counted the attempt.
        record.tries += record.isClaimed ? 0 : 1
        record.firstTry = record.firstTry ?? now
        record.isClaimed = false
        record.lostClaims = 0
        record.lastError = String(reason.prefix(500))
        let isDead = record.tries >= Self.maxAttempts
        let next = record
        let giveUp = handlers[job.place.kind]?.giveUp
        do {
            _ = try await services.database.transact { txn in
                txn.check(job.key.bytes, .hasVersion(job.version))
                txn.delete(job.key)
                if isDead {
                    var dead = next
                    dead.content = try giveUp?(next.content, now, txn) ?? next.content
                    try await markDead(job, dead, now, in: txn)
                } else {
                    let delay = Backoff.delay(after: Int(next.tries), first: .seconds(1), of: job.place)
                    try txn.insert(next, at: job.place.key(due: now.advanced(by: delay), at: job.home))
                }
            }
            forget(job)
            await workers.count { counts in
                if isDead { counts.dead += 1 } else { counts.failed += 1 }
            }
            return true
        } catch {
            retryLater(job)
            return false
        }
    }

    /// Moves a job to the dead jobs and advances its queue.
    nonisolated func markDead(
        _ job: StoredJob,
        _ record: JobRecord,
        _ now: Instant,
        in txn: Transaction
    ) async throws(TransactionError) {
        txn.put(record, at: job.place.deadKey(at: job.home))
        if let line = record.line { try await txn.advance(line: line, at: job.home, due: now) }
    }
}

extension TransactionError {
    /// Whether the store is currently unavailable for any request.
    var isStoreUnavailable: Bool {
        switch self {
        case .noLeader, .overloaded, .diskFull, .stopping: true
        default: false
        }
    }

    /// Whether the job's own reads or writes caused the error, so that it would fail again.
    var isCausedByJob: Bool {
        switch self {
        case .invalid, .refused, .unreadable: true
        case .conflict, .snapshotTooOld, .noLeader, .overloaded, .diskFull, .stopping, .timeIsLate, .unknown: false
        }
    }
}

/// Exponential backoff for failed jobs: the delay doubles with each attempt up to six hours, with ±20% jitter so that
/// jobs that failed together do not retry together.
package enum Backoff {
    package static let longest = Duration.hours(6)

    package static func delay(after tries: Int, first: Duration, of place: JobIdentity) -> Duration {
        let doubled = first * (1 << min(max(0, tries - 1), 20))
        let jitter = Int(Bucket(of: place.subject ^ UInt64(tries) &* 0x9E37_79B9_7F4A_7C15).rawValue % 401) - 200
        return min(doubled, longest) * (1_000 + jitter) / 1_000
    }
}
