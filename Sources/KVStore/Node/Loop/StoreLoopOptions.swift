import Raft

/// Timing and limits of a store loop.
public struct StoreLoopOptions: Sendable, Hashable {
    public var store = StoreOptions()
    public var transactions = TransactionsOptions()
    /// Placement options; nil if the caller creates all replicas itself.
    public var placement: PlacementOptions?
    /// Nil if the peers are fixed and their disks are not checked.
    package var membership: MembershipOptions?
    public var log = LogOptions()
    /// The duration of one tick, the unit of time for Raft groups.
    public var tick = Duration.milliseconds(10)
    /// The interval between rounds of log compaction and reclamation, in ticks.
    public var maintenanceTicks = 100
    /// The maximum number of bytes copied out of old log segments in one round.
    public var maintenanceBytes = 1 << 20
    /// The log growth, in bytes, that triggers a memtable flush. Unflushed data blocks log compaction and lengthens
    /// recovery.
    public var flushLogBytes = 256 << 20
    /// Below this much free space on the log disk, the node refuses client writes and transfers its leaderships, if
    /// enough other nodes have space. It keeps following and finishes work in progress.
    public var reservedDiskBytes = 256 << 20
    /// Below this much free space, the node also drops data sent by leaders and stops issuing timestamps.
    public var criticalDiskBytes = 64 << 20
    /// The free space at which a node that is shedding writes accepts them again.
    public var resumeDiskBytes = 320 << 20
    /// The most space that is kept free for the engine's compactions, in addition to ``reservedDiskBytes``. They need
    /// no more than the size of its files.
    var compactionDiskBytes = 768 << 20
    /// How long deletes wait for a follower to regain its allowance: five minutes. Collecting takes one or two.
    var diskRecoveryTicks = 30_000
    /// The interval at which the node looks for partitions whose deleted data is worth a compaction, in ticks.
    var reclaimTicks = 1000
    /// The number of adjacent collected rows that are compacted even in a busy partition. Skipping them takes about 4 ms.
    var clearedRowsToCompact = 10_000
    /// The least amount of such data in a partition.
    var reclaimBytes = 8 << 20
    /// How long a read is retried across leader changes, in ticks.
    public var readPatienceTicks = 500
    /// The maximum number of pending executions, and separately of pending requests to other nodes.
    public var maxExecutions = 50_000
    /// The delay before retrying a write that ran out of disk space.
    public var noSpaceRetry = Duration.milliseconds(200)
    /// How long a graceful shutdown waits for leadership transfers, in ticks.
    public var handOverTicks = 200

    /// Creates the default options: ticks of 10 ms and an election timeout of 400 ms to 800 ms.
    public init() {
        store.raft.electionTicks = 40
        store.raft.appliesBeforeCampaigning = true
        store.followerApplyTicks = 2
    }

    func validate() {
        store.validate()
        placement?.validate()
        precondition(membership == nil || placement != nil, "membership requires placement")
        precondition(tick > .zero && maintenanceTicks >= 1 && maintenanceBytes >= 1, "intervals must be positive")
        precondition(flushLogBytes >= 1 && noSpaceRetry > .zero && handOverTicks >= 0, "a loop's limits are positive")
        precondition(
            reservedDiskBytes >= 0 && resumeDiskBytes >= reservedDiskBytes,
            "reservedDiskBytes must be from 0 to resumeDiskBytes"
        )
        precondition(
            0...reservedDiskBytes ~= criticalDiskBytes,
            "criticalDiskBytes must be from 0 to reservedDiskBytes"
        )
    }
}
