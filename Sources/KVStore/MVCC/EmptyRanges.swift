/// A cache of ranges in which a scan found no rows, not even tombstones, and which have not been written since.
///
/// Such a range is empty at every readable timestamp. Some are scanned constantly, such as the webhooks of an
/// organization that has none, and each scan would otherwise search every engine file.
///
/// The state machine reports every write to the cache. It is not replicated state and may evict a range at any time.
struct EmptyRanges {
    /// The maximum number of ranges. Exceeding it clears the cache.
    static let limit = 2_048
    /// Ranges whose bounds are longer than this in total are not cached.
    private static let maxBoundBytes = 128

    private var ranges = DisjointRanges()
    /// The ranges that are empty only since their keys were deleted.
    var deleted = DeletedRanges()

    /// Whether `range` is known to be empty.
    func covers(_ range: KeyRange) -> Bool {
        guard let index = range.lower.withUnsafeBytes({ ranges.index(containing: $0) }) else { return false }
        return KeyOrder.compare(range.upper, ranges[index].upper) <= 0
    }

    /// Caches an empty range, replacing any that it overlaps.
    mutating func insert(_ range: KeyRange) {
        guard !range.isEmpty, range.lower.count + range.upper.count <= Self.maxBoundBytes else { return }
        if ranges.count == Self.limit { ranges = DisjointRanges() }
        ranges.insert(range)
    }

    /// Evicts the range that contains a written key.
    mutating func noteWrite(of key: ArraySlice<UInt8>) {
        if let index = key.withUnsafeBytes({ ranges.index(containing: $0) }) { ranges.remove(at: index) }
        deleted.noteWrite(of: key)
    }
}
