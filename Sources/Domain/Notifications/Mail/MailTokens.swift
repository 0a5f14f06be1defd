package import DomainAccounts
import DomainCore

/// Signs ids for use in links, reply addresses and message ids, so that nothing needs to be stored or indexed.
///
/// A token is the ids and an 80-bit MAC in lowercase base 32. It survives mail servers that change the case of an
/// address, and a token of two ids fits into an address's local part. Guessing needs one request per attempt. A token
/// has no expiry, and verifies for as long as its key is among the link keys.
package final class MailTokens: Sendable {
    private let keys: [[UInt8]]
    private let sender: String
    private let secrets: any SecretMaker

    private static let macBytes = 10
    private static let alphabet = Array("abcdefghijklmnopqrstuvwxyz234567".utf8)

    package init(_ settings: NotificationSettings, secrets: any SecretMaker) {
        keys = settings.linkKeys
        sender = settings.sender.address
        self.secrets = secrets
    }

    /// Returns a token that is valid only for this purpose, or nil if no link key is configured.
    package func sign(_ purpose: String, _ numbers: [UInt64]) -> String? {
        let payload = numbers.flatMap(LinkTokens.bytes)
        return keys.first.map { Self.encode(payload + mac(purpose, payload, $0)) }
    }

    /// Returns the numbers of a token, or nil if it is invalid.
    package func verify(_ purpose: String, _ token: String) -> [UInt64]? {
        guard let bytes = Self.decode(token), bytes.count >= Self.macBytes, (bytes.count - Self.macBytes) % 8 == 0
        else { return nil }
        let payload = Array(bytes.dropLast(Self.macBytes))
        let given = Array(bytes.suffix(Self.macBytes))
        guard keys.contains(where: { mac(purpose, payload, $0).equalsInConstantTime(given) }) else { return nil }
        return stride(from: 0, to: payload.count, by: 8).map { LinkTokens.number(Array(payload[$0...])) }
    }

    /// Returns the sender's address with a token as its tag: `gala+TOKEN@example.org`. It is also a valid message id.
    package func address(_ purpose: String, _ numbers: [UInt64]) -> String? {
        precondition(numbers.count <= 2, "an address has room for two numbers")
        guard let token = sign(purpose, numbers), let at = sender.lastIndex(of: "@") else { return nil }
        // A mailbox name too long for the tag is kept whole: many servers accept it, and a cut one would not exist.
        return "\(sender[..<at].prefix { $0 != "+" })+\(token)\(sender[at...])"
    }

    /// Returns the numbers in an address or message id that ``address(_:_:)`` made, or nil for any other text.
    package func numbers(_ purpose: String, inAddress address: String) -> [UInt64]? {
        guard let at = address.lastIndex(of: "@"), let plus = address[..<at].lastIndex(of: "+") else { return nil }
        return verify(purpose, String(address[address.index(after: plus)..<at]))
    }

    /// Returns a number that stands for a text. It does not depend on the link keys, which operators may replace.
    func fingerprint(of text: String) -> UInt64 {
        LinkTokens.number(secrets.digest(Array(text.utf8), key: Array("mailbox".utf8)))
    }

    private func mac(_ purpose: String, _ payload: [UInt8], _ key: [UInt8]) -> [UInt8] {
        Array(secrets.digest(Array("token:\(purpose):".utf8) + payload, key: key).prefix(Self.macBytes))
    }

    private static func encode(_ bytes: [UInt8]) -> String {
        var text: [UInt8] = []
        var buffer = 0
        var bits = 0
        for byte in bytes {
            buffer = (buffer << 8 | Int(byte)) & 0xFFFF
            bits = bits + 8
            while bits >= 5 {
                bits -= 5
                text.append(alphabet[buffer >> bits & 31])
            }
        }
        if bits > 0 { text.append(alphabet[buffer << (5 - bits) & 31]) }
        return String(decoding: text, as: UTF8.self)
    }

    /// Returns nil unless the text is exactly what ``encode(_:)`` writes, apart from case.
    private static func decode(_ token: String) -> [UInt8]? {
        let text = token.lowercased()
        var bytes: [UInt8] = []
        var buffer = 0
        var bits = 0
        for character in text.utf8 {
            guard let value = alphabet.firstIndex(of: character) else { return nil }
            buffer = (buffer << 5 | value) & 0xFFFF
            bits = bits + 5
            guard bits >= 8 else { continue }
            bits -= 8
            bytes.append(UInt8(truncatingIfNeeded: buffer >> bits))
        }
        return encode(bytes) == text ? bytes : nil
    }
}
