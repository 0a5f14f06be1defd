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

    private var ranges = DisjointRanges()

    /// True if a range is known to have no row.
    func covers(_ range: KeyRange) -> Bool {
        guard let place = range.lower.withUnsafeBytes({ ranges.place(containing: $0) }) else { return false }
        return KeyOrder.compare(range.upper, ranges[place].upper) <= 0
    }

    /// Remembers a range without rows, in place of those that it overlaps.
    mutating func insert(_ range: KeyRange) {
        guard !range.isEmpty, range.lower.count + range.upper.count <= Self.mostBytes else { return }
        if ranges.count == Self.limit { ranges = DisjointRanges() }
        ranges.insert(range)
    }

    /// Forgets the range in which a key is written.
    mutating func noteWrite(of key: ArraySlice<UInt8>) {
        if let place = key.withUnsafeBytes({ ranges.place(containing: $0) }) { ranges.remove(at: place) }
    }
}
