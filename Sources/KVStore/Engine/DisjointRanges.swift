/// Sorted, non-overlapping key ranges, optimized for a membership test on every written key.
///
/// The prefixes of all bounds are stored in one contiguous array, so most searches never read a full bound.
struct DisjointRanges {
    private var ranges: [KeyRange] = []
    /// The ``KeyOrder/prefix(of:)`` of each range's bounds.
    private var prefixes: [ClosedRange<UInt64>] = []

    var count: Int { ranges.count }

    subscript(index: Int) -> KeyRange { ranges[index] }

    /// Returns the index of the range that contains `key`, or nil.
    func index(containing key: UnsafeRawBufferPointer) -> Int? {
        let prefix = KeyOrder.prefix(of: key)
        let index = firstIndex(endingAfter: key, prefix)
        guard index < prefixes.count, prefixes[index].lowerBound <= prefix else { return nil }
        return prefixes[index].lowerBound < prefix || ranges[index].contains(key) ? index : nil
    }

    /// Inserts a range, replacing any that it overlaps.
    mutating func insert(_ range: KeyRange) {
        if range.isEmpty { return }
        let start = range.lower.withUnsafeBytes { firstIndex(endingAfter: $0, KeyOrder.prefix(of: $0)) }
        let end = ranges[start...].firstIndex { KeyOrder.compare(range.upper, $0.lower) <= 0 } ?? ranges.count
        ranges.replaceSubrange(start..<end, with: [range])
        prefixes.replaceSubrange(start..<end, with: [range.prefixes])
    }

    mutating func remove(at index: Int) {
        ranges.remove(at: index)
        prefixes.remove(at: index)
    }

    private func firstIndex(endingAfter key: UnsafeRawBufferPointer, _ prefix: UInt64) -> Int {
        var low = 0
        var high = prefixes.count
        while low < high {
            let middle = (low + high) / 2
            var endsAfter = prefix < prefixes[middle].upperBound
            if prefix == prefixes[middle].upperBound {
                endsAfter = ranges[middle].upper.withUnsafeBytes { KeyOrder.compare(key, $0) < 0 }
            }
            if endsAfter { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
