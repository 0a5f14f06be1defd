import Raft

/// Gives a large namespace its own partitions. A partition applies its entries in order, so one transaction that deletes
/// hundreds of megabytes would otherwise hold up the neighbouring namespaces.
extension StoreLoop {
    func considerNamespaceSplit(of own: PartitionDescriptor, _ options: PlacementOptions) {
        let limit = options.largeNamespaceBytes
        // The other half of the partitions is left for splits by size.
        guard 2 * routing.descriptors.count < options.maxPartitions, NamespaceCut.isPossible(in: own.range),
            limit <= PartitionSurvey.scannedBytes || estimatedBytes(of: own.id) ?? 0 >= limit
        else { return }
        repartitioning.isConsidering = true
        var cut: [UInt8]?
        environment.executor.perform(on: .reader) { [engine] in
            guard let (weights, bytes) = try? PartitionSurvey.weigh(own, in: engine), bytes >= limit else { return }
            // The weights of a small partition count samples rather than bytes.
            let minWeight = weights.total == bytes ? limit : weights.total * limit / bytes + 1
            cut = NamespaceCut.find(in: weights, minWeight: minWeight)
        } completion: { [self] in
            repartitioning.isConsidering = false
            if let cut, !isEnding { orderSplit(of: own, at: cut) }
        }
    }
}

/// A cut at the first key of a namespace.
enum NamespaceCut {
    static func isBoundary(_ key: [UInt8]) -> Bool {
        key.count == Timeline.namespaceBytes && key[0] == KeySpace.namespaces
    }

    /// Whether the range has keys of a namespace, and also other keys.
    fileprivate static func isPossible(in range: KeyRange) -> Bool {
        guard range.lower.count >= Timeline.namespaceBytes, case .namespace(let id) = ReadTenant(key: range.lower)
        else {
            return KeyOrder.compare(range.lower, end(of: .max)) < 0 && KeyOrder.compare(start(of: 0), range.upper) < 0
        }
        return range.contains(end(of: id))
    }

    /// Returns a bound of a heavy namespace that is inside the range. The end comes first, so that the rows after it are
    /// copied only once.
    fileprivate static func find(
        in weights: KeyWeights,
        minWeight: Int,
        among ids: ClosedRange<UInt64> = 0...UInt64.max
    ) -> [UInt8]? {
        let lower = start(of: ids.lowerBound)
        let upper = end(of: ids.upperBound)
        guard weights.below(upper) - weights.below(lower) >= minWeight else { return nil }
        if ids.lowerBound == ids.upperBound {
            return [upper, lower].first { PartitionCut.isInside($0, weights.range) }
        }
        let middle = ids.lowerBound + (ids.upperBound - ids.lowerBound) / 2
        return find(in: weights, minWeight: minWeight, among: (middle + 1)...ids.upperBound)
            ?? find(in: weights, minWeight: minWeight, among: ids.lowerBound...middle)
    }

    private static func start(of id: UInt64) -> [UInt8] {
        withUnsafeBytes(of: id.bigEndian) { [KeySpace.namespaces] + $0 }
    }

    private static func end(of id: UInt64) -> [UInt8] { id == .max ? [KeySpace.namespaces + 1] : start(of: id + 1) }
}
