import KVStore

/// Jobs that make outbound calls.
///
///     commit 1   claim the job: count an attempt, and make it due again when the claim expires
///     call       outside any transaction
///     commit 2   record the result: end or reschedule the job
///
/// If the node dies in between, the job becomes due again on its own, and its record shows that the earlier call may
/// have taken effect.
extension PartitionWorker {
    /// The duration of a claim: twice the call timeout.
    static let claim = Duration.seconds(2 * OutboundLimits.callSeconds)
    /// The holder of a claim stops working on it this long before it expires.
    private static let claimMargin = Duration.seconds(2)
    /// A result is first recorded at the snapshot of its call, unless that snapshot is older than this, and the store
    /// may soon drop it.
    private static let maxReusedSnapshotAge = Duration.seconds(5)

    enum CallProgress {
        /// No call is due, or calls are held.
        case none
        case begun
        /// Calls are due, but a rate limit or an error keeps them from starting.
        case waiting
    }

    func runLane(of kind: JobKind) async {
        await withDiscardingTaskGroup { group in
            while isActive {
                let progress = await beginCalls(kind, &group)
                if progress == .none { break }
                if progress == .waiting { await pause(for: Self.retryInterval) }
            }
            lanes.remove(.calls(kind))
        }
    }

    /// Waits for permits, claims due calls of a kind, and starts them.
    func beginCalls(_ kind: JobKind, _ group: inout DiscardingTaskGroup) async -> CallProgress {
        guard case .call(let handler) = handlers[kind.rawValue]?.work, let start = try? await confirmedNow() else {
            return .none
        }
        let wanted = dueCalls(kind, at: start, limit: handler.limit).count
        if wanted == 0 { return .none }
        // A backlog would otherwise be claimed one call at a time, as each permit becomes free.
        let least = handlers.sharesCommits(kind.rawValue) ? min(wanted, max(1, handler.limit / 2)) : 1
        let permits = await workers.acquirePermits(least...wanted, of: kind.rawValue, limit: handler.limit)
        guard isActive, let now = try? await confirmedNow(), await workers.effects.isOpen(now) else {
            await workers.releasePermits(permits, of: kind.rawValue)
            return .none
        }
        let ready = await ready(dueCalls(kind, at: now, limit: permits), handler, now)
        let admitted = ready.isEmpty ? 0 : await handler.admit?(ready.count) ?? ready.count
        // The calls read at the commit of their claim, which saves a timestamp and knows the claim's records.
        let (begun, snapshot) = await ReadScope.run(on: services.database) { () async -> ([StoredJob], Snapshot?) in
            let begun = await begin(Array(ready.prefix(admitted)), handler, now)
            await workers.releasePermits(permits - begun.count, of: kind.rawValue)
            return (begun, await prepare(begun, handler))
        }
        for job in begun {
            group.addTask {
                await self.call(job, handler, snapshot, now)
                if job.isLastTry { await self.workers.releaseLastAttemptPermit() }
                // The pause holds the permit, but no claim that a crash could lose.
                if handler.yieldsToRequests { await self.services.pacer?.pause(atMost: BackgroundPacer.maxCallPause) }
                await self.workers.releasePermits(1, of: kind.rawValue)
            }
        }
        return begun.count < ready.count ? .waiting : .begun
    }

    /// Returns the jobs that are neither given up nor put off.
    private func ready(_ due: [StoredJob], _ handler: JobHandler.CallWork, _ now: Instant) async -> [StoredJob] {
        var ready: [StoredJob] = []
        for job in due {
            if job.record.abandonedClaims >= Self.maxAbandonedCallClaims {
                await giveUp(job, Jobs.endedNodes)
            } else if let deferredUntil = (try? await handler.isPutOff(job.record.content, now)) ?? nil {
                putOff(job, until: deferredUntil)
            } else {
                ready.append(job)
            }
        }
        return ready
    }

    /// Claims jobs that have a permit. A node runs at most one last attempt at a time.
    private func begin(_ jobs: [StoredJob], _ handler: JobHandler.CallWork, _ now: Instant) async -> [StoredJob] {
        var claimed: [StoredJob] = []
        for job in jobs where job.isBeforeLastTry {
            guard await workers.acquireLastAttemptPermit() else { break }
            let found = await claim([job], now, handler.claimed)
            if found.isEmpty { await workers.releaseLastAttemptPermit() }
            claimed += found
        }
        let others = jobs.filter { !$0.isBeforeLastTry }
        return claimed + (await claim(others, now, handler.claimed))
    }

