import Raft

/// What a node keeps in memory about splits. A restart loses it, and the node begins its copy again.
struct Repartitioning {
    var copying: Copying?
    /// The children whose first state is durable here, and whose replicas have not been started yet.
    var copied: [PartitionID] = []
    /// The local replicas that had a handover at the last poll.
    var handingOver: [PartitionID] = []
    var hasRemovedLeftovers = false
    /// Whether a change of the records is in flight.
    var isWriting = false
    /// Whether an automatic split or merge is being measured or ordered.
    var isConsidering = false
    var nextMergeCheck = 0
    /// The tick until which a partition counts as too large to join its left neighbour. Its order has no effect.
    var tooLargeUntil: [PartitionID: Int] = [:]
    /// Rotates the choice among the nodes that have a partition.
    var lastHolder = 0
    /// Overrides `PlacementOptions.copyBytes` as the size of a page.
    var pageBytes: Int?

    /// The progress of a ``ChildCopy``.
    final class Copying {
        let parent: PartitionID
        let child: PartitionDescriptor
        let copy: ChildCopy
        let changes: ChangedRows
        var isWorking = false
        var hasAllRows = false
        var rounds = 0
        /// The parent's state after the split. It is kept, because the parent may release the rows before this node is
        /// done.
        var frozen: (handover: Handover, rows: any EngineSnapshot)?

        init(parent: PartitionID, child: PartitionDescriptor, copy: ChildCopy, changes: ChangedRows) {
            self.parent = parent
            self.child = child
            self.copy = copy
            self.changes = changes
        }

        /// Whether the last round would be short, or further ones would not make it shorter.
        func isReady(_ options: PlacementOptions) -> Bool {
            hasAllRows && (rounds >= Self.maxRounds || !isWorking && changes.count <= options.fewCopiedRows)
        }

        private static let maxRounds = 8
    }
}

extension PlacementOptions {
    /// The number of changed rows that are left to the last round of a copy. Each takes a read of a block.
    fileprivate var fewCopiedRows: Int { copyBytes / (4 << 10) }
}

/// Gives a new partition its first replicas: each node of a voter copies the rows from its own replica of the parent.
extension StoreLoop {
    /// Sets the size of the remaining pages of all copies. The simulator uses it to end a phase of very small pages.
    package func setCopyPageSize(bytes: Int) { repartitioning.pageBytes = bytes }

    func continueCopying(_ options: PlacementOptions) {
        guard let copying = repartitioning.copying else { return }
        if copying.frozen == nil { observeParent(of: copying) }
        guard repartitioning.copying === copying, !copying.isWorking else { return }
        let copy = copying.copy
        if !copying.hasAllRows {
            let maxBytes = repartitioning.pageBytes ?? options.copyBytes
            var isDone = false
            work(on: copying) { () throws(StateMachineError) in
                isDone = try callEngine { () throws(EngineError) in try copy.copyRows(maxBytes: maxBytes) }
            } then: {
                copying.hasAllRows = isDone
            }
        } else if let frozen = copying.frozen {
            let changed = copying.changes.take()
            work(on: copying) { () throws(StateMachineError) in
                try callEngine { () throws(EngineError) in try copy.copy(changed, from: frozen.rows) }
                try copy.finish(frozen.handover)
            } then: { [unowned self] in
                repartitioning.copying = nil
                repartitioning.copied.append(copying.child.id)
            }
        } else if copying.changes.count > options.fewCopiedRows, let rows = try? engine.snapshot() {
            // Not the engine itself, from which the parent may release the rows during the round.
            let changed = copying.changes.take()
            work(on: copying) { () throws(StateMachineError) in
                try callEngine { () throws(EngineError) in try copy.copy(changed, from: rows) }
            } then: {
                copying.rounds += 1
            }
        }
    }

    /// Notices the split, or that the record of changes has a gap, as it has after a snapshot was installed.
    private func observeParent(of copying: Repartitioning.Copying) {
        let machine = store.machine(of: copying.parent)
        if let machine, machine.changedRows === copying.changes {
            if machine.facts.epoch < copying.child.epoch { return }
            if let handover = machine.facts.handover, handover.child == copying.child, handover.nodes.contains(node),
                let rows = try? engine.snapshot()
            {
                machine.changedRows = nil
                copying.frozen = (handover, rows)
                return
            }
        }
        if !copying.isWorking { abandonCopy() }
    }

    func abandonCopy() {
        guard let copying = repartitioning.copying else { return }
        store.machine(of: copying.parent)?.changedRows = nil
        repartitioning.copying = nil
        repartitioning.hasRemovedLeftovers = false
    }

    private func work(
        on copying: Repartitioning.Copying,
        _ body: @escaping () throws(StateMachineError) -> Void,
        then completion: @escaping () -> Void
    ) {
        copying.isWorking = true
        var failure: StateMachineError?
        environment.executor.perform(on: .engine) {
            do throws(StateMachineError) { try body() } catch { failure = error }
        } completion: { [self] in
            copying.isWorking = false
            guard state != .over, repartitioning.copying === copying else { return }
            switch failure {
            case nil:
                completion()
                if let options = options.placement { continueCopying(options) }
            case .engine(.noSpace)?:
                abandonCopy()
                shedWrites(min(store.room, .little))
            case let error?: fail(.stateMachine(copying.child.id, error))
            }
        }
    }

