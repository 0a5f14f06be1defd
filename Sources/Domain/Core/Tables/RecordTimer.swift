package import KVStore

/// A job that exists while its record needs it. Saving the record schedules, moves or cancels the job, which is stored
/// in the record's home.
///
/// A job that was retried has another key, and cannot be cancelled. Handlers therefore compare the job's due time with
/// the record's.
package struct RecordTimer<R: Record>: Sendable {
    package let kind: JobKind
    let job: @Sendable (R) -> TimerJob?

    package init(
        _ kind: JobKind,
        subject: @escaping @Sendable (R) -> UInt64,
        due: @escaping @Sendable (R) -> Instant?
    ) {
        self.kind = kind
        job = { record in due(record).map { TimerContent(subject: subject(record), due: $0).job(of: kind) } }
    }

    /// A timer whose job has its own content and handler.
    package init<J: Job>(_ job: @escaping @Sendable (R) -> (job: J, due: Instant)?) {
        kind = J.kind
        self.job = { job($0).map { TimerJob(identity: JobIdentity(of: $0.job), due: $0.due, content: $0.job.encoded) } }
    }

    /// The work of a timer that fires. It must save the record with another due time or none, or remove the record.
    package typealias Action = @Sendable (R, _ due: Instant, Transaction) async throws -> Void

    /// Returns a handler that runs `fire` if the record is still due at the job's time.
    ///
    /// - Parameter key: Returns the key of a subject's record.
    package func handler(key: @escaping @Sendable (UInt64) -> DomainKey, fire: @escaping Action) -> JobHandler {
        handler { content, _ in changes(content, at: key(content.subject), fire) }
    }

    /// - Parameter plan: Reads from the run's snapshot and mints ids, before the transaction.
    package func handler(
        key: @escaping @Sendable (UInt64) -> DomainKey,
        plan: @escaping @Sendable (R, JobRun) async throws -> Action
    ) -> JobHandler {
        handler { content, run in
            let key = key(content.subject)
            guard let seen = try await record(at: key, due: content.due, in: run.snapshot) else { return { _ in } }
            return changes(content, at: key, try await plan(seen, run))
        }
    }

    private func handler(_ plan: @escaping @Sendable (TimerContent, JobRun) async throws -> JobChanges) -> JobHandler {
        JobHandler(kind: kind, work: .commit(.each { try await plan(TimerContent(encoded: $0), $1) }))
    }

    private func changes(_ content: TimerContent, at key: DomainKey, _ fire: @escaping Action) -> JobChanges {
        { txn in
            guard let found = try await record(at: key, due: content.due, in: txn) else { return }
            try await fire(found, content.due, txn)
        }
    }

    private func record(at key: DomainKey, due: Instant, in view: some RecordView) async throws -> R? {
        let found = try await view.record(R.self, at: key)?.record
        return found.flatMap(job)?.due == due ? found : nil
    }
}

struct TimerJob: Sendable {
    let identity: JobIdentity
    let due: Instant
    let content: [UInt8]

    func key(at home: Home) -> DomainKey { identity.key(due: due, at: home) }
}

private struct TimerContent: Record {
    let subject: UInt64
    let due: Instant
    var unknownFields = UnknownFields()

    init(subject: UInt64, due: Instant) {
        self.subject = subject
        self.due = due
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(subject: try reader.number(1), due: try reader.instant(2))
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.instant(2, due)
    }

    func job(of kind: JobKind) -> TimerJob {
        let identity = JobIdentity(kind: kind.rawValue, subject: subject, revision: due.milliseconds)
        return TimerJob(identity: identity, due: due, content: encoded)
    }
}
