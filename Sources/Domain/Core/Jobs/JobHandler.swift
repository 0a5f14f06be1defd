public import KVStore

/// Runs the jobs of one kind. Each capability lists its own handlers.
public struct JobHandler: Sendable {
    public let kind: JobKind
    private(set) var work: Work
    /// See ``sharingCommits()``.
    private(set) var sharesCommits = false
    /// See ``reading(_:_:)``.
    private(set) var usualReads: (@Sendable (_ content: [UInt8]) -> [DomainKey])?
    /// See ``givingUp(_:_:)``.
    private(set) var giveUp: (@Sendable (_ content: [UInt8], Instant, Transaction) throws -> [UInt8])?

    fileprivate var isBatched: Bool { if case .commit(.together) = work { true } else { false } }

    enum Work: Sendable {
        case commit(CommitWork)
        case call(CallWork)
    }

    /// Work that commits its changes atomically with the deletion of the job, so that it takes effect exactly once.
    enum CommitWork: Sendable {
        /// Each job is planned separately.
        case each(@Sendable (_ content: [UInt8], JobRun) async throws -> JobChanges)
        /// Jobs that are due together are planned together.
        case together(@Sendable (_ contents: [[UInt8]], JobGroup) async throws -> JobChanges)
    }

    /// Work that makes an outbound call between two commits: one claims the job, and the other records the result.
    struct CallWork: Sendable {
        /// The maximum number of concurrent calls per node.
        let limit: Int
        let isPutOff: @Sendable (_ content: [UInt8], Instant) async throws -> Instant?
        let claimed: @Sendable (_ content: [UInt8], Transaction) async throws -> Void
        let call: @Sendable (_ content: [UInt8], JobRun) async throws -> CallResult
        let conclude: @Sendable (_ content: [UInt8], CallResult, JobRun, Transaction) async throws -> JobEnd
        var admit: (@Sendable (_ wanted: Int) async -> Int)?
        var yieldsToRequests = false
        var prefetch: (@Sendable (_ contents: [[UInt8]], Snapshot) async throws -> Void)?
    }

    /// Returns a handler for jobs that change records.
    ///
    /// `plan` reads from ``JobRun/snapshot``, mints ids, and returns the writes. Snapshot reads are not protected
    /// against later changes, so the returned closure must re-read anything that a decision depends on. That closure
    /// may run several times. Jobs that are due together share a transaction and a snapshot. A job that throws is
    /// retried with backoff, and is dead after 12 attempts.
    public static func commit<J: Job>(
        _ type: J.Type = J.self,
        _ plan: @escaping @Sendable (J, JobRun) async throws -> JobChanges
    ) -> JobHandler {
        let work = CommitWork.each { content, run in try await plan(try J(encoded: content), run) }
        return JobHandler(kind: J.kind, work: .commit(work))
    }

    /// Returns a handler for jobs that change records and are much cheaper in batches. See ``commit(_:_:)``.
    ///
    /// If a batch has just run, these jobs wait briefly for more. `plan` receives the batch's jobs of this kind in
    /// order and returns the writes for all of them. If it throws or the commit fails, it is called again with fewer
    /// jobs.
    package static func together<J: Job>(
        _ type: J.Type = J.self,
        _ plan: @escaping @Sendable ([J], JobGroup) async throws -> JobChanges
    ) -> JobHandler {
        let work = CommitWork.together { contents, group in
            try await plan(contents.map { content in try J(encoded: content) }, group)
        }
        return JobHandler(kind: J.kind, work: .commit(work))
    }

    /// Returns a handler for jobs that make an outbound call.
    ///
    /// A call may be repeated after it has taken effect. `conclude` decides whether a failed call is retried.
    ///
    /// - Parameters:
    ///   - limit: The maximum number of concurrent calls of this kind per node. Other kinds are not affected.
    ///   - isPutOff: Returns the time until which to defer a job, for example because its destination is unresponsive,
    ///     or nil to run it now. It is called before the claim and needs no commit.
    ///   - claimed: Records the start of a call, in the commit that claims the job.
    ///   - call: Makes the call, outside any transaction. A thrown error counts as a temporary failure.
    ///   - conclude: Records the result, in the commit that ends or reschedules the job. A job can become dead without
    ///     it: after three lost claims, or if `conclude` keeps throwing.
    public static func call<J: Job>(
        _ type: J.Type = J.self,
        limit: Int,
        isPutOff: @escaping @Sendable (J, Instant) async -> Instant? = { _, _ in nil },
        claimed: @escaping @Sendable (J, Transaction) async throws -> Void = { _, _ in },
        _ call: @escaping @Sendable (J, JobRun) async throws -> CallResult,
        conclude: @escaping @Sendable (J, CallResult, JobRun, Transaction) async throws -> JobEnd
    ) -> JobHandler {
        precondition(limit > 0, "the concurrency limit must be positive")
        let work = CallWork(
            limit: limit,
            isPutOff: { content, now in await isPutOff(try J(encoded: content), now) },
            claimed: { content, txn in try await claimed(try J(encoded: content), txn) },
            call: { content, context in try await call(try J(encoded: content), context) },
            conclude: { content, result, context, txn in
                try await conclude(try J(encoded: content), result, context, txn)
            }
        )
        return JobHandler(kind: J.kind, work: .call(work))
    }

    /// Returns a call handler with a rate limit.
    ///
    /// - Parameter admit: Returns how many of the wanted calls may start now. The others stay due, cost no commit, and
    ///   are offered again within 200 ms.
    package func paced(by admit: @escaping @Sendable (_ wanted: Int) async -> Int) -> JobHandler {
        changingCall { $0.admit = admit }
    }

