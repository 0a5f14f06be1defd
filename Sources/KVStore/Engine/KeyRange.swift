import Glibc  // impure: memcmp and its like

/// The keys from `lower` up to, and without, `upper`.
///
/// A range always has an upper end: what the store keeps begins with a prefix, so a range without end would reach into
/// keys of somebody else.
public struct KeyRange: Hashable, Sendable {
    /// The first key that may be in the range.
    public let lower: [UInt8]
    /// The first key behind the range.
    public let upper: [UInt8]

    /// Makes a range. The caller knows that `lower` is not behind `upper`; if they are equal the range is empty.
    public init(_ lower: [UInt8], _ upper: [UInt8]) {
        precondition(KeyOrder.compare(lower, upper) <= 0, "a key range ends before it begins")
        self.lower = lower
        self.upper = upper
    }

    /// The first key behind all that begin with `prefix`; nil where there is none.
    static func end(ofPrefix prefix: [UInt8]) -> [UInt8]? {
        guard let last = prefix.lastIndex(where: { $0 < 0xFF }) else { return nil }
        var end = Array(prefix[...last])
        end[last] += 1
        return end
    }

    /// True where no key can be in the range.
    public var isEmpty: Bool { lower == upper }

    /// True if the key lies in the range.
    public func contains(_ key: [UInt8]) -> Bool {
        KeyOrder.compare(lower, key) <= 0 && KeyOrder.compare(key, upper) < 0
    }

    /// The same for bytes wherever they lie.
    func contains(_ key: UnsafeRawBufferPointer) -> Bool {
        lower.withUnsafeBytes { KeyOrder.compare($0, key) <= 0 }
            && upper.withUnsafeBytes { KeyOrder.compare(key, $0) < 0 }
    }

    /// Contains ``KeyOrder/prefix(of:)`` of every key in the range.
    var prefixes: ClosedRange<UInt64> {
        lower.withUnsafeBytes { KeyOrder.prefix(of: $0) }...upper.withUnsafeBytes { KeyOrder.prefix(of: $0) }
    }
}

/// The order of keys in every engine: byte by byte, unsigned, a prefix before its continuations.
enum KeyOrder {
    /// Negative if `a` is before `b`, zero if they are equal, positive if `a` is behind `b`.
    static func compare(_ a: [UInt8], _ b: [UInt8]) -> Int {
        a.withUnsafeBytes { a in b.withUnsafeBytes { b in compare(a, b) } }
    }

    /// The same for parts of longer byte strings.
    static func compare(_ a: ArraySlice<UInt8>, _ b: ArraySlice<UInt8>) -> Int {
        a.withUnsafeBytes { a in b.withUnsafeBytes { b in compare(a, b) } }
    }

    /// The same for bytes wherever they lie.
    static func compare(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
        let common = min(a.count, b.count)
        guard common > 0, let start = a.baseAddress, let other = b.baseAddress else { return a.count - b.count }
        let order = memcmp(start, other, common)
        return order != 0 ? Int(order) : a.count - b.count
    }

    /// A key's first eight bytes as a number, with zeros for missing ones. Where two differ, they are in the order of their keys.
    static func prefix(of key: UnsafeRawBufferPointer) -> UInt64 { number(of: key, at: 0) }

    /// Eight bytes of a key as a number that is ordered as they are; zeros where there are less.
    static func number(of key: UnsafeRawBufferPointer, at start: Int) -> UInt64 {
        let missing = start + 8 - key.count
        if missing <= 0 { return UInt64(bigEndian: key.loadUnaligned(fromByteOffset: start, as: UInt64.self)) }
        if missing >= 8 { return 0 }
        if key.count < 8 { return (start..<start + 8).reduce(0) { $0 << 8 | ($1 < key.count ? UInt64(key[$1]) : 0) } }
        // The key's last eight bytes, without those before the start.
        let end = UInt64(bigEndian: key.loadUnaligned(fromByteOffset: key.count - 8, as: UInt64.self))
        return end << UInt64(8 * missing)
    }
}
