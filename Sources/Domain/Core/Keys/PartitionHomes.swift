package import KVStore

/// The homes that are entirely within one partition, so that one log entry can write to all of them.
///
///     partition   ├──────────────────────────────┤
///     homes    │ 5 │ 6 │ 7 │ 8 │ 9 │ 10 │ 11 │ 12 │ …        6 to 11
///
/// A donation, including the event's side, is written to homes in the donor's partition. This is only an optimization:
/// partitions split and merge, and a transaction is correct wherever its keys are.
package struct PartitionHomes: Hashable, Sendable {
    /// The home numbers. Empty if the partition contains no whole home or is unknown to this node.
    package let numbers: Range<Int>
    /// The first bucket of the next partition, or nil at the end of the domain's key space.
    package let next: Bucket?
    /// The buckets that are entirely within the partition.
    package private(set) var buckets = 0..<0
    /// If set, all rows go to this slice.
    package var slice: Home?

    /// No homes, so that every row is stored in its entity's own home.
    package static let none = PartitionHomes(numbers: 0..<0, next: nil)

    private init(numbers: Range<Int>, next: Bucket?) {
        self.numbers = numbers
        self.next = next
    }

    /// Finds the homes in the partition that contains a bucket.
    package init(around bucket: Bucket, in database: Database) {
        guard let range = database.partitionRange(of: DomainKey.beginning(of: bucket)) else {
            self = .none
            return
        }
        self.init(of: range)
    }

    /// Finds the homes within a key range.
    init(of range: KeyRange) {
        let size = Home.bucketCount
        let lower = (Self.buckets(beginningBelow: range.lower) + size - 1) / size
        let upper = Self.buckets(endingBelow: range.upper) / size
        let next = UInt16(exactly: Self.buckets(beginningBelow: range.upper))
        self.init(numbers: lower..<max(lower, upper), next: next.map { Bucket($0) })
        let first = Self.buckets(beginningBelow: range.lower)
        buckets = first..<max(first, Self.buckets(endingBelow: range.upper))
    }

    /// Returns the partition's first whole slice of a split home, if any. After a further split, the lower half keeps it.
    package func firstSlice(of home: Home) -> Home? {
        if numbers.contains(Int(home.number)) { return nil }
        let start = Int(home.number) * Home.bucketCount
        let size = Home.bucketsPerSlice
        let first = max(start, (buckets.lowerBound + size - 1) / size * size)
        guard first + size <= min(buckets.upperBound, start + Home.bucketCount) else { return nil }
        return Home(sliceOf: Bucket(UInt16(first)))
    }

    /// Returns whether the record of a ``HomedIdentifier`` is in this partition.
    package func containsRecord(_ id: UInt64) -> Bool {
        buckets.contains(Int(Bucket(of: id).moved(to: Home(UInt8(id % UInt64(Home.count)))).rawValue))
    }

    /// Returns the number of buckets that end at or before a bound.
    private static func buckets(endingBelow bound: [UInt8]) -> Int {
        guard let space = bound.first, space >= DomainKey.space else { return 0 }
        guard space == DomainKey.space else { return Home.count * Home.bucketCount }
        return Int(bound.count > 1 ? bound[1] : 0) << 8 | Int(bound.count > 2 ? bound[2] : 0)
    }

    /// Returns the number of buckets that begin before a bound, including one that the bound splits.
    private static func buckets(beginningBelow bound: [UInt8]) -> Int {
        let cuts = bound.first == DomainKey.space && bound.count > DomainKey.bucketBytes
        return buckets(endingBelow: bound) + (cuts ? 1 : 0)
    }

    /// Returns the home in this partition for an entity's rows: its own home if that is here or the set is empty,
    /// otherwise one derived from its bucket, so that all nodes agree.
    ///
    /// The choice is by rendezvous hashing: after a split, the half that has the chosen home keeps it.
    package func home(for bucket: Bucket) -> Home {
        if let slice { return slice }
        let own = Home(of: bucket)
        if numbers.isEmpty || numbers.contains(Int(own.number)) { return own }
        let best = numbers.lazy.map { (score: Self.score(of: $0, for: bucket), number: $0) }.max { $0.score < $1.score }
        return best.map { Home(UInt8($0.number)) } ?? own
    }

    /// SplitMix64's mixer. It is a bijection, so no two homes have the same score.
    private static func score(of home: Int, for bucket: Bucket) -> UInt64 {
        var hash = UInt64(bucket.rawValue) << 8 | UInt64(home)
        hash = (hash ^ (hash >> 30)) &* 0xBF58_476D_1CE4_E5B9
        hash = (hash ^ (hash >> 27)) &* 0x94D0_49BB_1331_11EB
        return hash ^ (hash >> 31)
    }
}
