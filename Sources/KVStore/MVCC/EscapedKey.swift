import Raft

/// The encoding of a user key inside an engine key. Escaping keeps the following bytes from affecting the order, and a
/// terminator keeps one key from being a prefix of another.
///
///     byte 0x00     ──▶  0x00 0xFF
///     any other     ──▶  itself
///     the end       ──▶  0x00 0x01
///
/// The rows for a range of user keys are between the escaped lower and upper bounds, both without terminators.
enum EscapedKey {
    fileprivate static let escape: UInt8 = 0x00
    fileprivate static let escapedZero: UInt8 = 0xFF
    fileprivate static let terminator: UInt8 = 0x01

    /// The successor of the terminator byte. Replacing the terminator with it gives an upper bound for all rows of one
    /// key.
    static let afterTerminator: UInt8 = terminator + 1

    /// Returns the escaped length of a key, excluding the terminator.
    static func count(_ key: ArraySlice<UInt8>) -> Int {
        key.withUnsafeBytes { key in
            var zeros = 0
            for index in key.indices { zeros += key[index] == escape ? 1 : 0 }
            return key.count + zeros
        }
    }

    /// Appends an escaped key without its terminator.
    static func append(_ key: ArraySlice<UInt8>, to bytes: inout [UInt8]) {
        bytes.append(upTo: count(key)) { $0.append(escaped: key) }
    }

    static func appendTerminator(to bytes: inout [UInt8]) {
        bytes.append(escape)
        bytes.append(terminator)
    }
}

extension ByteCursor {
    /// Appends an escaped user key without its terminator.
    mutating func append(escaped key: ArraySlice<UInt8>) {
        key.withUnsafeBytes { key in
            var start = 0
            for index in key.indices where key[index] == EscapedKey.escape {
                append(UnsafeRawBufferPointer(rebasing: key[start...index]))
                append(EscapedKey.escapedZero)
                start = index + 1
            }
            append(UnsafeRawBufferPointer(rebasing: key[start...]))
        }
    }

    /// Appends a partition's key space prefix and an escaped, terminated user key. See
    /// ``PartitionKeys/escapedBytes(_:)``.
    mutating func append(_ space: UInt8, escaped key: ArraySlice<UInt8>, of partition: PartitionID) {
        append(space, of: partition)
        append(escaped: key)
        append(EscapedKey.escape)
        append(EscapedKey.terminator)
    }
}

extension FieldReader {
    /// Reads an escaped key and its terminator.
    mutating func escapedKey(_ field: String, upTo limitBytes: Int) throws(FieldError) -> [UInt8] {
        var key: [UInt8] = []
        while true {
            let byte = try byte(field)
            if byte == 0 {
                switch try self.byte(field) {
                case 0x01: return key
                case 0xFF: break
                default: throw FieldError(field, "must be escaped")
                }
            }
            guard key.count < limitBytes else { throw FieldError(field, "must be at most \(limitBytes) bytes") }
            key.append(byte)
        }
    }

    /// Reads a fixed-width big-endian integer.
    mutating func ordered<Number: FixedWidthInteger>(
        _ field: String,
        as type: Number.Type
    ) throws(FieldError) -> Number {
        try fixed(field, as: Number.self).byteSwapped
    }
}

extension [UInt8] {
    /// Appends a fixed-width big-endian integer, so that keys sort in numeric order.
    mutating func appendOrdered<Number: FixedWidthInteger>(_ number: Number) {
        Swift.withUnsafeBytes(of: number.bigEndian) { append(contentsOf: $0) }
    }
}

extension PartitionKeys {
    /// Returns the engine key for an escaped, terminated user key in `space`.
    func escaped(_ space: UInt8, _ key: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        let count = Self.escapedBytes(key[...])
        // Leave capacity for a suffix.
        bytes.reserveCapacity(count + 32)
        bytes.append(upTo: count) { $0.append(space, escaped: key[...], of: partition) }
        return bytes
    }

    /// Returns the length of ``escaped(_:_:)``.
    static func escapedBytes(_ key: ArraySlice<UInt8>) -> Int { prefixBytes + EscapedKey.count(key) + 2 }

    /// Returns the range of all rows for `key` in a space of escaped keys.
    func escapedRange(_ space: UInt8, of key: [UInt8]) -> KeyRange {
        let lower = escaped(space, key)
        var upper = lower
        upper[upper.count - 1] = EscapedKey.afterTerminator
        return KeyRange(lower, upper)
    }

    /// Returns the range of all rows for keys from `key` on in a space of escaped keys.
    func escapedRange(_ space: UInt8, from key: [UInt8]) -> KeyRange {
        var lower = prefix
        lower.append(space)
        EscapedKey.append(key[...], to: &lower)
        return KeyRange(lower, prefix + [space + 1])
    }

    /// Returns the range of an entire space.
    func all(_ space: UInt8) -> KeyRange { KeyRange(prefix + [space], prefix + [space + 1]) }

    /// Returns the engine key of a user key's latest version.
    func current(_ key: [UInt8]) -> [UInt8] { current(key[...]) }

    func current(_ key: ArraySlice<UInt8>) -> [UInt8] {
        var joined: [UInt8] = []
        joined.reserveCapacity(currentPrefix.count + key.count)
        joined.append(contentsOf: currentPrefix)
        joined.append(contentsOf: key)
        return joined
    }
}
