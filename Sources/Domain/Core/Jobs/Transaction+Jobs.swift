public import KVStore

extension Services {
    /// The node's estimate of cluster time, without a round trip. It may lag or, after a failover, be ahead. It suits
    /// the due time of a job; a rule that depends on the time uses `Transaction.now()`.
    public var now: Instant { database.estimatedNow.instant }
}

extension Transaction {
    /// Schedules a job to run after this transaction commits. Costs one write and no read.
    ///
    /// - Parameters:
    ///   - home: The home of the job's subject, so that the job adds no partition to the commit.
    ///   - due: The earliest time to run the job. Pass ``Services/now`` to run it immediately.
    ///   - isNew: True if this transaction also inserts a record keyed only by the subject's id, which proves that the
    ///     job cannot exist yet.
    /// - Throws: `refused` if this transaction schedules the same job twice.
    public func schedule(_ job: some Job, at home: Home, due: Instant, isNew: Bool = false) throws(TransactionError) {
        try insert(JobRecord.encoded(new: job), at: JobIdentity(of: job).key(due: due, at: home).bytes, isNew: isNew)
    }

    /// Cancels a scheduled job. Does nothing if the job has already run. A job that has been claimed, retried or
    /// replayed has another due time, so it is not cancelled and may still run.
    ///
    /// - Parameter due: The due time that the job was scheduled with.
    public func cancel(_ job: some Job, at home: Home, due: Instant) {
        delete(JobIdentity(of: job).key(due: due, at: home))
    }
}

/// A queue of jobs that run serially, in the order of the commits that added them.
///
/// Only the head of the queue is scheduled. The commit that ends it schedules the next job.
struct SerialJobQueue: Record, Hashable {
    /// The sequence number of the scheduled job.
    var first: UInt64
    /// The sequence number of the last job added.
    var last: UInt64
    var unknownFields = UnknownFields()

    init(first: UInt64, last: UInt64) {
        self.first = first
        self.last = last
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        first = try reader.number(1)
        last = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, first)
        writer.number(2, last)
    }
}

extension Transaction {
    /// Schedules a job to run after all jobs that were added to the same serial queue before it have ended or are dead.
    /// `due` applies only if the queue is empty.
    ///
    /// This reads the queue's record, so concurrent additions to one queue conflict. Use it for rare events, or from a
    /// job.
    ///
    /// - Parameter line: Any number that identifies the queue. If two queues collide, their jobs only wait for each
    ///   other.
    public func schedule(
        _ job: some Job,
        inLine line: UInt64,
        at home: Home,
        due: Instant
    ) async throws(TransactionError) {
        let key = JobKeys.line(line, at: home)
        let record = JobRecord(job, line: line)
        guard var found = try await self.record(SerialJobQueue.self, at: key)?.record else {
            put(SerialJobQueue(first: 1, last: 1), at: key)
            return try insert(record, at: JobIdentity(of: job).key(due: due, at: home))
        }
        found.last += 1
        put(found, at: key)
        try insert(QueuedJob(JobIdentity(of: job), record), at: key.appending(found.last))
    }

    /// Schedules the next job of a queue whose head has ended.
    func advance(line: UInt64, at home: Home, due: Instant) async throws(TransactionError) {
        let key = JobKeys.line(line, at: home)
        guard var found = try await record(SerialJobQueue.self, at: key)?.record else { return }
        guard found.first < found.last else { return delete(key) }
        found.first += 1
        put(found, at: key)
        let place = key.appending(found.first)
        guard let next = try await record(QueuedJob.self, at: place)?.record else {
            throw .unreadable("a queued job is missing")
        }
        delete(place)
        try insert(next.record, at: next.place.key(due: due, at: home))
    }
}

/// A job that waits its turn in a serial queue.
struct QueuedJob: Record {
    let place: JobIdentity
    let record: JobRecord
    var unknownFields = UnknownFields()

    init(_ place: JobIdentity, _ record: JobRecord) {
        self.place = place
        self.record = record
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        let kind = try reader.number(1)
        guard let kind = UInt8(exactly: kind) else { throw RecordError("field 1 is not a valid job kind") }
        place = JobIdentity(kind: kind, subject: try reader.number(2), revision: try reader.number(3))
        record = try reader.record(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(place.kind))
        writer.number(2, place.subject)
        writer.number(3, place.revision)
        writer.record(4, record)
    }
}
