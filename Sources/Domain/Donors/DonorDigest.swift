import DomainAccounts
package import DomainCore

/// A 128-bit digest that replaces a text or a file in a key, so that keys are short and contain no names. It uses no
/// secret unless `earlier` is one, so a guessed text can be tested against it.
package struct DonorDigest: Hashable, Sendable {
    package let bytes: [UInt8]

    package init(bytes: [UInt8]) { self.bytes = bytes }

    package static let zero = DonorDigest(bytes: Array(repeating: 0, count: 16))
}

extension SecretMaker {
    package func donorDigest(of bytes: [UInt8], after earlier: DonorDigest = .zero) -> DonorDigest {
        DonorDigest(bytes: Array(digest(bytes, key: earlier.bytes).prefix(16)))
    }
}

extension DomainKey {
    package consuming func appending(_ digest: DonorDigest) -> DomainKey {
        var key = self
        for byte in digest.bytes { key = key.appending(byte: byte) }
        return key
    }
}
