/// Collects the writes that a state machine applies in the ranges that followers of its partition read.
final class ChangeRecorder {
    /// Where writes are noted.
    private var ranges = DisjointRanges()
    private var writes: [ChangeList.Write] = []

    /// True if there was no such write since the last ``take()``.
    var isEmpty: Bool { writes.isEmpty }

    /// Notes writes in these ranges from now on, and no others. They are in the order of their lower ends, and may overlap.
    func follow(_ followed: [KeyRange]) {
        ranges = DisjointRanges()
        for range in followed {
            guard let place = range.lower.withUnsafeBytes({ ranges.place(containing: $0) }) else {
                ranges.insert(range)
                continue
            }
            if KeyOrder.compare(ranges[place].upper, range.upper) < 0 {
                ranges.insert(KeyRange(ranges[place].lower, range.upper))
            }
        }
    }

    /// Adds a write of a key, if somebody follows it.
    func note(_ key: ArraySlice<UInt8>, _ timestamp: Timestamp) {
        guard key.withUnsafeBytes({ ranges.place(containing: $0) }) != nil else { return }
        writes.append(ChangeList.Write(timestamp: timestamp, key: Array(key)))
    }

    /// Removes and returns the writes, in the order in which they were applied.
    func take() -> [ChangeList.Write] {
        defer { writes = [] }
        return writes
    }
}
