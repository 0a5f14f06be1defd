import KVStore

/// An operator who changes the cluster's nodes, and the losses of disks that give them reason to. Drawn independently
/// of the seed's other choices.
struct MembershipMix {
    /// The number of nodes that the cluster begins with.
    var founders = 3
    /// The mean interval between orders to join, decommission or cancel.
    var order: Duration?
    /// The mean interval between attempts to lose or damage a node's disk.
    var casualty: Duration?
    /// The silence after which a node's votes go to others, in ticks.
    var deadTicks = 30_000
    /// The zones that the nodes are spread over; none if zero.
    var zones = 0
    /// The interval between comparisons of the replicas, in ticks; nil for the default.
    var comparisonTicks: Int?

    /// The limit on snapshot bytes in a tick; nil for none.
    var snapshotBytesPerTick: Int?

    /// No orders and no losses.
    init() {}

    /// Returns nil if the seed's nodes never change.
    init?(_ drawn: Chance) {
        var chance = drawn
        guard chance.percent(45) else { return nil }
        founders = chance.pick([1, 1, 2, 3, 3, 3, 3, 4, 5])
        order = chance.percent(80) || founders < 3 ? .milliseconds(chance.from(300...3000)) : nil
        casualty = chance.percent(80) || order == nil ? .milliseconds(chance.from(100...1500)) : nil
        deadTicks = chance.pick([100, 300, 30_000])
        zones = chance.pick([0, 0, 2, 3])
        comparisonTicks = chance.pick([100, 500, nil])
        snapshotBytesPerTick = chance.pick([nil, 8 << 10])
    }
}
