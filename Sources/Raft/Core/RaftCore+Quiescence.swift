/// Quiescence of idle groups. A quiesced replica needs no ticks and sends no heartbeats. Leader liveness comes from the
/// store's node-level heartbeats, which all groups share.
///
/// This does not slow down failover: ``nodeSilent(_:)`` and ``connectionLost(to:)`` wake a dead node's followers with
/// their timeout already expired. Any message, proposal or read also wakes a replica.
extension RaftCore {
    /// Quiesces the group if it is idle and all followers have caught up, and returns whether it did. Followers on
    /// silent nodes are ignored; ``nodeReturned(_:)`` wakes the group for them.
    mutating func quiesceWhenIdle() -> Bool {
        guard let quiesceTicks = options.quiesceTicks else { return false }
        if log.lastIndex != idleSince || !isIdle {
            idleSince = log.lastIndex
            idleTicks = 0
            return false
        }
        idleTicks += 1
        guard idleTicks >= quiesceTicks else { return false }
        for peer in peers { send(Quiesce(lastEntry: log.last), to: peer.id) }
        sleep()
        return true
    }

    private var isIdle: Bool {
        let end = log.lastIndex
        guard log.applied == end, log.durable == end, log.last.term == term, reads.isEmpty, transfer == nil,
            !configuration.isJoint
        else { return false }
        guard configuration.isQuorum(where: { voter in voter == id || isAwake(voter) }) else { return false }
        return peers.allSatisfy { peer in
            peer.isSilent
                || !awaitsPromotion(peer.id) && (peer.isReplicating && peer.match == end && peer.sentCommit == end)
        }
    }

    private func awaitsPromotion(_ member: NodeID) -> Bool {
        configuration.learners.contains { $0.id == member && $0.promotion == .automatic }
    }

    private func isAwake(_ voter: NodeID) -> Bool { peerIndex(of: voter).map { !peers[$0].isSilent } ?? false }

    /// Reports that `node` is reachable again or has restarted. A quiesced leader wakes to catch up its replica.
    public mutating func nodeReturned(_ node: NodeID) {
        silentNodes.removeAll { $0 == node }
        // A restarted leader has lost its leadership, so its followers must wake.
        if leader == node { wake() }
        guard let peer = peerIndex(of: node) else { return }
        peers[peer].isSilent = false
        wake()
    }

    mutating func handleQuiesce(_ quiesce: Quiesce, from sender: NodeID) {
        guard hears(sender) else { return }
        // The message may be stale: it may predate missed entries, or come from a node that has since died.
        guard log.last == quiesce.lastEntry, !silentNodes.contains(sender) else {
            wake()
            return send(WakeRequest(), to: sender)
        }
        log.commit(through: quiesce.lastEntry.index)
        sleep()
    }

    mutating func handleWakeRequest(from follower: NodeID) {
        if activePeer(follower) != nil { wake() }
    }

    /// Wakes a leader whose runtime is stalled and cannot take effects. Returns heartbeats for the followers if they may
    /// be asleep: their timers must run, or they would never replace it.
    package mutating func wakeStalled() -> [Envelope] {
        guard role == .leader else { return [] }
        wake()
        guard effects.notices.contains(.woke) else { return [] }
        return peers.map { peer in
            let heartbeat = Heartbeat(commit: min(peer.match, log.committed), readRound: .none)
            return Envelope(partition: partition, from: id, to: peer.id, term: term, message: heartbeat.asMessage)
        }
    }

    private mutating func sleep() {
        if isQuiet { return }
        isQuiet = true
        takeOverTicks = 0
        effects.notices.append(.quiesced)
    }

    /// Leaves quiescence, treating all peers as just heard from. A leader's heartbeat wakes the followers.
    mutating func wake() {
        guard isQuiet else { return }
        isQuiet = false
        effects.notices.append(.woke)
        ticksSinceLeader = 0
        resetCampaignTimer()
        guard role == .leader else { return }
        ticksSinceQuorumCheck = 0
        idleTicks = 0
        for peer in peers.indices { peers[peer].isRecentlyActive = true }
        broadcastHeartbeat()
    }
}
