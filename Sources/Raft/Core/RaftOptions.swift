/// Timeouts and limits of a group. Times are in ticks, whose length the runtime chooses (typically 10 ms).
public struct RaftOptions: Hashable, Sendable {
    /// Ticks between a leader's heartbeats.
    public var heartbeatTicks = 5
    /// The same while a group is idle and waits for ``quiesceTicks`` to pass; nil for no difference. A multiple of
    /// ``heartbeatTicks``, so that all groups still share their messages.
    package var idleHeartbeatTicks: Int?
    /// The election timeout. A follower campaigns after a random one to two times this many ticks of silence. A leader
    /// steps down if it hears from no quorum for as long.
    public var electionTicks = 50
    /// The maximum delay before a refused early campaign is retried. The delay is random, from 1 to this many ticks.
    public var campaignRetryTicks = 3
    /// Whether a replica applies the entries that it knows to be committed before it campaigns, because it could not
    /// serve until then. A leadership transfer fails if that takes an election timeout. An election waits for as long,
    /// and then goes ahead, since no other replica may be able to win it.
    package var appliesBeforeCampaigning = false
    /// Idle ticks after which a leader quiesces its group; nil disables quiescence.
    public var quiesceTicks: Int?
    /// Whether a leader sends a new commit index immediately, in an empty append if necessary. Otherwise followers
    /// learn it from the next entries or heartbeat: they apply slightly later, but under light load a third of all
    /// messages is saved.
    public var announcesCommits = true
    /// Whether a round of heartbeats for reads goes only to the quorum that answered first last time, and to the other
    /// followers once it is late. That halves its messages.
    package var sendsReadRoundsToQuorum = false
    /// Whether leaders serve lease reads. If so, a broken connection never triggers an early campaign.
    public var usesLeases = false
    /// Maximum payload bytes per append. A larger entry is sent alone.
    public var maxMessageBytes = 512 << 10
    /// Maximum entries per append.
    public var maxMessageEntries = 1024
    /// Maximum unacknowledged appends per follower.
    public var maxInflightMessages = 64
    /// Maximum unacknowledged payload bytes per follower.
    public var maxInflightBytes = 4 << 20
    /// Maximum uncommitted payload bytes; further proposals are refused. One proposal is always admitted if nothing is
    /// uncommitted.
    public var maxUncommittedBytes = 16 << 20
    /// Maximum payload bytes of cached entries. Non-durable entries are never evicted; they are bounded by the leader's
    /// in-flight window on a follower, and by `maxUncommittedBytes` on the leader.
    public var entryCacheBytes = 4 << 20
    /// Maximum cached payload bytes of applied entries that no member is known to lack. Only a new leader may need them
    /// again. A low limit lets new entries reuse memory that is still in the CPU caches.
    public var spreadEntryBytes = 128 << 10
    /// Maximum payload bytes per batch of committed entries. A larger entry forms its own batch.
    public var maxApplyBytes = 1 << 20
    /// Maximum pending reads, both local and forwarded by followers.
    public var maxPendingReads = 10_000
    /// A learner counts as caught up if it lags by at most this many entries.
    public var promotionLagEntries = 256

    /// The defaults, meant for ticks of 10 ms.
    public init() {}

    /// A validation error: a field and the rule that it violates.
    public struct Invalid: Error, Hashable, Sendable, CustomStringConvertible {
        public let field: String
        public let rule: String

        public init(field: String, rule: String) {
            self.field = field
            self.rule = rule
        }

        public var description: String { "\(field) \(rule)" }
    }

    /// Throws for the first invalid field.
    public func validate() throws(Invalid) {
        func require(_ condition: Bool, _ field: String, _ rule: String) throws(Invalid) {
            if !condition { throw Invalid(field: field, rule: rule) }
        }
        try require(heartbeatTicks >= 1, "heartbeatTicks", "must be at least 1")
        try require(electionTicks > heartbeatTicks, "electionTicks", "must be greater than heartbeatTicks")
        try require(
            idleHeartbeatTicks.map { (1..<electionTicks).contains($0) && $0.isMultiple(of: heartbeatTicks) } ?? true,
            "idleHeartbeatTicks",
            "must be a multiple of heartbeatTicks below electionTicks, or nil"
        )
        try require(electionTicks <= 1_000_000, "electionTicks", "must be at most 1000000")
        try require(
            (1...electionTicks).contains(campaignRetryTicks),
            "campaignRetryTicks",
            "must be from 1 to electionTicks"
        )
        try require((quiesceTicks ?? 1) >= 1, "quiesceTicks", "must be at least 1, or nil")
        let limits = [
            ("maxMessageBytes", maxMessageBytes), ("maxMessageEntries", maxMessageEntries),
            ("maxInflightMessages", maxInflightMessages), ("maxInflightBytes", maxInflightBytes),
            ("maxUncommittedBytes", maxUncommittedBytes), ("maxApplyBytes", maxApplyBytes),
            ("maxPendingReads", maxPendingReads),
        ]
        for (field, value) in limits { try require(value >= 1, field, "must be at least 1") }
        try require(entryCacheBytes >= 0, "entryCacheBytes", "must not be negative")
        try require(spreadEntryBytes >= 0, "spreadEntryBytes", "must not be negative")
        try require(promotionLagEntries >= 0, "promotionLagEntries", "must not be negative")
    }
}
