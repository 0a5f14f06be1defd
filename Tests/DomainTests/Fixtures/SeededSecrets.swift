import Domain
import NIOConcurrencyHelpers
import Raft

/// Predictable secrets and a non-cryptographic digest, which suffice to test the possession of a secret.
struct SeededSecrets: SecretMaker {
    private let generator = NIOLockedValueBox(SeededGenerator(seed: 99))

    func random(_ count: Int) -> [UInt8] {
        let start = generator.withLockedValue { $0.next() }
        return (0..<count).map { UInt8(truncatingIfNeeded: start >> UInt64(8 * ($0 % 8))) }
    }

    func digest(_ message: [UInt8], key: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        for lane in 0..<4 as Range<UInt64> {
            var hash = 0xCBF2_9CE4_8422_2325 &+ lane
            for byte in key + [0xFF] + message { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
            var generator = SeededGenerator(seed: hash)
            let number = generator.next()
            bytes += (0..<8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
        }
        return bytes
    }
}
