import Raft

/// Garbage collection. Leaders propose the removal of expired versions and records, and settle transactions whose
/// coordinator crashed, so that their records can be removed too.
extension Transactions {
    /// Proposes the batches that are due on locally led partitions.
    func continueCollection() {
        guard clock.isSet else { return }
        recordHorizon.observe(clock.greatest, at: loop.environment.clock.now, retention: recordRetention)
        let visited = leaderships(includingQuiescent: loop.ticks % quiescentTicks == 0)
        for leadership in visited where leadership.partition != StoreLoop.metaPartition {
            guard let machine = loop.store.machine(of: leadership.partition) else { continue }
            completeTimeline(leadership, machine)
            leadership.collection.note(machine.garbage, options.collection)
            if needsSpace(leadership.partition) {
                leadership.collection.versions.hurry(toWait: options.collection.fullDiskWaitTicks)
            }
            if leadership.collection.versions.isDue(at: loop.ticks) { collect(.versions, leadership) }
            if leadership.collection.records.isDue(at: loop.ticks) { collect(.records, leadership) }
        }
    }

    /// The interval at which quiescent partitions are visited. They have waited twice as long for a batch already.
    private var quiescentTicks: Int { max(10, (loop.options.store.raft.quiesceTicks ?? 0) / 2) }

    private var recordRetention: Duration { options.collection.recordRetention }

    private func collect(_ scope: GarbageCollectionCursor.Scope, _ leadership: ServedPartition) {
        let partition = leadership.partition
        guard !leadership.isOver, let contents = contents(of: partition) else { return }
        if contents.machine.facts.isRepartitioning {
            return leadership.collection.failed(scope, options.collection, at: loop.ticks)
        }
        let now = clock.greatest
        let from = Self.cursor(of: scope, contents.machine.facts)
        let rows = leadership.collection.begin(scope, options.collection)
        if scope == .records { finishUnsettled(leadership, contents.machine, now, limit: rows) }
        guard let safePoint = loop.pinView?.safePoint(at: now, retention: retention(of: partition)) else {
            return leadership.collection.failed(scope, options.collection, at: loop.ticks)
        }
        let command = Command(
            id: loop.newCommandID(),
            mintedAt: .zero,
            transaction: .collect(
                safePoint: safePoint,
                records: recordHorizon.limit(at: loop.environment.clock.now, retention: recordRetention),
                from: from,
                limit: rows
            )
        )
        do throws(RequestRefusal) {
            try loop.submit(command, to: partition) { [unowned self] result in
                if leadership.isOver { return }
                guard case .decided(let outcome, let position, _) = result, outcome.step == .done,
                    let facts = self.contents(of: partition)?.machine.facts
                else { return leadership.collection.failed(scope, options.collection, at: loop.ticks) }
                counts.collections += 1
                leadership.collection.done(scope, options.collection, at: loop.ticks, index: position.index, facts)
            }
        } catch {
            leadership.collection.failed(scope, options.collection, at: loop.ticks)
        }
    }

    /// Returns where a pass continues. A stored cursor may have no scope, and then its key counts.
    private static func cursor(of scope: GarbageCollectionCursor.Scope, _ facts: PartitionMetadata) -> [UInt8] {
        let stored = (scope == .records ? facts.recordSweep : facts.sweep) ?? []
        let cursor = try? GarbageCollectionCursor(stored)
        return cursor?.scope == scope ? stored : GarbageCollectionCursor(key: cursor?.key ?? [], scope: scope).encoded
    }

    /// Deleted data is freed only after the retention, for which a full cluster cannot wait.
    private func retention(of partition: PartitionID) -> Duration {
        let usual = options.collection.retention
        return needsSpace(partition) ? min(usual, options.collection.fullDiskRetention) : usual
    }

    private func needsSpace(_ partition: PartitionID) -> Bool {
        loop.isTight(partition) || loop.store.lacksSpace(for: .data, in: partition)
            || loop.awaitsRecovery(in: partition)
    }

    // MARK: Unsettled records

    /// Scans a page of records for expired, committed transactions that their coordinator never settled, and resolves
    /// them again on every participant.
    private func finishUnsettled(_ leadership: ServedPartition, _ machine: StateMachine, _ now: Timestamp, limit: Int) {
        if leadership.isScanningUnsettled { return }
        leadership.isScanningUnsettled = true
        let from = leadership.settling.take() ?? GarbageCollectionCursor(key: [])
        loop.readPool.read(for: .maintenance) { [reader = machine.reader] () throws(StateMachineError) in
            try reader.unsettled(from: from, before: now, limit: limit)
        } completion: { [weak self] result in
            leadership.isScanningUnsettled = false
            guard let self, !leadership.isOver else { return }
            switch result {
            case .success(let page):
                leadership.settling = page.next
                for commit in page.found { finish(commit, of: leadership.partition) }
            case .failure(let error): loop.readFailed(error, of: leadership.partition)
            }
        }
    }

    private func finish(_ commit: UnsettledCommit, of home: PartitionID) {
        guard !commit.participants.isEmpty else { return settle(commit, at: home) }
        let lastTick = loop.ticks + options.owedTicks
        var missing = commit.participants.count
        for anchor in commit.participants {
            guard let partition = loop.routing.descriptor(of: anchor)?.id else { return }
            let request = PartitionRequest.resolve(commit.id, anchor: anchor, .committed(commit.timestamp))
            send(request, to: partition, until: lastTick) { [unowned self] response, _ in
                guard case .outcome(.done) = response else { return }
                missing -= 1
                if missing == 0 { settle(commit, at: home) }
            }
        }
    }

    private func settle(_ commit: UnsettledCommit, at home: PartitionID) {
        counts.resolutions += 1
        let lastTick = loop.ticks + options.owedTicks
        send(.settle(commit.id, primary: commit.primary), to: home, until: lastTick) { _, _ in }
    }
}

extension StoreLoop {
    /// The sum of ``PartitionCollection/backlog`` over the partitions that this node leads.
    package var collectionBacklog: Int { transactions.led.reduce(0) { $0 + $1.collection.backlog } }

    /// Changes later batches and passes. The simulator uses it to end a phase of continuous garbage collection.
    package func setCollectionOptions(_ options: GarbageCollectionOptions) { transactions.options.collection = options }
}
