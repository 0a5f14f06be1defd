internal import DomainAccounts
internal import DomainCore

/// 128 bits that stand for a text or a file in a key, so that keys are short and hold no names.
struct DonorDigest: Hashable, Sendable {
    let bytes: [UInt8]

    static let zero = DonorDigest(bytes: Array(repeating: 0, count: 16))
}

extension SecretMaker {
    func donorDigest(of bytes: [UInt8], after earlier: DonorDigest = .zero) -> DonorDigest {
        DonorDigest(bytes: Array(digest(bytes, key: earlier.bytes).prefix(16)))
    }
}

extension DomainKey {
    consuming func appending(_ digest: DonorDigest) -> DomainKey {
        var key = self
        for byte in digest.bytes { key = key.appending(byte: byte) }
        return key
    }
}
