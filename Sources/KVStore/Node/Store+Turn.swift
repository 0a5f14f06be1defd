import DequeModule
import Raft

/// The output of the first half of a turn.
public struct PreparedTurn: Sendable {
    /// Messages that may be sent immediately.
    public let messages: [StoreMessage]
    /// Whether ``Store/sync()`` must be called before ``Store/complete()``.
    public let needsSync: Bool
}

/// The output of the second half of a turn.
public struct CompletedTurn: Sendable {
    /// Results for clients.
    public let answers: [StoreResult]
    /// Replica events.
    public let notices: [StoreNotice]
}

/// A turn processes all replicas that have work, in id order, with a single sync.
extension Store {
    /// Begins a turn: collects the replicas' effects and appends their writes to the log.
    public func prepare() throws(StoreError) -> PreparedTurn {
        precondition(phase == .idle, "the previous turn must be completed first")
        try guarded { () throws(StoreError) in
            let working = ready.ids
            ready.removeAll()
            // Moved out of the property to avoid a copy per replica.
            var effects = Effects()
            swap(&effects, &self.effects)
            defer { swap(&effects, &self.effects) }
            for id in working {
                guard let replica = replicas[id] else { continue }
                replica.core.takeEffects(into: &effects)
                if !effects.isEmpty { try perform(effects, of: replica) }
                if !postponed.isEmpty { resumeApplying(id) }
            }
            try sendSnapshots()
            phase = .prepared
            turnStart = now
            isFed = !applyQueue.isEmpty || !answers.isEmpty
        }
        return PreparedTurn(messages: outbox.takeAll(), needsSync: needsSync)
    }

    /// Makes the prepared writes durable. It touches only the log, so it may run on another thread while the store is
    /// fed.
    ///
    /// - Throws: `noSpace` if the disk is full; call it again once space is available.
    public func sync() throws(StoreError) {
        precondition(phase == .prepared, "sync() must follow prepare()")
        try callLog { () throws(LogError) in
            do throws(LogError) {
                try log.sync()
            } catch {
                // Freeing segments that became obsolete since the last maintenance may be enough.
                guard error == .noSpace, try log.giveUpDead() > 0 else { throw error }
                try log.sync()
            }
        }
    }

    /// Ends a turn: reports durable writes to the cores, applies committed entries and returns the results.
    ///
    /// - Throws: The error of a failed sync, because a failed log refuses all further work.
    public func complete() throws(StoreError) -> CompletedTurn {
        precondition(phase == .prepared, "complete() must follow prepare()")
        precondition(!needsSync || !log.isPending, "prepared writes must be synced before complete()")
        try guarded { () throws(StoreError) in
            for write in writes {
                guard let replica = replicas[write.partition] else { continue }
                replica.core.persisted(through: write.id)
                touched(replica)
            }
            writes.removeAll(keepingCapacity: true)
            needsSync = false
            syncedBatch = log.syncedBatch
            phase = .idle
            try apply()
            try releaseReads()
        }
        defer {
            answers.removeAll()
            notices.removeAll()
        }
        return CompletedTurn(answers: answers, notices: notices)
    }

    // MARK: Effects

    private func perform(_ effects: Effects, of replica: Replica) throws(StoreError) {
        for envelope in effects.messages where !replica.withholds(envelope) { outbox.add(envelope) }
        for notice in effects.notices { take(notice, of: replica) }
        if let write = effects.persist { try append(write, of: replica) }
        for request in effects.snapshots { outgoing.add(request, of: replica.partition) }
        if let batch = effects.committed {
            replica.applying = batch
            applyQueue.append(replica.partition)
        }
        try release(effects.reads, of: replica)
        for request in effects.logReads { try readLog(request, of: replica) }
    }

    private func take(_ notice: Notice, of replica: Replica) {
        notices.append(StoreNotice(partition: replica.partition, notice: notice))
        if case .configurationAdopted = notice { noteSilentMembers(of: replica) }
        guard case .steppedDown = notice else { return }
        outgoing.removeAll(of: replica.partition)
        replica.transferTicks = [:]
        // Committed entries are still applied and completed here. The next leader decides the rest.
        completeAsUnknown(replica.commands.removeAll(after: replica.core.committedIndex))
    }

    /// Appends a write as one batch, so that it is atomic across a crash. The hard state goes first, in case the write
    /// is too large for one batch.
    private func append(_ write: PersistRequest, of replica: Replica) throws(StoreError) {
        let partition = replica.partition
        if let snapshot = write.snapshot { try ingest(snapshot, of: replica) }
        var records: [LogRecord] = []
        records.reserveCapacity(3)
        if write.hardState != replica.writtenHardState { records.append(.hardState(partition, write.hardState)) }
        if let snapshot = write.snapshot { records.append(.install(partition, snapshot)) }
        if !write.entries.isEmpty { records.append(.entries(partition, write.entries)) }
        try callLog { () throws(LogError) in try log.append(records) }
        replica.writtenHardState = write.hardState
        prefetch(appended: write.entries, of: replica)
        writes.append((partition, write.id))
        needsSync = true
    }

    /// Completes the reads that were confirmed during the sync.
    func releaseReads() throws(StoreError) {
        for id in ready.ids {
            if let replica = replicas[id] { try release(replica.core.takeReadsOfLeader(), of: replica) }
        }
    }
}
