import DequeModule

/// One replica of a Raft group, as a deterministic state machine: events in, effects out. It has no threads, clock,
/// disk, sockets or randomness of its own, so the same events always produce the same state.
///
/// **The runtime's contract.**
///
/// 1. Feed any number of events, then call ``takeEffects(into:)``. Events are ``step(_:)`` for messages, ``tick()`` for
///    time, ``propose(_:)`` and similar for clients, and the completions below. Events that are fed together share
///    appends, writes and read rounds.
/// 2. Perform the effects. Messages may be sent immediately; the core holds back those that depend on a write. Perform
///    writes in order, each atomically, and call ``persisted(through:)`` once they are durable. A failed write must
///    terminate the process: the core cannot continue on an unreliable disk.
/// 3. Apply committed entries one batch at a time, and report each with ``applied(through:)``. The state machine stores
///    its last applied index and the configuration at that index together with its data. Installing a snapshot drops
///    the rest of the outstanding batch. Committed entries and reads may be taken at any time, ahead of the other
///    effects.
/// 4. After a crash, start with a new seed and a ``RestoredState`` that includes everything reported as durable.
/// 5. Deliver an ``InstallSnapshot`` only after its bytes have been received and verified.
/// 6. Call ``compact(through:)`` before discarding entries. Destroy the replicas of removed members only after
///    ``Notice/configurationSettled(_:)``.
/// 7. If groups may quiesce, report node liveness with ``nodeSilent(_:)`` and ``nodeReturned(_:)``. Call the latter
///    before delivering any new message from that node.
///
/// Senders are trusted to be replicas and to have the identity that their authenticated connection claims. Their
/// messages are not trusted to be correct, timely or ordered.
///
/// Violating the contract traps. Messages never trap: invalid ones are counted in ``rejections`` and change nothing.
///
/// The protocol is implemented in `RaftCore+Election`, `+Replication`, `+Following`, `+Membership`, `+Reads`,
/// `+Transfer`, `+Snapshots`, `+Persistence`, `+Quiescence` and `+Takeover`.
public struct RaftCore: Sendable {
    public let id: NodeID
    /// The Raft group of this replica.
    public let partition: PartitionID
    public let options: RaftOptions

    /// A replica's role (figure 3.3; for pre-candidates see 9.6).
    public enum Role: Hashable, Sendable {
        case follower
        case preCandidate
        case candidate
        case leader
    }

    public internal(set) var role = Role.follower
    public internal(set) var term: Term
    /// The candidate that this replica voted for in the current term.
    public internal(set) var vote: NodeID?
    /// The leader of the current term, if known. May be this replica.
    public internal(set) var leader: NodeID?
    /// The configuration in effect on this replica.
    public internal(set) var configuration: Configuration
    /// True while the group is quiesced. Ticks then do nothing, and the runtime may skip them.
    public internal(set) var isQuiet = false
    /// The number of rejected messages, by reason.
    public internal(set) var rejections = RejectionCounts()

    var log: RaftLog
    /// The index of the last entry, durable or not.
    package var lastIndex: LogIndex { log.lastIndex }
    var random: SeededGenerator

    // Pending output and the writes that it waits for. See `RaftCore+Persistence`.
    var effects = Effects()
    var writes = PendingWrites()
    var held: Deque<HeldEnvelope> = []
    /// Whether the hard state has changed since the last write in a way that must be persisted: the term, the vote, or
    /// the commitment of a configuration.
    var hasUnwrittenHardState = false
    /// The commit index that the last write contains.
    var writtenCommit: LogIndex
    /// A snapshot that the next write installs.
    var unwrittenSnapshot: SnapshotMetadata?
    /// The write that installs the last accepted snapshot, until it is durable.
    var installing: PersistID?

    // Elections.
    var votes = VoteTally()
    /// The write that makes this candidate's own vote durable.
    var ownVote: PersistID?
    var ticksSinceLeader = 0
    var ticksUntilCampaign = 0
    /// Remaining ticks during which refused campaigns are retried quickly, because the leader appears to have died.
    var earlyCampaignTicks = 0
    /// Set by a runtime whose disk is slow for all of its groups. The replica then defers its campaign in an election,
    /// as if it were behind.
    package var isRuntimeBusy = false
    /// Remaining ticks for which a campaign may be deferred. Nil unless this replica has deferred one since it entered
    /// the term or last heard from a leader.
    var deferralTicks: Int?
    /// Whether this replica accepts campaigns against its leader, which appears to have died.
    var isStickinessLifted = false
    /// Remaining ticks during which this replica grants no vote in any term, because a leader may hold a lease from it.
    /// Also set at startup, since a lease may have been granted before the restart.
    var leaseGuardTicks = 0
    /// Remaining ticks during which a deferred ``CampaignNow`` is still honored.
    var takeOverTicks = 0
    /// The last term in which ``CampaignNow`` was received. Repeats within a term do not extend `takeOverTicks`.
    var takeOverTerm = Term.zero
    /// Nodes that the runtime has reported as silent and not yet as returned.
    var silentNodes: [NodeID] = []

    // Leadership. Empty and zero while another replica leads.
    /// The progress of the other members, sorted by ID.
    var peers: [Progress] = []
    var reads = ReadQueue()
    var transfer: LeadershipTransfer?
    /// The members that the runtime believes cannot serve. A leader that is removed chooses them last as its successor.
    package var stalledMembers: [NodeID] = []
    /// No configuration change is proposed until this index is applied. This allows one change at a time, and none
    /// before the leader knows its predecessors' commits.
    var configurationBarrier = LogIndex.zero
    /// The index of the entry that propagates the commitment of the current configuration; nil once it is applied.
    var settlement: LogIndex?
    var ticksSinceHeartbeat = 0
    var ticksSinceQuorumCheck = 0
    var idleTicks = 0
    /// The end of the log when `idleTicks` began to count.
    var idleSince = LogIndex.zero

