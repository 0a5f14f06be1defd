/// One of 64 equal shards of the key space, used to co-locate related records without a lookup.
///
///     bucket  15 … 10 │ 9 … 0          id  63 ……………… 6 │ 5 … 0
///             home    │                                  │ home
///
/// The home of a user or event is the one that contains its bucket. Some ids, such as those of transfers, donations and
/// payments, are minted for a home, which their low six bits encode. Such a record can be found by its id alone, and
/// shares a home with the account it concerns. That is the same partition as long as partitions are split between
/// homes.
///
/// Where a home is split, a value can be narrowed to a *slice*, one of its sixteenths. A slice stands in for a home as
/// the place of a cause's funds, of platform accounts and of a job queue. No id encodes it, so records store it.
///
/// The home in an id is public, so it must not be that of an anonymous user. The id of a donation's transfer therefore
/// encodes the home of the cause, wherever the transfer is stored. See ``Transfer/home``.
public struct Home: Hashable, Comparable, Sendable {
    /// From 0 to 63.
    public let number: UInt8
    /// From 0 to 15, or nil for the whole home.
    package private(set) var slice: UInt8?

    /// The number of homes.
    public static let count = 64
    /// The number of buckets per home.
    static let bucketCount = 1 << bucketBits
    private static let bucketBits: UInt16 = 10

    static let bucketsPerSlice = 64
    private static let sliceCodes: Range<UInt64> = 1_024..<2_048

    package static let all = (0..<count).map { Home(UInt8($0)) }

    /// - Precondition: `number` is less than ``count``.
    public init(_ number: UInt8) {
        precondition(number < Self.count, "a home is one of 64")
        self.number = number
    }

    /// The home that contains a bucket.
    public init(of bucket: Bucket) { self.init(UInt8(bucket.rawValue >> Self.bucketBits)) }

    /// The home that contains an entity's bucket.
    public init(of id: some Identifier) { self.init(of: Bucket(of: id)) }

    /// The home encoded in a record's id.
    public init(namedBy id: some HomedIdentifier) { self.init(UInt8(id.rawValue & 63)) }

    /// The slice that contains a bucket.
    package init(sliceOf bucket: Bucket) {
        self.init(of: bucket)
        slice = UInt8(Int(bucket.rawValue) % Self.bucketCount / Self.bucketsPerSlice)
    }

    /// The home or slice that puts the rows of `origin` into `bucket`: the inverse of ``Bucket/moved(to:)``.
    package init(moving origin: Bucket, to bucket: Bucket) {
        self = origin.moved(to: Home(of: bucket)) == bucket ? Home(of: bucket) : Home(sliceOf: bucket)
    }

    /// Decodes ``code``. Returns nil if the number is neither a home nor a slice.
    package init?(code: UInt64) {
        if code < Self.count {
            self.init(UInt8(code))
        } else if Self.sliceCodes.contains(code) {
            self.init(sliceOf: Bucket(UInt16(Int(code - Self.sliceCodes.lowerBound) * Self.bucketsPerSlice)))
        } else {
            return nil
        }
    }

    /// The stored form. Slices sort after all whole homes.
    package var code: UInt64 {
        slice.map { Self.sliceCodes.lowerBound + UInt64(number) << 4 + UInt64($0) } ?? UInt64(number)
    }

    /// The home that contains this slice, or this home itself.
    package var whole: Home { Home(number) }

    /// The home's first bucket, which holds its per-home tables.
    public var firstBucket: Bucket { Bucket(0).moved(to: self) }

    public static func < (a: Home, b: Home) -> Bool { a.code < b.code }
}

extension Bucket {
    /// Returns the bucket at the same offset in another home.
    ///
    /// In a slice, the lowest bit is flipped. An entity's rows there are thus never those that it has in the whole
    /// home.
    package func moved(to home: Home) -> Bucket {
        let homeSize = UInt16(Home.bucketCount)
        let sliceSize = UInt16(Home.bucketsPerSlice)
        let offset = home.slice.map { UInt16($0) * sliceSize + (rawValue ^ 1) % sliceSize } ?? rawValue % homeSize
        return Bucket(UInt16(home.number) * homeSize + offset)
    }
}

/// An id whose low six bits encode its ``Home``, so that the id alone locates the record.
public protocol HomedIdentifier: Identifier {}

extension HomedIdentifier {
    /// The bucket of the record with this id. Records are hashed across the buckets of their home.
    public var bucket: Bucket { Bucket(of: rawValue).moved(to: Home(namedBy: self)) }
}

extension RecordWriter {
    package mutating func home(_ field: Int, _ home: Home?) { number(field, home?.code) }
}

extension RecordReader {
    package mutating func home(ifPresent field: Int) throws(RecordError) -> Home? {
        guard let number = try number(ifPresent: field) else { return nil }
        guard let home = Home(code: number) else { throw RecordError("field \(field) is not a valid home") }
        return home
    }
}
