public import Raft

/// The limits of a store. A request that exceeds one is refused and may be retried.
public struct StoreOptions: Sendable, Hashable {
    /// The Raft options of every group.
    public var raft = {
        var options = RaftOptions()
        options.announcesCommits = false
        return options
    }()
    /// The maximum number of pending commands across all replicas.
    public var maxPendingCommands = 100_000
    /// The maximum total size of pending commands.
    public var maxPendingCommandBytes = 64 << 20
    /// The maximum number of pending reads across all replicas.
    public var maxPendingReads = 100_000
    /// The timeout for a read, in ticks. Its request to the leader may have been lost.
    public var readTimeoutTicks = 100
    /// The budget of bytes applied per completion or advance of a turn: payloads, and the values that they replace. The
    /// batch that reaches the limit is still applied in full.
    public var applyBytesPerTurn = 4 << 20
    /// How long an up-to-date follower defers applying entries in order to batch them, in ticks. Entries are not
    /// deferred while a request waits for them. Stale reads lag by up to this much more.
    public var followerApplyTicks = 0
    /// How long a sync, a read or a committed entry may wait before a leader gives up its leadership, in ticks.
    package var stallTicks = 300
    /// The number of applied entries that a replica's log retains for lagging followers.
    public var keptEntries = 10_000
    /// If the retained entries of all replicas exceed this many bytes, flushed entries are no longer retained, and a
    /// lagging follower gets a snapshot.
    public var keptLogBytes = 1 << 30
    /// While the log is at most this size and the disk has space, entries are not copied out of old segments. Copying
    /// delays commits, and under load most of those entries are compacted soon anyway.
    public var toleratedLogBytes = 0
    /// The approximate size of a snapshot chunk, in bytes.
    public var snapshotChunkBytes = SnapshotLimits.usualChunkBytes
    /// The maximum number of concurrent outgoing snapshots. Each has one chunk in flight, so this also bounds the
    /// bytes.
    public var maxOutgoingSnapshots = 4
    /// The maximum number of concurrent incoming snapshots.
    public var maxIncomingSnapshots = 4
    /// The limit on the bytes of snapshots and of learners' logs that the node sends in a tick, on average; nil for none.
    package var snapshotBytesPerTick: Int?
    /// The delay before a missing chunk is requested again, in ticks.
    public var snapshotRetryTicks = 20
    /// The time without progress after which either side abandons a snapshot, in ticks.
    public var snapshotTimeoutTicks = 500
    /// The memory for the latest versions of recently used keys.
    package var versionCacheBytes = 16 << 20
    /// The memory for the keys of the latest writes, which spare change feeds a scan of the partition.
    package var journalBytes = 32 << 20

    /// Creates the default options.
    public init() {}

    func validate() {
        precondition(maxPendingCommands >= 1 && maxPendingCommandBytes >= 1, "command limits must be positive")
        precondition(
            raft.maxMessageBytes <= CommandLimits.commandBytes && raft.maxMessageEntries <= WireLimits.entries,
            "an append must fit in a message between nodes"
        )
        precondition(maxPendingReads >= 1 && readTimeoutTicks >= 1, "read limits must be positive")
        precondition(applyBytesPerTurn >= 1 && keptEntries >= 0, "a store must apply something in each turn")
        precondition(followerApplyTicks >= 0, "followerApplyTicks must not be negative")
        precondition(keptLogBytes >= 0 && toleratedLogBytes >= 0, "log size limits must not be negative")
        precondition(maxOutgoingSnapshots >= 1 && maxIncomingSnapshots >= 1, "snapshot limits must be positive")
        precondition(
            snapshotRetryTicks >= 1 && snapshotTimeoutTicks > snapshotRetryTicks,
            "snapshotRetryTicks must be positive and less than snapshotTimeoutTicks"
        )
    }
}
