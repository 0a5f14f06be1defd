public import Raft

/// Input to the store: messages, ticks and node liveness.
extension Store {
    /// Processes a message. Messages may be lost, duplicated, delayed, reordered or addressed to an unknown replica.
    public func receive(_ message: StoreMessage) {
        guard message.to == node, message.from != node else {
            drops.misaddressed += 1
            return
        }
        guard !awaitsSpace else {
            drops.shed += 1
            return
        }
        switch message {
        case .raft(let envelope): step(envelope)
        case .heartbeats(let bundle): for envelope in bundle.envelopes { step(envelope) }
        case .snapshot(let message): take(message)
        case .forwarded: drops.misaddressed += 1
        }
    }

    private func step(_ envelope: Envelope) {
        guard let replica = replica(envelope.to, of: envelope.partition) else { return }
        if room == .nothing, envelope.message.bringsData {
            drops.shed += 1
            return
        }
        if case .installSnapshot(let order) = envelope.message {
            install(order, in: envelope, by: replica)
        } else {
            replica.core.step(envelope)
        }
        touched(replica)
    }

    private func take(_ message: SnapshotMessage) {
        guard let replica = replica(message.to, of: message.partition) else { return }
        switch message.content {
        case .chunk where spaceToLead == .nothing: drops.shed += 1
        case .chunk(let bytes): take(bytes, in: message, by: replica)
        case .want, .done, .failed: handleResponse(message.content, in: message, by: replica)
        }
    }

    /// Returns the addressed replica, or counts a dropped message. Messages never create replicas: recreating a
    /// destroyed one would forget its votes and acknowledgements.
    func replica(_ id: NodeID, of partition: PartitionID) -> Replica? {
        if let replica = replicas[partition], replica.core.id == id { return replica }
        if tombstones.contains(partition) || id.generation < generations[partition] ?? 0 {
            drops.destroyed += 1
        } else if recovery.failures.contains(where: { $0.partition == partition }) {
            drops.notRunning += 1
        } else {
            drops.unknownPartition += 1
        }
        return nil
    }

    /// Advances time by one tick. Quiescent groups cost nothing.
    public func tick() {
        now += 1
        for id in awake.ids {
            guard let replica = replicas[id] else { continue }
            if replica.core.tick(inStepWith: now) { ready.insert(id) }
            // A group quiesces when its logs are equal, but a replica's lag must be observed until it has caught up.
            if replica.core.isQuiet, replica.core.appliedIndex >= replica.applicableIndex { awake.remove(id) }
        }
        readPool?.tick()
        for id in postponed.ids { resumeApplying(id) }
        expireReads()
        tickOutgoing()
        tickIncoming()
        if awaitsSpace { dropMessages() }
        if awaitsWriteBuffers { writeStallTicks += 1 }
    }

    /// Reports that nothing was received from a node, on any connection, for an election timeout.
    public func nodeSilent(_ other: NodeID) {
        if let index = silentNodes.firstIndex(where: { $0 >= other }) {
            if silentNodes[index] != other { silentNodes.insert(other, at: index) }
        } else {
            silentNodes.append(other)
        }
        forEachReplica { $0.nodeSilent(other) }
    }

    /// Reports that a node is reachable again or has restarted.
    public func nodeReturned(_ other: NodeID) {
        silentNodes.removeAll { $0 == other }
        returnTicks[other] = now
        forEachReplica { $0.nodeReturned(other) }
    }

    /// Reports that a connection closed unexpectedly, which suggests that the peer has crashed.
    public func connectionLost(to other: NodeID) { forEachReplica { $0.connectionLost(to: other) } }

    /// Proposes a membership change; see `RaftCore.proposeMembership`. The outcome is reported through notices.
    public func changeMembership(
        of partition: PartitionID,
        _ change: MembershipChange
    ) throws(RaftCore.MembershipRefusal) -> LogPosition {
        guard let replica = replicas[partition] else { throw .notLeader(nil) }
        defer { touched(replica) }
        return try replica.core.proposeMembership(change)
    }

    /// Starts a leadership transfer to a node; see `RaftCore.transferLeadership`.
    public func transferLeadership(of partition: PartitionID, to target: NodeID) throws(RaftCore.TransferRefusal) {
        guard let replica = replicas[partition] else { throw .notLeader(nil) }
        defer { touched(replica) }
        try replica.core.transferLeadership(to: replica.core.configuration.voter(on: target))
        replica.transferTicks[target] = now
    }

    private func forEachReplica(_ body: (Replica) -> Void) {
        for id in ids.ids {
            guard let replica = replicas[id] else { continue }
            body(replica)
            touched(replica)
        }
    }
}

extension Message {
    /// Whether accepting the message takes more than a few bytes of disk space. No-op entries are exempt, because a new
    /// leader cannot serve linearizable reads until its first entry commits.
    fileprivate var bringsData: Bool {
        switch self {
        case .append(let request): request.entries.contains { $0.payload.isCommand }
        case .installSnapshot: true
        default: false
        }
    }
}

extension EntryPayload {
    fileprivate var isCommand: Bool {
        if case .command = self { true } else { false }
    }
}
