/// A message between replicas of a group. Each case has its own payload type, so no field has more than one meaning.
public enum Message: Hashable, Sendable {
    case preVoteRequest(PreVoteRequest)
    case preVoteReply(PreVoteReply)
    case voteRequest(VoteRequest)
    case voteReply(VoteReply)
    case append(AppendRequest)
    case appended(AppendAcknowledgement)
    case appendRejected(AppendRejection)
    case heartbeat(Heartbeat)
    case heartbeatReply(HeartbeatReply)
    case staleTerm(StaleTermNotice)
    case installSnapshot(InstallSnapshot)
    case campaignNow(CampaignNow)
    case readRequest(ReadRequest)
    case readReply(ReadReply)
    case quiesce(Quiesce)
    case wakeRequest(WakeRequest)
}

/// A message with its addresses. `term` is always the sender's current term.
public struct Envelope: Hashable, Sendable {
    public let partition: PartitionID
    public let from: NodeID
    public let to: NodeID
    public let term: Term
    public let message: Message

    public init(partition: PartitionID, from: NodeID, to: NodeID, term: Term, message: Message) {
        self.partition = partition
        self.from = from
        self.to = to
        self.term = term
        self.message = message
    }
}

/// A payload that can be wrapped in its ``Message`` case.
protocol MessagePayload {
    var asMessage: Message { get }
}

/// A payload that may be sent immediately, because it guarantees nothing that a crash could invalidate.
protocol LeavesAtOnce: MessagePayload {}

/// A payload that makes a guarantee about this replica's durable state: a vote request (which implies the candidate's
/// own vote), a vote, or an append acknowledgement. It may be sent only once all earlier state is durable.
///
/// If a vote request were sent early, a crash could make the candidate lose its term *and* its log tail, campaign again
/// in the same term with a shorter log, and count a vote that was granted to the longer one.
protocol LeavesOnceDurable: MessagePayload {}
