/// Options for partition placement. Times are in loop ticks.
public struct PlacementOptions: Hashable, Sendable {
    /// The number of partitions of a new cluster; see ``PartitionLayout``. Ignored once the cluster exists.
    public var partitions = PartitionLayout.usualCount
    /// The interval at which a node polls for placement work.
    public var lookTicks = 10
    /// The maximum number of replicas created per poll. Each takes a log sync.
    public var replicasPerLook = 8
    /// How long a node keeps rereading the records after learning of a newer epoch.
    public var staleTicks = 1_000

    /// The interval at which nodes poll each other's state.
    public var stateTicks = 50
    /// How long a peer's reported state remains valid.
    public var freshTicks = 200
    /// How long leaderships must be stable before they are rebalanced.
    public var calmTicks = 100
    /// How long nothing must have changed before replicas are scanned less often.
    package var settlingTicks = 500
    /// The number of partitions from which no more are split.
    package var maxPartitions = 1_024
    /// The size from which a partition is split automatically; zero for never.
    package var splitBytes = 256 << 20
    /// The size from which a namespace shares no partition, unless ``splitBytes`` is zero.
    var largeNamespaceBytes = 32 << 20
    /// The rate of requests from which a partition is split automatically; zero for never.
    package var splitRequestsPerSecond = 2_000
    /// The interval at which a leader checks both, and the time for which the rate must have been reached.
    package var splitTicks = 1_000
    /// How long both sides of an automatic split must have been idle before they are merged; zero for never.
    package var mergeTicks = 360_000
    /// The rate of requests from which a partition is placed by its load.
    package var busyRequestsPerSecond = 100
    /// How long a partition must have been busy before its leadership moves, and before its replicas do.
    package var busyLeaderTicks = 1_000
    package var busyReplicaTicks = 30_000
    /// How much of a partition is copied in one step of a split, during which the memtable cannot be flushed.
    package var copyBytes = 8 << 20

    /// Creates the default options.
    public init() {}

    func validate() {
        precondition(PartitionLayout.counts.contains(partitions), "the partition count is out of range")
        precondition(calmTicks >= lookTicks && stateTicks >= 1, "balancing intervals are too short")
        precondition(freshTicks > stateTicks, "freshTicks must exceed stateTicks")
        precondition(lookTicks >= 1 && replicasPerLook >= 1 && staleTicks >= 1, "placement limits must be positive")
    }
}
