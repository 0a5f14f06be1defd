import KVStore

/// An operator who changes the partitions. Drawn independently of the seed's other choices.
struct RepartitionMix {
    /// The mean interval between orders.
    var order: Duration
    /// The percentage of orders that are merges.
    var mergePercent: Int
    var copyBytes: Int
    /// The limits for automatic splits; zero for none.
    var splitBytes: Int
    var splitRequestsPerSecond: Int
    /// Whether load moves partitions, and idleness merges them, within seconds.
    var followsLoad: Bool

    /// Returns nil if the seed's partitions never change.
    init?(_ drawn: Chance) {
        var chance = drawn
        guard chance.percent(60) else { return nil }
        self.init(drawing: &chance)
    }

    init(drawing chance: inout Chance) {
        order = .milliseconds(chance.from(100...1500))
        copyBytes = chance.pick([300, 4 << 10, 8 << 20])
        splitBytes = chance.pick([0, 0, 0, 20_000])
        splitRequestsPerSecond = chance.pick([0, 0, 0, 20])
        mergePercent = chance.pick([0, 30, 50, 60])
        followsLoad = chance.percent(50)
    }

    func adjusting(_ options: PlacementOptions) -> PlacementOptions {
        var options = options
        options.copyBytes = copyBytes
        options.maxPartitions = 14
        options.splitBytes = splitBytes
        options.splitRequestsPerSecond = splitRequestsPerSecond
        options.splitTicks = 100
        if followsLoad {
            options.mergeTicks = 100
            options.busyRequestsPerSecond = 10
            options.busyLeaderTicks = 0
            options.busyReplicaTicks = 200
        }
        return options
    }
}
