import KVStore

/// Conditions that a workload needs in place of those drawn from the seed.
///
/// With them, only leaders collect garbage, and promptly, and wall clocks do not jump. All other faults remain.
package struct WorkloadConditions: Sendable {
    let retention: Duration
    /// The time of every wall clock at the start, in milliseconds since 1970.
    let wallClock: UInt64

    package init(retention: Duration, wallClock: UInt64) {
        self.retention = retention
        self.wallClock = wallClock
    }
}

/// A workload that sets the conditions of its simulated cluster.
package protocol ConditionedWorkload: ServiceWorkload {
    var conditions: WorkloadConditions { get }
}

/// A workload outside the domain's keys, on a cluster at the newest feature level. In each of its runs, partitions split
/// and merge among its keys, and some of those changes are abandoned. In some, cluster time jumps.
package protocol ApplicationWorkload: ServiceWorkload {
    /// The keys at which a partition may begin now; at least one.
    var cuts: [[UInt8]] { get }
    /// Whether no version is garbage-collected.
    var keepsHistory: Bool { get }
}

extension WorldOptions {
    mutating func apply(_ conditions: WorkloadConditions) {
        transactions?.collection = nil
        transactions?.calendarJump = nil
        loop.transactions.collection.retention = conditions.retention
        loop.transactions.collection.waitTicks = 100
        loop.transactions.collection.longestWaitTicks = 400
    }
}