    // Reads of this replica's own clients.
    var forwardedReads: ForwardedReads
    var confirmedReads = ConfirmedReads()

    /// Creates a follower from the state on disk.
    ///
    /// - Parameters:
    ///   - options: Must be valid.
    ///   - state: Must be consistent.
    ///   - seed: Determines timeouts and read IDs. Must be different at each start.
    public init(id: NodeID, partition: PartitionID, options: RaftOptions, restoring state: RestoredState, seed: UInt64)
    {
        do {
            try options.validate()
        } catch {
            preconditionFailure("options must be valid: \(error)")
        }
        do {
            try state.validate()
        } catch {
            preconditionFailure("a replica must not start from an inconsistent state: \(error)")
        }
        self.id = id
        self.partition = partition
        self.options = options
        term = state.hardState.term
        vote = state.hardState.vote
        writtenCommit = state.hardState.commit
        configuration = state.configuration
        log = RaftLog(restoring: state)
        random = SeededGenerator(seed: seed)
        leaseGuardTicks = options.usesLeases ? options.electionTicks : 0
        forwardedReads = ForwardedReads(incarnation: random.next())
        resetCampaignTimer()
    }

    // MARK: Events

    /// Advances time by one tick.
    public mutating func tick() {
        if isQuiet { return }
        if role == .leader { tickAsLeader() } else { tickAsFollower() }
    }

    /// Advances time by one tick, aligning heartbeats with those of the node's other groups.
    ///
    /// - Parameter nodeTicks: The node's tick count.
    /// - Returns: Whether there may be effects. If false, and no other event was fed since effects were last taken, the
    ///   runtime can skip taking them.
    public mutating func tick(inStepWith nodeTicks: Int) -> Bool {
        tick()
        if nodeTicks % heartbeatTicks == 0 { hastenHeartbeat() }
        return needsWrite || !effects.isEmpty
    }

    /// Whether so many ticks can be delivered together without delaying an election or a leadership transfer.
    package func mayBatch(ticks: Int) -> Bool {
        role == .leader ? transfer == nil && reads.isEmpty : leader != nil && ticksUntilCampaign > ticks
    }

    /// Processes a message. Messages may be lost, duplicated, delayed or reordered, and may come from any node.
    public mutating func step(_ envelope: Envelope) {
        guard envelope.partition == partition else { return reject(.otherPartition) }
        guard envelope.to == id, envelope.from != id else { return reject(.otherReplica) }
        guard envelope.isPlausible else { return reject(.impossibleFields) }
        if case .preVoteRequest(let request) = envelope.message {
            return handlePreVoteRequest(request, from: envelope.from)
        }
        if envelope.term < term {
            // A voter with a stale term may grant a pre-vote; it enters the new term with the real vote.
            if case .preVoteReply(let reply) = envelope.message {
                return handlePreVoteReply(reply, from: envelope.from)
            }
            return handleStale(envelope)
        }
        if case .voteRequest(let request) = envelope.message, !request.isTransfer,
            leaseGuardTicks > 0 || (envelope.term > term && protectsLeader(from: envelope.from))
        {
            return reject(.outOfPlace)
        }
        if envelope.term > term {
            becomeFollower(term: envelope.term, leader: nil)
        }
        dispatch(envelope)
    }

    private mutating func dispatch(_ envelope: Envelope) {
        let from = envelope.from
        switch envelope.message {
        case .preVoteRequest: preconditionFailure("pre-votes are asked for outside terms")
        case .preVoteReply(let reply): handlePreVoteReply(reply, from: from)
        case .voteRequest(let request): handleVoteRequest(request, from: from)
        case .voteReply(let reply): handleVoteReply(reply, from: from)
        case .append(let request): handleAppend(request, from: from)
        case .appended(let acknowledgement): handleAppended(acknowledgement, from: from)
        case .appendRejected(let rejection): handleAppendRejected(rejection, from: from)
        case .heartbeat(let heartbeat): handleHeartbeat(heartbeat, from: from)
        case .heartbeatReply(let reply): handleHeartbeatReply(reply, from: from)
        case .staleTerm: break  // Its term was already handled by `step`.
        case .installSnapshot(let install): handleInstallSnapshot(install, from: from)
        case .campaignNow: handleCampaignNow(from: from)
        case .readRequest(let request): handleReadRequest(request, from: from)
        case .readReply(let reply): handleReadReply(reply)
        case .quiesce(let quiesce): handleQuiesce(quiesce, from: from)
        case .wakeRequest: handleWakeRequest(from: from)
        }
    }

    /// Rejects a message from an earlier term. Leaders and candidates get a reply: otherwise a stale leader would
    /// continue forever, and a candidate would keep waiting.
    private mutating func handleStale(_ envelope: Envelope) {
        reject(.staleTerm)
        switch envelope.message {
        case .append, .heartbeat, .installSnapshot, .quiesce:
            send(StaleTermNotice(), to: envelope.from)
        case .voteRequest(let request):
            let known = log.lastCommitted(upTo: request.lastEntry.index)
            sendOnceDurable(VoteReply(isGranted: false, committed: known), to: envelope.from)
        default:
            break
        }
    }

    mutating func reject(_ reason: Rejection) { rejections.count(reason) }
}

/// The number of messages that a replica has rejected since it started, by reason.
public struct RejectionCounts: Hashable, Sendable {
    private var counts = [Int](repeating: 0, count: Rejection.allCases.count)

    public subscript(reason: Rejection) -> Int { counts[reason.rawValue] }

    mutating func count(_ reason: Rejection) { counts[reason.rawValue] += 1 }
}
