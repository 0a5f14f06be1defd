import DequeModule
import Raft

/// Scheduling the application of committed entries. Leaders apply immediately, because clients are waiting. Busy
/// followers batch entries briefly, which lowers the cost per entry and delays fewer acknowledgements.
extension Store {
    /// The progress of one call of ``apply()``.
    private struct Pass {
        var bytes = 0
        /// The batches applied by followers, in order.
        var followers: [(replica: Replica, bytes: Int)] = []
    }

    /// Applies the queued batches, then entries committed since the turn began, until the step's byte budget is spent.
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
            // A large batch means that the follower is catching up.
            let isUpToDate = replica.applying == nil && 2 * bytes < options.raft.maxApplyBytes
            replica.nextApplication = isUpToDate ? now + options.followerApplyTicks : now
        }
    }

    /// Applies batches round-robin across replicas until the step's byte budget is spent.
    ///
    /// If the engine runs out of space, the rest of the batch is retried after a delay. Commands in the part that was
    /// already written complete with an unknown outcome.
    private func applyQueued(_ pass: inout Pass) throws(StoreError) {
        while pass.bytes < options.applyBytesPerTurn, let id = applyQueue.popFirst() {
            guard let replica = replicas[id] else { continue }
            if mayPostpone(replica) {
                postponed.insert(id)
                continue
            }
            // The log cannot be read during a sync.
            if phase == .prepared, replica.needsLog { return applyQueue.prepend(id) }
            if prefetchLog(of: replica) { continue }
            do throws(StoreError) {
                try applyNext(of: replica, &pass)
            } catch {
                guard case .stateMachine(_, .engine(.noSpace)) = error, replica.machine.matchesEngine else {
                    throw error
                }
                applyQueue.prepend(id)
                isEngineFull = true
                nextApplication = now + Self.applicationRetryTicks
                return
            }
            isEngineFull = false
            if replica.applying != nil, replica.prefetch.awaited == nil { applyQueue.append(id) }
            touched(replica)
        }
    }

    /// The delay before retrying a batch after the engine ran out of space, in ticks.
    private static var applicationRetryTicks: Int { 20 }

    private func applyNext(of replica: Replica, _ pass: inout Pass) throws(StoreError) {
        let replacedBefore = replica.machine.garbage.versionBytes
        let applied = try replica.applyNext(from: log, maxBytes: options.raft.maxApplyBytes, within: cacheOnly)
        if replica.machine.hasMissed { prefetch(unapplied: replica.nextEntries ?? [], of: replica) }
        prefetchNextCollection(of: replica)
        if replica.scan != nil { scanning.insert(replica.partition) }
        var bytes = replica.machine.garbage.versionBytes - replacedBefore
        for entry in applied.entries { bytes += max(1, entry.payload.sizeBytes) }
        if replica.machine.hasPaused { bytes = max(bytes, EntryApplier.maxBatchBytes) }
        pass.bytes += bytes
        // Followers usually have no pending commands.
        if !replica.commands.isEmpty { completeCommands(zip(applied.entries, applied.outcomes), of: replica) }
        if replica.core.role == .follower { pass.followers.append((replica, bytes)) }
    }

    // MARK: Postponing

    private func mayPostpone(_ replica: Replica) -> Bool {
        if lacksWriteBuffers(for: replica.partition) { return true }
        return now < replica.nextApplication && replica.core.role == .follower && replica.reads.isEmpty
            && replica.commands.isEmpty && !replica.core.isCampaignWaiting
    }

    /// Requeues a postponed replica once its entries can no longer be deferred.
    func resumeApplying(_ partition: PartitionID) {
        guard postponed.contains(partition), let replica = replicas[partition], !mayPostpone(replica) else { return }
        postponed.remove(partition)
        applyQueue.append(partition)
    }

    /// Removes a replica from the apply queue and the postponed set.
    func stopApplying(_ partition: PartitionID) {
        replicas[partition]?.prefetch.awaited = nil
        postponed.remove(partition)
        applyQueue.removeAll { $0 == partition }
    }
}