    // MARK: Beginning

    /// Begins to copy for a split that has been ordered or applied, if this node is to have one of the first replicas.
    func beginCopy(_ topology: Topology) {
        guard repartitioning.copying == nil, !store.shedsWrites else { return }
        for parent in store.partitions {
            guard let machine = store.machine(of: parent), let child = child(of: machine, topology),
                !repartitioning.copied.contains(child.id), mayStart(child.id, topology)
            else { continue }
            do throws(EngineError) {
                let changes = ChangedRows(in: child.range, of: machine.keys)
                let copy = try ChildCopy(of: child, from: machine.keys, in: engine)
                machine.changedRows = changes
                repartitioning.copying = .init(parent: parent, child: child, copy: copy, changes: changes)
            } catch {
                readFailed(.engine(error), of: parent)
            }
            return
        }
    }

    private func child(of machine: StateMachine, _ topology: Topology) -> PartitionDescriptor? {
        if let handover = machine.facts.handover { return handover.nodes.contains(node) ? handover.child : nil }
        guard let change = topology.change, change.kind == .split, change.whole == machine.facts.descriptor,
            machine.state.configuration.voters.contains(where: { $0.node == node })
        else { return nil }
        return change.right
    }

    /// Whether a child's first replica may yet be started here. If not, its prefix may be in use and must be left alone.
    private func mayStart(_ child: PartitionID, _ topology: Topology) -> Bool {
        let id = NodeID(node: node, generation: Handover.generation)
        guard store.generations[child] == nil, membership?.file.doubts(id, of: child) != true else { return false }
        guard let group = topology.group(child) else { return !topology.hasHad(child) }
        return group.members.contains { $0.id == id && $0.goal != .absent }
    }

    /// Deletes the copies that will not become replicas, including those that a crash has interrupted.
    func removeLeftovers(_ topology: Topology) {
        let unwanted = repartitioning.copied.filter { !mayStart($0, topology) }
        repartitioning.copied.removeAll(where: unwanted.contains)
        if !unwanted.isEmpty { repartitioning.hasRemovedLeftovers = false }
        guard !repartitioning.hasRemovedLeftovers, repartitioning.copying == nil, !store.shedsWrites else { return }
        repartitioning.hasRemovedLeftovers = true
        let last = topology.partitionChanges.lastID.rawValue
        for id in (0..<last).map({ PartitionID($0 + 1) }) where !repartitioning.copied.contains(id) {
            attempt { () throws(StoreError) in try store.removeUnusedCopy(of: id) }
        }
    }

    // MARK: Starting the replica

    /// Whether a recorded replica must wait for its rows instead of beginning empty.
    ///
    /// A majority of a child's first replicas could otherwise all be empty, and nobody would have a snapshot for them.
    /// Once the child has committed an entry, its leader has one.
    func awaitsRows(_ id: NodeID, of partition: PartitionID) -> Bool {
        if repartitioning.copying?.child.id == partition { return true }
        guard id.generation == Handover.generation, !repartitioning.copied.contains(partition) else { return false }
        if let change = topology?.change, change.kind == .split, change.right.id == partition { return true }
        return store.partitions.contains { store.machine(of: $0)?.facts.handover?.child.id == partition }
    }

    /// Creates a recorded replica, from the copied rows if it is one of a child's first.
    func add(_ replica: ReplicaName, initial configuration: Configuration) throws(StoreError) {
        guard !awaitsRows(replica.id, of: replica.partition) else { return }
        if replica.id.generation == Handover.generation, repartitioning.copied.contains(replica.partition) {
            try store.start(copied: replica.partition)
        } else {
            try store.add(replica, initial: configuration)
        }
    }

    /// Has the engine free the space of released rows, which it would otherwise do only as more data is written.
    func reclaimReleasedRows() {
        let before = repartitioning.handingOver
        repartitioning.handingOver = store.partitions.filter { store.machine(of: $0)?.facts.handover != nil }
        for parent in before where !repartitioning.handingOver.contains(parent) {
            flushEngine { [self] in if !isEnding { reclaimReleasedRows(of: parent) } }
        }
    }

    /// The compaction rewrites all that the parent has kept, which a few released rows are not worth.
    private func reclaimReleasedRows(of parent: PartitionID) {
        let keys = PartitionKeys(parent)
        let kept = store.diskLevel < .tight ? store.machine(of: parent)?.facts.descriptor?.range : nil
        var isWorthIt = true
        environment.executor.perform(on: .reader) { [engine] in
            guard let kept, let total = try? engine.fileBytes(in: keys.range) else { return }
            isWorthIt = 4 * PartitionSurvey.fileBytes(kept, keys, engine) <= 3 * total
        } completion: { [self] in
            if isWorthIt, !isEnding { try? engine.reclaim(keys.range) }
        }
    }
}
