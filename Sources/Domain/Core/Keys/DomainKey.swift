public import KVStore

/// A domain key: a tuple in an order-preserving encoding.
///
///     0x10 │ bucket: 2 bytes │ table: 1 or 3 bytes │ part │ part │ …
///
/// Most records and histories of an entity share its bucket, whatever their table. They therefore share a partition,
/// because partitions are never split inside a bucket. A cause also has rows in other homes: see ``PartitionHomes``.
/// Build a key by appending parts:
///
///     DomainKey(.payments, in: Bucket(of: event)).appending(event).appendingNewestFirst(transaction)
///
/// A part is a number (8 bytes, big-endian), an inverted number (for descending order), or a string. A string ends with
/// 00 01 and escapes a zero byte as 00 FF, so that it sorts before any string that it is a prefix of.
public struct DomainKey: Hashable, Sendable {
    /// The first byte of every domain key. No other key starts with it.
    public static let space: UInt8 = 0x10
    /// The encoded key.
    public private(set) var bytes: [UInt8]

    static let headerBytes = 4
    static let bucketBytes = 3

    /// Creates the key prefix of a table in a bucket.
    public init(_ table: Table, in bucket: Bucket) { self.init(table, in: bucket, room: 32) }

    /// Creates the key prefix of a table in a bucket, reserving capacity for parts of a known length.
    ///
    /// - Parameter room: The capacity to reserve for the whole key, in bytes.
    package init(_ table: Table, in bucket: Bucket, room: Int) {
        bytes = []
        bytes.reserveCapacity(room)
        bytes.append(Self.space)
        bytes.append(UInt8(bucket.rawValue >> 8))
        bytes.append(UInt8(truncatingIfNeeded: bucket.rawValue))
        bytes.append(table.rawValue)
        guard table.extendedNumber > 0 else { return }
        bytes.append(UInt8(table.extendedNumber >> 8))
        bytes.append(UInt8(truncatingIfNeeded: table.extendedNumber))
    }

    package var bucket: Bucket { Bucket(UInt16(bytes[1]) << 8 | UInt16(bytes[2])) }

    package var table: Table { (try? KeyReader(bytes))?.table ?? Table(bytes[3]) }

    /// Returns the prefix shared by all keys of a bucket.
    static func beginning(of bucket: Bucket) -> [UInt8] {
        [space, UInt8(bucket.rawValue >> 8), UInt8(truncatingIfNeeded: bucket.rawValue)]
    }

    /// The range of all domain keys.
    public static var everything: KeyRange { KeyRange([space], [space + 1]) }

    /// Appends a number that sorts in ascending order.
    public consuming func appending(_ number: UInt64) -> DomainKey {
        Self.append(number, to: &bytes)
        return self
    }

    /// Appends an id that sorts in ascending order.
    public consuming func appending(_ id: some Identifier) -> DomainKey { appending(id.rawValue) }

    /// Appends a number that sorts in descending order.
    public consuming func appendingNewestFirst(_ number: UInt64) -> DomainKey { appending(~number) }

    /// Appends an id that sorts in descending order, which is newest first.
    public consuming func appendingNewestFirst(_ id: some Identifier) -> DomainKey { appending(~id.rawValue) }

    /// Appends a string that sorts by its UTF-8 bytes.
    public consuming func appending(_ text: String) -> DomainKey {
        Self.append(text, to: &bytes)
        return self
    }

    /// Appends one byte that sorts in ascending order.
    public consuming func appending(byte: UInt8) -> DomainKey {
        bytes.append(byte)
        return self
    }

    /// Appends bytes without a terminator.
    consuming func appending(raw: ArraySlice<UInt8>) -> DomainKey {
        bytes += raw
        return self
    }

    private static func append(_ number: UInt64, to bytes: inout [UInt8]) {
        withUnsafeBytes(of: number.bigEndian) { bytes.append(contentsOf: $0) }
    }

    private static func append(_ text: String, to bytes: inout [UInt8]) {
        var text = text
        text.withUTF8 { utf8 in
            guard utf8.contains(0) else { return bytes.append(contentsOf: utf8) }
            for codeUnit in utf8 {
                bytes.append(codeUnit)
                if codeUnit == 0 { bytes.append(0xFF) }
            }
        }
        bytes.append(0)
        bytes.append(1)
    }

    /// The range of all keys with this prefix, including this key.
    public var range: KeyRange { range(after: nil) }

    /// Returns the range of keys with this prefix that sort after a cursor.
    ///
    /// - Parameter place: The suffix of the last key seen; see ``place(of:)``. It may be untrusted: no value can escape
    ///   the prefix's range.
    public func range(after place: [UInt8]?) -> KeyRange {
        var end = bytes
        // The first byte is less than 0xFF, so an upper bound always exists.
        while end.last == 0xFF { end.removeLast() }
        end[end.count - 1] += 1
        return KeyRange(place.map { bytes + $0 + [0] } ?? bytes, end)
    }

    /// Returns the suffix of a key that has this prefix, for use as a cursor.
    public func place(of key: [UInt8]) -> [UInt8] {
        precondition(key.starts(with: bytes), "the key must start with this prefix")
        return Array(key[bytes.count...])
    }

    /// Returns a cursor from which a scan resumes at `key`. Assumes that all keys in the range have the same length.
    package func place(before key: [UInt8]) -> [UInt8]? {
        var place = place(of: key)
        guard let last = place.popLast() else { return nil }
        return last == 0 ? place : place + [last - 1, 0xFF]
    }
}
