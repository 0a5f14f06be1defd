import Raft

/// The meta partition's leader undoes an automatic split when both sides are small and have long been idle. The cuts of
/// a new cluster and those of operators stay.
extension StoreLoop {
    /// The right partition's keys are unavailable while its rows move, so the limit is lower than an operator's.
    private static var maxAutomaticallyMergedBytes: Int { 8 << 20 }
    /// A merged partition can grow by this factor before it is split again.
    private static var growthFactor: Int { 4 }

    func considerMerge(_ topology: Topology, _ options: PlacementOptions) {
        guard options.mergeTicks > 0, ticks >= repartitioning.nextMergeCheck, !repartitioning.isConsidering,
            store.leader(of: Self.metaPartition) == node
        else { return }
        repartitioning.nextMergeCheck = ticks + options.splitTicks
        repartitioning.tooLargeUntil = repartitioning.tooLargeUntil.filter { $0.value > ticks }
        guard let (left, right) = idleNeighbours(topology, options).first else { return }
        repartitioning.isConsidering = true
        // The leaders' estimates lack the rows that are not flushed.
        survey(left) { [self] first in
            survey(right) { [self] second in
                repartitioning.isConsidering = false
                guard let first, let second, !isEnding else { return }
                guard Self.areSmall(first.bytes, second.bytes, cut: right.range.lower, options) else {
                    repartitioning.tooLargeUntil[right.id] = ticks + options.mergeTicks
                    return
                }
                orderAutomatically(changing: [left, right]) { [unowned self] topology throws(OrderFailure) in
                    guard idleNeighbours(topology, options).contains(where: { $0 == (left, right) }) else { return }
                    _ = try topology.order(merging: left, right)
                }
            }
        }
    }

    private func idleNeighbours(
        _ topology: Topology,
        _ options: PlacementOptions
    ) -> [(PartitionDescriptor, PartitionDescriptor)] {
        // A further failure during a merge would leave keys unavailable.
        guard topology.change == nil, topology.isSteady, store.silentNodes.isEmpty, !store.isAnyDiskShort else {
            return []
        }
        let removable = Set(topology.groups.filter { $0.isSplitAutomatically && $0.pinned == nil }.map(\.partition))
        return zip(routing.descriptors, routing.descriptors.dropFirst()).filter { left, right in
            guard removable.contains(right.id), left.range.upper == right.range.lower,
                repartitioning.tooLargeUntil[right.id] == nil,
                [left, right].allSatisfy({ loads.isIdle($0.id, since: ticks - options.mergeTicks) })
            else { return false }
            return leadership(of: right.id)?.bytes ?? 0 <= Self.maxAutomaticallyMergedBytes
        }
    }

    private static func areSmall(_ left: Int, _ right: Int, cut: [UInt8], _ options: PlacementOptions) -> Bool {
        if NamespaceCut.isBoundary(cut), max(left, right) > options.largeNamespaceBytes / growthFactor { return false }
        return right <= maxAutomaticallyMergedBytes
            && (options.splitBytes == 0 || left <= options.splitBytes / growthFactor - right)
    }
}
