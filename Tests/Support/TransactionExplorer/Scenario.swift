import Raft

@testable import KVStore

/// A small world to explore: client plans, initial data and fault budgets.
struct Scenario {
    var name: String
    /// A one-line description.
    let about: String
    var plans: [Plan]
    /// Committed before the scenario begins.
    var initial: [TransactionDraft.Change] = []
    var faults = Faults()
    /// Where a partition splits, if the faults include a split.
    var splitKey = key("t")
    var granularity = Granularity()
    /// When everything has arrived nothing is held any more, without any time passing.
    var leavesNothing = false
    /// Clients that must always commit, because no transaction is older.
    var oldest: [String] = []

    /// The maximum count of each fault.
    struct Faults: Hashable {
        /// Another leader for each of the two partitions.
        var leaders = [0, 0]
        /// Of those leaders, the deposed ones that go on for a while as if nothing had happened.
        var unaware = 0
        /// Of those leaders, how many of the last entries that their predecessors have applied they may not have applied.
        var lag = 0
        /// An entry that was lost with its leader is proposed once more, as it is, by the next.
        var reproposals = 0
        /// A request with an unknown outcome is resent.
        var resends = 0
        /// A sender gives up while its copies' outcomes are unknown.
        var surrenders = 0
        /// A client's node dies.
        var crashes = 0
        /// Enough time passes for running transactions to expire.
        var lapses = 0
        /// Some ticks pass, and nothing expires.
        var pauses = 0
        /// Garbage collection in the first partition.
        var collections = 0
        /// The first partition's epoch grows.
        var moves = 0
        /// A partition splits at ``Scenario/splitKey``, and the split is abandoned.
        var splits = 0
    }

    /// Which events are separate choices. An event that is not delayed happens together with its cause.
    struct Granularity: Hashable {
        /// Between proposing an entry and applying it.
        var delaysApplying = true
        /// Between a read's arrival and the confirmation of leadership.
        var delaysConfirming = true
        /// Between minting a leader's timestamp and delivering it.
        var delaysTimestamps = false
        /// Between acknowledging a commit and resolving it at the other partitions.
        var delaysResolving = true
        /// Between a leader's accepting a resolution or settlement and proposing it, with others, in a batch.
        var batchesCleanup = false
    }

    init(_ name: String, _ about: String, _ plans: [Plan]) {
        self.name = name
        self.about = about
        self.plans = plans
    }

    /// The partition that may split.
    var splitSite: Int { FixedRouting.site(of: splitKey) }

    /// The scenario's world before anything has happened.
    var world: TransactionWorld { TransactionWorld(self) }
}

/// Keys below `m` belong to the first partition, the others to the second.
struct FixedRouting: PartitionRouting {
    static let partitions = [PartitionID(1), PartitionID(2)]
    static let ranges = [KeyRange([], key("m")), KeyRange(key("m"), key("~"))]

    /// The first partition's epoch as known to the sender.
    let epoch: UInt64

    func descriptor(of key: [UInt8]) -> PartitionDescriptor? { descriptor(Self.site(of: key)) }

    func descriptors(of range: KeyRange) -> [(descriptor: PartitionDescriptor, part: KeyRange)]? {
        Self.ranges.indices.compactMap { site in
            let lower =
                KeyOrder.compare(range.lower, Self.ranges[site].lower) < 0 ? Self.ranges[site].lower : range.lower
            let upper =
                KeyOrder.compare(range.upper, Self.ranges[site].upper) < 0 ? range.upper : Self.ranges[site].upper
            guard KeyOrder.compare(lower, upper) < 0 else { return nil }
            return (descriptor(site), KeyRange(lower, upper))
        }
    }

    func descriptor(_ site: Int) -> PartitionDescriptor {
        PartitionDescriptor(id: Self.partitions[site], range: Self.ranges[site], epoch: site == 0 ? epoch : 1)
    }

    static func site(of key: [UInt8]) -> Int { ranges[0].contains(key) ? 0 : 1 }
    static func site(_ partition: PartitionID) -> Int { partition == partitions[0] ? 0 : 1 }
}
