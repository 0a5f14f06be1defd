/// Elections (3.4), with pre-vote and leader stickiness (9.6, 4.2.3), quorum checks (6.2), and early campaigns when the
/// leader's process appears to have died.
///
///     follower ──timeout───▶ pre-candidate ──quorum would vote──▶ candidate ──quorum votes──▶ leader
///        ▲                        │  leader heard, or refused          │ later term               │ quorum lost
///        └────────────────────────┴────────────────────────────────────┴──────────────────────────┘
extension RaftCore {
    // MARK: Time

    mutating func tickAsFollower() {
        ticksSinceLeader += 1
        if earlyCampaignTicks > 0 { earlyCampaignTicks -= 1 }
        if takeOverTicks > 0 { takeOverTicks -= 1 }
        if leaseGuardTicks > 0 { leaseGuardTicks -= 1 }
        if let ticks = deferralTicks, ticks > 0 { deferralTicks = ticks - 1 }
        ticksUntilCampaign -= 1
        guard ticksUntilCampaign <= 0 else { return }
        resetCampaignTimer()
        // The leader is lost, whether or not this replica may campaign.
        changeLeader(to: nil)
        if mayCampaign { preCampaign() } else { lookForLeader() }
    }

    /// Sends wake requests from a member that cannot campaign, typically a learner: the leader may have quiesced
    /// without it.
    private mutating func lookForLeader() {
        guard configuration.contains(id) else { return }
        for voter in otherVoters { send(WakeRequest(), to: voter) }
    }

    mutating func resetCampaignTimer() {
        ticksUntilCampaign = options.electionTicks + random.number(below: options.electionTicks)
    }

    /// Starts an election now, as if the election timeout had expired.
    public mutating func campaign() {
        guard role != .leader else { return }
        wake()
        preCampaign()
    }

    // MARK: Campaigning

    /// Whether this replica may campaign: it is a voter and has applied the latest configuration that it knows to be
    /// committed.
    var mayCampaign: Bool {
        configuration.isVoter(id) && !log.hasUnappliedConfiguration && installing == nil && unwrittenSnapshot == nil
    }

    /// Whether this replica should not lead yet; see ``RaftOptions/appliesBeforeCampaigning``.
    var isBehind: Bool { options.appliesBeforeCampaigning && log.applied < log.committed }

    /// Whether a campaign is waiting for committed entries, which the runtime should then apply without delay.
    package var isCampaignWaiting: Bool { isBehind && (deferralTicks != nil || takeOverTicks > 0) }

    /// Begins a deferred campaign as soon as the replica has caught up.
    mutating func resumeDeferredCampaign() {
        guard deferralTicks != nil, role == .follower, !isBehind, !isRuntimeBusy else { return }
        resetCampaignTimer()
        preCampaign()
    }

    private mutating func preCampaign() {
        guard mayCampaign, leaseGuardTicks == 0, !awaitsTakeover else { return }
        if isBehind || isRuntimeBusy, deferralTicks != 0 {
            ticksUntilCampaign = deferralTicks ?? options.electionTicks
            deferralTicks = ticksUntilCampaign
            return
        }
        role = .preCandidate
        changeLeader(to: nil)
        votes = VoteTally()
        votes.record(id, isGranted: true)
        // Retry soon, in case a request or its reply is lost.
        if earlyCampaignTicks > 0 { ticksUntilCampaign = 2 * options.campaignRetryTicks }
        let request = PreVoteRequest(
            prospectiveTerm: term.next,
            lastEntry: log.last,
            committed: log.lastCommitted
        )
        for voter in otherVoters { send(request, to: voter) }
        countVotes()
    }

    mutating func campaignForVotes(isTransfer: Bool) {
        guard mayCampaign, term < .max else { return }
        wake()
        enter(term.next)
        vote = id
        role = .candidate
        changeLeader(to: nil)
        votes = VoteTally()
        ownVote = newestWrite
        resetCampaignTimer()
        if earlyCampaignTicks > 0 { ticksUntilCampaign /= 2 }
        takeOverTicks = 0
        let request = VoteRequest(lastEntry: log.last, isTransfer: isTransfer, committed: log.lastCommitted)
        for voter in otherVoters { sendOnceDurable(request, to: voter) }
    }

    private var otherVoters: [NodeID] { configuration.members.filter { $0 != id && configuration.isVoter($0) } }

    mutating func countOwnVote() {
        guard role == .candidate else { return }
        votes.record(id, isGranted: true)
        countVotes()
    }

    private mutating func countVotes() {
        switch (votes.result(in: configuration), role) {
        case (.won, .preCandidate): campaignForVotes(isTransfer: false)
        case (.won, .candidate): becomeLeader()
        case (.lost, _): becomeFollower(term: term, leader: nil)
        default: break
        }
    }

