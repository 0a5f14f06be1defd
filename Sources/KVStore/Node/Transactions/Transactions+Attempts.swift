import Raft

/// An attempt that this node is coordinating.
final class RunningAttempt {
    let number: UInt64
    var coordinator: Coordinator
    /// See ``TransactionDraft/commitCount``.
    let commitCount: Int
    /// The caller's deadline.
    let lastTick: Int
    /// The deadline for notifying participants of the outcome.
    let cleanupDeadlineTick: Int
    let reply: (Result<Timestamp, TransactionError>) -> Void

    init(
        _ number: UInt64,
        _ coordinator: Coordinator,
        commitCount: Int,
        lastTick: Int,
        cleanupDeadlineTick: Int,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        self.number = number
        self.coordinator = coordinator
        self.commitCount = commitCount
        self.lastTick = lastTick
        self.cleanupDeadlineTick = cleanupDeadlineTick
        self.reply = reply
    }

    /// The tick at which the caller gets a timeout. The grace period lets in-flight responses arrive.
    var overdueTick: Int { lastTick + Self.graceTicks }

    private static var graceTicks: Int { 30 }
}

/// Runs coordinators and executes their actions.
extension Transactions {
    /// Creates an attempt; see ``TransactionBackend/attempt(age:)``.
    func attempt(age: TransactionAge?) -> TransactionAttempt {
        lastAttempt += 1
        let id = TransactionID(UInt128(loop.incarnation) << 64 | UInt128(lastAttempt) | UInt128(1) << 63)
        return TransactionAttempt(id: id, age: age ?? newAge())
    }

    private func newAge() -> TransactionAge {
        TransactionAge(milliseconds: currentTime.cluster.milliseconds, tieBreak: loop.incarnation &+ lastAttempt)
    }

    /// Tries to commit a draft; see ``TransactionBackend/commit(_:_:patience:)``. `reply` is called once, unless the
    /// loop fails first.
    func commit(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        timeoutTicks: Int,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        if queuesPut(draft, attempt, timeoutTicks: timeoutTicks, reply: reply) { return }
        start(draft, attempt, timeoutTicks: timeoutTicks, reply: reply)
    }

    /// Gives a draft a coordinator of its own.
    func start(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        timeoutTicks: Int,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        do throws(FieldError) { try draft.validate() } catch { return reply(.failure(.invalid(error))) }
        guard !loop.isEnding else { return reply(.failure(.stopping)) }
        guard running.count < options.maxAttempts else { return reply(.failure(.overloaded)) }
        if lacksSpace(for: draft, attempt) {
            abandon(attempt)
            return loop.refuseForFullDisks(reply)
        }
        counts.attempts += draft.commitCount
        let lastTick = loop.ticks + max(1, timeoutTicks)
        lastRunning += 1
        let execution = RunningAttempt(
            lastRunning,
            Coordinator(draft, attempt),
            commitCount: draft.commitCount,
            lastTick: lastTick,
            cleanupDeadlineTick: lastTick + options.owedTicks,
            reply: reply
        )
        running[lastRunning] = execution
        nextExpiryTick = min(nextExpiryTick, execution.overdueTick, execution.cleanupDeadlineTick)
        begin(execution, draft, attempt)
    }

    /// Whether full disks are known to stand in a draft's way. Their nodes may be unable to elect a leader or to issue
    /// a timestamp, so the attempt would not be refused but time out with an unknown outcome.
    private func lacksSpace(for draft: TransactionDraft, _ attempt: TransactionAttempt) -> Bool {
        guard loop.store.isAnyDiskShort else { return false }
        if loop.store.lacksSpace(for: .upkeep, in: StoreLoop.metaPartition) { return true }
        return (loop.routing.shares(of: draft, attempt) ?? []).contains { share in
            loop.store.lacksSpace(for: DraftParts(share.draft).spaceNeed, in: share.partition)
        }
    }

