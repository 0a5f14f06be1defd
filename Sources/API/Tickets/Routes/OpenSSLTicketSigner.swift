import APISiteServices
import COpenSSL

/// Signs and verifies ticket codes with libcrypto's Ed25519. Each event has its own secret.
package struct OpenSSLTicketSigner: TicketSigner {
    package init() {}

    func publicKey(of secret: [UInt8]) -> [UInt8] {
        let key = Self.key(of: secret)
        defer { EVP_PKEY_free(key) }
        var bytes = [UInt8](repeating: 0, count: 32)
        var count = bytes.count
        precondition(EVP_PKEY_get_raw_public_key(key, &bytes, &count) == 1 && count == 32, "no Ed25519 public key")
        return bytes
    }

    func sign(_ message: [UInt8], with secret: [UInt8]) -> [UInt8] {
        let key = Self.key(of: secret)
        let context = EVP_MD_CTX_new()
        defer {
            EVP_MD_CTX_free(context)
            EVP_PKEY_free(key)
        }
        var signature = [UInt8](repeating: 0, count: 64)
        var count = signature.count
        let isSigned =
            EVP_DigestSignInit(context, nil, nil, nil, key) == 1
            && EVP_DigestSign(context, &signature, &count, message, message.count) == 1 && count == 64
        precondition(isSigned, "libcrypto failed to sign with Ed25519")
        return signature
    }

    func isSigned(_ message: [UInt8], _ signature: [UInt8], by publicKey: [UInt8]) -> Bool {
        guard publicKey.count == 32,
            let key = EVP_PKEY_new_raw_public_key(EVP_PKEY_ED25519, nil, publicKey, publicKey.count)
        else { return false }
        let context = EVP_MD_CTX_new()
        defer {
            EVP_MD_CTX_free(context)
            EVP_PKEY_free(key)
            // A failed verification leaves an entry in the thread's error queue, where the next caller would find it.
            ERR_clear_error()
        }
        return EVP_DigestVerifyInit(context, nil, nil, nil, key) == 1
            && EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }

    private static func key(of secret: [UInt8]) -> OpaquePointer {
        precondition(secret.count == 32, "an Ed25519 secret must have 32 bytes")
        guard let key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nil, secret, secret.count) else {
            preconditionFailure("libcrypto failed to load an Ed25519 key")
        }
        return key
    }
}
