import Raft

/// A key of each of a leader's latest bulk writes.
struct BulkWrites {
    private var keys: [[UInt8]] = []

    private static let capacity = 8

    mutating func note(_ request: PartitionRequest) {
        // A retry is not counted again.
        guard let key = WrittenData(request)?.key, !keys.contains(key) else { return }
        if keys.count == Self.capacity { keys.removeFirst() }
        keys.append(key)
    }

    /// Returns the least and the greatest key, if there have been enough writes since the last result.
    mutating func takeBounds() -> (least: [UInt8], greatest: [UInt8])? {
        guard keys.count == Self.capacity else { return nil }
        let sorted = keys.sorted { KeyOrder.compare($0, $1) < 0 }
        keys = []
        return (sorted[0], sorted[Self.capacity - 1])
    }
}

/// Splits a partition that is loaded in key order at its end, as B-trees do with their last page. A split copies the
/// rows after its cut, so cuts in the middle would copy every row of such a load.
extension StoreLoop {
    func considerAppendSplit(_ leadership: ServedPartition, _ topology: Topology, _ options: PlacementOptions) {
        // Early, because the estimate lacks unflushed rows, and the left side must end up below the limit.
        let limit = options.splitBytes / 8 * 5
        guard limit > 0, !repartitioning.isConsidering,
            let (least, cut) = leadership.repartition.bulkWrites.takeBounds(), cut.first != KeySpace.domain,
            topology.group(leadership.partition)?.isSteady == true,
            let own = store.machine(of: leadership.partition)?.facts.descriptor,
            (try? PartitionCut.check(cut, in: own)) != nil
        else { return }
        repartitioning.isConsidering = true
        var isDue = false
        environment.executor.perform(on: .reader) { [engine] in
            let estimate = PartitionSurvey.fileBytes(own.range, PartitionKeys(own.id), engine)
            guard limit <= PartitionSurvey.scannedBytes || estimate >= limit,
                let (weights, bytes) = try? PartitionSurvey.weigh(own, in: engine)
            else { return }
            isDue = bytes >= limit && 8 * weights.below(least) >= 7 * weights.total
        } completion: { [self] in
            repartitioning.isConsidering = false
            if isDue, !isEnding { orderSplit(of: own, at: cut) }
        }
    }
}
