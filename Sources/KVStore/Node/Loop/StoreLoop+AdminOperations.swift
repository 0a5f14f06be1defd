public import Raft

/// Administrative operations. Any node accepts one and forwards it to the node that can perform it.
///
///     operator ──▶ node ── NodeRequest ──▶ the leader, or the target node
///     operator ◀── node ◀── outcome ──────┘   on completion or timeout
extension StoreLoop {
    /// A pseudo partition id that addresses a request to the node itself. No real partition has this id.
    public static var nodeItself: PartitionID { PartitionID(0) }

    /// The extra time that a forwarding node waits beyond the operation's timeout, in ticks.
    private static var graceTicks: Int { 100 }

    /// Transfers a partition's leadership to `target`, or to the best candidate if `target` is nil.
    public func orderTransfer(
        of partition: PartitionID,
        to target: NodeID?,
        patienceTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        guard store.appliedPosition(of: partition) != nil || topology?.group(partition) != nil else {
            return reply(.notFound("there is no partition \(partition)"))
        }
        guard let leader = leader(of: partition) else { return reply(.noLeader) }
        if leader == node { return transfer(partition, to: target, timeoutTicks: patienceTicks, reply: reply) }
        order(leader, .handOver(partition, to: target), timeoutTicks: patienceTicks, reply: reply)
    }

    /// Starts or stops draining a node. A draining node transfers all its leaderships away and is given no new ones.
    public func orderDraining(
        _ isDraining: Bool,
        of other: NodeID,
        patienceTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        if other == node { return setDraining(isDraining, timeoutTicks: patienceTicks, reply: reply) }
        guard peers.contains(other) else { return reply(.notFound("there is no node \(other)")) }
        order(other, .setDraining(isDraining), timeoutTicks: patienceTicks, reply: reply)
    }

    func order(
        _ other: NodeID,
        _ request: NodeRequest,
        timeoutTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        guard !store.silentNodes.contains(other) else { return reply(.refused("node \(other) is unreachable")) }
        let timeout = timeoutTicks + Self.graceTicks
        ask(other, about: Self.nodeItself, request.encoded, patienceTicks: timeout) { response in
            guard case .outcome(let outcome)? = response.flatMap({ try? NodeResponse(encoded: $0) }) else {
                return reply(.unfinished)
            }
            reply(outcome)
        }
    }

    /// Serves a request addressed to the node itself.
    func serveNode(_ bytes: [UInt8], reply: @escaping ([UInt8]) -> Void) {
        // Requests from newer versions get no response, so the caller times out.
        guard let request = try? NodeRequest(encoded: bytes) else { return }
        let timeout = options.handOverTicks
        switch request {
        case .state:
            var state = ownState
            state.usage = ownUsage
            reply(NodeResponse.state(state).encoded)
        case .leading(let leader, let usage): learn(usage, of: leader, isComplete: false)
        case .topology(let topology):
            learn(topology)
            reply(NodeResponse.outcome(.done).encoded)
        case .survey(let partition): surveyReplica(of: partition) { reply($0?.encoded ?? []) }
        case .mergePage(let partition, let from):
            guard let page = mergePage(of: partition, from: from) else { return reply([]) }
            var bytes: [UInt8] = []
            page.encode(into: &bytes)
            bytes.appendNumber(store.machine(of: partition)?.facts.epoch ?? 0)
            page.timeline.append(asLaterField: RepartitionStep.timelineField, to: &bytes)
            reply(bytes)
        case .confirmClocks(let expected):
            confirmClocks(within: expected, timeoutTicks: timeout) { reply(NodeResponse.outcome($0).encoded) }
        case .stepTime(let floor):
            stepTime(past: floor, timeoutTicks: timeout) { reply(NodeResponse.outcome($0).encoded) }
        case .recovery(let step): serve(step, reply: reply)
        case .softState(let message):
            if softState?.state.merge(message) == true { reply(NodeResponse.outcome(.done).encoded) }
        case .handOver(let partition, let target):
            transfer(partition, to: target, timeoutTicks: timeout) { reply(NodeResponse.outcome($0).encoded) }
        case .setDraining(let isDraining):
            setDraining(isDraining, timeoutTicks: timeout) { reply(NodeResponse.outcome($0).encoded) }
        }
    }

    // MARK: Local execution

    private func transfer(
        _ partition: PartitionID,
        to wanted: NodeID?,
        timeoutTicks: Int,
        reply: @escaping (AdminOutcome) -> Void
    ) {
        guard let status = store.status(of: partition), status.role == .leader else { return reply(.noLeader) }
        if wanted == node { return reply(.done) }
        guard let target = wanted ?? successor(in: partition, status, leaderships) else {
            return reply(.refused("no other replica of partition \(partition) could lead"))
        }
        if store.silentNodes.contains(target) { return reply(.refused("node \(target) is unreachable")) }
        if state(of: target)?.isStalled == true {
            return reply(.refused("node \(target) is catching up, or waiting for its disk"))
        }
        do throws(RaftCore.TransferRefusal) {
            try transferLeadership(of: partition, to: target)
        } catch {
            return reply(.refused("node \(target) has no vote in partition \(partition)"))
        }
        adminOperations.append(
            AdminOperation(goal: .handedOver(partition, to: target), lastTick: ticks + timeoutTicks, reply: reply)
        )
    }

    private func setDraining(_ isDraining: Bool, timeoutTicks: Int, reply: @escaping (AdminOutcome) -> Void) {
        self.isDraining = isDraining
        guard isDraining else { return reply(.done) }
        handOver()
        wake()
        adminOperations.append(AdminOperation(goal: .drained, lastTick: ticks + timeoutTicks, reply: reply))
    }

    /// Completes the operations that have finished or timed out.
    func pollAdminOperations() {
        if adminOperations.isEmpty { return }
        let waiting = adminOperations
        adminOperations = []
        for order in waiting {
            if let outcome = outcome(of: order) {
                order.reply(outcome)
            } else if ticks >= order.lastTick {
                order.reply(.unfinished)
            } else {
                adminOperations.append(order)
            }
        }
    }

    func failAdminOperations() {
        let waiting = adminOperations
        adminOperations = []
        for order in waiting { order.reply(.unfinished) }
    }

    private func outcome(of operation: AdminOperation) -> AdminOutcome? {
        switch operation.goal {
        case .handedOver(let partition, let target):
            guard let status = store.status(of: partition) else { return .notFound("partition \(partition) is gone") }
            if status.role == .leader {
                return status.transferTarget == nil
                    ? .refused("node \(target) did not take over partition \(partition) in time") : nil
            }
            return status.leader == nil ? nil : .done
        case .drained:
            guard isDraining else { return .refused("draining was cancelled") }
            return store.partitions.contains { store.leader(of: $0) == node } ? nil : .done
        case .raised(let target):
            let isRecorded = upgrade.record.level >= target && operation.lost.allSatisfy(upgrade.record.lost.contains)
            return level >= target && isRecorded ? .done : nil
        }
    }
}

/// An administrative operation that is waiting to reach its goal.
struct AdminOperation {
    enum Goal {
        case handedOver(PartitionID, to: NodeID)
        case drained
        case raised(to: FeatureLevel)

        /// The target level of an upgrade.
        var level: FeatureLevel? { if case .raised(let level) = self { level } else { nil } }
    }

    let goal: Goal
    let lastTick: Int
    let reply: (AdminOutcome) -> Void
    /// The nodes that an upgrade declares gone for good.
    var lost: [NodeID] = []
}