    /// Claims jobs by rescheduling them for the time the claim expires.
    ///
    /// - Parameter note: Writes any other changes that belong to the start of an attempt.
    /// - Returns: The claimed jobs as they are now stored.
    func claim(
        _ jobs: [StoredJob],
        _ now: Instant,
        _ note: @escaping @Sendable ([UInt8], Transaction) async throws -> Void = { _, _ in }
    ) async -> [StoredJob] {
        if jobs.isEmpty { return [] }
        let until = now.advanced(by: Self.claim)
        let records = jobs.map { job in
            var record = job.record
            record.mayHaveHappened = record.mayHaveHappened || record.isClaimed
            record.lostClaims = record.abandonedClaims
            record.isClaimed = true
            record.tries += 1
            record.firstTry = record.firstTry ?? now
            return record
        }
        do {
            let committed = try await services.database.transact { txn in
                txn.expect(handlers.usualReads(of: jobs))
                for (job, record) in zip(jobs, records) {
                    txn.check(job.key.bytes, .hasVersion(job.version))
                    txn.delete(job.key)
                    try txn.insert(record, at: job.place.key(due: until, at: job.home))
                    try await note(record.content, txn)
                }
            }
            for job in jobs { forget(job) }
            return zip(jobs, records).map { StoredJob($0, $1, due: until, version: committed.timestamp) }
        } catch {
            if jobs.count > 1, (error as? TransactionError)?.isStoreUnavailable != true {
                var claimed: [StoredJob] = []
                for job in jobs { claimed += await claim([job], now, note) }
                return claimed
            }
            // Another node won the race, or the store is unavailable. The change feed will report the job's state.
            for job in jobs { retryLater(job) }
            return []
        }
    }

    private func call(
        _ job: StoredJob,
        _ handler: JobHandler.CallWork,
        _ snapshot: Snapshot?,
        _ now: Instant
    ) async {
        guard let snapshot else {
            await release(job, "The store could not be read.")
            return
        }
        let group = JobGroup(at: job.home, services, now: now, snapshot)
        let run = JobRun(job, tries: job.record.tries, mayHaveHappened: job.record.mayHaveHappened, group)
        let result: CallResult
        do {
            result = try await handler.call(job.record.content, run)
        } catch {
            result = .refusedForNow(reason: "\(error)")
        }
        // After the claim expires another node may repeat the call, so keep trying to record the result until then.
        var failure: (any Error)?
        while services.now < job.due.advanced(by: .zero - Self.claimMargin) {
            do {
                let end = try await conclude(job, result, handler, run)
                return await workers.count { counts in
                    switch end {
                    case .over: counts.done += 1
                    case .again: counts.failed += 1
                    case .dead: counts.dead += 1
                    }
                }
            } catch TransactionError.refused(.checkFailed, job.key.bytes) {
                // An earlier attempt committed, or the claim expired.
                return
            } catch {
                failure = error
                do { try await workers.dependencies.sleep(.seconds(1)) } catch { return }
            }
        }
        guard let failure else { return }
        let reason = "What came of the call cannot be recorded: \(failure)"
        if (failure as? TransactionError)?.isCausedByJob != false { return await giveUp(job, reason) }
        await release(job, reason, mayHaveHappened: result.mayHaveHappened)
    }

    /// Returns the snapshot that claimed calls share, retrying until the store is readable. Returns nil once a call could
    /// outlast its claim.
    private nonisolated func prepare(_ jobs: [StoredJob], _ handler: JobHandler.CallWork) async -> Snapshot? {
        guard let deadline = jobs.first?.due.advanced(by: .seconds(-OutboundLimits.callSeconds) - Self.claimMargin)
        else { return nil }
        while services.now < deadline {
            do {
                let snapshot = try await services.database.snapshot().remembering()
                // Each call meets an error again, and it then counts against that job alone.
                try? await handler.prefetch?(jobs.map(\.record.content), snapshot)
                if services.now < deadline { return snapshot }
            } catch {
                do { try await workers.dependencies.sleep(.seconds(1)) } catch { return nil }
            }
        }
        return nil
    }

    private nonisolated func conclude(
        _ job: StoredJob,
        _ result: CallResult,
        _ handler: JobHandler.CallWork,
        _ run: JobRun
    ) async throws -> JobEnd {
        @Sendable func write(in txn: Transaction) async throws -> JobEnd {
            txn.check(job.key.bytes, .hasVersion(job.version))
            txn.delete(job.key)
            let end = try await handler.conclude(job.record.content, result, run, txn)
            var record = job.record
            record.isClaimed = false
            record.lostClaims = 0
            record.lastError = result.reason.map { String($0.prefix(500)) }
            if case .unanswered = result { record.mayHaveHappened = true }
            switch end {
            case .over: if let line = record.line { try await txn.advance(line: line, at: job.home, due: services.now) }
            case .again(let delay):
                let due = services.now.advanced(by: delay)
                try txn.insert(record, at: job.place.key(due: due, at: job.home))
            case .dead: try await self.markDead(job, record, services.now, in: txn)
            }
            return end
        }
        guard let shared = workers.sharedCommits[job.place.kind] else {
            return try await services.database.transact(write).value
        }
        let reads = handlers.usualReads(of: [job])
        let isRecent = services.now.duration(since: run.snapshot.timestamp.instant) < Self.maxReusedSnapshotAge
        let known = isRecent ? run.snapshot : nil
        return try await shared.transact(at: job.home, reading: reads, knownAt: known, write).value
    }
}

extension StoredJob {
    /// Whether one more abandoned claim would reach the limit.
    fileprivate var isBeforeLastTry: Bool { record.abandonedClaims == PartitionWorker.maxAbandonedCallClaims - 1 }
    /// Like `isBeforeLastTry`, for a job that this node has since claimed.
    fileprivate var isLastTry: Bool { record.lostClaims == PartitionWorker.maxAbandonedCallClaims - 1 }
}

extension CallResult {
    /// Whether the call may have taken effect.
    fileprivate var mayHaveHappened: Bool {
        switch self {
        case .done, .unanswered: true
        case .refusedForNow, .refusedForGood: false
        }
    }
}
