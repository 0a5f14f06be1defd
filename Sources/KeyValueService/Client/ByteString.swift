import FoundationEssentials
import GalaText

/// A key or a value: any bytes. A string literal is encoded as UTF-8.
public struct ByteString: Hashable, Comparable, Sendable, ExpressibleByStringInterpolation, CustomStringConvertible {
    public var bytes: [UInt8]

    public init(_ bytes: some Sequence<UInt8>) { self.bytes = Array(bytes) }

    public init(_ text: String) { self.init(text.utf8) }

    public init(stringLiteral text: String) { self.init(text) }

    /// The bytes as text, or nil if they are not UTF-8.
    public var text: String? { String(validating: bytes, as: UTF8.self) }

    /// The text, or else `base64:` and the encoded bytes.
    public var description: String { text ?? "base64:" + base64 }

    /// The order of keys in the store.
    public static func < (a: Self, b: Self) -> Bool { a.bytes.lexicographicallyPrecedes(b.bytes) }

    package var base64: String { Data(bytes).base64EncodedString() }

    package var percentEncoded: String { PercentEncoding.encode(bytes) }
}

/// A point in the order of commits. Versions and fencing tokens are timestamps too.
public struct Timestamp: RawRepresentable, Hashable, Comparable, Sendable, Codable, LosslessStringConvertible {
    public let rawValue: UInt64

    public init(rawValue: UInt64) { self.rawValue = rawValue }

    public init?(_ text: String) {
        guard let number = UInt64(text) else { return nil }
        rawValue = number
    }

    /// Decodes a decimal string, as in the HTTP API.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let timestamp = Self(try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(in: container, debugDescription: "must be a decimal number")
        }
        self = timestamp
    }

    public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }

    public var description: String { String(rawValue) }

    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// The keys that have a prefix and are in `start..<end`. The server narrows it to the API key's prefix.
public struct KeyRange: Hashable, Sendable {
    public var prefix: ByteString
    public var start: ByteString?
    /// The first key after the range.
    public var end: ByteString?

    public init(prefix: ByteString = "", start: ByteString? = nil, end: ByteString? = nil) {
        self.prefix = prefix
        self.start = start
        self.end = end
    }

    public static var all: Self { Self() }

    public static func prefix(_ prefix: ByteString) -> Self { Self(prefix: prefix) }

    /// The range of a single key.
    public static func key(_ key: ByteString) -> Self { Self(start: key, end: ByteString(key.bytes + [0])) }

    private var parts: [(name: String, bytes: ByteString)] {
        [("prefix", prefix), ("start", start), ("end", end)].compactMap { name, bytes in bytes.map { (name, $0) } }
    }

    package var query: String { parts.map { "\($0.name)=\($0.bytes.percentEncoded)" }.joined(separator: "&") }

    package var members: JSONObject { parts.reduce([:]) { $0 + JSONObject($1.name, $1.bytes) } }
}