    /// Returns a call handler whose calls are steps of the ``BackgroundPacer``.
    package func yieldingToRequests() -> JobHandler { changingCall { $0.yieldsToRequests = true } }

    /// Returns a call handler that fills the read cache of ``JobRun/snapshot`` once for the calls that begin together.
    package func prefetching<J: Job>(
        _ type: J.Type,
        _ prefetch: @escaping @Sendable ([J], Snapshot) async throws -> Void
    ) -> JobHandler {
        changingCall { call in
            call.prefetch = { contents, snapshot in
                try await prefetch(contents.compactMap { try? J(encoded: $0) }, snapshot)
            }
        }
    }

    /// Returns a handler that names the keys which a job's plan, or a call's two commits, usually read. Those of a
    /// whole batch are fetched in one round trip.
    package func reading<J: Job>(_ type: J.Type, _ keys: @escaping @Sendable (J) -> [DomainKey]) -> JobHandler {
        var handler = self
        handler.usualReads = { content in (try? J(encoded: content)).map(keys) ?? [] }
        return handler
    }

    /// Returns a commit handler that releases what waits for a job once that job is dead.
    ///
    /// - Parameter release: Returns the job as an operator may replay it.
    package func givingUp<J: Job>(
        _ type: J.Type,
        _ release: @escaping @Sendable (J, Instant, Transaction) throws -> J
    ) -> JobHandler {
        var handler = self
        handler.giveUp = { content, now, txn in
            guard let job = try? J(encoded: content) else { return content }
            return try release(job, now, txn).encoded
        }
        return handler
    }

    /// Returns a handler whose jobs share commits with those of the partition's other homes.
    ///
    /// Commit jobs then run in the shared lane of ``PartitionWorker``, and in a `ReadScope`. A plan for several jobs
    /// must not rely on ``JobGroup/home``. For calls, see ``SharedCommits``.
    package func sharingCommits() -> JobHandler {
        var handler = self
        handler.sharesCommits = true
        return handler
    }

    private func changingCall(_ change: (inout CallWork) -> Void) -> JobHandler {
        guard case .call(var call) = work else { preconditionFailure("only calls can be paced") }
        change(&call)
        var handler = self
        handler.work = .call(call)
        return handler
    }
}

/// A closure that performs a job's writes.
public typealias JobChanges = @Sendable (Transaction) async throws -> Void

/// The context of one attempt to run a job.
public struct JobRun: Sendable {
    /// The context shared with the other jobs of the batch.
    package let group: JobGroup
    /// The timestamp of the commit that scheduled the job or, after an attempt, last updated it.
    public let writtenAt: Timestamp
    /// The attempt number, starting at 1.
    public let attempt: Int
    /// The start time of the first attempt.
    public let firstTry: Instant
    /// Whether an earlier call may have taken effect although no response arrived.
    public let mayHaveHappened: Bool

    init(_ job: StoredJob, tries: UInt64, mayHaveHappened: Bool, _ group: JobGroup) {
        self.group = group
        writtenAt = job.version
        attempt = Int(clamping: tries)
        firstTry = job.record.firstTry ?? group.now
        self.mayHaveHappened = mayHaveHappened
    }

    /// The node's estimate of cluster time.
    public var now: Instant { group.now }
    /// The home that stores the job.
    public var home: Home { group.home }
    /// A snapshot taken at the start of the run.
    public var snapshot: Snapshot { group.snapshot }

    /// Returns new ids in the job's home, in ascending order.
    public func mint(_ count: Int) async throws -> [UInt64] { try await group.mint(count) }
}

/// The disposition of a job after its call.
public enum JobEnd: Hashable, Sendable {
    /// The job succeeded, or its owner has recorded the failure.
    case over
    /// The job is retried after the delay.
    case again(after: Duration)
    /// The job is given up and listed for operators as dead.
    case dead
}

/// The registry of all job handlers on a node.
public struct JobHandlers: Sendable {
    private var handlers: [UInt8: JobHandler] = [:]
    /// The kinds whose jobs are planned in batches.
    private let batchedKinds: Set<UInt8>
    private let sharedKinds: Set<UInt8>
    /// All kinds, sorted by number.
    public let kinds: [JobKind]

    /// - Precondition: Each kind has only one handler.
    public init(_ all: [JobHandler]) {
        batchedKinds = Set(all.filter(\.isBatched).map(\.kind.rawValue))
        sharedKinds = Set(all.filter(\.sharesCommits).map(\.kind.rawValue))
        kinds = all.map(\.kind).sorted { $0.rawValue < $1.rawValue }
        for handler in all {
            precondition(handlers[handler.kind.rawValue] == nil, "a kind of job has one handler")
            handlers[handler.kind.rawValue] = handler
        }
    }

    /// The handler for a kind, or nil if the kind belongs to a newer version.
    package subscript(kind: UInt8) -> JobHandler? { handlers[kind] }

    /// Returns whether jobs of a kind are planned in batches.
    func areBatched(_ kind: UInt8) -> Bool { batchedKinds.contains(kind) }

    func sharesCommits(_ kind: UInt8) -> Bool { sharedKinds.contains(kind) }

    func usualReads(of jobs: [StoredJob]) -> [[UInt8]] {
        jobs.flatMap { handlers[$0.place.kind]?.usualReads?($0.record.content) ?? [] }.map(\.bytes)
    }

    /// Returns whether jobs of a kind make outbound calls.
    func isCall(_ kind: UInt8) -> Bool { if case .call = handlers[kind]?.work { true } else { false } }
}
