/// One of 65,536 hash buckets that spread entities, so that consecutively created records do not all land in the same
/// partition.
///
/// An entity's bucket depends only on its id: the upper 16 bits of FNV-1a over the id's bytes, finalized with
/// SplitMix64's mixer. The bucket is part of every ``DomainKey``, so this function must never change.
public struct Bucket: Hashable, Comparable, Sendable {
    public let rawValue: UInt16

    public init(_ rawValue: UInt16) { self.rawValue = rawValue }

    /// Hashes a numeric id as eight big-endian bytes.
    public init(of number: UInt64) {
        self.init(hashing: (0..<8).lazy.map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) })
    }

    public init(of id: some Identifier) { self.init(of: id.rawValue) }

    /// Hashes a string id as UTF-8.
    public init(of text: String) { self.init(hashing: text.utf8) }

    private init(hashing bytes: some Sequence<UInt8>) {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = (hash ^ (hash >> 30)) &* 0xBF58_476D_1CE4_E5B9
        hash = (hash ^ (hash >> 27)) &* 0x94D0_49BB_1331_11EB
        rawValue = UInt16(truncatingIfNeeded: (hash ^ (hash >> 31)) >> 48)
    }

    public static func < (a: Bucket, b: Bucket) -> Bool { a.rawValue < b.rawValue }
}
