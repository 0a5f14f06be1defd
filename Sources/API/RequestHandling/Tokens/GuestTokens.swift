package import DomainAccounts
import DomainCore

/// Signs and verifies the tokens of guests: `guest.PASS.MAC`, in base64url. The pass is not encrypted.
///
/// They are deliberately not access tokens. Code that has not been written for guests, such as the direct handlers and
/// older releases, cannot mistake one for a user's.
package struct GuestTokens: Sendable {
    private static let prefix = "guest."
    private static let macBytes = 16
    private static let tokenBytesLimit = 8 << 10

    /// Derived from the signing keys. The first issues, and all verify.
    private let keys: [[UInt8]]

    init(_ keys: TokenKeys) { self.keys = keys.derived(for: "gala guest token") }

    /// Returns whether a token has the form of a guest's. It may be forged.
    static func isGuestToken(_ token: some Collection<UInt8>) -> Bool { token.starts(with: prefix.utf8) }

    package func token(for pass: GuestPass) -> String {
        let content = pass.encoded
        return Self.prefix
            + [content, Self.mac(content, keys[0])].map { Base64.encodeForAddresses($0) }
            .joined(separator: ".")
    }

    /// Returns the pass of a genuine token. It may have expired.
    package func pass(in token: Substring) -> GuestPass? {
        guard token.utf8.count <= Self.tokenBytesLimit, Self.isGuestToken(token.utf8) else { return nil }
        let parts = token.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count == 3, let content = Base64.decodeForAddresses(parts[1]),
            let mac = Base64.decodeForAddresses(parts[2]),
            keys.contains(where: { Self.mac(content, $0).equalsInConstantTime(mac) })
        else { return nil }
        return try? GuestPass(encoded: content)
    }

    private static func mac(_ content: [UInt8], _ key: [UInt8]) -> [UInt8] {
        Array(SystemSecrets().digest(content, key: key).prefix(macBytes))
    }
}
