import Crypto
import DomainCore
import DomainNotifications
import FoundationEssentials
import NIOConcurrencyHelpers

/// Signs the `Authorization` header that identifies the cluster to a push service (RFC 8292).
///
/// A token is reused for six hours, so that push services can cache its verification. It expires 6 to 12 hours after
/// its use, which leaves room for a wrong clock on both sides of the limit of 24 hours.
final class VAPIDTokens: Sendable {
    struct Claims: Codable, Hashable {
        let aud: String
        let exp: UInt64
        let sub: String
    }

    private struct Key: Hashable {
        let claims: Claims
        let signingKey: [UInt8]
    }

    private static let periodSeconds: UInt64 = 6 * 3_600
    /// Users choose the origins.
    private static let maxCachedTokens = 256

    private let cache = NIOLockedValueBox<[Key: String]>([:])

    func authorization(for message: WebPushMessage) throws -> String {
        let expiry = (message.sentAt.milliseconds / 1_000 / Self.periodSeconds + 2) * Self.periodSeconds
        let claims = Claims(aud: message.address.origin, exp: expiry, sub: message.contact)
        let key = Key(claims: claims, signingKey: message.signingKey)
        if let known = cache.withLockedValue({ $0[key] }) { return known }
        let header = try Self.sign(claims, with: P256.Signing.PrivateKey(rawRepresentation: message.signingKey))
        cache.withLockedValue { cache in
            if cache.count >= Self.maxCachedTokens { cache.removeAll() }
            cache[key] = header
        }
        return header
    }

    private static func sign(_ claims: Claims, with key: P256.Signing.PrivateKey) throws -> String {
        let parts = [Array(#"{"typ":"JWT","alg":"ES256"}"#.utf8), Array(try JSONEncoder.compact.encode(claims))]
        let signed = parts.map { Base64.encodeForAddresses($0) }.joined(separator: ".")
        let signature = Base64.encodeForAddresses(Array(try key.signature(for: Array(signed.utf8)).rawRepresentation))
        return "vapid t=\(signed).\(signature), k=\(Base64.encodeForAddresses(Array(key.publicKey.x963Representation)))"
    }

    /// The push service's side: returns the claims of a header whose signature matches its key.
    static func verify(_ authorization: String) -> Claims? {
        let fields = authorization.split { $0 == " " || $0 == "," }
        func field(_ name: String) -> Substring { fields.first { $0.hasPrefix(name) }?.dropFirst(name.count) ?? "" }
        let parts = field("t=").split(separator: ".")
        guard fields.first == "vapid", parts.count == 3,
            let key = try? P256.Signing.PublicKey(x963Representation: Base64.decodeForAddresses(field("k=")) ?? []),
            let signature = try? P256.Signing.ECDSASignature(
                rawRepresentation: Base64.decodeForAddresses(parts[2]) ?? []
            ),
            key.isValidSignature(signature, for: Array("\(parts[0]).\(parts[1])".utf8))
        else { return nil }
        return try? JSONDecoder().decode(Claims.self, from: Data(Base64.decodeForAddresses(parts[1]) ?? []))
    }
}

extension JSONEncoder {
    static var compact: JSONEncoder {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return encoder
    }
}
