package import DomainCore
import KVStore

/// Makes one commit of an erasure and schedules the next, until the last pass has ended.
struct ErasureJob: Job {
    static let kind = JobKind(115, "erasure")

    let user: UserID
    /// See ``Erasure/generation``.
    let generation: UInt64
    /// The position in the chain of jobs, so that a job and its successor have different keys.
    private(set) var sequence: UInt64 = 0
    var unknownFields = UnknownFields()

    var subject: UInt64 { user.rawValue }
    var revision: UInt64 { generation << 32 | sequence }

    var successor: ErasureJob {
        var next = self
        next.sequence += 1
        return next
    }

    init(_ erasure: Erasure) {
        user = erasure.user
        generation = erasure.generation
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        generation = try reader.number(2)
        sequence = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, generation)
        writer.number(3, sequence)
    }
}

extension PersonalData {
    package var handlers: [JobHandler] { [JobHandler.commit(ErasureJob.self) { job, run in try await plan(job, run) }] }

    private func plan(_ job: ErasureJob, _ run: JobRun) async throws -> JobChanges {
        let key = Erasure.key(of: job.user)
        guard let stored = try await run.snapshot.record(Erasure.self, at: key),
            stored.record.generation == job.generation
        else { return { _ in } }

        var erasure = stored.record
        let now = run.snapshot.timestamp.instant
        if erasure.finishedAt == nil, now >= erasure.settledAt { erasure.startPass(at: now) }
        let progress = erasure.passStartedAt == nil ? ErasureProgress(erasure: erasure) : try await advance(erasure)
        return { txn in
            var due = run.now
            // Otherwise a request has made progress meanwhile, and the successor starts from there.
            if try await txn.get(key.bytes)?.version == stored.version {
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
