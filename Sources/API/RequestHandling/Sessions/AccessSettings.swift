package import DomainCore

/// A node's accounts and token keys, in a form that can be compared and holds no secret. Fields 3 to 5 were login rules
/// that are no longer settings.
package struct AccessSettings: Record, Hashable {
    /// A digest of the operators' accounts. It cannot be used to test passwords, because their salts are not disclosed.
    package let accounts: [UInt8]
    /// A digest of the public token keys, in their order.
    package let tokenKeys: [UInt8]
    package var unknownFields = UnknownFields()

    package static func key(ofNode node: UInt64) -> DomainKey {
        DomainKey(.settings, in: Bucket(0)).appending("access-settings").appending(node)
    }

    package init(_ operators: Operators, _ tokens: AccessTokens) {
        accounts = Self.digest(operators.comparedFields)
        tokenKeys = Self.digest(tokens.publicKeys.flatMap { [$0.id, $0.x] })
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        accounts = try reader.bytes(1)
        tokenKeys = try reader.bytes(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.bytes(1, accounts)
        writer.bytes(2, tokenKeys)
    }

    /// Nodes of different releases compare their digests, so the input must never change.
    private static func digest(_ fields: [String]) -> [UInt8] {
        Array(fields.map { "\($0.utf8.count):\($0)" }.joined().utf8).withUnsafeBytes { SHA256Digest.of($0) }
    }
}
