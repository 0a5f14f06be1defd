import Raft

/// The load that moves with a partition's leadership or replica.
///
/// A move for load needs a clear gain, and a move for any other balance must not add to the imbalance of load. The two
/// therefore never undo each other. A node's load is the sum of its partitions' rates.
struct PartitionLoad: Hashable {
    /// Requests per second; zero if they are too few to matter.
    var rate = 0
    /// Whether the rate has been high for long enough to justify a move.
    var isBusy = false

    /// A difference of this share of a node's load is left alone, because rates fluctuate.
    private static let toleratedPercent = 20

    /// Returns half the amount by which a move lowers the sum of the nodes' squared loads; zero if it is not worthwhile.
    func gain(from source: Int, to target: Int) -> Double {
        let excess = source - target - rate
        return isBusy && excess * 100 > source * Self.toleratedPercent ? Double(excess) * Double(rate) : 0
    }

    func allowsMove(from source: Int, to target: Int) -> Bool {
        rate == 0 || target + rate <= source
    }
}

/// A node's moving averages of the request rates that leaders report. They outlast changes of leaders.
struct PartitionLoads {
    private struct History {
        var average = 0
        var weight = 0
        var busySince: Int?
        var idleSince: Int?
    }

    /// Never iterated.
    private var histories: [PartitionID: History] = [:]

    /// A new report makes up one such part of the average.
    private static let parts = 4
    /// Rates are capped at this, so that their sums cannot overflow.
    private static let maxRate = 1 << 30

    /// Takes the latest reports, and forgets the partitions that have none.
    mutating func observe(_ reports: [Leadership], _ options: PlacementOptions, at tick: Int) {
        let busy = options.busyRequestsPerSecond
        let split = options.splitRequestsPerSecond
        // Two idle partitions together stay far from being split again.
        let idle = split > 0 ? min(busy / 2, split / 8) : busy / 2
        var next = [PartitionID: History](minimumCapacity: reports.count)
        for report in reports {
            var history = histories[report.partition] ?? History()
            let rate = min(report.requestsPerSecond, Self.maxRate)
            history.average = (history.average * (Self.parts - 1) + rate) / Self.parts
            // It counts before it is busy, so that a rate near the threshold does not move a partition back and forth.
            history.weight = history.average >= busy / 2 ? history.average : 0
            // The average alone would stay high long after a burst.
            history.busySince = history.average >= busy && rate >= busy / 2 ? history.busySince ?? tick : nil
            history.idleSince = history.average <= idle ? history.idleSince ?? tick : nil
            next[report.partition] = history
        }
        histories = next
    }

    func load(of partition: PartitionID, busySince tick: Int) -> PartitionLoad {
        guard let history = histories[partition] else { return PartitionLoad() }
        return PartitionLoad(rate: history.weight, isBusy: history.busySince ?? .max <= tick)
    }

    func isIdle(_ partition: PartitionID, since tick: Int) -> Bool { histories[partition]?.idleSince ?? .max <= tick }
}
