package import DomainCore
import KVStore

extension PersonalData {
    package var handlers: [JobHandler] { [JobHandler.commit(ErasureJob.self) { job, run in try await plan(job, run) }] }

    private func plan(_ job: ErasureJob, _ run: JobRun) async throws -> JobChanges {
        guard let stored = try await run.snapshot.latestErasure(of: job.user),
            stored.record.generation == job.generation
        else { return { _ in } }

        var erasure = stored.record
        let now = run.snapshot.timestamp.instant
        if erasure.finishedAt == nil, now >= erasure.settledAt { erasure.startPass(at: now) }
        let progress = erasure.passStartedAt == nil ? ErasureProgress(erasure: erasure) : try await advance(erasure)
        return { txn in
            var due = run.now
            // Otherwise a request has made progress meanwhile, and the successor starts from there.
            if try await txn.get(stored.record.key.bytes)?.version == stored.version {
                try await progress.write(in: txn)
                if progress.erasure.passStartedAt == nil {
                    if progress.erasure.finishedAt != nil { return }
                    // The node's estimate of the time, which makes a job due, may be ahead of snapshots.
                    due = max(run.now, progress.erasure.settledAt).advanced(by: .seconds(1))
                }
            }
            try txn.schedule(job.successor, at: run.home, due: due)
        }
    }
}
