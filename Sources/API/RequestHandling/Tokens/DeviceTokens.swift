import DomainCore
import FoundationEssentials
import JWTKit

/// Recognizes a client that has logged in to an account before, even if it shares its network address with strangers.
///
/// A device token is a MAC of the account's id. It grants nothing but a separate count of failed logins. All devices of
/// an account share that count, so collecting tokens gains no guesses.
struct DeviceTokens: Sendable {
    private static let macBytes = 16

    /// Derived from the signing keys. The first issues, and all verify.
    private let keys: [[UInt8]]

    init(_ keys: TokenKeys) { self.keys = keys.derived(for: "gala device token") }

    func token(for account: String) -> String { Base64.encodeForAddresses(Self.mac(account, keys[0])) }

    /// Returns whether one of the tokens was issued for the account.
    func recognizes(_ tokens: [String], for account: String) -> Bool {
        let expected = keys.map { Self.mac(account, $0) }
        return tokens.compactMap { Base64.decodeForAddresses($0) }.contains { token in
            expected.contains { $0.equalsInConstantTime(token) }
        }
    }

    private static func mac(_ account: String, _ key: [UInt8]) -> [UInt8] {
        Array(SystemSecrets().digest(Array(account.utf8), key: key).prefix(macBytes))
    }
}

extension TokenKeys {
    /// Returns a MAC key for each signing key, in the same order.
    func derived(for purpose: String) -> [[UInt8]] {
        keys.map { SystemSecrets().digest(Array(purpose.utf8), key: [UInt8]($0.key.rawRepresentation)) }
    }
}
