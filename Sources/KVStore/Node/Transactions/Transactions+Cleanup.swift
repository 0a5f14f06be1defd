import Raft

/// Decides when a leader proposes its ``CleanupQueue``.
extension Transactions {
    /// How long a settlement waits for an entry to carry it.
    static var settlementDelayTicks: Int { 200 }

    /// Queues a resolution, so that those of one executor round share an entry. Returns false for any other step.
    func queuesResolution(_ step: TransactionCommand, _ number: UInt64, _ leadership: ServedPartition) -> Bool {
        guard case .resolve = step, let machine = loop.store.machine(of: leadership.partition),
            leadership.cleanup.add(step, for: number, in: machine)
        else { return false }
        if leadership.cleanup.isFull {
            proposeCleanup(leadership)
        } else if leadership.cleanup.resolutions.count == 1 {
            resolving.append(leadership)
            loop.environment.executor.enqueue { [weak handle = loop.handle] in
                handle?.loop?.transactions.proposeResolutions()
            }
        }
        return true
    }

    func proposeResolutions() {
        while let leadership = resolving.popLast() {
            if !leadership.cleanup.resolutions.isEmpty { proposeCleanup(leadership) }
        }
    }

    /// Queues a settlement. Returns false for any other request.
    func queuesSettlement(
        _ request: PartitionRequest,
        _ leadership: ServedPartition,
        _ contents: AppliedContents
    ) -> Bool {
        guard case .settle(let id, let primary) = request, contents.machine.facts.owns(primary)
        else { return false }
        if leadership.cleanup.settlements.isEmpty {
            if leadership.settlementTick == nil { awaitCarrier(leadership, ticks: Self.settlementDelayTicks) }
            leadership.settlementTick = loop.ticks + Self.settlementDelayTicks
        }
        leadership.cleanup.add(CleanupBatch.Settlement(id: id, primary: primary))
        if leadership.cleanup.isFull { proposeCleanup(leadership) }
        return true
    }

    private func awaitCarrier(_ leadership: ServedPartition, ticks: Int) {
        loop.later(after: loop.options.tick * ticks) { [unowned self] _ in
            if let due = leadership.settlementTick, due > loop.ticks, !leadership.isOver {
                return awaitCarrier(leadership, ticks: due - loop.ticks)
            }
            leadership.settlementTick = nil
            proposeCleanup(leadership)
        }
    }

    private func proposeCleanup(_ leadership: ServedPartition) {
        guard !leadership.isOver, !leadership.cleanup.isEmpty else { return }
        let (batch, numbers) = leadership.cleanup.takeBatch()
        // Each request then gets its own outcome or refusal.
        let proposeSingly = { [unowned self] in
            for (resolution, number) in zip(batch.resolutions, numbers) where !leadership.isOver {
                propose(Participant.Proposal(identity: nil, command: resolution.step), number, leadership)
            }
        }
        let requester = Requester<CommandResult>.caller { [unowned self] result in
            if case .decided(.conditionFailed, _, _) = result { return proposeSingly() }
            for number in numbers { decided(result, number, leadership) }
        }
        do {
            try loop.submit(encoded: try batch.encoded(), need: .upkeep, to: leadership.partition, for: requester)
        } catch {
            proposeSingly()
        }
    }
}
