package import FoundationEssentials

/// A request's body. Members that are nil are left out.
package struct JSONObject: Encodable, Sendable, ExpressibleByDictionaryLiteral {
    private struct Name: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }

        init?(intValue: Int) { nil }
    }

    private var members: [(String, (any Encodable & Sendable)?)]

    package init(dictionaryLiteral members: (String, (any Encodable & Sendable)?)...) { self.members = members }

    /// A key or a bound, as text if it is UTF-8.
    package init(_ name: String, _ bytes: ByteString) {
        members = [bytes.text.map { (name, $0) } ?? (name + "Base64", bytes.base64)]
    }

    package static func + (a: Self, b: Self) -> Self {
        var sum = a
        sum.members += b.members
        return sum
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: Name.self)
        for case (let name, let value?) in members { try container.encode(value, forKey: Name(stringValue: name)) }
    }

    /// The same for equal objects, which a repeated transaction relies on.
    package func encoded() throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(self))
    }
}

/// A key in a response, with the members that lists, reads, events and problems add to it.
package struct Item: Codable, Sendable {
    package let key: String?
    package let keyBase64: Data?
    package let value: Data?
    package let version: Timestamp?
    package let counter: Bool?
    let ttlSeconds: Int?
    let valueBytes: Int?

    package var name: ByteString? { keyBase64.map { ByteString($0) } ?? key.map { ByteString($0) } }

    /// Nil if the key does not exist.
    var entry: Entry? {
        guard let name, let version else { return nil }
        return Entry(key: name, value: ByteString(value ?? Data()), version: version, omittedBytes: valueBytes ?? 0)
    }
}