    /// Starts the coordinator as soon as the keys' partitions and cluster time are known.
    private func begin(_ execution: RunningAttempt, _ draft: TransactionDraft, _ attempt: TransactionAttempt) {
        if execution.coordinator.isOver { return }
        guard clock.isSet, let shares = loop.routing.shares(of: draft, attempt), !shares.isEmpty,
            let home = home(of: draft, attempt, shares), let mintedAt = mintingIndex(of: shares[0].partition)
        else {
            // A split could part the keys of a shared draft while it waits, so its puts wait alone.
            if draft.isShared { return carryOut(execution) { $0.timeOut() } }
            guard loop.ticks < execution.lastTick else {
                return carryOut(execution) { $0.timeOut(why: .noLeader) }
            }
            return nextTick { [unowned self] in begin(execution, draft, attempt) }
        }
        if shares.count == 1, attempt.primary == nil { counts.oneRound += execution.commitCount }
        let now = currentTime.cluster
        let expires = now.advanced(byMilliseconds: timeToLiveMilliseconds)
        let deadline = now.advanced(byMilliseconds: milliseconds(ofTicks: execution.lastTick - loop.ticks))
        carryOut(execution) {
            $0.begin(
                shares,
                home: home,
                mintedAt: mintedAt,
                expires: expires,
                deadline: deadline,
                primaryPrepares: $0.primaryMustPrepare
            )
        }
    }

    /// Returns nil while the leader of a remote partition is awaited: a command minted at zero would expire.
    private func mintingIndex(of partition: PartitionID) -> LogIndex? {
        guard let applied = loop.appliedIndex(of: partition) else { return loop.topology == nil ? .zero : nil }
        // The local replica may be far behind, such as on a full disk.
        guard let reported = loop.knownLeaders.entries[partition]?.leadership, reported.applied > applied,
            let term = loop.store.term(of: partition), reported.term == term
        else { return applied }
        return reported.applied
    }

    /// Returns the partition of the primary key.
    private func home(
        of draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        _ shares: [Coordinator.Part]
    ) -> PartitionID? {
        // If all keys are in one partition, so is the primary.
        if shares.count == 1, attempt.primary == nil, draft.ranges.isEmpty { return shares[0].partition }
        return loop.routing.descriptor(of: Coordinator.primary(of: draft, attempt, shares))?.id
    }

    private func milliseconds(ofTicks ticks: Int) -> UInt64 { tickNanoseconds * UInt64(max(1, ticks)) / 1_000_000 }

    /// Delivers an event to an attempt's coordinator and executes the resulting actions.
    func carryOut(_ execution: RunningAttempt, _ event: (inout Coordinator) -> [Coordinator.Action]) {
        for action in event(&execution.coordinator) {
            switch action {
            case .send(let partition, .settle(let id, let primary)):
                settlements.append(
                    Settlement(execution: execution, partition: partition, request: .settle(id, primary: primary))
                )
            case .send(let partition, let request):
                // A synchronous response to an earlier action may have ended the attempt.
                guard !execution.coordinator.isOver else { continue }
                let end = request.isCleanup ? execution.cleanupDeadlineTick : execution.lastTick
                send(request, to: partition, until: end, for: .attempt(execution))
            case .fetchTimestamp:
                wantTimestamp(for: .attempt(execution, trace: loop.trace))
            case .finish(let verdict):
                count(verdict, of: execution)
                execution.reply(verdict.result)
            case .end:
                running[execution.number] = nil
            }
        }
    }

    /// A deferred `settle` request. Only garbage collection waits for it.
    struct Settlement {
        let execution: RunningAttempt
        let partition: PartitionID
        let request: PartitionRequest
    }

    /// Sends the deferred `settle` requests together, so that they share messages and log syncs.
    func sendSettlements() {
        guard !settlements.isEmpty, loop.ticks % Self.settlementTicks == 0 else { return }
        let due = settlements
        settlements = []
        for settlement in due where !settlement.execution.coordinator.isOver {
            let end = settlement.execution.cleanupDeadlineTick
            send(settlement.request, to: settlement.partition, until: end, for: .attempt(settlement.execution))
        }
    }

    private static var settlementTicks: Int { 10 }

    private func count(_ verdict: Coordinator.Outcome, of execution: RunningAttempt) {
        let commits = execution.commitCount
        counts.rounds += commits * execution.coordinator.rounds
        switch verdict {
        case .committed: counts.committed += commits
        case .failed(.conflict): counts.conflicts += commits
        case .failed(.refused): counts.refused += commits
        case .failed(.unknown): counts.unknown += commits
        case .failed: break
        }
    }

    /// Times out overdue attempts.
    func expireAttempts() {
        guard loop.ticks % Self.expiryCheckTicks == 0, loop.ticks >= nextExpiryTick else { return }
        nextExpiryTick = .max
        for number in running.keys.sorted() {
            guard let execution = running[number] else { continue }
            if loop.ticks >= execution.cleanupDeadlineTick {
                carryOut(execution) { $0.giveUp() }
            } else if loop.ticks >= execution.overdueTick {
                carryOut(execution) { $0.timeOut() }
                nextExpiryTick = min(nextExpiryTick, execution.cleanupDeadlineTick)
            } else {
                nextExpiryTick = min(nextExpiryTick, execution.overdueTick, execution.cleanupDeadlineTick)
            }
        }
    }

