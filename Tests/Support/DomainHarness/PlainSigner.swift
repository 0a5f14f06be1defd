import Domain

/// A non-cryptographic signer. It detects wrong keys and altered messages, but not deliberate forgery.
package struct PlainSigner: TicketSigner {
    package init() {}

    package func publicKey(of secret: [UInt8]) -> [UInt8] { secret.map { ~$0 } }

    package func sign(_ message: [UInt8], with secret: [UInt8]) -> [UInt8] {
        signature(message, publicKey(of: secret))
    }

    package func isSigned(_ message: [UInt8], _ signature: [UInt8], by publicKey: [UInt8]) -> Bool {
        signature == self.signature(message, publicKey)
    }

    private func signature(_ message: [UInt8], _ key: [UInt8]) -> [UInt8] {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in key + message { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return (0..<64).map { index in
            hash = (hash ^ (hash >> 29)) &* 0xBF58_476D_1CE4_E5B9 &+ UInt64(index)
            return UInt8(truncatingIfNeeded: hash >> 56)
        }
    }
}
