import Raft

extension FeatureLevel {
    /// The level from which every node can read a shared draft.
    package static let sharedPuts: FeatureLevel = 9
}

/// An unconditional put that waits for the end of the loop's turn, and then for its outcome.
final class QueuedPut {
    fileprivate let change: TransactionDraft.Change
    fileprivate let sizeBytes: Int
    /// Used only if the put is sent alone.
    fileprivate let attempt: TransactionAttempt
    fileprivate let lastTick: Int
    fileprivate let trace: String?
    fileprivate let reply: (Result<Timestamp, TransactionError>) -> Void

    fileprivate init(
        _ change: TransactionDraft.Change,
        sizeBytes: Int,
        _ attempt: TransactionAttempt,
        lastTick: Int,
        trace: String?,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) {
        self.change = change
        self.sizeBytes = sizeBytes
        self.attempt = attempt
        self.lastTick = lastTick
        self.trace = trace
        self.reply = reply
    }
}

/// Lets the unconditional puts of a turn share one attempt, and so one request, log entry, transaction record and
/// deduplication slot. An *unconditional put* is a transaction that puts one key, and reads and checks nothing.
///
///     puts of a turn ──▶ sorted by key ──▶ a shared draft for each partition ──▶ committed: put n at timestamp + n
///                                                 └── no effect ──▶ each put alone, with its own outcome
///
/// **At most once.** A shared draft commits as a whole or not at all, like any one-round transaction. Its puts are
/// sent again only after an error that rules out its commit.
///
/// **Order.** None of the puts has been acknowledged, so any order is linearizable. The puts of one key in a draft keep
/// the order in which they arrived.
///
/// **Limits.** A draft has at most 256 puts, and a put of over 24 KiB has an entry of its own. A draft waits 50 ms for
/// a locked key. After that, or if the values that it replaces do not fit on the disks, the coordinator records a
/// rollback, and sends each put alone. If the draft's outcome is unknown, so is that of each put.
///
/// **Timestamps.** Each put keeps its own timestamp, because etcd's clients expect one revision and one event for each
/// put. Versions, watches and backups therefore have the same rows as for separate entries.
///
/// **One outcome.** A refused or locked key costs the other puts of its draft a second round. An outcome for each put
/// would avoid that rare case, but the transaction record and the deduplication slot would grow with the draft, and a
/// retry would have to name the puts that are left.
///
/// The receiving node joins the puts below every API, so the APIs cannot differ. No put waits for others: a turn with
/// one put writes an ordinary entry, as every turn does below feature level 9. Namespaces never share a draft, because
/// a busy disk must slow only the namespace that writes most.
extension Transactions {
    /// The size of the keys and values of a shared draft. It keeps the request below ``PartitionRequest/isBulkWrite``.
    private static var maxSharedBytes: Int { 48 << 10 }
    private static var maxSharedPuts: Int { 256 }

    /// Returns true if the draft is an unconditional put, and has been queued until the end of the turn.
    func queuesPut(
        _ draft: TransactionDraft,
        _ attempt: TransactionAttempt,
        timeoutTicks: Int,
        reply: @escaping (Result<Timestamp, TransactionError>) -> Void
    ) -> Bool {
        guard loop.level >= .sharedPuts else { return false }
        guard attempt.primary == nil, let bytes = draft.unconditionalPutBytes, bytes <= Self.maxSharedBytes / 2,
            !loop.isEnding
        else { return false }
        let lastTick = loop.ticks + max(1, timeoutTicks)
        queuedPuts.append(
            QueuedPut(draft.changes[0], sizeBytes: bytes, attempt, lastTick: lastTick, trace: loop.trace, reply: reply)
        )
        if queuedPuts.count == 1 {
            loop.environment.executor.enqueue { [weak handle = loop.handle] in
                handle?.loop?.transactions.commitQueuedPuts()
            }
        }
        return true
    }

    func commitQueuedPuts() {
        var puts = queuedPuts
        queuedPuts = []
        puts.sort { first, second in
            guard first.lastTick == second.lastTick else { return first.lastTick < second.lastTick }
            return KeyOrder.compare(first.change.key, second.change.key) < 0
        }
        var rest = puts[...]
        while let first = rest.first {
            let sharing = putsSharing(with: first, in: rest)
            rest = rest.dropFirst(sharing.count)
            if sharing.count == 1 { commitAlone(first) } else { commitShared(Array(sharing)) }
        }
    }

    /// Returns the start of `puts` that can share a draft. It has at least `first`.
    ///
    /// These puts have one deadline and one partition. They also have one writer, because the ``WriteQueue`` must not
    /// slow a namespace for the writes of another.
    private func putsSharing(with first: QueuedPut, in puts: ArraySlice<QueuedPut>) -> ArraySlice<QueuedPut> {
        guard puts.count > 1, let partition = loop.routing.descriptor(of: first.change.key) else {
            return puts.prefix(1)
        }
        let writer = WrittenData.writer(of: first.change.key)
        var bytes = 0
        return puts.prefix(Self.maxSharedPuts).prefix { put in
            bytes += put.sizeBytes
            if put === first { return true }
            return bytes <= Self.maxSharedBytes && put.lastTick == first.lastTick
                && partition.range.contains(put.change.key) && put.change.key.starts(with: writer)
        }
    }

    private func commitShared(_ puts: [QueuedPut]) {
        var draft = TransactionDraft(changes: puts.map(\.change))
        draft.isShared = true
        counts.sharedDrafts += 1
        let attempt = attempt(age: puts.lazy.map(\.attempt.age).min())
        loop.withTrace(puts[0].trace) {
            start(draft, attempt, timeoutTicks: puts[0].lastTick - loop.ticks) { [unowned self] result in
                switch result {
                case .success(let first):
                    counts.sharedPuts += puts.count
                    for (index, put) in puts.enumerated() { finish(put, .success(first.advanced(byCommits: index))) }
                case .failure(let error): separate(puts, after: error)
                }
            }
        }
    }

    /// Gives each put of a failed shared draft an outcome of its own.
    private func separate(_ puts: [QueuedPut], after error: TransactionError) {
        switch error {
        case .unknown, .noLeader, .overloaded, .diskFull, .stopping, .timeIsLate, .snapshotTooOld:
            for put in puts { finish(put, .failure(error)) }
        case .refused, .conflict, .invalid, .unreadable:
            // One of the keys may be the cause, so the error is not for the callers of the others.
            guard loop.ticks < puts[0].lastTick else {
                for put in puts { finish(put, .failure(.interrupted)) }
                return
            }
            counts.separatedPuts += puts.count
            for put in puts { commitAlone(put) }
        }
    }

    private func commitAlone(_ put: QueuedPut) {
        let draft = TransactionDraft(changes: [put.change])
        loop.withTrace(put.trace) {
            start(draft, put.attempt, timeoutTicks: put.lastTick - loop.ticks, reply: put.reply)
        }
    }

    private func finish(_ put: QueuedPut, _ result: Result<Timestamp, TransactionError>) {
        loop.withTrace(put.trace) { put.reply(result) }
    }
}

extension TransactionDraft {
    /// The size of the key and value if the draft is an unconditional put; otherwise nil.
    fileprivate var unconditionalPutBytes: Int? {
        guard changes.count == 1, case .put(let value) = changes[0].kind, start == nil, reads.isEmpty, ranges.isEmpty,
            checks.isEmpty, origin == nil, !mayUseReserve, !isExpiry
        else { return nil }
        return changes[0].key.count + value.count
    }
}
