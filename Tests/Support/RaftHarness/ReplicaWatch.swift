import Raft

/// Observations of one replica up to the previous event, used to check the next one.
struct ReplicaWatch {
    var commit = LogIndex.zero
    var term = Term.zero
    var role = RaftCore.Role.follower
    var lastWritten = LogIndex.zero
    var configuration = Configuration(voters: [])
    /// The most recently reported configuration.
    var adopted = Configuration(voters: [])
    var incarnation = 0
    var isQuiet = false

    /// Ticks since it heard its leader; nil when it owes that leader no protection: it was not heard since the start, or
    /// its process was said to have died.
    var ticksSinceLeader: Int?
    var ticksSinceStart = 0
    /// Nodes reported to it as silent.
    var silent: Set<NodeID> = []
    /// Pre-vote candidates since effects were last taken, and whether every request of theirs had to be rejected.
    var isRefused: [NodeID: Bool] = [:]
    /// Pre-vote requests since then that still need a response.
    var unanswered: [PreVote] = []
    /// Each voter's first response in this pre-vote round; nil if a new round may have begun.
    var preVotes: [NodeID: Bool]?
    /// Ticks that it has been a candidate for.
    var ticksAsCandidate = 0
    /// Ticks for which refused campaigns are tried again early, and those until the next one must have begun.
    var earlyTicks = 0
    var retryTicks: Int?

    /// Ticks that a leader has counted since its quorum was last beyond doubt, and the tick in which each member was
    /// heard last.
    var ticksLeading = 0
    var heard: [NodeID: Int] = [:]
    /// A transfer's target, and the leader's last index when it began.
    var transfer: (target: NodeID, end: LogIndex)?

    /// Waking counts as having just heard from every member.
    mutating func wake() {
        ticksSinceLeader = ticksSinceLeader.map { _ in 0 }
        trustQuorum()
    }

    /// Called when the leader's process is reported dead.
    mutating func expectEarlyCampaign(ticks: Int) {
        ticksSinceLeader = nil
        earlyTicks = ticks
    }

    mutating func trustQuorum() {
        ticksLeading = 0
        heard.removeAll()
    }
}

/// A pre-vote request.
struct PreVote: Hashable {
    let candidate: NodeID
    let term: Term
}

/// A replica as it was right before an event.
struct ReplicaState {
    let term: Term
    let vote: NodeID?
    let role: RaftCore.Role
    let leader: NodeID?
    let isQuiet: Bool
    let commit: LogIndex
    let isOnlyVoter: Bool

    init(_ core: RaftCore) {
        term = core.term
        vote = core.vote
        role = core.role
        leader = core.leader
        isQuiet = core.isQuiet
        commit = core.committedIndex
        let voters = core.configuration.voters
        isOnlyVoter = voters == [core.id] && [[], voters].contains(core.configuration.outgoingVoters)
    }
}
