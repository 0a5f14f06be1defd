/// A fast random number generator for request IDs: xoroshiro128++ (Blackman, Vigna 2021), seeded by the system.
///
/// Calling the system generator for each ID would take longer than parsing the request. Not suitable for secrets.
package struct RequestIDGenerator: RandomNumberGenerator {
    private var state: (UInt64, UInt64)

    package init() {
        var random = SystemRandomNumberGenerator()
        // The all-zero state is a fixed point.
        state = (random.next(), random.next() | 1)
    }

    package mutating func next() -> UInt64 {
        let low = state.0
        let high = state.1 ^ state.0
        let number = Self.rotated(state.0 &+ state.1, by: 17) &+ low
        state = (Self.rotated(low, by: 49) ^ high ^ (high << 21), Self.rotated(high, by: 28))
        return number
    }

    /// Not generic, so that callers in other targets get the specialized code.
    package mutating func nextRequestID() -> String { RequestIdentity.minted(by: &self) }

    private static func rotated(_ number: UInt64, by bits: UInt64) -> UInt64 {
        number << bits | number >> (64 - bits)
    }
}
