extension Collection where Element == UInt8 {
    /// Compares secrets, digests or signatures in a time that depends only on their lengths.
    package func equalsInConstantTime(_ other: some Collection<UInt8>) -> Bool {
        guard count == other.count else { return false }
        var difference: UInt8 = 0
        for (a, b) in zip(self, other) { difference |= a ^ b }
        return difference == 0
    }
}
