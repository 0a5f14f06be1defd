/// A leadership transfer in progress (3.10).
struct LeadershipTransfer: Hashable {
    let target: NodeID
    /// Ticks until the transfer is aborted.
    var ticksLeft: Int
    /// Whether the target has caught up and was sent ``CampaignNow``.
    var hasSentCampaignNow = false
}

/// Leadership transfer: proposals stop, the target catches up, receives ``CampaignNow`` and wins the election.
extension RaftCore {
    /// The reason why a leadership transfer was refused.
    public enum TransferRefusal: Error, Hashable, Sendable {
        /// This replica is not the leader. Carries the leader, if known.
        case notLeader(NodeID?)
        /// The target is already the leader.
        case alreadyLeader
        /// The target is not a voter.
        case notVoter(NodeID)
    }

    /// Starts a leadership transfer, replacing any transfer to another target. It ends with a `steppedDown` notice, or
    /// with `transferAborted` after an election timeout.
    public mutating func transferLeadership(to target: NodeID) throws(TransferRefusal) {
        guard role == .leader else { throw .notLeader(leader) }
        guard target != id else { throw .alreadyLeader }
        guard configuration.isVoter(target) else { throw .notVoter(target) }
        if let transfer {
            if transfer.target == target { return }
            abortTransfer()
        }
        wake()
        transfer = LeadershipTransfer(target: target, ticksLeft: options.electionTicks)
        continueTransfer()
    }

    /// Ends the leadership of a replica that cannot apply. A transfer would wait until a configuration change, or the
    /// term's first entry, is applied. In that case the leader steps down instead, so that its log cannot grow, but only
    /// once the target has the whole log and can therefore win.
    package mutating func resign(to target: NodeID) {
        guard role == .leader, let peer = peerIndex(of: target) else { return }
        if log.applied >= configurationBarrier {
            try? transferLeadership(to: target)
        } else if peers[peer].match == log.lastIndex {
            send(CampaignNow(), to: target)
            stepDown(.quorumLost)
        }
    }

    /// Sends ``CampaignNow`` once the target has the whole log, which it needs to win, and no pending configuration
    /// change can extend the log.
    ///
    /// The message may arrive at any time until the term ends, and the campaign bypasses leader stickiness. So a leader
    /// that has sent it must not serve lease reads again in that term.
    mutating func continueTransfer() {
        guard let transfer, !transfer.hasSentCampaignNow, let peer = peerIndex(of: transfer.target),
            peers[peer].match == log.lastIndex, log.applied >= configurationBarrier
        else { return }
        self.transfer?.hasSentCampaignNow = true
        send(CampaignNow(), to: transfer.target)
    }

    /// Resends ``CampaignNow``, which may have been lost since the target is still a follower.
    mutating func repeatTransfer(to follower: NodeID) {
        if let transfer, transfer.hasSentCampaignNow, transfer.target == follower { send(CampaignNow(), to: follower) }
    }

    mutating func tickTransfer() {
        guard let transfer else { return }
        self.transfer?.ticksLeft -= 1
        if transfer.ticksLeft <= 1 { abortTransfer() }
    }

    mutating func abortTransfer() {
        guard let transfer else { return }
        effects.notices.append(.transferAborted(transfer.target))
        self.transfer = nil
    }

    mutating func endTransfer() { transfer = nil }

    mutating func handleCampaignNow(from sender: NodeID) {
        guard role == .follower || role == .preCandidate, leader == nil || leader == sender else {
            return reject(.outOfPlace)
        }
        wake()
        if takeOverTerm != term {
            takeOverTerm = term
            takeOverTicks = options.electionTicks
        }
        if mayCampaign, !isBehind { campaignForVotes(isTransfer: true) }
    }

    /// Campaigns without a pre-vote at the leader's request. If entries must first be applied or a snapshot
    /// installed, the request remains valid for an election timeout.
    mutating func takeOverLeadership() {
        guard takeOverTicks > 0, role == .follower || role == .preCandidate, mayCampaign, !isBehind else { return }
        campaignForVotes(isTransfer: true)
    }
}
