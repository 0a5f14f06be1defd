import KVStore

/// Jobs that may have crashed a node. See ``Takeover``.
extension PartitionWorker {
    /// The number of abandoned claims after which a commit job is dead. Its first run usually had no claim.
    private static let maxAbandonedCommitClaims: UInt64 = 2
    /// The number of abandoned claims after which a call job is dead.
    static let maxAbandonedCallClaims: UInt64 = 3

    /// Returns whether a commit job must be claimed before it runs.
    func isSuspect(_ job: StoredJob, _ now: Instant) -> Bool {
        job.record.abandonedClaims > 0 || takeovers[job.home]?.suspects(job, now) == true
    }

    /// Returns whether a commit job must wait for the takeover pause to end.
    func isPaused(_ job: StoredJob, _ now: Instant) -> Bool {
        isSuspect(job, now) && takeovers[job.home]?.isPauseOver(now) == false
    }

    /// Claims and runs a home's commit jobs that may have crashed a node: together if they have not lost a claim yet,
    /// and otherwise one at a time.
    ///
    /// - Returns: Whether some of them cannot run yet.
    func commitSuspects(of home: Home, _ now: Instant) async -> Bool {
        let suspects = dueCommits(in: [home], at: now, limit: Self.batch) { isSuspect($0, now) }
        guard let first = suspects.first else { return false }
        if isPaused(first, now) { return true }
        await finish(claim(fitting(suspects.filter { $0.record.abandonedClaims == 0 }), services.now))
        var isWaiting = false
        for job in suspects where job.record.abandonedClaims > 0 {
            if await !commitAlone(job) { isWaiting = true }
        }
        return isWaiting
    }

    private func finish(_ claimed: [StoredJob]) async {
        var left = claimed
        if claimed.count > 1 {
            do { return try await runBatch(claimed, services.now) } catch {
                left = await remaining(of: claimed, after: error)
            }
        }
        for job in left { await finish(job) }
    }

    /// - Returns: False if the job must wait because another job's last attempt is running.
    private func commitAlone(_ job: StoredJob) async -> Bool {
        guard job.record.abandonedClaims < Self.maxAbandonedCommitClaims else {
            await giveUp(job, Jobs.endedNodes)
            return true
        }
        guard await workers.acquireLastAttemptPermit() else { return false }
        await finish(claim([job], services.now))
        await workers.releaseLastAttemptPermit()
        return true
    }

    /// Runs a claimed commit job. Retries so that the claim is not abandoned while this node is alive.
    private func finish(_ job: StoredJob) async {
        while services.now < job.due {
            let now = services.now
            do {
                return try await runBatch([job], now)
            } catch TransactionError.refused(.checkFailed, job.key.bytes) {
                // An earlier attempt committed, or the claim expired.
                return
            } catch is CancellationError {
                return
            } catch let error as TransactionError where !error.isCausedByJob {
                if await release(job, "\(error)") { return }
            } catch {
                if await postpone(job, "\(error)", now) { return }
            }
            do { try await workers.dependencies.sleep(.seconds(1)) } catch { return }
        }
    }

    /// Releases a claimed job whose outcome this node cannot determine. The job is due again shortly, and the claim
    /// does not count as abandoned.
    ///
    /// - Parameter mayHaveHappened: Whether a call may have taken effect.
    /// - Returns: False if the release could not be recorded.
    @discardableResult
    func release(_ job: StoredJob, _ reason: String, mayHaveHappened: Bool = false) async -> Bool {
        var record = job.record
        record.isClaimed = false
        record.mayHaveHappened = record.mayHaveHappened || mayHaveHappened
        record.lastError = String(reason.prefix(500))
        let next = record
        let due = services.now.advanced(by: .seconds(1))
        do {
            _ = try await services.database.transact { txn in
                txn.check(job.key.bytes, .hasVersion(job.version))
                txn.delete(job.key)
                try txn.insert(next, at: job.place.key(due: due, at: job.home))
            }
            return true
        } catch TransactionError.refused(.checkFailed, job.key.bytes) {
            return true
        } catch {
            return false
        }
    }

    /// Marks a job as dead, in a commit that runs none of its handler's code. A call's `conclude` is thus skipped.
    func giveUp(_ job: StoredJob, _ reason: String) async {
        var record = job.record
        record.mayHaveHappened = record.mayHaveHappened || record.isClaimed
        record.isClaimed = false
        record.lastError = String(reason.prefix(500))
        let last = record
        let now = services.now
        do {
            _ = try await services.database.transact { txn in
                txn.check(job.key.bytes, .hasVersion(job.version))
                txn.delete(job.key)
                try await markDead(job, last, now, in: txn)
            }
            forget(job)
            await workers.count { $0.dead += 1 }
        } catch {
            retryLater(job)
        }
        await releaseDependents(ofDead: job)
    }

    /// Releases what waits for a dead job: see ``JobHandler/givingUp(_:_:)``. The release has its own commit, so that a
    /// crash in it cannot repeat. If it fails, the dependents wait until an operator replays the job.
    private func releaseDependents(ofDead job: StoredJob) async {
        guard let release = handlers[job.place.kind]?.giveUp else { return }
        let key = job.place.deadKey(at: job.home)
        let now = services.now
        _ = try? await services.database.transact { txn in
            guard var dead = try await txn.record(JobRecord.self, at: key)?.record else { return }
            dead.content = try release(dead.content, now, txn)
            txn.put(dead, at: key)
        }
    }
}
