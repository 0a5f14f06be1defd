/// Membership changes (thesis 4): learners first, joint consensus for every change of the voters, one change at a time.
///
/// A change takes effect when its entry is applied. A leader proposes the next change only after applying the previous
/// one, and a replica does not campaign while it knows of a committed change that it has not applied. So the
/// configurations of a leader and of any possible successor are equal or adjacent, and adjacent configurations have
/// overlapping quorums.
extension RaftCore {
    /// The reason why a membership change was refused. A refused change never takes effect.
    public enum MembershipRefusal: Error, Hashable, Sendable {
        /// This replica is not the leader. Carries the leader, if known.
        case notLeader(NodeID?)
        /// A leadership transfer is in progress.
        case transferring(to: NodeID)
        /// An earlier change, or this leader's first entry, is not applied yet. Retry later.
        case pending(until: LogIndex)
        /// The change is invalid for the current configuration.
        case invalid(MembershipError)
    }

    /// Appends a configuration entry. The leader then leaves joint configurations and promotes learners automatically.
    public mutating func proposeMembership(_ change: MembershipChange) throws(MembershipRefusal) -> LogPosition {
        guard role == .leader else { throw .notLeader(leader) }
        if let transfer { throw .transferring(to: transfer.target) }
        guard mayProposeConfiguration else { throw .pending(until: configurationBarrier) }
        let next: Configuration
        do {
            next = try configuration.applying(change)
        } catch {
            throw .invalid(error)
        }
        wake()
        return propose(next)
    }

    private var mayProposeConfiguration: Bool { log.applied >= configurationBarrier && transfer == nil }

    private mutating func propose(_ configuration: Configuration) -> LogPosition {
        log.append(.configuration(configuration), term: term)
        configurationBarrier = log.lastIndex
        return log.last
    }

    /// Proposes leaving a joint configuration. Called whenever that may have become possible, so that a leader change
    /// or transfer only delays it.
    mutating func leaveJointConfiguration() {
        guard configuration.isJoint, mayProposeConfiguration else { return }
        _ = propose(configuration.leavingJoint())
    }

    /// Promotes automatic learners once all live ones have caught up. They are promoted together, so that a group grows
    /// from one voter to three without depending on a single new member in between. Unreachable learners are skipped
    /// only if the resulting number of voters is odd.
    mutating func promoteLearners() {
        guard !configuration.isJoint, mayProposeConfiguration else { return }
        var ready: [MembershipChange.Step] = []
        var isIncomplete = false
        for learner in configuration.learners where learner.promotion == .automatic {
            guard let peer = peerIndex(of: learner.id), peers[peer].isAlive else {
                isIncomplete = true
                continue
            }
            let lag = log.lastIndex.distance(from: peers[peer].match)
            guard peers[peer].isReplicating, lag <= options.promotionLagEntries else { return }
            ready.append(.promote(learner.id))
        }
        // An even number of voters needs a larger quorum without tolerating more failures, so wait for the rest.
        if isIncomplete, (configuration.voters.count + ready.count) % 2 == 0 { return }
        guard !ready.isEmpty, let next = try? configuration.applying(MembershipChange(ready)) else { return }
        _ = propose(next)
    }

    /// Makes a configuration current, after its entry was applied or it arrived in a snapshot.
    mutating func adopt(_ configuration: Configuration) {
        guard configuration != self.configuration else { return }
        let wasJoint = self.configuration.isJoint
        self.configuration = configuration
        // Persist the commit index. If the other disks are lost now, this replica must not restart with an obsolete
        // configuration and wait for them.
        if writtenCommit < log.applied { hasUnwrittenHardState = true }
        effects.notices.append(.configurationAdopted(configuration))
        guard role == .leader else { return }
        let members = configuration.members
        for peer in peers.indices where !members.contains(peers[peer].id) { sendFinalCommit(toPeer: peer) }
        peers.removeAll { !members.contains($0.id) }
        for member in members where member != id && peerIndex(of: member) == nil {
            peers.append(newPeer(member))
        }
        peers.sort { $0.id < $1.id }
        guard configuration.isVoter(id) else { return stepDownRemoved() }
        if let transfer, !configuration.isVoter(transfer.target) { abortTransfer() }
        settlement = nil
        if !configuration.isJoint { settleConfiguration(wasJoint: wasJoint) }
        // The new quorum may already be satisfied without the removed members.
        advanceCommit()
        confirmReads()
    }

    /// Appends a no-op after leaving a joint configuration. A replica that stores it also stores that the new
    /// configuration is committed. Once the no-op commits, a quorum can elect a leader without the removed members.
    /// Changes of learners need no such entry.
    private mutating func settleConfiguration(wasJoint: Bool) {
        if wasJoint {
            log.append(.noop, term: term)
            configurationBarrier = log.lastIndex
        }
        settlement = wasJoint ? log.lastIndex : log.applied
    }

    /// Emits `configurationSettled` once the removed members are no longer needed.
    mutating func noticeSettlement() {
        guard let settlement, log.applied >= settlement else { return }
        self.settlement = nil
        effects.notices.append(.configurationSettled(configuration))
    }

    /// Transfers leadership and steps down when the leader is no longer a voter, so that the group need not wait for an
    /// election timeout (4.2.2).
    private mutating func stepDownRemoved() {
        for peer in peers.indices { sendFinalCommit(toPeer: peer) }
        let voters = peers.filter { configuration.isVoter($0.id) }
        let healthy = voters.filter { !stalledMembers.contains($0.id) }
        let successor = (healthy.isEmpty ? voters : healthy).max { $0.match < $1.match }
        if let successor { send(CampaignNow(), to: successor.id) }
        stepDown(.removed)
    }

    /// Sends a final commit index, so that the peer can learn of the configuration change.
    private mutating func sendFinalCommit(toPeer peer: Int) {
        let index = peers[peer].isReplicating ? peers[peer].next.previous : peers[peer].match
        guard let term = log.term(at: index) else { return }
        let previous = LogPosition(term: term, index: index)
        send(AppendRequest(previous: previous, entries: [], commit: log.committed), to: peers[peer].id)
    }
}