    // MARK: Voting

    /// Leader stickiness (4.2.3): a replica that hears from its leader rejects disruptive campaigns.
    func protectsLeader(from candidate: NodeID) -> Bool {
        if leaseGuardTicks > 0 { return true }
        guard let leader, leader != candidate, !isStickinessLifted else { return false }
        return role == .leader || isQuiet || ticksSinceLeader < options.electionTicks
    }

    /// A pre-vote changes neither this replica's term nor, if granted, the candidate's. It always gets a reply, so that
    /// a candidate with a stale term learns the current one and can campaign.
    mutating func handlePreVoteRequest(_ request: PreVoteRequest, from candidate: NodeID) {
        learnCommit(request.committed)
        let isGranted =
            request.prospectiveTerm > term && request.lastEntry >= log.last && !protectsLeader(from: candidate)
        send(
            PreVoteReply(
                prospectiveTerm: request.prospectiveTerm,
                isGranted: isGranted,
                committed: log.lastCommitted(upTo: request.lastEntry.index)
            ),
            to: candidate
        )
        if configuration.retired.contains(candidate) {
            // A removed replica cannot win, so do not wake the group.
            effects.notices.append(.retiredMemberHeard(candidate))
            return
        }
        wake()
        // The candidate has lost contact with the leader: send it a heartbeat now.
        if role == .leader, let peer = peerIndex(of: candidate) { sendHeartbeat(toPeer: peer) }
    }

    mutating func handlePreVoteReply(_ reply: PreVoteReply, from voter: NodeID) {
        learnCommit(reply.committed)
        guard role == .preCandidate, reply.prospectiveTerm == term.next else {
            // The reply's term or commit position may have ended this campaign. A replica that has already voted in
            // this term, for itself or another, waits for the outcome instead of retrying.
            if role == .follower, vote == nil { retryEarlyCampaign() }
            return reject(.outOfPlace)
        }
        guard configuration.isVoter(voter) else { return reject(.notAMember) }
        votes.record(voter, isGranted: reply.isGranted)
        countVotes()
        if !reply.isGranted { retryEarlyCampaign() }
    }

    /// Grants votes without checking the configuration: the candidate may know a newer one (4.2.2), in which a local
    /// learner is already a voter.
    mutating func handleVoteRequest(_ request: VoteRequest, from candidate: NodeID) {
        learnCommit(request.committed)
        let isFree = vote == candidate || (vote == nil && leader == nil)
        let isGranted = isFree && request.lastEntry >= log.last
        if isGranted {
            wake()
            if vote == nil {
                vote = candidate
                hasUnwrittenHardState = true
            }
            if role == .preCandidate { role = .follower }
            resetCampaignTimer()
        }
        let known = log.lastCommitted(upTo: request.lastEntry.index)
        sendOnceDurable(VoteReply(isGranted: isGranted, committed: known), to: candidate)
    }

    mutating func handleVoteReply(_ reply: VoteReply, from voter: NodeID) {
        learnCommit(reply.committed)
        guard role == .candidate else {
            if role == .follower, vote == nil { retryEarlyCampaign() }
            return reject(.outOfPlace)
        }
        guard configuration.isVoter(voter) else { return reject(.notAMember) }
        votes.record(voter, isGranted: reply.isGranted)
        countVotes()
        // Unlike after a refused pre-vote, retry only once the election is lost: other voters may still grant theirs.
        if role == .follower { retryEarlyCampaign() }
    }

    /// Advances the commit index to a position reported by any replica, if this log contains it. Abandons the campaign
    /// if that commits a configuration, which must be applied first.
    private mutating func learnCommit(_ position: LogPosition) {
        guard role != .leader, position.index > log.committed, log.contains(position) else { return }
        log.commit(through: position.index)
        if role != .follower, log.hasUnappliedConfiguration { becomeFollower(term: term, leader: nil) }
    }

    // MARK: Early campaigns

    /// Reports that the connection to `node` ended without a goodbye, so its process has probably died.
    ///
    /// If `node` is the leader, a follower lifts leader stickiness and campaigns early, staggered by its rank among the
    /// voters. If refused, it retries every few ticks for at most one election timeout. If only the connection broke,
    /// this is harmless: the other replicas still hear the leader and refuse the pre-vote. With leader leases there is
    /// no early campaign, because a broken connection does not prove that the leader is dead.
    public mutating func connectionLost(to node: NodeID) {
        if role == .leader {
            guard peerIndex(of: node) != nil else { return }
            peerUnreachable(node)
            return wake()
        }
        guard !options.usesLeases else { return }
        expectCampaign(against: node)
    }

