public import KVStore
public import Raft

/// One incarnation of a node's process, as seen by its services: a store, a clock and timers.
///
/// When the process dies, pending calls fail as on a stopping node, and later calls have no effect. So every task
/// finishes, and none has an effect after its process has died.
///
/// Safety: confined to the simulation's single thread; see ``SimulatedExecutor``.
public final class SimulatedNode: @unchecked Sendable {
    public let id: NodeID
    let process: SimulatedProcess
    let executor: SimulatedExecutor
    private let onCommit: () -> Void
    private let commitFault: () -> ServiceFaults.CommitFault?
    private let isFalseLeader: () -> Bool
    /// The cancellation handlers of pending calls, by number.
    private var waiting: [UInt64: () -> Void] = [:]
    private var numbers: UInt64 = 0
    /// The number of running tasks.
    private(set) var tasks = 0

    /// - Parameters:
    ///   - onCommit: Called before each commit.
    ///   - commitFault: Returns the fault for the next commit.
    ///   - isFalseLeader: Returns whether the services should currently believe that this node leads every partition.
    init(
        _ process: SimulatedProcess,
        _ scheduler: Scheduler,
        _ chance: Chance,
        onCommit: @escaping () -> Void,
        commitFault: @escaping () -> ServiceFaults.CommitFault?,
        isFalseLeader: @escaping () -> Bool
    ) {
        id = process.node
        self.process = process
        self.onCommit = onCommit
        self.commitFault = commitFault
        self.isFalseLeader = isFalseLeader
        executor = SimulatedExecutor(chance) { [unowned process, unowned scheduler] action in
            if process.isDead { scheduler.after(.zero, action) } else { process.enqueue(action) }
        }
    }

    /// Sleeps for `duration` on the node's own clock.
    ///
    /// - Throws: `CancellationError` if the process dies.
    public func sleep(_ duration: Duration) async throws {
        let isOver = await wait(orElse: false) { resume in process.enqueue(after: duration) { resume(true) } }
        if !isOver { throw CancellationError() }
    }

    /// Starts a task in the process.
    public func begin(_ work: @escaping @Sendable () async -> Void) {
        tasks += 1
        Task(executorPreference: executor) { [self] in
            await work()
            tasks -= 1
        }
    }

    /// Cancels all pending calls after the process has died, so that their tasks can finish.
    func died() {
        precondition(process.isDead, "the process must be dead")
        for number in waiting.keys.sorted() { waiting.removeValue(forKey: number)?() }
        executor.wakeAll()
    }

    /// Waits for the result of `begin`. Returns `last` if the process is dead or dies first.
    private func wait<Value: Sendable>(
        orElse last: Value,
        _ begin: (@escaping (Value) -> Void) -> Void
    ) async -> Value {
        await withCheckedContinuation { (continuation: CheckedContinuation<Value, Never>) in
            guard !process.isDead else { return continuation.resume(returning: last) }
            numbers += 1
            let number = numbers
            waiting[number] = { continuation.resume(returning: last) }
            begin { [self] value in
                guard waiting.removeValue(forKey: number) != nil else { return }
                continuation.resume(returning: value)
            }
        }
    }
}

/// Transactions run on the process's store loop, as in production.
extension SimulatedNode: LoopTransactionBackend {
    /// The machine's monotonic clock, which drifts slightly.
    public var now: MonotonicTime { process.now }

    /// The cluster's feature level, as last seen by the process.
    public var level: FeatureLevel { process.level }

    /// Runs a request on the process's loop. Throws `last` if the process dies first.
    public func transacting<Value: Sendable>(
        orElse last: TransactionError,
        _ body: @escaping @Sendable (StoreLoop, @escaping (Result<Value, TransactionError>) -> Void) -> Void
    ) async throws(TransactionError) -> Value {
        let result: Result<Value, TransactionError> = await wait(orElse: .failure(last)) { reply in
            guard let loop = process.loop else { return reply(.failure(last)) }
            body(loop, reply)
        }
        return try result.get()
    }

    /// Commits on the loop, injecting the run's faults; see ``TransactionBackend/commit(_:_:patience:)``.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration
    ) async throws(TransactionError) -> Timestamp {
        let fault = process.isDead ? nil : commitFault()
        switch fault {
        case .delayed(let delay):
            do { try await sleep(delay) } catch { throw .unknown }
        case .refused:
            abandon(attempt)
            throw .overloaded
        case .outcomeLost, nil: break
        }
        let timestamp = try await transacting(orElse: .unknown) { [self] loop, reply in
            onCommit()
            loop.commit(draft, attempt, patience: patience, reply: reply)
        }
        if fault == .outcomeLost { throw .unknown }
        return timestamp
    }

    /// Commits with a callback and the same faults; see ``Database/commit(_:patience:trace:reply:)``.
    public func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        patience: Duration,
        trace: String,
        reply: @escaping @Sendable (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool {
        begin { [self] in
            do throws(TransactionError) {
                reply(.success(try await commit(draft, attempt, patience: patience)))
            } catch {
                reply(.failure(error))
            }
        }
        return true
    }

    /// Runs something on the loop, unless the process is dead.
    public func tell(_ body: @escaping @Sendable (StoreLoop) -> Void) {
        guard !process.isDead else { return }
        process.enqueue { [process] in process.loop.map(body) }
    }

    /// Reads the loop's state, unless the node is a false leader; false if the process is dead.
    public func leads(_ key: [UInt8]) -> Bool {
        guard let loop = process.loop else { return false }
        return isFalseLeader() || loop.view.leads(key)
    }

    /// Reads the loop's state; nil if the process is dead.
    public func partitionRange(of key: [UInt8]) -> KeyRange? { process.loop?.view.partitionRange(of: key) }

    /// Reads the loop's state; zero if the process is dead.
    public var estimatedNow: Timestamp { process.loop?.clusterTime ?? .zero }

    /// Reads the loop's state; false if the process is dead.
    public var isTimeLate: Bool { process.loop?.isTimeLate ?? false }

    /// Returns a new attempt, or a placeholder if the process is dead.
    public func attempt(age: TransactionAge?) -> TransactionAttempt {
        if let loop = process.loop { return loop.transactionAttempt(age: age) }
        let placeholder = TransactionAge(milliseconds: .max, tieBreak: .max)
        return TransactionAttempt(id: TransactionID(.max), age: age ?? placeholder)
    }
}
