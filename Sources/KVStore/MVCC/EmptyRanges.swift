/// Ranges of a partition in which a scan has found no row at all, not even a tombstone, and nothing was written since.
///
/// Such a range has nothing at any timestamp that may still be read. Some are scanned all the time, such as the webhooks of an
/// organization that has none, and each scan would search every file of the engine.
///
/// The state machine tells it of every write. It is not part of the replicated state, and may forget a range at any time.
struct EmptyRanges {
    /// With one more, all are forgotten.
    static let limit = 2_048
    /// Ranges whose two ends are longer together are not remembered.
    private static let mostBytes = 128

    /// In order, without overlaps.
    private var ranges: [KeyRange] = []

    /// True if a range is known to have no row.
    func covers(_ range: KeyRange) -> Bool {
        let place = firstPlace(endingAfter: range.lower[...])
        return place < ranges.count && KeyOrder.compare(ranges[place].lower, range.lower) <= 0
            && KeyOrder.compare(range.upper, ranges[place].upper) <= 0
    }

    /// Remembers a range without rows, in place of those that it overlaps.
    mutating func insert(_ range: KeyRange) {
        guard !range.isEmpty, range.lower.count + range.upper.count <= Self.mostBytes else { return }
        if ranges.count == Self.limit { ranges.removeAll() }
        let start = firstPlace(endingAfter: range.lower[...])
        let end = ranges[start...].firstIndex { KeyOrder.compare(range.upper, $0.lower) <= 0 } ?? ranges.count
        ranges.replaceSubrange(start..<end, with: [range])
    }

    /// Forgets the range in which a key is written.
    mutating func noteWrite(of key: ArraySlice<UInt8>) {
        let place = firstPlace(endingAfter: key)
        if place < ranges.count, key.withUnsafeBytes({ ranges[place].contains($0) }) { ranges.remove(at: place) }
    }

    private func firstPlace(endingAfter key: ArraySlice<UInt8>) -> Int {
        key.withUnsafeBytes { key in
            var (low, high) = (0, ranges.count)
            while low < high {
                let middle = (low + high) / 2
                let endsAfter = ranges[middle].upper.withUnsafeBytes { KeyOrder.compare(key, $0) < 0 }
                if endsAfter { high = middle } else { low = middle + 1 }
            }
            return low
        }
    }
}
