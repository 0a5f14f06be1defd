import COpenSSL
import DomainAccounts

/// System randomness, and HMAC-SHA-256 using libcrypto.
package struct SystemSecrets: SecretMaker {
    package init() {}

    package func random(_ count: Int) -> [UInt8] {
        var random = SystemRandomNumberGenerator()
        return (0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) }
    }

    package func digest(_ message: [UInt8], key: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: 32)
        var length: UInt32 = 0
        let done = HMAC(EVP_sha256(), key, Int32(key.count), message, message.count, &digest, &length)
        precondition(done != nil && length == 32, "libcrypto failed to compute HMAC-SHA-256")
        return digest
    }
}
