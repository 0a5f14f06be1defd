import Crypto
package import DomainCore
package import DomainNotifications

/// Stands in for a browser and its push service, in the sandbox and in tests. Its keys follow from its name, so they are
/// not secret.
package struct WebPushReceiver {
    private let key: P256.KeyAgreement.PrivateKey
    private let secret: [UInt8]

    package init(name: String) throws {
        key = try P256.KeyAgreement.PrivateKey(rawRepresentation: Array(SHA256.hash(data: Array("key \(name)".utf8))))
        secret = Array(SHA256.hash(data: Array("secret \(name)".utf8)).prefix(16))
    }

    package func address(at endpoint: String) -> WebPushAddress {
        WebPushAddress(endpoint: endpoint, publicKey: Array(key.publicKey.x963Representation), secret: secret)
    }

    /// Returns nil unless the body was encrypted for this receiver.
    package func decrypt(_ body: [UInt8]) -> [UInt8]? {
        try? WebPushEncryption.decrypt(body, with: key, secret: secret)
    }

    /// Returns whether a header has a VAPID token for the origin that is signed, and expires within 24 hours.
    package static func accepts(_ authorization: String, origin: String, now: Instant) -> Bool {
        guard let claims = VAPIDTokens.verify(authorization) else { return false }
        let seconds = now.milliseconds / 1_000
        return claims.aud == origin && (seconds...seconds + .secondsPerDay).contains(claims.exp)
    }
}
