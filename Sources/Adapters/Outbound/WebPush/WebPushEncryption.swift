import Crypto

/// Message encryption for Web Push (RFC 8291): one record in the `aes128gcm` content coding (RFC 8188).
///
///     salt: 16 │ record size: 4 │ 65: 1 │ sender's public key: 65 │ AES-GCM(plaintext │ 2) │ tag: 16
enum WebPushEncryption {
    /// The largest body that every push service must accept (RFC 8030, section 7.2).
    static let recordBytes = 4_096
    static let maxPlaintextBytes = recordBytes - headerBytes - 1 - tagBytes

    private static let headerBytes = 86
    private static let tagBytes = 16
    private static let lastRecordDelimiter: UInt8 = 2

    struct Malformed: Error {}

    /// - Parameters:
    ///   - sender: A key that is used for this message only.
    ///   - salt: 16 bytes that are used for this message only.
    static func encrypt(
        _ plaintext: [UInt8],
        for publicKey: [UInt8],
        secret: [UInt8],
        sender: P256.KeyAgreement.PrivateKey = P256.KeyAgreement.PrivateKey(compactRepresentable: false),
        salt: [UInt8] = (0..<16).map { _ in UInt8.random(in: .min ... .max) }
    ) throws -> [UInt8] {
        precondition(plaintext.count <= maxPlaintextBytes && salt.count == 16, "a message is one record")
        let senderKey = Array(sender.publicKey.x963Representation)
        let shared = try sender.sharedSecretFromKeyAgreement(with: .init(x963Representation: publicKey))
        let (key, nonce) = try derive(shared, secret: secret, receiver: publicKey, sender: senderKey, salt: salt)
        let box = try AES.GCM.seal(plaintext + [lastRecordDelimiter], using: key, nonce: nonce)
        let size = withUnsafeBytes(of: UInt32(recordBytes).bigEndian) { Array($0) }
        return [salt, size, [UInt8(senderKey.count)], senderKey, Array(box.ciphertext), Array(box.tag)].flatMap { $0 }
    }

    /// The browser's side.
    static func decrypt(_ body: [UInt8], with receiver: P256.KeyAgreement.PrivateKey, secret: [UInt8]) throws -> [UInt8]
    {
        guard body.count > headerBytes + tagBytes, body[20] == 65 else { throw Malformed() }
        let senderKey = Array(body[21..<headerBytes])
        let (key, nonce) = try derive(
            receiver.sharedSecretFromKeyAgreement(with: .init(x963Representation: senderKey)),
            secret: secret,
            receiver: Array(receiver.publicKey.x963Representation),
            sender: senderKey,
            salt: Array(body[..<16])
        )
        let ciphertext = Array(body.dropFirst(headerBytes).dropLast(tagBytes))
        let box = try AES.GCM.SealedBox(nonce: nonce, ciphertext: ciphertext, tag: Array(body.suffix(tagBytes)))
        let padded = Array(try AES.GCM.open(box, using: key))
        guard let end = padded.lastIndex(where: { $0 != 0 }), padded[end] == lastRecordDelimiter else {
            throw Malformed()
        }
        return Array(padded[..<end])
    }

    private static func derive(
        _ shared: SharedSecret,
        secret: [UInt8],
        receiver: [UInt8],
        sender: [UInt8],
        salt: [UInt8]
    ) throws -> (SymmetricKey, AES.GCM.Nonce) {
        let info = Array("WebPush: info\0".utf8) + receiver + sender
        let material = shared.hkdfDerivedSymmetricKey(
            using: SHA256.self,
            salt: secret,
            sharedInfo: info,
            outputByteCount: 32
        )
        func expand(_ name: String, to count: Int) -> SymmetricKey {
            let info = Array("Content-Encoding: \(name)\0".utf8)
            return HKDF<SHA256>.deriveKey(inputKeyMaterial: material, salt: salt, info: info, outputByteCount: count)
        }
        let nonce = expand("nonce", to: 12).withUnsafeBytes { Array($0) }
        return (expand("aes128gcm", to: 16), try AES.GCM.Nonce(data: nonce))
    }
}
