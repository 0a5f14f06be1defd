import KVStore

extension Table {
    /// due │ kind │ subject │ revision → ``JobRecord``; in the first bucket of its home.
    package static let jobs = Table(0x04)
    /// kind │ subject │ revision → dead ``JobRecord``; in the first bucket of its home.
    package static let deadJobs = Table(0x05)
    /// queue → ``SerialJobQueue``; queue │ number → ``JobRecord`` that waits its turn; in the first bucket of its home.
    static let jobLines = Table(0x06)
}

/// The key layout of jobs.
///
///     job          0x10 │ first bucket of the home │ 0x04 │ due │ kind │ subject │ revision
///     dead job     0x10 │ first bucket of the home │ 0x05 │ kind │ subject │ revision
///     queue        0x10 │ first bucket of the home │ 0x06 │ queue
///     queued job   0x10 │ first bucket of the home │ 0x06 │ queue │ number
///
/// The jobs of a home are contiguous, ordered by due time, and in the same partition as their subjects unless the home
/// is split. One reader therefore finds them all, and scheduling one usually adds no partition to a commit.
enum JobKeys {
    static func jobs(at home: Home) -> DomainKey { DomainKey(.jobs, in: home.firstBucket) }

    static func dead(at home: Home) -> DomainKey { DomainKey(.deadJobs, in: home.firstBucket) }

    /// Returns the range of a home's waiting and dead jobs.
    static func jobsAndDead(at home: Home) -> KeyRange {
        KeyRange(jobs(at: home).range.lower, dead(at: home).range.upper)
    }

    /// Returns whether a key in ``jobsAndDead(at:)`` belongs to a dead job.
    static func isDead(_ key: [UInt8]) -> Bool { (try? KeyReader(key))?.table == .deadJobs }

    /// Returns the home or slice of a key in ``jobsAndDead(at:)``.
    static func home(of key: [UInt8]) -> Home {
        Home(moving: Bucket(0), to: Bucket(UInt16(key[1]) << 8 | UInt16(key[2])))
    }

    static func line(_ line: UInt64, at home: Home) -> DomainKey {
        DomainKey(.jobLines, in: home.firstBucket).appending(line)
    }
}

/// Identifies a job within its home.
public struct JobIdentity: Hashable, Sendable {
    /// The raw value of the job's kind.
    public let kind: UInt8
    /// The id of the entity the job concerns.
    public let subject: UInt64
    /// The revision of the subject.
    public let revision: UInt64

    package init(kind: UInt8, subject: UInt64, revision: UInt64) {
        self.kind = kind
        self.subject = subject
        self.revision = revision
    }

    package init<J: Job>(of job: J) { self.init(kind: J.kind.rawValue, subject: job.subject, revision: job.revision) }

    package init(_ reader: inout KeyReader) throws(RecordError) {
        self.init(kind: try reader.byte(), subject: try reader.number(), revision: try reader.number())
    }

    /// Returns the key of the job while it waits.
    package func key(due: Instant, at home: Home) -> DomainKey {
        append(to: JobKeys.jobs(at: home).appending(due.milliseconds))
    }

    /// Returns the key of the job once it is dead.
    func deadKey(at home: Home) -> DomainKey { append(to: JobKeys.dead(at: home)) }

    private func append(to key: DomainKey) -> DomainKey {
        key.appending(byte: kind).appending(subject).appending(revision)
    }
}

/// A job as a worker read it from the store.
struct StoredJob: Hashable, Sendable {
    let home: Home
    let due: Instant
    /// The job's kind, subject and revision.
    let place: JobIdentity
    let record: JobRecord
    /// The commit timestamp. While it is unchanged, no other worker has touched the job.
    let version: Timestamp

    var key: DomainKey { place.key(due: due, at: home) }
    var position: JobPosition { JobPosition(due: due, place: place) }

    /// Creates the value for a job that was rewritten.
    init(_ earlier: StoredJob, _ record: JobRecord, due: Instant, version: Timestamp) {
        home = earlier.home
        self.due = due
        place = earlier.place
        self.record = record
        self.version = version
    }

    init(_ key: [UInt8], _ entry: StoredEntry) throws(TransactionError) {
        let stored = try Stored<JobRecord>(entry, at: key)
        let position = try JobPosition(key)
        home = JobKeys.home(of: key)
        due = position.due
        place = position.place
        record = stored.record
        version = stored.version
    }
}

/// The position of a job among the jobs of its home, in key order.
struct JobPosition: Hashable, Comparable, Sendable {
    let due: Instant
    let place: JobIdentity

    init(due: Instant, place: JobIdentity) {
        self.due = due
        self.place = place
    }

    init(_ key: [UInt8]) throws(TransactionError) {
        do throws(RecordError) {
            var reader = try KeyReader(key)
            due = Instant(milliseconds: try reader.number())
            place = try JobIdentity(&reader)
        } catch {
            throw .unreadable("a key of a job: \(error)")
        }
    }

    static func < (a: JobPosition, b: JobPosition) -> Bool {
        (a.due, a.place.kind, a.place.subject, a.place.revision)
            < (b.due, b.place.kind, b.place.subject, b.place.revision)
    }
}