    /// The interval between timeout checks, in ticks.
    private static var expiryCheckTicks: Int { 5 }

    // MARK: Locks

    /// Reads a key and locks it against writes until the attempt ends; see ``TransactionBackend``.
    func readLocking(
        _ key: [UInt8],
        _ attempt: TransactionAttempt,
        timeoutTicks: Int,
        reply: @escaping (Result<(StoredEntry?, TransactionAttempt), TransactionError>) -> Void
    ) {
        let lastTick = loop.ticks + max(1, timeoutTicks)
        lock(TransactionDraft(start: .max, reads: [key]), attempt, timeoutTicks: timeoutTicks) { [unowned self] in
            switch $0 {
            case .failure(let error): reply(.failure(error))
            case .success(let locking):
                read([key], at: nil, attempt: attempt.id, until: lastTick) { result in
                    reply(result.map { ($0[0], locking) })
                }
            }
        }
    }

    /// Locks the keys or the range that a draft reads in one partition, and returns the attempt with that lock.
    ///
    /// The draft starts at `.max`. No version is newer, so it passes validation.
    func lock(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        timeoutTicks: Int,
        reply: @escaping (Result<TransactionAttempt, TransactionError>) -> Void
    ) {
        let key = draft.primary
        guard clock.isSet, let descriptor = loop.routing.descriptor(of: key) else { return reply(.failure(.noLeader)) }
        let lastTick = loop.ticks + max(1, timeoutTicks)
        var locking = attempt
        locking.locked.append(key)
        locking.primary = attempt.primary ?? key
        let prepare = TransactionPrepare(
            epoch: descriptor.epoch,
            id: attempt.id,
            age: attempt.age,
            step: UInt32(attempt.locked.count),
            primary: locking.primary ?? key,
            floor: .zero,
            expires: currentTime.cluster.advanced(by: options.timeToLive),
            deadline: currentTime.cluster.advanced(byMilliseconds: milliseconds(ofTicks: timeoutTicks)),
            draft: draft
        )
        send(.prepare(prepare), to: descriptor.id, until: lastTick) { response, _ in
            guard case .outcome(.prepared) = response else { return reply(.failure(TransactionError(response, key))) }
            reply(.success(locking))
        }
    }

    /// Rolls back an attempt on every partition where it holds locks.
    func abandon(_ attempt: TransactionAttempt) {
        guard let primary = attempt.primary else { return }
        let lastTick = loop.ticks + options.owedTicks
        for key in attempt.locked {
            guard let partition = loop.routing.descriptor(of: key)?.id else { continue }
            send(.resolve(attempt.id, anchor: key, .rolledBack), to: partition, until: lastTick) { _, _ in }
        }
        guard let home = loop.routing.descriptor(of: primary)?.id else { return }
        send(.decide(attempt.id, primary: primary, mustEnd: true), to: home, until: lastTick) { _, _ in }
    }
}

extension Coordinator.Outcome {
    fileprivate var result: Result<Timestamp, TransactionError> {
        switch self {
        case .committed(let timestamp): .success(timestamp)
        case .failed(let error): .failure(error)
        }
    }
}

extension PartitionRequest {
    /// Whether this is cleanup on behalf of other transactions, which is retried beyond the caller's deadline.
    fileprivate var isCleanup: Bool {
        switch self {
        case .resolve, .settle, .decide: true
        default: false
        }
    }
}

extension TransactionError {
    /// Maps a failed partition response to the caller's error.
    init(_ response: PartitionResponse, _ key: [UInt8]) {
        switch response {
        case .moved: self = .noLeader
        case .died(let key), .timedOut(let key): self = .conflict(key: key)
        case .overloaded: self = .overloaded
        case .diskFull, .copiesTooMuch: self = .diskFull
        case .invalid(let error): self = .invalid(error)
        case .tooOld, .outcome(.tooOld): self = .snapshotTooOld
        case .unreadable(let text): self = .unreadable(text)
        case .outcome(.tooLate), .outcome(.rolledBack), .outcome(.wrongPartition): self = .interrupted
        case .outcome, .expired, .timestamps, .entries, .revised, .needsTimestamp, .page, .changes, .bounds, .sizes:
            self = .conflict(key: key)
        }
    }
}
