import Raft

/// Periodic work: ticks, keepalives and maintenance.
extension StoreLoop {
    /// - Parameter keepaliveTicks: Peers that were sent nothing for so long get a keepalive; nil for none.
    func tick(keepaliveTicks: Int?) {
        ticks += 1
        if upgrade.isBelowFloor { return tickBelowFloor() }
        store.tick()
        noteSilentPeers()
        if let keepaliveTicks { sendKeepalives(to: liveness.peers(sentNothingFor: keepaliveTicks)) }
        let heartbeats = store.takeHeartbeatsIfBusy()
        if !heartbeats.isEmpty { environment.network.send(heartbeats) }
        if ticks % maintenanceTicks == 0 { maintenanceIsDue = true }
        if isDraining, ticks % Self.drainTicks == 0 { handOver() }
        if ticks % Self.stallCheckTicks == 0 { handOverStalledPartitions() }
        continueExecutions()
        transactions.tick()
        expireRequests()
        pollAdminOperations()
        announceLeaderships()
        continuePlacement()
        continueRepartitioning()
        continueComparisons()
        continueSoftState()
        if ticks % options.reclaimTicks == 0 { continueReclaiming() }
        if ticks % Self.pressureTicks == 0 { publishPressure() }
        watchClocks()
        continueEnding()
        wake()
    }

    /// Keeps in touch with the peers and lets requests time out, but drives no replica.
    private func tickBelowFloor() {
        noteSilentPeers()
        // An older program gets no keepalive, so that it treats this node as one that is down.
        let due = liveness.peers(sentNothingFor: options.store.raft.heartbeatTicks)
        sendKeepalives(to: due.filter { !upgrade.isOutdated($0) })
        continueExecutions()
        transactions.tick()
        expireRequests()
        pollAdminOperations()
        awaitFloor()
        continueEnding()
        wake()
    }

    private func noteSilentPeers() {
        for node in liveness.tick() {
            unsettlePlacement()
            store.nodeSilent(node)
            knownLeaders.forget(node)
        }
    }

    private func sendKeepalives(to nodes: [NodeID]) {
        if nodes.isEmpty { return }
        for other in nodes { liveness.sent(to: other) }
        environment.network.send(nodes.map { .heartbeats(HeartbeatBundle(from: node, to: $0)) })
    }

    private static var pressureTicks: Int { 10 }

    private func publishPressure() {
        view.set(NodePressure(tightRanges: tightRanges, domainWrites: store.journal.domainWrites))
    }

    // MARK: Handing over

    /// The interval at which a draining node checks for leaderships, in ticks.
    private static var drainTicks: Int { 20 }

    /// Starts transferring the leaderships that match `isWanted`. Returns whether any transfer is in progress.
    @discardableResult
    func handOver(where isWanted: (RaftStatus) -> Bool = { _ in true }) -> Bool {
        var waits = false
        var leaderships = leaderships
        for partition in store.partitions {
            guard let status = store.status(of: partition), status.role == .leader else { continue }
            if status.transferTarget != nil {
                waits = true
                continue
            }
            guard isWanted(status), let successor = successor(in: partition, status, leaderships) else { continue }
            if (try? store.transferLeadership(of: partition, to: successor)) == nil { continue }
            leaderships[successor, default: 0] += 1
            waits = true
        }
        return waits
    }

    // MARK: Graceful shutdown

    /// Shuts down gracefully: refuses new requests, transfers leaderships, flushes the memtable and closes the log.
    /// Calls `completion` when done; a failure is reported through `onFailure` as usual.
    public func end(completion: @escaping () -> Void) {
        guard state != .over, ending == nil else { return }
        ending = Ending(lastTick: ticks + options.handOverTicks, completion: completion)
        handOver()
        wake()
    }

    private func continueEnding() {
        guard let ending else { return }
        if ending.isClosing {
            // The flush may take a while, during which this node can still be elected but serves no requests.
            handOver()
            return
        }
        // While the store waits for disk space it sends no messages, so it cannot transfer leadership.
        if ticks < ending.lastTick, !store.awaitsSpace, handOver() { return }
        self.ending?.isClosing = true
        flushEngine { [self] in
            betweenTurns.append(.close)
            wake()
        }
    }
}
