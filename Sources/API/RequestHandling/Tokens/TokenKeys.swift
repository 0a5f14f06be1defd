import DomainCore
public import FoundationEssentials
package import JWTKit

/// The keys that sign and verify access tokens, the same on every node: `{"keys": [{"kid", "d"}]}`, with Ed25519
/// private keys in base64url (RFC 8037).
///
/// The first key signs. To rotate, append the new key on every node, then move it to the front, and remove the old key
/// once its last token has expired. The keys of guests' tokens, device tokens and login tickets are derived from these
/// keys, so those tokens also end when their key is removed.
public struct TokenKeys: Sendable {
    /// The file is invalid.
    public struct Unusable: Error, CustomStringConvertible {
        /// The violated rule and its location.
        public let description: String
    }

    private struct Contents: Codable {
        struct Entry: Codable {
            let kid: String
            let d: String
        }

        let keys: [Entry]
    }

    private let contents: Contents
    package let keys: [(id: String, key: EdDSA.PrivateKey)]

    /// Generates a set with one new key.
    public static func generate() throws -> TokenKeys {
        let key = try EdDSA.PrivateKey()
        let bytes = [UInt8](key.rawRepresentation)
        var random = SystemRandomNumberGenerator()
        let id = Base64.encodeForAddresses((0..<9).map { _ in UInt8.random(in: 0...255, using: &random) })
        return try TokenKeys(Contents(keys: [.init(kid: id, d: Base64.encodeForAddresses(bytes))]))
    }

    /// Parses the file's content.
    public init(text: Data) throws(Unusable) {
        let contents: Contents
        do {
            contents = try JSONDecoder().decode(Contents.self, from: text)
        } catch {
            throw Unusable(description: "must be {\"keys\": [{\"kid\": …, \"d\": …}]}")
        }
        try self.init(contents)
    }

    private init(_ contents: Contents) throws(Unusable) {
        guard !contents.keys.isEmpty else { throw Unusable(description: "keys: must have at least one") }
        var keys: [(id: String, key: EdDSA.PrivateKey)] = []
        for (position, entry) in contents.keys.enumerated() {
            guard !entry.kid.isEmpty, !keys.contains(where: { $0.id == entry.kid }) else {
                throw Unusable(description: "keys[\(position)].kid: must be non-empty and unique")
            }
            guard let bytes = Base64.decodeForAddresses(entry.d), bytes.count == 32,
                let key = try? EdDSA.PrivateKey(d: entry.d, curve: .ed25519)
            else { throw Unusable(description: "keys[\(position)].d: must be 32 bytes in base64url") }
            keys.append((entry.kid, key))
        }
        self.contents = contents
        self.keys = keys
    }

    /// The serialized file.
    public var text: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys]
            return try encoder.encode(contents)
        }
    }
}
