public import Raft

/// A node's map from keys to partitions.
///
/// It may be stale: the leader checks each request's epoch and reports a newer one. Descriptors may be learned in any
/// order, because the results of a split or merge have higher epochs than their sources: of two overlapping
/// descriptors, the higher epoch wins. The loser is removed entirely, so ranges never overlap. Keys left uncovered are
/// unknown until their descriptor is learned.
public struct RoutingTable: Hashable, Sendable {
    /// The known descriptors in key order.
    public private(set) var descriptors: [PartitionDescriptor] = []

    /// Creates an empty table.
    public init() {}

    /// Creates a table from descriptors. If they overlap, the highest epoch wins.
    public init(_ descriptors: some Sequence<PartitionDescriptor>) {
        for descriptor in descriptors { learn(descriptor) }
    }

    /// Whether the table covers every key.
    public var isComplete: Bool { self.descriptors(of: KeySpace.everything) != nil }

    /// Returns the descriptor of the partition that contains `key`, if known.
    public func descriptor(of key: [UInt8]) -> PartitionDescriptor? {
        let index = firstIndex(endingAfter: key)
        guard index < descriptors.count, descriptors[index].range.contains(key) else { return nil }
        return descriptors[index]
    }

    /// Returns the partition that contains `key`, if known.
    public func partition(of key: [UInt8]) -> PartitionID? { descriptor(of: key)?.id }

    /// Returns the partitions that overlap a range, in key order, each with its part of the range. Returns nil if any
    /// part is unknown, and an empty array for an empty range.
    public func descriptors(of range: KeyRange) -> [(descriptor: PartitionDescriptor, part: KeyRange)]? {
        var parts: [(descriptor: PartitionDescriptor, part: KeyRange)] = []
        var lower = range.lower
        var index = firstIndex(endingAfter: lower)
        while KeyOrder.compare(lower, range.upper) < 0 {
            guard index < descriptors.count, descriptors[index].range.contains(lower) else { return nil }
            let end = descriptors[index].range.upper
            let upper = KeyOrder.compare(end, range.upper) < 0 ? end : range.upper
            parts.append((descriptors[index], KeyRange(lower, upper)))
            lower = upper
            index += 1
        }
        return parts
    }

    /// Returns the concatenated results for several ranges.
    func descriptors(of ranges: [KeyRange]) -> [(descriptor: PartitionDescriptor, part: KeyRange)]? {
        var parts: [(descriptor: PartitionDescriptor, part: KeyRange)] = []
        for range in ranges {
            guard let found = descriptors(of: range) else { return nil }
            parts += found
        }
        return parts
    }

    /// Returns a partition's descriptor, if known.
    public func descriptor(ofPartition partition: PartitionID) -> PartitionDescriptor? {
        descriptors.first { $0.id == partition }
    }

    /// Returns a partition's epoch, if known.
    public func epoch(of partition: PartitionID) -> UInt64? { descriptor(ofPartition: partition)?.epoch }

    /// Adds a descriptor, unless the table has one at least as new for the same partition or an overlapping range.
    ///
    /// - Returns: Whether the table changed.
    @discardableResult
    public mutating func learn(_ news: PartitionDescriptor) -> Bool {
        guard !news.range.isEmpty else { return false }
        func isReplaced(_ known: PartitionDescriptor) -> Bool {
            known.id == news.id || known.range.overlaps(news.range)
        }
        guard descriptors.allSatisfy({ !isReplaced($0) || $0.epoch < news.epoch }) else { return false }
        descriptors.removeAll(where: isReplaced)
        descriptors.insert(news, at: firstIndex(endingAfter: news.range.lower))
        return true
    }

    /// Returns the index of the first range that ends after `key`.
    private func firstIndex(endingAfter key: [UInt8]) -> Int {
        var low = 0
        var high = descriptors.count
        while low < high {
            let middle = (low + high) / 2
            if KeyOrder.compare(descriptors[middle].range.upper, key) <= 0 { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension KeyRange {
    /// Whether the ranges overlap.
    func overlaps(_ other: KeyRange) -> Bool {
        KeyOrder.compare(lower, other.upper) < 0 && KeyOrder.compare(other.lower, upper) < 0
    }
}
