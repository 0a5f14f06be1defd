/// Key ranges in order, without overlaps, for callers that ask for every written key whether it lies in one.
///
/// The first bytes of all ends lie together in one array, so most searches read no key of a range.
struct DisjointRanges {
    private var ranges: [KeyRange] = []
    /// For each range, ``KeyOrder/prefix(of:)`` of its ends.
    private var prefixes: [ClosedRange<UInt64>] = []

    var count: Int { ranges.count }

    subscript(place: Int) -> KeyRange { ranges[place] }

    /// The place of the range that contains a key; nil if there is none.
    func place(containing key: UnsafeRawBufferPointer) -> Int? {
        let prefix = KeyOrder.prefix(of: key)
        let place = firstPlace(endingAfter: key, prefix)
        guard place < prefixes.count, prefixes[place].lowerBound <= prefix else { return nil }
        return prefixes[place].lowerBound < prefix || ranges[place].contains(key) ? place : nil
    }

    /// Adds a range, in place of those that it overlaps.
    mutating func insert(_ range: KeyRange) {
        if range.isEmpty { return }
        let start = range.lower.withUnsafeBytes { firstPlace(endingAfter: $0, KeyOrder.prefix(of: $0)) }
        let end = ranges[start...].firstIndex { KeyOrder.compare(range.upper, $0.lower) <= 0 } ?? ranges.count
        ranges.replaceSubrange(start..<end, with: [range])
        prefixes.replaceSubrange(start..<end, with: [range.prefixes])
    }

    mutating func remove(at place: Int) {
        ranges.remove(at: place)
        prefixes.remove(at: place)
    }

    private func firstPlace(endingAfter key: UnsafeRawBufferPointer, _ prefix: UInt64) -> Int {
        var (low, high) = (0, prefixes.count)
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
