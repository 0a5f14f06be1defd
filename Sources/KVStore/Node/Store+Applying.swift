internal import DequeModule
internal import Raft

/// When committed entries are applied. Leaders do it at once, because clients wait for them. Busy followers collect entries for a
/// moment: a larger batch costs less for each entry, and their acknowledgements seldom wait behind one.
extension Store {
    /// What one call of ``apply()`` has done so far.
    private struct Pass {
        var bytes = 0
        /// The batches that followers have applied, in their order.
        var followers: [(replica: Replica, bytes: Int)] = []
    }

    /// Applies what is in the queue, then what was committed since the turn began, until this step's bytes are used up.
    func apply() throws(StoreError) {
        if applyQueue.isEmpty { isEngineFull = false }
        guard now >= nextApplication else { return }
        var pass = Pass()
        try applyQueued(&pass)
        if isEngineFull { return }
        for id in ready.ids {
            guard let replica = replicas[id], replica.applying == nil, let batch = replica.core.takeCommitted() else {
                continue
            }
            replica.applying = batch
            applyQueue.append(id)
        }
        try applyQueued(&pass)
        for (replica, bytes) in pass.followers {
            // After a large batch, it is catching up.
            let isUpToDate = replica.applying == nil && 2 * bytes < options.raft.maxApplyBytes
            replica.nextApplication = isUpToDate ? now + options.followerApplyTicks : now
        }
    }

    /// Applies batch after batch, the replicas taking turns, until this step's bytes are used up.
    ///
    /// Where the engine has no room for a batch, the rest of it is tried again after a while. Who waits for entries that were
    /// written already is told that nobody knows.
    private func applyQueued(_ pass: inout Pass) throws(StoreError) {
        while pass.bytes < options.applyBytesPerTurn, let id = applyQueue.popFirst() {
            guard let replica = replicas[id] else { continue }
            if mayPostpone(replica) {
                postponed.insert(id)
                continue
            }
            // The log cannot be read while it is synchronised.
            if phase == .prepared, replica.applying?.entries == nil { return applyQueue.prepend(id) }
            do throws(StoreError) {
                try applyNext(of: replica, &pass)
            } catch {
                guard case .stateMachine(_, .engine(.noSpace)) = error, replica.machine.isWhole else { throw error }
                applyQueue.prepend(id)
                isEngineFull = true
                nextApplication = now + Self.applicationRetryTicks
                return
            }
            isEngineFull = false
            if replica.applying != nil { applyQueue.append(id) }
            touched(replica)
        }
    }

    /// How long to wait before the engine is given again what it had no room for, in ticks.
    private static var applicationRetryTicks: Int { 20 }

    private func applyNext(of replica: Replica, _ pass: inout Pass) throws(StoreError) {
        let applied = try replica.applyNext(from: log, maxBytes: options.raft.maxApplyBytes)
        var bytes = 0
        for entry in applied.entries { bytes += max(1, entry.payload.sizeBytes) }
        pass.bytes += bytes
        // Nobody waits at those that follow.
        if !replica.commands.isEmpty { answer(zip(applied.entries, applied.outcomes), of: replica) }
        if replica.core.role == .follower { pass.followers.append((replica, bytes)) }
    }

    // MARK: Followers

    private func mayPostpone(_ replica: Replica) -> Bool {
        now < replica.nextApplication && replica.core.role == .follower && replica.reads.isEmpty
            && replica.commands.isEmpty
    }

    /// Puts a follower back into the queue if its entries may wait no longer.
    func resumeApplying(_ partition: PartitionID) {
        guard postponed.contains(partition), let replica = replicas[partition], !mayPostpone(replica) else { return }
        postponed.remove(partition)
        applyQueue.append(partition)
    }

    /// Forgets that a replica has entries to apply.
    func stopApplying(_ partition: PartitionID) {
        postponed.remove(partition)
        applyQueue.removeAll { $0 == partition }
    }
}