    /// Reports that no group has heard from `node` for at least an election timeout. Quiesced groups do not tick and
    /// depend on this call. ``nodeReturned(_:)`` reverses it.
    public mutating func nodeSilent(_ node: NodeID) {
        if !silentNodes.contains(node) { silentNodes.append(node) }
        if let peer = peerIndex(of: node) {
            peers[peer].isSilent = true
            wake()
        } else {
            // Every lease has expired after an election timeout of silence.
            if leader == node { leaseGuardTicks = 0 }
            expectCampaign(against: node)
        }
    }

    private mutating func expectCampaign(against node: NodeID) {
        guard role == .follower, leader == node else { return }
        wake()
        suspectLeader()
        if ticksUntilCampaign == 0 {
            resetCampaignTimer()
            preCampaign()
        }
    }

    /// Lifts leader stickiness and schedules an early campaign: immediately for the first of the remaining voters,
    /// progressively later for the others.
    private mutating func suspectLeader() {
        isStickinessLifted = true
        earlyCampaignTicks = options.electionTicks
        let rank = configuration.members.filter { $0 != leader && configuration.isVoter($0) }.firstIndex(of: id) ?? 0
        ticksUntilCampaign = rank * options.campaignRetryTicks
    }

    mutating func retryEarlyCampaign() {
        guard earlyCampaignTicks > 0, role != .leader else { return }
        ticksUntilCampaign = min(ticksUntilCampaign, 1 + random.number(below: options.campaignRetryTicks))
    }

    // MARK: Changing roles

    /// Advances to a higher term and clears the vote.
    private mutating func enter(_ term: Term) {
        precondition(term > self.term, "terms never go back")
        self.term = term
        vote = nil
        hasUnwrittenHardState = true
        ownVote = nil
        takeOverTicks = 0
        deferralTicks = nil
    }

    /// Becomes a follower of `leader`, or of no known leader if nil.
    mutating func becomeFollower(term: Term, leader: NodeID?) {
        if role == .leader { endLeadership(.laterTerm) }
        if term > self.term { enter(term) }
        role = .follower
        votes = VoteTally()
        ownVote = nil
        if isQuiet {
            isQuiet = false
            effects.notices.append(.woke)
        }
        resetCampaignTimer()
        changeLeader(to: leader)
    }

    private mutating func becomeLeader() {
        precondition(role == .candidate && !isQuiet, "only a candidate that is awake becomes leader")
        role = .leader
        leaseGuardTicks = 0
        changeLeader(to: id)
        earlyCampaignTicks = 0
        ticksSinceHeartbeat = 0
        ticksSinceQuorumCheck = 0
        idleTicks = 0
        peers = configuration.members.filter { $0 != id }.map(newPeer)
        effects.notices.append(.becameLeader(term))
        log.append(.noop, term: term)
        configurationBarrier = log.lastIndex
        settlement = configuration.isJoint ? nil : log.lastIndex
    }

    /// Returns the initial replication progress for a member.
    func newPeer(_ id: NodeID) -> Progress {
        var peer = Progress(id: id, next: log.lastIndex.next)
        peer.isSilent = silentNodes.contains(id)
        return peer
    }

    /// Steps down within the current term.
    mutating func stepDown(_ reason: StepDownReason) {
        endLeadership(reason)
        becomeFollower(term: term, leader: nil)
    }

    private mutating func endLeadership(_ reason: StepDownReason) {
        precondition(role == .leader, "only a leader can stop leading")
        role = .follower
        effects.notices.append(.steppedDown(term, reason))
        peers.removeAll()
        settlement = nil
        endTransfer()
        failReads()
    }

    mutating func changeLeader(to leader: NodeID?) {
        isStickinessLifted = false
        guard leader != self.leader else { return }
        self.leader = leader
        effects.notices.append(.leaderChanged(leader))
        failForwardedReads()
    }

    /// Records contact with the leader. Called for every message that only the current term's leader sends. Returns
    /// false and counts a rejection if `sender` cannot be that leader.
    mutating func hears(_ sender: NodeID) -> Bool {
        guard role != .leader, leader == nil || leader == sender else {
            reject(.secondLeader)
            return false
        }
        if role != .follower { becomeFollower(term: term, leader: sender) }
        changeLeader(to: sender)
        ticksSinceLeader = 0
        earlyCampaignTicks = 0
        deferralTicks = nil
        resetCampaignTimer()
        if options.usesLeases { leaseGuardTicks = options.electionTicks }
        // The runtime reports a node's return before delivering its new messages, so this message is old.
        if silentNodes.contains(sender) { suspectLeader() }
        return true
    }
}
